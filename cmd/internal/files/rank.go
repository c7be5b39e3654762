package files

import (
	"bufio"
	"fmt"
	"io"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/graph/edgelist"
	"github.com/flowhound/flowhound/detector/rank"
)

// graphFlags are an edge list and the known bots among its hosts.
type graphFlags struct {
	*cli.EdgeFlags
	seeds       string
	c2          []string           // of flows: files
	reports     []string           // of flows: files and folders
	loaded      []seeds.Loaded     // of flows: the feeds that were read
	subscribers []string           // of flows: files
	exempt      seeds.Exempt       // of flows
	transition  *transition.Rules  // of flows
	dates       flowfile.DateOrder // of flows
	zone        *time.Location     // of flows whose times state none; nil if not given
	customers   []netip.Prefix     // of flows
	repeats     flowfile.Repeats   // of flows, among all files
	slice       time.Duration      // of flows
	sampling    uint32             // of flows: the rate where a file states none, 0 if not given
	appliance   *appliance         // of flows: nil without --config
}

func addGraphFlags(cmd *cobra.Command) *graphFlags {
	f := &graphFlags{EdgeFlags: cli.AddEdgeFlags(cmd)}
	cmd.Flags().StringVar(&f.seeds, "seeds", "", "`file` of known bots, one per line")
	return f
}

// onlyFlags refuses arguments: who names a file without --edges means that.
func onlyFlags(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("%s takes no argument %q: the edge list is --edges FILE", cmd.Name(), args[0])
	}
	return nil
}

// loadedGraph is the graph of an edge list, where ids[v] is the id of vertex v, or of
// flows, whose hosts are called by their addresses.
type loadedGraph struct {
	view      *graph.View
	ids       []uint64 // nil of flows
	addressed bool     // the ids stand for addresses
	seeds     []graph.Vertex
	bots      []graph.Vertex // by the labels of flows
	files     []string       // of flows: what each was taken for
	alike     []alike        // of flows: hosts that behave like known members
	// from and to are the first and the last time of flows, zero if none has any.
	from, to time.Time
	window   epoch.Window // of flows: all that the replay tells
	names    names        // of flows: the subscribers

	weaknesses []weakness   // of flows: what the files cannot show
	notes      []string     // of flows: how the settings were applied to each file
	cases      *cases.Cases // of flows: the groups under the allowlist rules, nil without rules
	scoreboard *scoreboard  // of flows: nil without reports
}

// takeWindow hands over what is to be ranked and searched. The epoch frees the activity once it has read it.
func (g *loadedGraph) takeWindow() epoch.Window {
	w := g.window
	g.window.Activity = nil
	w.View, w.Seeds = g.view, g.seeds
	return w
}

// load reads the edge list and the seeds.
func (f *graphFlags) load(cmd *cobra.Command) (*loadedGraph, error) {
	seeds, err := f.readSeeds() // first: it is short, and may be mistyped
	if err != nil {
		return nil, err
	}
	g := new(loadedGraph)
	if g.view, g.ids, err = f.Load(cmd); err != nil {
		return nil, err
	}
	if g.addressed = f.Addresses; f.seeds != "" {
		g.seeds, err = f.find(cmd.ErrOrStderr(), seeds, g.ids)
	}
	return g, err
}

// readSeeds reads the ids of --seeds, if it is set.
func (f *graphFlags) readSeeds() ([]uint64, error) {
	if f.seeds == "" {
		return nil, nil
	}
	file, err := os.Open(f.seeds)
	if err != nil {
		return nil, fmt.Errorf("seeds: %w", err)
	}
	defer file.Close()
	return edgelist.ReadSeeds(file, f.seeds)
}

// find returns the seeds that are in the graph, and says how many are not: a
// honeypot's list always names some that nobody else talked to.
func (f *graphFlags) find(w io.Writer, seeds, ids []uint64) ([]graph.Vertex, error) {
	found, missing := edgelist.Vertices(ids, seeds)
	if len(found) == 0 {
		return nil, fmt.Errorf("%s: none of its %d hosts is in the edge list", f.seeds, len(seeds))
	}
	if missing > 0 {
		fmt.Fprintf(w, "%s: skipped %d hosts that are not in the edge list\n", f.seeds, missing)
	}
	return found, nil
}

