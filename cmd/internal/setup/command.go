package setup

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

const help = `Asks for what FlowHound cannot know, and does the rest: secrets, a certificate, the first
login, feeds and a test of your ticket system. Notices then wait for your review. Run it again
once flows arrive, to confirm your routers, prefixes and uplinks.

It shows its changes before it makes them, and keeps your own edits and comments. The file is
/etc/flowhound/flowhound.yaml under the package, and otherwise setup.yaml in the state directory.

Name a TOPIC to change an answer:

%s
Flags answer without a terminal. Setup then asks nothing, and skips the other topics. It
accepts no proposal, because flows can be forged: see flowhound exporters and flowhound customers.

To move a trial with its keys and verdicts, stop it, install the package, and run as root:

%s`

const example = `  flowhound setup
  flowhound setup desk
  flowhound setup --login anna --password-file anna.txt --console fh.isp.example \
    --accounting-from 192.0.2.1 --desk abuse@isp.example --smtp localhost:25
  flowhound setup --routers 192.0.2.1 --customers 198.51.100.0/24 --uplinks 192.0.2.1=512,513`

// NewCommand returns flowhound setup.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "setup [TOPIC...]",
		Short:   "set FlowHound up, by answering a few questions",
		Example: example,
		Args:    cobra.OnlyValidArgs,
	}
	cmd.Flags().SortFlags = false
	var list strings.Builder
	for _, t := range topics {
		cmd.ValidArgs = append(cmd.ValidArgs, t.name)
		fmt.Fprintf(&list, "  %-14s%s\n", t.name, t.summary)
		for _, f := range t.flags {
			cmd.Flags().StringArray(f.name, nil, f.usage)
		}
	}
	cmd.Long = fmt.Sprintf(help, list.String(), moveSteps("~USER/.local/state/flowhound", true))
	file := cmd.Flags().StringP("config", "c", "", "the configuration `file` to write")
	stateDir := cmd.Flags().String("state-dir", "", "state `directory` (overrides state_dir)")
	dryRun := cmd.Flags().Bool("dry-run", false, "show the changes, but make none, and send no test")
	output := cli.AddOutputFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, named []string) error {
		out := cmd.OutOrStdout()
		if *output == cli.JSON {
			out = cmd.ErrOrStderr()
		}
		answers := answersOf(cmd)
		if len(answers) > 0 && len(named) > 0 {
			return errors.New("setup: want either topics, which ask, or flags, which answer")
		}
		talk, err := newDialog(cmd.InOrStdin(), out, answers)
		if err != nil {
			return fmt.Errorf("setup: %w", err)
		}
		s := &session{dialog: talk, cmd: cmd, isDryRun: *dryRun, made: []string{}}
		if s.node, err = findNode(*file, *stateDir); err != nil {
			return fmt.Errorf("setup: %w", err)
		}
		if err := s.run(named); err != nil {
			return fmt.Errorf("setup: %w", err)
		}
		if *output == cli.JSON {
			return cli.PrintJSON(cmd.OutOrStdout(), result{Changed: len(s.made) > 0, File: s.node.file, Changes: s.made})
		}
		return nil
	}
	return cmd
}

// result is the output in JSON.
type result struct {
	Changed bool     `json:"changed"` // or would be, in a dry run
	File    string   `json:"file"`
	Changes []string `json:"changes"`
}

// listFlags can be repeated. Of any other flag, the last value counts.
var listFlags = []flag{accountingFromFlag, routersFlag, customersFlag, uplinksFlag}

// answersOf returns the values of the topics' flags.
func answersOf(cmd *cobra.Command) map[flag]string {
	answers := map[flag]string{}
	for _, t := range topics {
		for _, f := range t.flags {
			values, _ := cmd.Flags().GetStringArray(f.name)
			if len(values) > 1 && !slices.Contains(listFlags, f) {
				values = values[len(values)-1:]
			}
			if cmd.Flags().Changed(f.name) {
				answers[f] = strings.Join(values, " ")
			}
		}
	}
	return answers
}
