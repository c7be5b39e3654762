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
		Short: "measure ranks that several detectors compute together",
		Long: `Deals graphs of an ISP to several members, all in this process, and measures a
superstep of both ranks: the CPU time of all members and of the slowest one, and
the bytes that they send. It tells how much faster than one machines of their own would be,
with one core each and 1 or 10 Gbit/s between them.`,
		Example: "  testbench members\n  testbench members --traffic isp --links 1000000 --members 1,3,8",
	}
	c := scale.DefaultMembersConfig()
	cmd.Flags().IntSliceVar(&c.Links, "links", c.Links, "`numbers` of directed links")
	cmd.Flags().IntSliceVar(&c.Members, "members", c.Members, "`numbers` of members, the first of them 1")
	cmd.Flags().StringVar(&c.Traffic, "traffic", "", "`background` of testbench traffic, such as isp, instead of hosts that are much alike")
	plot := cmd.Flags().String("plot", "", "`file` for a plot in SVG")
	return measures(cmd, func(ctx context.Context) (figures, error) {
		c.Progress = cmd.ErrOrStderr()
		draw, err := openPlot(*plot)
		if err != nil {
			return nil, err
		}
		results, err := scale.Members(ctx, c)
		if err != nil {
			return nil, err
		}
		return members(results), draw(func(w io.Writer) error { return scale.WriteMembersPlot(w, results) })
	})
}

type members []scale.MembersResult

func (m members) WriteTable(w io.Writer) error { return scale.WriteMembersTable(w, m) }
