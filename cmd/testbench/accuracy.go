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
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/field"
	"github.com/flowhound/flowhound/testbench/lists"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// cleanNetwork stands for no overlay among those of --overlay.
const cleanNetwork = "none"

func newAccuracyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "accuracy",
		Short: "measure the detection rate and false positives for P2P botnets",
		Long: `Generates networks, plants a botnet in each, and runs the detector on them. Without
flags it measures all rows, which takes half an hour; docs/accuracy.md has some of them.
Flags select single cells instead: each chosen overlay on each chosen background.

Subscribers also get a day of background scanning and web traffic, after the probe filters.
That day is simulated once, as in testbench edge, which takes some minutes. Networks with
more than 16,384 subscribers, such as flat, do not get this traffic.

Each row of the table is the worst of several generated networks. For the group with the
most bots, it shows the share of all bots that are in it, the share of its hosts that are
bots, and its position in the list. It also counts the groups in which bots are not the
majority. If only subscribers' links are visible, only bots among the subscribers count.

--together measures what several operators find in cooperation, when each sees only the links
of its own subscribers. --operators does the same for single cells.

--chains measures how many beaconing hosts are found.

--real analyses real traffic, and compares the result with the ground truth and with other
ways to rank the hosts. The directory contains captures that flowhound detect can read. The
ground truth comes from labels in the captures, as in CTU-13, or from a file NAME.truth beside
NAME.log. That file has a line "address family" or "address harmless" for each monitored host.
In captures with many hosts, the botnets of --overlay are planted too, which takes some minutes.

If the directory has a file truth.tsv with the columns file, address and label, the first day
of all captures is merged into one network instead. The output counts the hosts on the infected
list, the hosts on the watch list and the false alerts, at each sampling rate of --view.

--exports judges the same traffic as many routers export it: without TCP flags, in one direction,
twice, sampled and more. It counts the benign customers that join the infected list, which must be
none, and the bots that stay on it. The traffic is generated, and also that of --real and --flows.

--situations puts bots and benign programs that resemble them into one small network, and judges it
under each of those exports. It prints the situations that do not get what is right. Under a poor
export only a benign subscriber on the infected list is wrong.`,
		Example: `  testbench accuracy --results accuracy.jsonl
  testbench accuracy --background isp --overlay chord,none --pops 1
  testbench accuracy --edges links.txt --overlay kademlia --bots 100
  testbench accuracy --together --results together.jsonl
  testbench accuracy --background isp --overlay chord --operators 3
  testbench accuracy --chains
  testbench accuracy --real captures/ --overlay none
  testbench accuracy --real hosts/ --view 1000-outbound --list
  testbench accuracy --exports --real hosts/ --flows day.csv=192.0.2.0/24
  testbench accuracy --situations all
  testbench accuracy --situations chia,scan-8444 --under perfect --under "no flags"`,
	}
	var all accuracy.Row
	overlays := cmd.Flags().StringSlice("overlay", append(overlayNames(), cleanNetwork), "`list` of the botnets' overlays")
	backgrounds := cmd.Flags().StringSlice("background", traffic.Names, "`list` of backgrounds")
	cmd.Flags().StringVar(&all.Edges, "edges", "", "edge list `file`, in place of backgrounds")
	cmd.Flags().IntVar(&all.Hosts, "hosts", 323_000, "`number` of hosts in a background")
	cmd.Flags().Float64Var(&all.Bots, "bots", .01, "`number` of bots; a value below 1 is their share of all hosts")
	cmd.Flags().Float64Var(&all.Swarm, "swarm", 0, "`number` of benign hosts in a separate DHT, or their share")
	cmd.Flags().IntVar(&all.Calls, "calls", 0, "`number` of additional random hosts that each bot connects to")
	cmd.Flags().IntVar(&all.Victims, "victims", 0, "`number` of hosts that each get unanswered flows from 40 bots")
	cmd.Flags().BoolVar(&all.Random, "random", false, "randomise all links; each host keeps its number of peers")
	cmd.Flags().BoolVar(&all.Quiet, "quiet", false, "leave out background scanning and web traffic")
	cmd.Flags().IntVar(&all.POPs, "pops", 0, "see only the links of subscribers at one of `N` POPs; 1 for all POPs merged")
	cmd.Flags().IntVar(&all.Sampling, "sampling", 1, "see only one in `N` links")
	cmd.Flags().IntVar(&all.Seeds, "seeds", 0, "`number` of known bots")
	cmd.Flags().UintVar(&all.Draws, "draws", 3, "`number` of networks per row; the row shows the worst")
	cmd.Flags().IntVar(&all.Operators, "operators", 0, "divide the subscribers among `N` cooperating operators")
	together := cmd.Flags().Bool("together", false, "measure what operators find together")
	file := cmd.Flags().String("results", "", "`file` that stores each result; results already in it are not measured again")
	addPlotFlag(cmd)
	chains := cmd.Flags().Bool("chains", false, "measure the detection of beaconing hosts")
	var captures field.Config
	cmd.Flags().StringVar(&captures.Captures, "real", "", "analyse the real traffic in a `directory`")
	var hosts lists.RealConfig
	cmd.Flags().StringVar(&hosts.C2, "c2", "", "with real hosts: load this `file` as a C2 feed")
	views := cmd.Flags().StringSlice("view", lists.RealViews, "with truth.tsv: "+viewUsage)
	cmd.Flags().Uint64Var(&hosts.Seed, "sampling-seed", 1, "with truth.tsv, --exports or --situations: random seed `number` for packet sampling")
	cmd.Flags().BoolVar(&hosts.Hosts, "list", false, "with truth.tsv: list the infected hosts and the benign ones on either list, with their findings")
	var poor exportsConfig
	exports := cmd.Flags().Bool("exports", false, "measure what degraded exports do to the infected list")
	cmd.Flags().StringArrayVar(&poor.flows, "flows", nil, "with --exports: `file=prefixes` of a network's flows and its customers; may be repeated")
	cmd.Flags().IntVar(&poor.random, "combinations", 0, "with --exports: `number` of random combinations of faults to add")
	situations := cmd.Flags().StringSlice("situations", nil, "judge a `list` of situations, or all")
	under := cmd.Flags().StringArray("under", nil, "with --situations: only the export of this `name`, such as perfect; may be repeated")
	for _, other := range []string{"overlay", "background", "edges", "together", "chains", "results", "plot", "view"} {
		cmd.MarkFlagsMutuallyExclusive("exports", "situations", other)
	}
	for _, other := range []string{"real", "flows", "combinations", "list"} {
		cmd.MarkFlagsMutuallyExclusive("situations", other)
	}
	for _, cell := range []string{"background", "edges", "hosts", "bots", "swarm", "calls", "victims", "random", "quiet", "pops", "sampling", "seeds", "together", "results"} {
		cmd.MarkFlagsMutuallyExclusive("chains", "real", cell)
	}
	for _, cell := range []string{"overlay", "background", "edges", "hosts", "bots", "swarm", "calls", "victims", "random", "quiet", "pops", "sampling", "seeds", "operators", "draws"} {
		cmd.MarkFlagsMutuallyExclusive("together", cell)
	}
	cmd.MarkFlagsMutuallyExclusive("chains", "overlay")
	cmd.MarkFlagsMutuallyExclusive("chains", "operators")
	cmd.MarkFlagsMutuallyExclusive("chains", "draws")
	cmd.MarkFlagsMutuallyExclusive("real", "plot")
	cmd.MarkFlagsMutuallyExclusive("together", "plot")
	return measures(cmd, func(ctx context.Context) (figures, error) {
		if cmd.Flags().Changed("situations") {
			return measureSituations(ctx, *situations, *under, hosts.Seed, cmd.ErrOrStderr())
		}
		if len(*under) > 0 {
			return nil, errors.New("--under needs --situations")
		}
		if *exports {
			poor.hosts = captures.Captures
			poor.seed = hosts.Seed
			return measureExports(ctx, poor, cmd.ErrOrStderr())
		}
		if len(poor.flows) > 0 || poor.random != 0 {
			return nil, errors.New("--flows and --combinations need --exports")
		}
		if hasTruthFile(captures.Captures) {
			hosts.Captures = captures.Captures
			return measureHosts(ctx, hosts, *views)
		}
		if slices.ContainsFunc([]string{"view", "sampling-seed", "list"}, cmd.Flags().Changed) {
			return nil, fmt.Errorf("--view, --sampling-seed and --list need --real with a directory that has %s", lists.TruthFile)
		}
		if captures.Captures != "" {
			for _, o := range *overlays {
				if o != cleanNetwork {
					captures.Overlays = append(captures.Overlays, botnet.Family(o))
				}
			}
			captures.Draws, captures.Operators = all.Draws, all.Operators
			return measureReal(ctx, captures, cmd.ErrOrStderr())
		}
		if *chains {
			return measureChains(ctx, cmd.ErrOrStderr())
		}
		t := accuracy.Table{Rows: accuracy.Published}
		if *together {
			t.Rows = accuracy.PublishedTogether
		}
		if choosesCells(cmd) {
			all.Plot = cmd.Flags().Changed("plot") // the results keep their ROC curves
			t.Rows = cross(all, *overlays, *backgrounds)
		}
		var err error
		t.Results, err = measure(ctx, t.Rows, *file, cmd.ErrOrStderr())
		return t, err
	})
}

