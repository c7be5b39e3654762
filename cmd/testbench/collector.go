package main

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/testbench/load"
)

func newCollectorCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "collector",
		Short: "measure the collector beside nfcapd, nfacctd and goflow2",
		Long: `Measures what the collector does per second of CPU time, never of the wall.
First comes what an Internet edge with background scanning costs all the way into
the log, with collector.customers set, by turns with the peers that are installed, at
their fastest settings; then an ISP's ordinary traffic without it, busy pairs of hosts,
and the collector's parts alone. Takes some minutes; everything happens on loopback
and in a temporary directory.

As root the receive queues can be made as large as the measurement wants. In the
source tree, make collectors installs the peers that are missing.`,
		Example: "  testbench collector --peers\n  testbench collector --loss=60s --output json",
	}
	c := load.DefaultConfig()
	cmd.Flags().IntVar(&c.Repetitions, "repetitions", c.Repetitions, "`number` of times that each figure is measured; the median counts")
	cmd.Flags().IntVar(&c.Packets, "packets", c.Packets, "`number` of packets of one repetition")
	cmd.Flags().IntVar(&c.Hosts, "hosts", c.Hosts, "`number` of hosts in the ISP's traffic")
	cmd.Flags().BoolVar(&c.Peers, "peers", c.Peers, "measure the peers that are installed, too")
	cmd.Flags().DurationVar(&c.Loss, "loss", 0, "`duration` for which one core sends as fast as it can to a collector on another one")
	cmd.Flags().Lookup("loss").NoOptDefVal = "60s"
	cmd.Flags().StringVar(&c.Dir, "dir", "", "`directory` for the receivers' files, instead of the temporary one")
	addGoneFlags(cmd)
	return measures(cmd, func(ctx context.Context) (figures, error) {
		self, err := os.Executable()
		if err != nil {
			return nil, fmt.Errorf("collector: %w", err)
		}
		c.Self, c.Progress = []string{self, "receive"}, cmd.ErrOrStderr()
		return load.Run(ctx, c)
	})
}

// newReceiveCommand returns the collector that the collector command measures, in
// a process of its own as its peers are.
func newReceiveCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "receive ADDRESS DIRECTORY",
		Short:  "collector and log, until SIGTERM",
		Hidden: true,
		Args:   cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := interruptible(cmd)
			defer stop()
			app.SaveMemory(app.CollectorOnly)
			return load.Receive(ctx, args[0], args[1], cmd.OutOrStdout())
		},
	}
}
