package main

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/testbench/namespace"
	"github.com/flowhound/flowhound/testbench/ring"
)

func newRingCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "ring",
		Short: "compare rings of several detectors with one that is alone",
		Long: `Starts rings of real detectors on loopback, each with a log of its own, lets them
rank the same network with a botnet in it, and prints a line for each ring: the
SHA-256 of all scores and of all cases, which every member must agree on, bots
found, others accused, bytes that all members send in a superstep, and the CPU
time of all processes. Both hashes are the same in every line.

With --faults it disturbs a ring of three instead: members are killed, stopped and
started anew, what they send each other is lost, disks are full or cannot sync,
snapshots are damaged, clocks say 1970, in an order that follows from the seed. After
each round of faults the members must say what a detector says that is alone and had
none. That needs strace, and root or a kernel that lets others have namespaces.`,
		Example: "  testbench ring --nodes 1,2,3,5,8 --hosts 100000 --botnet kademlia\n  testbench ring --faults 20 --hosts 20000",
		Args:    cobra.NoArgs,
	}
	c := ring.DefaultConfig()
	cmd.Flags().IntSliceVar(&c.Nodes, "nodes", c.Nodes, "`numbers` of detectors")
	cmd.Flags().IntVar(&c.Hosts, "hosts", c.Hosts, "`number` of hosts in the ISP's network")
	cmd.Flags().StringVar((*string)(&c.Botnet), "botnet", string(c.Botnet), "`overlay` of the hidden botnet")
	cmd.Flags().Uint64Var(&c.Seed, "seed", c.Seed, "`number` that the network is drawn from")
	faults := cmd.Flags().Int("faults", 0, "disturb a ring of three by this `number` of faults")
	cmd.Flags().DurationVar(&c.Longest, "longest", c.Longest, "`duration` of the longest fault")
	cmd.Flags().BoolVar(&c.Boxes, "boxes", false, "with --faults: the three hold the log together, not the first alone")
	isolated := cmd.Flags().Bool("isolated", false, "this process has a network namespace of its own")
	_ = cmd.Flags().MarkHidden("isolated")
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		self, err := os.Executable()
		if err != nil {
			return fmt.Errorf("ring: %w", err)
		}
		c.Self = []string{self, "member"}
		if err := c.Validate(); err != nil {
			return fmt.Errorf("ring: %w", err)
		}
		if *faults > 0 && !*isolated {
			return replace(namespace.Isolated(append(append([]string{self}, os.Args[1:]...), "--isolated")...))
		}
		ctx, stop := interruptible(cmd)
		defer stop()
		if *faults > 0 {
			return ring.Faults(ctx, c, *faults, func(r ring.Round) error { return cli.PrintJSONLine(cmd.OutOrStdout(), r) })
		}
		var lines ring.Lines
		err = ring.Run(ctx, c, func(l ring.Line) error {
			if *output == cli.JSON {
				return cli.PrintJSONLine(cmd.OutOrStdout(), l)
			}
			lines = append(lines, l)
			return nil
		})
		if err != nil || *output == cli.JSON {
			return err
		}
		return lines.WriteTable(cmd.OutOrStdout())
	}
	return cmd
}

// replace lets another command take the place of this process.
func replace(command []string) error {
	path, err := exec.LookPath(command[0])
	if err != nil {
		return fmt.Errorf("ring: %w", err)
	}
	return syscall.Exec(path, command, os.Environ())
}

// newMemberCommand returns a detector of the rings that the ring command starts.
func newMemberCommand() *cobra.Command {
	rebuild := false
	cmd := &cobra.Command{
		Use:    "member CONFIGURATION",
		Short:  "a detector, until SIGTERM",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return ring.Member(cmd.Context(), args[0], rebuild, cmd.ErrOrStderr())
		},
	}
	cmd.Flags().BoolVar(&rebuild, "rebuild", false, "set damaged snapshots aside")
	return cmd
}
