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
		Short: "compare rings of several detectors with a single detector",
		Long: `Starts rings of real detectors on loopback, each ring with its own contact log. All rings
analyse the same network, which contains a botnet. The line for each ring shows:

  - the SHA-256 of all scores and of all cases, which must be equal on all nodes and rings
  - the bots found and the false positives
  - the bytes that all nodes send in a superstep
  - the CPU time of all processes

With --faults it injects faults into a ring of three instead, in an order that the seed
determines. Nodes are killed, stopped and restarted, messages between them are lost, disks
fill up or fail to sync, snapshots are damaged, and clocks are set to 1970. After each round
of faults, the nodes must give the same results as a single detector without faults.
This needs strace, and either root or unprivileged user namespaces.

` + capacityHelp,
		Example: "  testbench ring --nodes 1,2,3,5,8 --hosts 100000 --botnet kademlia\n  testbench ring --faults 20 --hosts 20000\n" +
			"  testbench ring --subscribers 30000 --hours 6 --members 1,3,6 --program bin/flowhound\n" +
			"  testbench ring --subscribers 1000000 --sampling 1000 --hours 24 --members 3",
		Args: cobra.NoArgs,
	}
	c := ring.DefaultConfig()
	cmd.Flags().IntSliceVar(&c.Nodes, "nodes", c.Nodes, "`numbers` of detectors")
	cmd.Flags().IntVar(&c.Hosts, "hosts", c.Hosts, "`number` of hosts in the ISP's network")
	cmd.Flags().StringVar((*string)(&c.Botnet), "botnet", string(c.Botnet), "`overlay` of the hidden botnet")
	cmd.Flags().Uint64Var(&c.Seed, "seed", c.Seed, "random seed `number` for the network")
	faults := cmd.Flags().Int("faults", 0, "inject this `number` of faults into a ring of three")
	cmd.Flags().DurationVar(&c.Longest, "longest", c.Longest, "`duration` of the longest fault")
	cmd.Flags().BoolVar(&c.Boxes, "boxes", false, "with --faults: replicate the contact log on all three nodes")
	isolated := cmd.Flags().Bool("isolated", false, "this process has its own network namespace")
	_ = cmd.Flags().MarkHidden("isolated")
	capacity := addCapacityFlags(cmd)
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
		if capacity.given(cmd) {
			measured, err := capacity.measure(cmd, c)
			if err != nil {
				return err
			}
			return printFigures(cmd, *output, measured)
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
		Short:  "run a detector until SIGTERM",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return ring.Member(cmd.Context(), args[0], rebuild, cmd.ErrOrStderr())
		},
	}
	cmd.Flags().BoolVar(&rebuild, "rebuild", false, "move damaged snapshots aside")
	return cmd
}
