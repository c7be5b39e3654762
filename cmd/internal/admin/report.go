package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/detector/finding"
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
flowhound report resume. SIGHUP reloads collector.customers, report.automatic and
report.texts.`,
		Example: "  flowhound report --config /etc/flowhound/flowhound.yaml --dry-run\n  systemctl enable --now flowhound-report",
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
		}
		deps.Logger = newLogger(cmd.ErrOrStderr(), cfg.Logging)
		service, err := ReportProcess(cfg.Report, deps, load)
		if err != nil {
			return err
		}
		return service.Run(cmd.Context())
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
	dir := cmp.Or(cfg.StateDir, app.DefaultStateDir())
	keys := cmp.Or(key, cfg.Collector.Keys.File, app.KeyFileIn(dir))
	var customers []netip.Prefix
	for _, p := range cfg.Collector.Customers {
		customers = append(customers, p.Prefix)
	}
	return report.Deps{
		Appliance: query.NewClient(cmp.Or(cfg.Report.Server, cfg.HTTP.Listen), cfg.Report.HTTPConfig).Beside(dir), Store: report.StoreIn(dir),
		KeyFile: keys, AuditFile: cmp.Or(audit, filepath.Join(filepath.Dir(keys), "audit.jsonl")), User: cli.UserName(), Customers: customers,
		SubscribersFile: cmp.Or(cfg.Collector.Subscribers.File, filepath.Join(dir, "subscribers")),
		Console:         consoleURL(cfg),
	}
}

// consoleURL returns report.console, or the best guess at it.
func consoleURL(cfg app.Config) string {
	address := cmp.Or(cfg.Report.Console, cfg.Report.Server, cfg.HTTP.Scheme()+"://"+cfg.HTTP.Listen)
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(strings.TrimRight(address, "/"))
	if err != nil { // then no poll succeeds either
		return ""
	}
	u.User = nil
	if host := u.Hostname(); host == "" || net.ParseIP(host).IsUnspecified() {
		host, _ = os.Hostname()
		u.Host = net.JoinHostPort(host, u.Port())
	}
	return u.String()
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

func newReportStatusCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "show the service's health, its outputs, and the notices that wait",
		Long: `Reads the state of flowhound report. The service may be running or stopped. Held notices
and the review queue are counted by case; --output json lists each with its pseudonym.`,
		Args: cobra.NoArgs,
	}
	load, output := addReportFlags(cmd), cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg, deps, err := load()
		if err != nil {
			return err
		}
		status, err := deps.Store.Status(cfg.Report)
		if err != nil {
			return err
		}
		return printReportStatus(cmd.OutOrStdout(), status, *output)
	}
	return cmd
}

func newReportResumeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "send the held notices and resume reporting",
		Long: `Resumes reporting after report.max_per_hour stopped it. When the service next reads the
infected list, it sends the notices that are held now, unless their case has the verdict
harmless by then. Later notices count towards the limit again.`,
		Example: "  flowhound report resume --max 212",
		Args:    cobra.NoArgs,
	}
	load := addReportFlags(cmd)
	limit := cmd.Flags().Uint32("max", 0, "fail if more than `N` notices are held; pass the number that you reviewed")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		_, deps, err := load()
		if err != nil {
			return err
		}
		if !cmd.Flags().Changed("max") {
			*limit = math.MaxInt32
		}
		n, err := report.Resume(deps, int(*limit))
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "resumed, %s released\n", finding.Plural(n, "held notice"))
		return err
	}
	return cmd
}

func newReportDiscardCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "discard --case N | --all | --refused",
		Short: "drop held notices, or refused mails",
		Long: `Drops held notices. Their findings cause no further notice while they stay on the infected
list, but a new finding for the same customer does. Reporting stays stopped until you run
flowhound report resume.

--refused gives up the mails that the SMTP server has refused for good. Pass them on to the
desk yourself first: they then count as delivered, also for a garden's warning time.`,
		Args: cobra.NoArgs,
	}
	load := addReportFlags(cmd)
	number := cmd.Flags().Uint32("case", 0, "drop the findings of case `N`")
	all := cmd.Flags().Bool("all", false, "drop all held notices")
	refused := cmd.Flags().Bool("refused", false, "drop the mails that are set aside")
	cmd.MarkFlagsMutuallyExclusive("refused", "case")
	cmd.MarkFlagsMutuallyExclusive("refused", "all")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *refused {
			return discardRefused(cmd.OutOrStdout(), load)
		}
		if *all == (*number > 0) {
			return errors.New("discard: want either --case N or --all")
		}
		_, deps, err := load()
		if err != nil {
			return err
		}
		n, err := report.Discard(deps, *number)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "discarded the findings of %s; run flowhound report resume to resume reporting\n", finding.Plural(n, "held notice"))
		return err
	}
	return cmd
}

func discardRefused(w io.Writer, load reportLoader) error {
	cfg, deps, err := load()
	if err != nil {
		return err
	}
	n, err := report.DiscardRefused(cfg.Report, deps)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "discarded %s\n", finding.Plural(n, "refused mail"))
	return err
}
