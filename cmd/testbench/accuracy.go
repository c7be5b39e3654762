package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/accuracy"
	"github.com/flowhound/flowhound/testbench/lists"
)

func newAccuracyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "accuracy",
		Short: "measure detection in single situations, under poor exports, on real hosts and in a league",
		Long: `Each of these flags chooses a measurement.

--situations puts bots and benign programs that resemble them into one small network, and judges it
under each export. It prints the situations that do not get what is right. Under a poor export only
a benign subscriber on the infected list is wrong.

--exports judges the same traffic as many routers export it: without TCP flags, in one direction,
twice, sampled and more. It counts the benign customers that join the infected list, which must be
none, and the bots that stay on it. The traffic is generated, and also that of --real and --flows.

--real alone merges the first day of real captures into one network. Their directory has a file
truth.tsv with the columns file, address and label. The output counts the hosts on the infected
list, the hosts on the watch list and the false alerts, at each sampling rate of --view.

--together measures what the operators of a league find, when each sees only the links of its own
subscribers. Each row is a P2P botnet in up to three generated networks. For the group with the most
bots, it shows the share of the subscribers' bots that are in it, and its position in the list.`,
		Example: `  testbench accuracy --situations all
  testbench accuracy --situations chia,scan-8444 --under perfect --under "no flags"
  testbench accuracy --exports --real hosts/ --flows day.csv=192.0.2.0/24
  testbench accuracy --real hosts/ --view 1000-outbound --list
  testbench accuracy --together --results together.jsonl`,
	}
	together := cmd.Flags().Bool("together", false, "measure what operators find together")
	file := cmd.Flags().String("results", "", "with --together: `file` that stores each result; results already in it are not measured again")
	var hosts lists.RealConfig
	cmd.Flags().StringVar(&hosts.Captures, "real", "", "`directory` of real captures with "+lists.TruthFile)
	cmd.Flags().StringVar(&hosts.C2, "c2", "", "with --real: load this `file` as a C2 feed")
	views := cmd.Flags().StringSlice("view", lists.RealViews, "with --real: "+viewUsage)
	cmd.Flags().Uint64Var(&hosts.Seed, "sampling-seed", 1, "with --real, --exports or --situations: random seed `number` for packet sampling")
	cmd.Flags().BoolVar(&hosts.Hosts, "list", false, "with --real: list the infected hosts and the benign ones on either list, with their findings")
	var poor exportsConfig
	exports := cmd.Flags().Bool("exports", false, "measure what degraded exports do to the infected list")
	cmd.Flags().StringArrayVar(&poor.flows, "flows", nil, "with --exports: `file=prefixes` of a network's flows and its customers; may be repeated")
	cmd.Flags().IntVar(&poor.random, "combinations", 0, "with --exports: `number` of random combinations of faults to add")
	situations := cmd.Flags().StringSlice("situations", nil, "judge a `list` of situations, or all")
	under := cmd.Flags().StringArray("under", nil, "with --situations: only the export of this `name`, such as perfect; may be repeated")
	addPlotFlag(cmd)
	addRetiredFlags(cmd)
	for _, other := range []string{"together", "results", "view"} {
		cmd.MarkFlagsMutuallyExclusive("exports", "situations", other)
	}
	for _, other := range []string{"real", "flows", "combinations", "list"} {
		cmd.MarkFlagsMutuallyExclusive("situations", other)
	}
	for _, other := range []string{"together", "results"} {
		cmd.MarkFlagsMutuallyExclusive("real", other)
	}
	return measures(cmd, func(ctx context.Context) (figures, error) {
		if err := refuseRetiredFlags(cmd); err != nil {
			return nil, err
		}
		if cmd.Flags().Changed("situations") {
			return measureSituations(ctx, *situations, *under, hosts.Seed, cmd.ErrOrStderr())
		}
		if len(*under) > 0 {
			return nil, errors.New("--under needs --situations")
		}
		if *exports {
			poor.hosts = hosts.Captures
			poor.seed = hosts.Seed
			return measureExports(ctx, poor, cmd.ErrOrStderr())
		}
		if len(poor.flows) > 0 || poor.random != 0 {
			return nil, errors.New("--flows and --combinations need --exports")
		}
		if hosts.Captures != "" {
			return measureHosts(ctx, hosts, *views)
		}
		if slices.ContainsFunc([]string{"view", "sampling-seed", "list", "c2"}, cmd.Flags().Changed) {
			return nil, fmt.Errorf("--view, --sampling-seed, --list and --c2 need --real with a directory that has %s", lists.TruthFile)
		}
		if !*together {
			return nil, errors.New("accuracy: want --situations, --exports, --real or --together")
		}
		results, err := measure(ctx, accuracy.PublishedTogether, *file, cmd.ErrOrStderr())
		return accuracy.Table{Rows: accuracy.PublishedTogether, Results: results}, err
	})
}

// measure measures what the file of results, if there is one, does not have yet.
func measure(ctx context.Context, rows []accuracy.Row, path string, progress io.Writer) (accuracy.Results, error) {
	cells := 0
	for _, row := range rows {
		for _, c := range row.Cells() {
			if err := c.Validate(); err != nil {
				return nil, err
			}
			cells++
		}
	}
	results, keep := accuracy.Results{}, io.Discard
	if path != "" {
		f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
		if err != nil {
			return nil, fmt.Errorf("accuracy: %w", err)
		}
		defer f.Close()
		if results, err = accuracy.ReadResults(f); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		keep = f
	}
	bar := testbench.NewProgress(progress, "measuring", uint64(cells), "networks")
	return results, results.Measure(ctx, rows, keep, func(done int) { bar.At(uint64(done)) })
}
