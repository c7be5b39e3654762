package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/admin"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/crash"
	"github.com/flowhound/flowhound/internal/lifecycle"
)

func newRunCommand() *cobra.Command {
	return newRoleCommand(app.All, &cobra.Command{
		Use:   "run",
		Short: "run the whole appliance in one process",
		Long: `Runs the collector, the contact log and the detector in one process. By default it listens
for NetFlow and IPFIX on UDP 2055 and 4739, and for sFlow on UDP 6343. It serves the
console, metrics and the API on http://` + app.DefaultHTTPAddress + `/. After flowhound setup, it also
sends the notices and downloads the feeds.

Ctrl-C or SIGTERM stops it cleanly. Everything received is then on disk, and the next
start resumes from there. SIGHUP reloads exporters, customer prefixes, feeds, outputs and roles.`,
		Example: "  flowhound run\n  flowhound run --config /etc/flowhound/flowhound.yaml",
	})
}

func newCollectorCommand() *cobra.Command {
	return newRoleCommand(app.CollectorOnly, &cobra.Command{
		Use:   "collector",
		Short: "run only the collector, for example at a POP, and forward to another node",
		Long: `Receives export packets, pseudonymises the addresses and spools the resulting contacts in
the state directory. It forwards them to the contact log on another node: the node that
invited this one, or log.url. While that node is unreachable, contacts stay on disk, up to
log.max_bytes. The state directory must contain the key file "keys", which all collectors
share.`,
		Example: "  flowhound collector --join pop-ams1.join   # once; then without --join",
	})
}

func newDetectorCommand() *cobra.Command {
	return newRoleCommand(app.DetectorOnly, &cobra.Command{
		Use:   "detector",
		Short: "run only the detector, with a local or remote contact log",
		Long: `Reads the contact log, maintains the host graph and finds infected hosts. The detector never
has the pseudonymisation key. Set log.listen to accept collectors on other nodes, and
detector.listen to accept detectors that share the host graph. Use flowhound invite to add
these nodes.`,
		Example: "  flowhound detector --config detector.yaml\n  flowhound detector --join node2.join       # once, on another node",
	})
}

// newRoleCommand completes a command that runs an appliance until a signal.
func newRoleCommand(role app.Role, cmd *cobra.Command) *cobra.Command {
	cmd.Args = cli.None("use --config %s for a configuration, or flowhound detect for captures and logs")
	load := admin.AddConfigFlags(cmd)
	invitation := cmd.Flags().String("join", "", "invitation `file` from flowhound invite on the node with the contact log; needed only once")
	var rebuild *bool
	if role != app.CollectorOnly {
		rebuild = cmd.Flags().Bool("rebuild", false, "set unreadable snapshots aside, and replay the contact log")
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg, err := load()
		if err != nil {
			return err
		}
		if *invitation != "" {
			if err := cfg.Join(*invitation); err != nil {
				return err
			}
		}
		if rebuild != nil {
			cfg.Detector.Rebuild = *rebuild
		}
		deps := app.Deps{Logger: newLogger(cmd.ErrOrStderr(), cfg.Logging), Load: load, ReportClient: admin.ReportClient}
		if role != app.DetectorOnly {
			if deps.Sockets, err = app.ActivatedSockets(); err != nil {
				return err
			}
		}
		a, err := app.New(cfg, role, deps)
		if err != nil {
			return err
		}
		app.SaveMemory(role)
		process := a.Process()
		if role == app.All && cfg.File == "" {
			process.Parts = append(process.Parts, nextStep(cmd.OutOrStdout(), cfg))
		}
		return process.Run(cmd.Context())
	}
	return cmd
}

// nextStep returns a last part for an appliance without a configuration. It speaks below the log of the start.
func nextStep(w io.Writer, cfg app.Config) lifecycle.Part {
	const advice = "\nFlowHound runs, but is not set up: it knows no customers, and sends no notices.\nNext, run this in a second terminal:\n\n    %s\n\n"
	command := cli.AsCaller(cfg.Node().Command("setup"))
	return lifecycle.Part{Name: "next step", Start: func(context.Context) error {
		fmt.Fprintf(w, advice, command)
		return nil
	}}
}

// newLogger returns the appliance's logger. From then on a crash goes through a filter,
// unless standard error is a test's.
func newLogger(stderr io.Writer, cfg app.LoggingConfig) *slog.Logger {
	if stderr != os.Stderr {
		return app.NewLogger(stderr, cfg)
	}
	guarded, err := crash.Guard()
	if err != nil {
		logger := app.NewLogger(stderr, cfg)
		logger.Warn("a crash would print addresses", "err", err)
		return logger
	}
	return app.NewLogger(guarded, cfg)
}

// newInfoLogger is newLogger for a command without a configuration.
func newInfoLogger(stderr io.Writer) *slog.Logger {
	return newLogger(stderr, app.LoggingConfig{Level: slog.LevelInfo})
}
