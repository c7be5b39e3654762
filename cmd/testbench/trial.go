package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench/edge"
)

func newTrialCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "trial",
		Short: "time the README's trial, from nfcapd's files to the scoreboard",
		Long: `Sends a day of the traffic of "testbench edge", sampled 1:100, to an nfcapd on loopback, which
compresses its files with LZ4. It also writes the customer prefixes, a detail file with one
session per subscriber, and a sinkhole report with half of the bots. Then it times
"flowhound detect" on these files, and "nfdump -A srcip,dstip" for the ten largest pairs.

With --piped, that program reads the same flows from "nfdump -o json", in turn with the first.
Its figures include nfdump's. The table has the run with the median CPU time.

It needs nfcapd and nfdump, and 70 bytes per flow in TMPDIR. nfdump needs about 200 bytes of
memory per flow.`,
		Example: "  testbench trial\n  testbench trial --flows 2000000 --runs 3 --piped old/flowhound",
	}
	c := edge.DefaultTrialConfig()
	f := cmd.Flags()
	f.IntVar(&c.Flows, "flows", c.Flows, "approximate `number` of flows")
	f.IntVar(&c.Runs, "runs", c.Runs, "`number` of runs of each program")
	f.StringVar(&c.Program, "program", c.Program, "`path` of the flowhound that reads nfcapd's files")
	f.StringVar(&c.Piped, "piped", "", "`path` of a flowhound, of any release, that reads nfdump's JSON")
	f.StringVar(&c.Keep, "keep", "", "write the files into this new `directory`, and keep them")
	return measures(cmd, func(ctx context.Context) (figures, error) {
		c.Progress = cmd.ErrOrStderr()
		return edge.MeasureTrial(ctx, c)
	})
}
