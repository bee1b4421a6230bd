// Package release lets one build play every release: it reads the version from the file "version" beside the program.
//
// Kubernetes reads its version while its packages are initialized. Go initializes packages in the order of their import
// paths, as far as their imports allow. This package therefore runs first only because its path sorts before "k8s.io"
// and it imports nothing but packages that Kubernetes' version package needs too.
package release

import (
	"os"
	"strings"
	_ "unsafe" // go:linkname
)

//go:linkname gitVersion k8s.io/component-base/version.gitVersion
var gitVersion string

//go:linkname gitMajor k8s.io/component-base/version.gitMajor
var gitMajor string

//go:linkname gitMinor k8s.io/component-base/version.gitMinor
var gitMinor string

func init() {
	program, err := os.Executable()
	if err != nil {
		return
	}
	content, err := os.ReadFile(program[:strings.LastIndex(program, "/")] + "/version")
	if err != nil {
		return
	}
	gitVersion = strings.TrimSpace(string(content))
	numbers := strings.Split(strings.TrimPrefix(gitVersion, "v"), ".")
	gitMajor, gitMinor = numbers[0], numbers[1]
}
