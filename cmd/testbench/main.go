// Command testbench measures FlowHound beside its targets and its peers, and
// makes traffic to try it with. It is for people who work on
// FlowHound or choose a machine for it; nothing of it is in the appliance.
package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/traffic"
)

func main() {
	os.Exit(cli.Run(context.Background(), newRoot(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// newRoot returns the tree of all commands.
func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:           "testbench",
		Short:         "generate traffic and botnets for a lab, and measure FlowHound",
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          cobra.NoArgs,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.AddCommand(traffic.NewCommand(), newRankCommand(), newCollectorCommand(), newReceiveCommand(),
		newAccuracyCommand(), newApplianceCommand(), newBotsCommand(), newEdgeCommand(), newFamiliesCommand(), newRingCommand(), newMemberCommand(), newSampledCommand(), newBotCloudCommand())
	root.AddCommand(newFiguresCommand(), newCompareCommand(), newTrialCommand())
	root.AddCommand(
		newRetiredCommand("growth", "and measures nothing: use rank with --hosts and --links for each size"),
		newRetiredCommand("league", "and measures nothing: go test ./collector/blind -run - -bench . measures what tokens cost"),
		newRetiredCommand("convert", "and writes nothing: give the edge list itself to flowhound rank or detect"),
		newRetiredCommand("members", "and measures nothing: use ring with --subscribers and --members"),
		newRetiredCommand("outage", "and measures nothing: go test ./federation/log -run 'TestForward|TestKill' checks that a spool loses nothing"),
	)
	return root
}
