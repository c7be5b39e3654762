package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
)

// newRetiredCommand returns a command of an earlier release that only says what to use instead.
func newRetiredCommand(name, advice string) *cobra.Command {
	return &cobra.Command{
		Use:                name,
		Deprecated:         advice,
		DisableFlagParsing: true,
		Run:                func(*cobra.Command, []string) {},
	}
}

// addPlotFlag lets a command take the flag --plot of release 30b91a3.
func addPlotFlag(cmd *cobra.Command) {
	cmd.Flags().String("plot", "", "")
	_ = cmd.Flags().MarkDeprecated("plot", "it draws nothing any more")
}

// addGoneFlags lets the collector command take what release ec259b1 took.
func addGoneFlags(collector *cobra.Command) {
	flags := collector.Flags()
	flags.Float64("loss-rate", 0, "")
	flags.Bool("restart", false, "")
	flags.Int("sources", 0, "")
	flags.String("profiles", "", "")
	_ = flags.MarkDeprecated("loss-rate", "the sender always runs at full speed")
	_ = flags.MarkDeprecated("restart", "a restart loses nothing while systemd holds the sockets, as make check-packages shows")
	_ = flags.MarkDeprecated("sources", "use make hostile to send spoofed packets to an appliance")
	_ = flags.MarkDeprecated("profiles", "use go tool pprof on /debug/pprof/profile of a running collector")
}

// The flags of the accuracy command that chose a retired measurement in release 0.6.0.
var (
	retiredSwitches = []string{"chains", "quiet", "random"}
	retiredValues   = []string{
		"background", "bots", "calls", "draws", "edges", "hosts", "operators", "overlay", "pops", "sampling",
		"seeds", "swarm", "victims",
	}
)

// addRetiredFlags lets the accuracy command take the flags of its retired measurements.
func addRetiredFlags(accuracy *cobra.Command) {
	flags := accuracy.Flags()
	for _, name := range retiredSwitches {
		flags.Bool(name, false, "")
	}
	for _, name := range retiredValues {
		flags.String(name, "", "")
	}
	for _, name := range slices.Concat(retiredSwitches, retiredValues) {
		_ = flags.MarkDeprecated(name, "its measurement is retired")
	}
}

// refuseRetiredFlags returns an error if a flag of [addRetiredFlags] is set. To ignore it would print
// the figures of another measurement.
func refuseRetiredFlags(accuracy *cobra.Command) error {
	for _, name := range slices.Concat(retiredSwitches, retiredValues) {
		if accuracy.Flags().Changed(name) {
			return fmt.Errorf("--%s measures nothing: use figures with the tables unsampled, botcloud and beacons", name)
		}
	}
	return nil
}
