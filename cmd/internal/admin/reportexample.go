package admin

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/internal/escape"
)

func newReportTestCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "test [NAME]",
		Short: "send an example incident to an output, and say what went wrong",
		Long: `Sends a whole example incident to the output NAME of report.outputs: infected, still_infected
and quiet, or walled and released to a garden. NAME may be left out if there is one output.

The example is marked as a test. It has a documentation address and no subscriber, walls
nobody, and enters no state, audit file or metric. The service need not be running.
Files are read with your permissions, which the service's user may lack.
The exit status is 1 unless the output accepts every event.`,
		Example: "  flowhound report test desk --config /etc/flowhound/flowhound.yaml",
		Args:    cobra.MaximumNArgs(1),
	}
	load := addStateFlags(cmd)
	secret := cmd.Flags().String("secret-file", "", "read this `file` in place of the output's password_file or secret_file")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		cfg, err := load(nil)
		if err != nil {
			return err
		}
		name, err := chooseOutput(cfg.Report.Outputs, args)
		if err != nil {
			return err
		}
		example, err := NewExample(cfg)
		if err != nil {
			return err
		}
		receipt, err := example.Send(cmd.Context(), withSecret(cfg.Report.Outputs[name], *secret))
		printReceipt(cmd.OutOrStdout(), name, receipt)
		if err != nil {
			return fmt.Errorf("output %s: %w", name, explainCredential(err))
		}
		return nil
	}
	return cmd
}

// chooseOutput returns the name in args, or else that of the only output.
func chooseOutput(outputs map[string]output.Config, args []string) (string, error) {
	names := slices.Sorted(maps.Keys(outputs))
	switch {
	case len(names) == 0:
		return "", errors.New("report.outputs is empty: pass --config with a file that has an output")
	case len(args) == 0 && len(names) == 1:
		return names[0], nil
	case len(args) == 0:
		return "", fmt.Errorf("name the output to test: one of %s", strings.Join(names, ", "))
	case !slices.Contains(names, args[0]):
		return "", fmt.Errorf("no output %q: report.outputs has %s", args[0], strings.Join(names, ", "))
	}
	return args[0], nil
}

// NewExample returns the example incident for the outputs of a configuration.
func NewExample(cfg app.Config) (output.Example, error) {
	texts, err := cfg.Report.LoadTexts()
	deps := cfg.ReportDeps()
	return output.Example{Customers: deps.Customers, Texts: texts, Console: deps.Console}, err
}

// withSecret applies --secret-file.
func withSecret(c output.Config, path string) output.Config {
	switch {
	case path == "":
	case c.Mail != "":
		c.PasswordFile = path
	default:
		c.SecretFile = path
	}
	return c
}

// explainCredential adds the way out if a file of systemd's LoadCredential= cannot be read.
func explainCredential(err error) error {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok || !strings.HasPrefix(failed.Path, "/run/credentials/") {
		return err
	}
	return fmt.Errorf("%w; systemd provides this file only to the running service, so pass the original with --secret-file", err)
}

func printReceipt(w io.Writer, name string, r output.Receipt) {
	if len(r.Accepted) == 0 {
		return
	}
	fmt.Fprintf(w, "Output %s accepted these events of an example incident for %s:\n", name, xarf.Name(r.Accepted[0].Host))
	for _, e := range r.Accepted {
		fmt.Fprintf(w, "  %s  %s\n", e.ID, e.Type)
	}
	if r.Expect != "" {
		fmt.Fprintf(w, "\n%s\n", escape.Lines(r.Expect))
	}
}
