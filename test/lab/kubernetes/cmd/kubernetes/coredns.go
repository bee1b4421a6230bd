package main

import (
	"github.com/coredns/coredns/coremain"

	// The plugins that the stand-in's Corefile uses.
	_ "github.com/coredns/coredns/plugin/cache"
	_ "github.com/coredns/coredns/plugin/errors"
	_ "github.com/coredns/coredns/plugin/kubernetes"
	_ "github.com/coredns/coredns/plugin/ready"
)

func runCoreDNS() {
	coremain.Run()
}
