package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench/round"
)

func newLeagueCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "league",
		Short: "reckon what a joint search of several operators costs",
		Long: `Measures the parts of a round in which operators look for botnets together: what a name takes,
and what operators and the searcher do with a generated network. From that it reckons what the
round takes with as many customers as you say. All of it grows as their number does.`,
		Example: "  testbench league\n  testbench league --operators 8 --customers 200000",
	}
	c := round.DefaultCostConfig()
	cmd.Flags().IntVar(&c.Operators, "operators", c.Operators, "`number` of operators")
	cmd.Flags().IntVar(&c.Customers, "customers", c.Customers, "`number` of customers that each of them has")
	cmd.Flags().IntVar(&c.Hosts, "hosts", c.Hosts, "`number` of hosts of the network that is measured")
	cmd.Flags().Uint64Var(&c.Seed, "seed", c.Seed, "`number` that the network is drawn from")
	return measures(cmd, func(context.Context) (figures, error) { return round.Measure(c) })
}
