package main

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apiserver/pkg/server"
	"k8s.io/kubernetes/cmd/kube-apiserver/app"
	"k8s.io/kubernetes/cmd/kube-apiserver/app/options"
)

// newAPIServerCommand returns kube-apiserver with one more flag. K3s serves its supervisor on the port of the API.
func newAPIServerCommand() *cobra.Command {
	settings := options.NewServerRunOptions()
	command := &cobra.Command{Use: "kube-apiserver", SilenceUsage: true, Args: cobra.NoArgs}
	for _, flags := range settings.Flags().FlagSets {
		command.Flags().AddFlagSet(flags)
	}
	supervisor := command.Flags().String("supervisor-address", "", "Forward the paths of the K3s supervisor to this host:port.")
	command.RunE = func(*cobra.Command, []string) error { return runAPIServer(settings, *supervisor) }
	return command
}

func runAPIServer(settings *options.ServerRunOptions, supervisor string) error {
	ctx := server.SetupSignalContext()
	if err := settings.GenericServerRunOptions.ComponentGlobalsRegistry.Set(); err != nil {
		return err
	}
	complete, err := settings.Complete(ctx)
	if err != nil {
		return err
	}
	if problems := complete.Validate(); len(problems) > 0 {
		return problems[0]
	}
	config, err := app.NewConfig(complete)
	if err != nil {
		return err
	}
	if supervisor != "" {
		chain := config.Aggregator.GenericConfig.BuildHandlerChainFunc
		config.Aggregator.GenericConfig.BuildHandlerChainFunc = func(api http.Handler, c *server.Config) http.Handler {
			return withSupervisor(chain(api, c), supervisor)
		}
	}
	completed, err := config.Complete()
	if err != nil {
		return err
	}
	aggregator, err := app.CreateServerChain(completed)
	if err != nil {
		return err
	}
	prepared, err := aggregator.PrepareRun()
	if err != nil {
		return err
	}
	return prepared.Run(ctx)
}

// withSupervisor comes before authentication, because the supervisor checks its callers itself.
func withSupervisor(api http.Handler, address string) http.Handler {
	supervisor := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		path := request.URL.Path
		if path == "/cacerts" || path == "/ping" || strings.HasPrefix(path, "/v1-k3s/") || strings.HasPrefix(path, "/db/") {
			supervisor.ServeHTTP(response, request)
		} else {
			api.ServeHTTP(response, request)
		}
	})
}
