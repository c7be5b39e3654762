package admin

import (
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/detector/finding"
)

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
		status, err := readReportStatus(cfg, deps.Store)
		if err != nil {
			return err
		}
		return printReportStatus(cmd.OutOrStdout(), status, *output)
	}
	return cmd
}

func readReportStatus(cfg app.Config, store report.Store) (*report.Status, error) {
	isInAppliance := cfg.Runs(app.ReportService)
	if cfg.File == "" { // a forgotten --config must not hide a pause
		isInAppliance = store.HasSender()
	}
	if isInAppliance {
		return store.SenderStatus(cfg.Report)
	}
	return store.Status(cfg.Report)
}

func newReportResumeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "resume reporting after the hourly limit or a restore",
		Long: `Resumes reporting after report.max_per_hour stopped it. When the service next reads the
infected list, it sends the notices that are held now, unless their case has the verdict
harmless by then. Later notices count towards the limit again.

After flowhound restore, an appliance with report in services sends nothing until you run
this command. First stop the original node, and repeat the verdicts, dismissals and cleanups
since the backup. That ends only the pause: notices that the limit holds need a second run.`,
		Example: "  flowhound report resume --max 212",
		Args:    cobra.NoArgs,
	}
	load := addReportFlags(cmd)
	limit := cmd.Flags().Uint32("max", 0, "fail if more than `N` notices are held; pass the number that you reviewed")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg, deps, err := load()
		if err != nil {
			return err
		}
		status, err := readReportStatus(cfg, deps.Store)
		if err != nil {
			return err
		}
		if status.Paused {
			return endPause(cmd.OutOrStdout(), deps, status)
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

func endPause(w io.Writer, deps report.Deps, status *report.Status) error {
	if err := report.EndPause(deps); err != nil {
		return err
	}
	text := "resumed after the restore"
	if !status.Stopped.IsZero() {
		text += "; report.max_per_hour still holds " + finding.Plural(len(status.Held), "notice") + ": see flowhound report status"
	}
	_, err := fmt.Fprintln(w, text)
	return err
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