// NewRankCommand returns flowhound rank.
func NewRankCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rank --edges FILE",
		Short: "compute the client and server rank (PageRank) of each host in an edge list",
		Long: `Ranks the hosts of an edge list with the detector's PageRank implementation.

Each line is "src dst", separated by spaces, tabs or a comma. An id is a number up to
2^64-1, or an IP address. A weight or remark after the ids is ignored. Lines that start
with # or % are comments. The binary format of the Go package detector/graph/edgelist is
also accepted.

  server rank   rank flows from a host to the hosts that it connects to (PageRank)
  client rank   rank flows from a host to the hosts that connect to it

The output is "id client_rank server_rank", tab-separated, at full precision. Each column
sums to 1. The ranks are equations 2 and 3 of BotCloud (François et al. 2011).`,
		Example: `  flowhound rank --edges links.txt --order rank | head
  flowhound rank --edges links.txt --damping 0.85 --iterations 14`,
		Args: onlyFlags,
	}
	f := addGraphFlags(cmd)
	_ = cmd.MarkFlagRequired("edges")
	p := rank.DefaultParams()
	cmd.Flags().Float64Var(&p.Damping, "damping", p.Damping, "damping factor `d`: the share of a host's rank that is passed along its links")
	cmd.Flags().IntVar(&p.Iterations, "iterations", 0, "run exactly `N` iterations instead of stopping at --tolerance")
	cmd.Flags().Float64Var(&p.Tolerance, "tolerance", p.Tolerance, "stop when the L1 change of the ranks in one iteration is at most `E`")
	lambda := cmd.Flags().Float64("lambda", 1, "with --seeds: the `share` of the personalisation vector W that the known bots get")
	cmd.Flags().BoolVar(&p.DanglingW, "dangling-w", false, "with --seeds: distribute the rank of dangling hosts by W instead of uniformly")
	order := cmd.Flags().String("order", "id", "`id|rank`: ascending id, or descending server rank")
	verify := cmd.Flags().Bool("verify", false, "compare with a slow float64 reference implementation, and fail if the ranks differ")
	output := cli.AddOutputFlag(cmd)
	cmd.MarkFlagsMutuallyExclusive("iterations", "tolerance")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *order != "id" && *order != "rank" {
			return fmt.Errorf("--order %q: want id or rank", *order)
		}
		if cmd.Flags().Changed("iterations") && p.Iterations < 1 {
			return fmt.Errorf("--iterations %d: want at least 1", p.Iterations)
		}
		p.Weights = []rank.Weight{{Lambda: *lambda}}
		if err := p.Validate(); err != nil {
			return err
		}
		g, err := f.load(cmd)
		if err != nil {
			return err
		}
		p.Weights[0].Seeds = g.seeds
		progress := cli.Watch(cmd.ErrOrStderr(), "ranking", nil)
		results, err := rank.Run(g.view, p)
		progress.Done()
		if err == nil && *verify {
			err = verifyRanks(cmd.ErrOrStderr(), results[0], rank.Reference(g.view, p)[0], p)
		}
		if err != nil {
			return err
		}
		return printRanks(cmd.OutOrStdout(), g, results[0], *order == "rank", *output)
	}
	return cmd
}

// verifyRanks says how far ranks are from those of the definition. What stops
// by tolerance is within tolerance·d/(1-d) of the exact ranks in L1, on both
// sides; what else may differ is rounding.
func verifyRanks(w io.Writer, got, want rank.Result, p rank.Params) error {
	most := 1e-12
	if p.Iterations == 0 {
		most += 2 * p.Tolerance * p.Damping / (1 - p.Damping)
	}
	d := rank.Distance(got, want)
	if !(d <= most) {
		return fmt.Errorf("ranks differ from the reference by %.2g in L1, more than the allowed %.2g", d, most)
	}
	_, err := fmt.Fprintf(w, "verified: ranks differ from the reference by %.2g in L1, within the allowed %.2g\n", d, most)
	return err
}

func printRanks(w io.Writer, g *loadedGraph, r rank.Result, byRank bool, output cli.Format) error {
	vertices := make([]int, g.view.Len())
	for i := range vertices {
		vertices[i] = i
	}
	if byRank {
		slices.SortStableFunc(vertices, func(a, b int) int {
			switch {
			case r.Server[a] > r.Server[b]:
				return -1
			case r.Server[a] < r.Server[b]:
				return 1
			}
			return 0
		})
	}
	out := bufio.NewWriterSize(w, 1<<16)
	var line []byte
	for _, v := range vertices {
		line = line[:0]
		if output == cli.JSON {
			line = append(g.appendID(append(line, `{"id":`...), v, `"`), ',')
			line = fmt.Appendf(line, `"client_rank":%s,"server_rank":%s}`, exact(r.Client[v]), exact(r.Server[v]))
		} else {
			line = g.appendID(line, v, "")
			line = append(append(line, '\t'), exact(r.Client[v])...)
			line = append(append(line, '\t'), exact(r.Server[v])...)
		}
		if _, err := out.Write(append(line, '\n')); err != nil {
			return err
		}
	}
	return out.Flush()
}

// appendID appends the id of a vertex of an edge list, or its address between quotes.
func (g *loadedGraph) appendID(b []byte, v int, quote string) []byte {
	if g.addressed {
		return fmt.Append(b, quote, g.name(graph.Vertex(v)), quote)
	}
	return strconv.AppendUint(b, g.ids[v], 10)
}

// exact prints the shortest number that reads back as the same float64.
func exact(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }
