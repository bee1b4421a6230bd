// The only program in the lab's container images.
//
//	workload               waits, as the pause container does
//	workload serve PORT    answers HTTP requests with its host name, and logs them
//	workload get URL       prints the response
//	workload resolve NAME  prints the addresses
package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

func main() {
	// The first process of a container ignores every signal that it does not handle.
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	result := make(chan error)
	if len(os.Args) > 1 {
		go func() { result <- run(os.Args[1], strings.Join(os.Args[2:], " ")) }()
	}
	select {
	case <-stop:
	case err := <-result:
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

func run(command, argument string) error {
	switch command {
	case "serve":
		name, _ := os.Hostname()
		fmt.Println("listening on port", argument)
		return http.ListenAndServe(":"+argument, http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
			fmt.Println(request.Method, request.URL, "from", request.RemoteAddr)
			fmt.Fprintln(response, name)
		}))
	case "get":
		response, err := (&http.Client{Timeout: 5 * time.Second}).Get(argument)
		if err != nil {
			return err
		}
		_, err = io.Copy(os.Stdout, response.Body)
		return err
	case "resolve":
		addresses, err := net.LookupHost(argument)
		for _, address := range addresses {
			fmt.Println(address)
		}
		return err
	}
	return errors.New("usage: workload [serve PORT | get URL | resolve NAME]")
}
