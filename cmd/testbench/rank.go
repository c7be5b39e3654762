package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench/scale"
)

func newRankCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rank",
		Short: "measure the graph and its ranks at a given size",
		Long: `Draws the network of an ISP with scrambled ids, builds its graph from contacts as
the log delivers them, and measures the detector's work on it: supersteps beside
a plain compressed-row PageRank in the same run, memory, contacts per CPU-second,
freeze and epoch after 1 % of the links changed, snapshot and restore. Each
figure stands beside its target. The default takes half a minute, the paper's
operator (16,000,000 hosts, 57,000,000 links) some minutes and 6 GB.`,
		Example: "  testbench rank\n  testbench rank --hosts 16000000 --links 57000000 --output json",
	}
	c := scale.DefaultRankConfig()
	cmd.Flags().IntVar(&c.Hosts, "hosts", c.Hosts, "`number` of hosts")
	cmd.Flags().IntVar(&c.Links, "links", c.Links, "`number` of directed links")
	cmd.Flags().Uint64Var(&c.Seed, "seed", c.Seed, "`number` that the network is drawn from")
	cmd.Flags().IntVar(&c.Repetitions, "repetitions", c.Repetitions, "`number` of times that each figure is measured; the median counts")
	cmd.Flags().StringVar(&c.Dir, "dir", "", "`directory` for the snapshot, instead of the temporary one")
	return measures(cmd, func(ctx context.Context) (figures, error) {
		c.Progress = cmd.ErrOrStderr()
		return scale.Rank(ctx, c)
	})
}
