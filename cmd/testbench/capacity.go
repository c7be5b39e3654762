package main

import (
	"errors"
	"fmt"
	"os/exec"
	"slices"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench/ring"
)

// capacityHelp is the part of the ring command's help about --subscribers.
const capacityHelp = `With --subscribers it measures what each detector needs for the traffic of "testbench edge":
web traffic, background scanning, a P2P botnet and 11 single bots. The traffic goes through
the collector's pipeline once, into a contact log that each ring gets a copy of. The rings
are set up as the manual says. They read --hours of traffic, restart from their snapshots,
and then get --slices more slices, one after the other without a pause. The tables show:

  - the busiest node's mean CPU time per slice and its peak RSS, also as a share of a
    single node's. "With idle" adds the heartbeats of the five minutes that are skipped.
  - the CPU time of the log's server. It runs in the first detector, where its cost is
    an estimate. With --log-apart it runs in the testbench.
  - the time from a slice's Close until all nodes have its results
  - whether scores, cases and infected list are the same bits as a single node's
  - the bots and the benign customers on the infected list

With --sampling, the P2P botnet is a busy one like ZeroAccess, on one subscriber in 1000.
TMPDIR needs room for two copies of the log, and for snapshots and checkpoints.`

// capacityFlags are the flags of the ring command that measure capacity.
type capacityFlags struct {
	config  ring.CapacityConfig
	program string
}

func addCapacityFlags(cmd *cobra.Command) *capacityFlags {
	f := &capacityFlags{config: ring.DefaultCapacityConfig()}
	c := &f.config
	set := cmd.Flags()
	set.IntVar(&c.Subscribers, "subscribers", 0, "measure capacity with the edge traffic of this `number` of subscribers")
	set.IntSliceVar(&c.Nodes, "members", c.Nodes, "with --subscribers: `numbers` of detectors")
	set.IntVar(&c.Hours, "hours", c.Hours, "with --subscribers: `number` of hours of traffic before the measurement")
	set.IntVar(&c.Slices, "slices", c.Slices, "with --subscribers: `number` of slices to measure")
	set.IntVar(&c.Sampling, "sampling", c.Sampling, "with --subscribers: one packet in this `number` is sampled")
	set.StringVar(&f.program, "program", "", "with --subscribers: `path` of the flowhound to run, instead of the built-in detector")
	set.StringVar(&c.Memory, "memory", "", "with --subscribers: `size` of each detector's memory, such as 8GiB, instead of the machine's")
	set.BoolVar(&c.LogApart, "log-apart", false, "with --subscribers: run the log's server in the testbench, not in the first detector")
	cmd.MarkFlagsMutuallyExclusive("members", "nodes")
	for _, other := range []string{"hosts", "faults", "longest", "boxes"} {
		cmd.MarkFlagsMutuallyExclusive("subscribers", other)
	}
	return f
}

// given reports whether one of the flags is on the command line.
func (*capacityFlags) given(cmd *cobra.Command) bool {
	names := []string{"subscribers", "members", "hours", "slices", "sampling", "program", "memory", "log-apart"}
	return slices.ContainsFunc(names, cmd.Flags().Changed)
}

// measure runs the measurement. shared has the flags that all modes of the command have.
func (f *capacityFlags) measure(cmd *cobra.Command, shared ring.Config) (figures, error) {
	if !cmd.Flags().Changed("subscribers") {
		return nil, errors.New("ring: these flags need --subscribers")
	}
	c := f.config
	c.Botnet = shared.Botnet
	c.Seed = shared.Seed
	c.Detector = shared.Self
	c.Progress = cmd.ErrOrStderr()
	if cmd.Flags().Changed("nodes") {
		c.Nodes = shared.Nodes
	}
	if f.program != "" {
		path, err := exec.LookPath(f.program)
		if err != nil {
			return nil, fmt.Errorf("ring: %w", err)
		}
		c.Detector = []string{path, "detector", "--config"}
	}
	ctx, stop := interruptible(cmd)
	defer stop()
	return ring.MeasureCapacity(ctx, c)
}
