package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/escape"
)

// OfferConfig gives --config to each command below parent that has no such flag of its own. The
// configuration then sets the flags that [cli.Bind] has marked, unless they are given. Without
// --config, that of the state directory does.
func OfferConfig(parent *cobra.Command) {
	for _, cmd := range parent.Commands() {
		OfferConfig(cmd)
		if cmd.Flags().Lookup("config") != nil || cmd.DisableFlagParsing {
			continue
		}
		usage := "the appliance's configuration `file`, which tells its HTTP address and where its files are"
		if len(cli.Bound(cmd)) == 0 {
			usage = "the appliance's configuration `file`; it is checked, but this command needs none of its settings"
		}
		file := cmd.Flags().StringP("config", "c", "", usage)
		cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("config") {
				applyOwnSettings(cmd)
				return nil
			}
			return applySettings(cmd, *file)
		}
	}
}

// applyOwnSettings goes on with the defaults if the file is broken: the appliance may run nevertheless.
func applyOwnSettings(cmd *cobra.Command) {
	path := defaults.SetupConfig("")
	bound := cli.Bound(cmd)
	// Other keys belong to another node, whose table of subscribers is beside them.
	if path == "" || len(bound) == 0 || cmd.Flags().Changed(bound[cli.KeyFile]) {
		return
	}
	if err := applySettings(cmd, path); err != nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning: going on without the configuration:", escape.Lines(err.Error()))
	}
}

func applySettings(cmd *cobra.Command, path string) error {
	if path == "" {
		return errors.New("--config: want a file")
	}
	cfg := app.DefaultConfig()
	if err := config.Load(path, &cfg, environmentOfCommands); err != nil {
		return err
	}
	return cli.Configure(cmd, settingsOf(cfg))
}

// environmentOfCommands hides the variable of the server. Commands take a URL there, which http.listen does not.
func environmentOfCommands(name string) (string, bool) {
	if name == defaults.HTTPVariable {
		return "", false
	}
	return os.LookupEnv(name)
}

// settingsOf returns the settings of a configuration. Where one is missing, the flag's default holds.
func settingsOf(cfg app.Config) map[cli.Setting]string {
	values := map[cli.Setting]string{
		cli.Server:      cmp.Or(os.Getenv(defaults.HTTPVariable), reachable(cfg.HTTP.Listen)),
		cli.KeyFile:     cfg.Collector.Keys.File,
		cli.ASNDatabase: cfg.ASNDatabase,
	}
	if cfg.StateDir != "" {
		values[cli.StateDir] = cfg.StateDir
		values[cli.KeyFile] = cmp.Or(cfg.Collector.Keys.File, app.KeyFileIn(cfg.StateDir))
		values[cli.LeagueDir] = filepath.Join(cfg.StateDir, "league")
	}
	// The collector makes this file with its first subscriber, and the flag wants one that exists.
	table := cmp.Or(cfg.Collector.Subscribers.File, filepath.Join(cmp.Or(cfg.StateDir, app.DefaultStateDir()), "subscribers"))
	if _, err := os.Stat(table); !errors.Is(err, os.ErrNotExist) {
		values[cli.SubscribersFile] = table
	}
	return values
}

// reachable returns where this machine reaches a server that listens on host:port.
func reachable(listen string) string {
	host, port, _ := net.SplitHostPort(listen) // the configuration is valid
	address, _ := netip.ParseAddr(host)
	if host == "" || address.IsUnspecified() {
		return net.JoinHostPort("127.0.0.1", port)
	}
	return listen
}
