package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench/ring"
)

func newOutageCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "outage",
		Short: "compare what a collector sends with what arrives after its line was down",
		Long: `Lets a collector write contacts into its spool while the log of its ring is away,
as fast as the disk takes them: what counts is how many wait, not for how long. Then
the log comes back, goes away once more when half has arrived, and comes back. All
that arrived is compared with what was sent.

Takes twice the volume on the disk of the temporary directory, TMPDIR.`,
		Example: "  testbench outage --megabytes 6000",
	}
	megabytes := cmd.Flags().Uint64("megabytes", 6000, "`volume` of contacts: by default that of 10 minutes at 10 MB/s")
	return measures(cmd, func(ctx context.Context) (figures, error) {
		if *megabytes == 0 {
			return nil, errors.New("outage: 0 megabytes: want at least 1")
		}
		return ring.MeasureOutage(ctx, *megabytes, cmd.ErrOrStderr())
	})
}
