package main

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench/scale"
)

func newMembersCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "members",
		Short: "measure PageRank distributed over several detectors",
		Long: `Partitions an ISP's graph among several detector nodes, all within this process, and
measures one superstep of both ranks. It reports the CPU time of all nodes, the CPU time of
the slowest node, and the bytes sent. It also estimates the speed-up on separate machines
with one core each and 1 or 10 Gbit/s between them.`,
		Example: "  testbench members\n  testbench members --traffic isp --links 1000000 --members 1,3,8",
	}
	c := scale.DefaultMembersConfig()
	cmd.Flags().IntSliceVar(&c.Links, "links", c.Links, "`numbers` of directed links")
	cmd.Flags().IntSliceVar(&c.Members, "members", c.Members, "`numbers` of nodes, starting with 1")
	cmd.Flags().StringVar(&c.Traffic, "traffic", "", "`background` of testbench traffic, such as isp, instead of near-uniform hosts")
	addPlotFlag(cmd)
	return measures(cmd, func(ctx context.Context) (figures, error) {
		c.Progress = cmd.ErrOrStderr()
		results, err := scale.Members(ctx, c)
		return members(results), err
	})
}

type members []scale.MembersResult

func (m members) WriteTable(w io.Writer) error { return scale.WriteMembersTable(w, m) }