// measureChains measures the tables about beacons.
func measureChains(ctx context.Context, progress io.Writer) (figures, error) {
	bar := testbench.NewProgress(progress, "measuring", uint64(accuracy.ChainRows), "rows")
	c := accuracy.ChainConfig{Callers: 1200, Harmless: 100_000, Stars: 200, Clean: 20_000, Bots: 30}
	return accuracy.MeasureChains(ctx, c, func(done int) { bar.At(uint64(done)) })
}

func overlayNames() (names []string) {
	for _, f := range botnet.Families {
		names = append(names, string(f))
	}
	return names
}

// choosesCells reports whether a flag says what to measure, not only where it goes.
func choosesCells(cmd *cobra.Command) bool {
	others := 0
	for _, name := range []string{"results", "plot", "output", "together"} {
		if cmd.Flags().Changed(name) {
			others++
		}
	}
	return cmd.Flags().NFlag() > others
}

// cross returns a row for each overlay on each background.
func cross(all accuracy.Row, overlays, backgrounds []string) (rows []accuracy.Row) {
	if all.Edges != "" {
		all.Hosts, backgrounds = 0, []string{""}
	}
	for _, b := range backgrounds {
		for _, o := range overlays {
			row := all
			row.Backgrounds, row.Overlays = []string{b}, []botnet.Family{botnet.Family(o)}
			if o == cleanNetwork {
				row.Overlays, row.Plot = nil, false
			}
			rows = append(rows, row)
		}
	}
	return rows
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
