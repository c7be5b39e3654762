package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"reflect"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/internal/lifecycle"
)

// NewReportCommand returns flowhound report.
func NewReportCommand(newLogger func(io.Writer, app.LoggingConfig) *slog.Logger) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "report",
		Short: "send infected and cleaned customers to a ticket system or SIEM",
		Long: `Follows the infected list and sends events with address, port and time. An event is sent
when a customer becomes infected, is still infected a day later, becomes quiet, is infected
again, or turns out to be a false positive. The report section of the configuration defines
the outputs: mail to your ticket system, or files and webhooks in IntelMQ, ECS or XARF format.
Delivery is at least once, with a stable event id. A new destination gets the open incidents.

The service needs the key file and collector.customers, and writes an audit line for each
event. If new notices exceed report.max_per_hour, it holds them until you run
flowhound report resume.

After flowhound setup, services lists report, and flowhound run does all this itself. You
then need only --dry-run and the subcommands. Otherwise this command is the service, and
SIGHUP reloads collector.customers, report.automatic and report.texts.`,
		Example: "  flowhound report --config /etc/flowhound/flowhound.yaml --dry-run\n  flowhound report status --config /etc/flowhound/flowhound.yaml",
		Args:    cobra.NoArgs,
	}
	load := addReportFlags(cmd)
	dryRun := cmd.Flags().Bool("dry-run", false, "print what would be sent now, with pseudonyms, and change nothing")
	reason := cmd.Flags().String("reason", "", "with --dry-run: show the events with addresses and names, and write `why` to the audit file")
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg, deps, err := load()
		switch {
		case err != nil:
			return err
		case cmd.Flags().Changed("reason") && (!*dryRun || strings.TrimSpace(*reason) == ""):
			return errors.New("--reason needs a text and --dry-run")
		case *dryRun:
			preview, err := report.DryRunFor(cmd.Context(), cfg.Report, deps, strings.TrimSpace(*reason))
			if err != nil {
				return err
			}
			return printPreview(cmd.OutOrStdout(), preview, cfg.Report, *output)
		case cmd.Flags().Changed("output"):
			return errors.New("--output needs --dry-run: the service writes to report.outputs")
		case cfg.Runs(app.ReportService):
			return fmt.Errorf("not started: services in %s lists report, so the appliance sends the notices itself; see flowhound report status, or try --dry-run", cfg.File)
		}
		deps.Logger = newLogger(cmd.ErrOrStderr(), cfg.Logging)
		return serveReport(cmd.Context(), cfg.Report, deps, load)
	}
	cmd.AddCommand(newReportStatusCommand(), newReportTestCommand(), newReportResumeCommand(), newReportDiscardCommand())
	return cmd
}

// reportLoader reads the configuration, and returns what follows from it for the service.
type reportLoader func() (app.Config, report.Deps, error)

func addReportFlags(cmd *cobra.Command) reportLoader {
	load := addStateFlags(cmd)
	key := cmd.Flags().String("key", "", "the key `file` (overrides collector.keys.file)")
	audit := cmd.Flags().String("audit", "", "the audit `file` (default: audit.jsonl beside the key file)")
	return func() (app.Config, report.Deps, error) {
		cfg, err := load(nil)
		return cfg, ReportDeps(cfg, *key, *audit), err
	}
}

// ReportDeps returns what follows from a configuration for flowhound report, except its logger. The
// paths key and audit override it unless they are empty.
func ReportDeps(cfg app.Config, key, audit string) report.Deps {
	cfg.Collector.Keys.File = cmp.Or(key, cfg.Collector.Keys.File)
	deps := cfg.ReportDeps()
	deps.AuditFile = cmp.Or(audit, deps.AuditFile)
	deps.Appliance = ReportClient(cfg)
	deps.User = cli.UserName()
	return deps
}

// ReportClient returns a client of the detector whose infected list is reported.
func ReportClient(cfg app.Config) report.Appliance {
	client := query.NewClient(cmp.Or(cfg.Report.Server, cfg.HTTP.Listen), cfg.Report.HTTPConfig)
	return client.Beside(cmp.Or(cfg.StateDir, app.DefaultStateDir()))
}

// serveReport runs the separate service until a signal, or until a reload gives its work to the appliance.
func serveReport(ctx context.Context, cfg report.Config, deps report.Deps, load reportLoader) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	reload := func() (app.Config, report.Deps, error) {
		loaded, now, err := load()
		if err == nil && loaded.Runs(app.ReportService) {
			deps.Logger.Info("services lists report, so the appliance takes over and this service ends")
			stop()
		}
		return loaded, now, err
	}
	service, err := ReportProcess(cfg, deps, reload)
	if errors.Is(err, report.ErrNoOutputs) {
		return fmt.Errorf("%w: configure an output, or try --dry-run", err)
	}
	if err != nil {
		return err
	}
	return service.Run(ctx)
}

// ReportProcess returns flowhound report as a process that runs until a signal. A reload calls load.
func ReportProcess(cfg report.Config, deps report.Deps, load reportLoader) (*lifecycle.Process, error) {
	s, err := report.New(cfg, deps)
	if err != nil {
		return nil, err
	}
	return &lifecycle.Process{
		Logger: deps.Logger,
		Parts:  []lifecycle.Part{{Name: "report", Start: s.Start, Stop: s.Stop, Failed: s.Failed}},
		Reload: func(context.Context) error {
			loaded, now, err := load()
			if err != nil {
				return err
			}
			if err := s.SetCustomers(now.Customers); err != nil {
				return err
			}
			s.SetAutomatic(loaded.Report.Automatic)
			cfg.Automatic = loaded.Report.Automatic
			if err := s.ReloadTexts(loaded.Report); err != nil {
				deps.Logger.Warn("texts for subscribers not reloaded", "err", err)
			}
			cfg.Texts = loaded.Report.Texts
			if !reflect.DeepEqual(cfg, loaded.Report) {
				deps.Logger.Warn("some changed settings need a restart", "keys", "report")
			}
			return nil
		},
	}, nil
}
