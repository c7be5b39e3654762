package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/lists"
)

func newCompareCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "compare OLD NEW",
		Short: "list the hosts of which two flowhound binaries say different things",
		Long: `Runs flowhound detect of two binaries on the same flows, and lists each customer whose result
differs. make compare builds the last release and this tree, and then runs this command.

A result is infected, alerting (in a case that alerts), watched or nothing, with the kinds of
findings. It is worse if a bot moves down this order, or a benign host up to alerting or infected.
The command fails on a worse result, unless the file of --accept has its line below a reason.

The flows are IPFIX at 1:1 and 1:1000, of both directions and outbound only. The files of real
hosts and networks are also read as captured. These are the parts:

  situations  all generated situations in one network
  singles     up to 20 subscribers of each kind of single bot and look-alike
  floods      each flood of the table floods, at rising rates
  hosts       real hosts: each capture, and their first day joined into one network
  networks    a real ISP, LAN and campus, and a day of computers
  campaigns   real botnets on that campus, with a third of their bots known

The real captures are in the folder that FLOWHOUND_DATA names. A part whose captures are missing
is reported as skipped. It is an error if --only names the part, or if FLOWHOUND_RELEASE is set.`,
		Example: `  testbench compare /usr/bin/flowhound bin/flowhound
  testbench compare /usr/bin/flowhound bin/flowhound --only hosts,floods/GRE`,
		Args: cobra.ExactArgs(2),
	}
	c := lists.CompareConfig{Data: filepath.Join(dataFolder(), "data"), NeedsData: os.Getenv("FLOWHOUND_RELEASE") != ""}
	cmd.Flags().StringSliceVar(&c.Only, "only", nil, "`list` of parts, or of the starts of networks' names")
	cmd.Flags().StringVar(&c.Accepted, "accept", "", "`file` of worse results that are accepted")
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c.Old, c.New = args[0], args[1]
		return compareBuilds(cmd, c, *output)
	}
	return cmd
}

// compareBuilds prints the differences, and fails if one is worse.
func compareBuilds(cmd *cobra.Command, c lists.CompareConfig, output cli.Format) error {
	ctx, stop := interruptible(cmd)
	defer stop()
	var bar *testbench.Progress
	report, err := lists.Compare(ctx, c, func(finished, total int) {
		if bar == nil {
			bar = testbench.NewProgress(cmd.ErrOrStderr(), "comparing", uint64(total), "networks")
		}
		bar.At(uint64(finished))
	})
	if err != nil {
		return err
	}
	if err := printFigures(cmd, output, report); err != nil {
		return err
	}
	if report.Worse() > 0 {
		return fmt.Errorf("some results are worse: fix them, or copy their lines below a reason into %s", cmp.Or(c.Accepted, "a file for --accept"))
	}
	return nil
}
