package scale

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/rank"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// MembersConfig describes a measurement of ranks that several members compute
// together, without the wire between them.
type MembersConfig struct {
	Links       []int // sizes of graphs, ascending
	Members     []int
	Traffic     string // a background of testbench/traffic; "" for a network of even hosts, as Rank has
	Seed        uint64 // of the networks
	Repetitions int    // supersteps that are measured; the median counts
	Progress    io.Writer
}

// DefaultMembersConfig returns a measurement of two minutes.
func DefaultMembersConfig() MembersConfig {
	return MembersConfig{Links: []int{100_000, 1_000_000, 3_600_000}, Members: []int{1, 3, 8, 11}, Seed: 1, Repetitions: 9, Progress: io.Discard}
}

// MembersResult is a superstep of both ranks: medians.
type MembersResult struct {
	Links      int     `json:"links"`
	Members    int     `json:"members"`
	CPUSeconds float64 `json:"cpu_seconds"` // of all members
	// SlowestSeconds is the CPU time of the member that needs most: each uses one core.
	SlowestSeconds float64 `json:"slowest_seconds"`
	Bytes          int     `json:"bytes"`  // that all members send
	Values         int     `json:"values"` // ranks that members need of each other's hosts
	// ModelledSeconds is how long it would take members on machines of their own, with
	// 1 Gbit/s between them.
	ModelledSeconds float64 `json:"modelled_seconds"`
}

// gigabit is what a line of 1 Gbit/s carries in a second, in bytes.
const gigabit = 125e6

// modelled returns how long a superstep takes members on machines of their own: the slowest
// one's time, and that of its share of the bytes on a line.
func (r *MembersResult) modelled(line float64) float64 {
	return r.SlowestSeconds + float64(r.Bytes)/float64(r.Members)/line
}

// Members measures each graph with each number of members, all in this process and
// one after the other.
func Members(ctx context.Context, c MembersConfig) (results []MembersResult, err error) {
	for _, n := range c.Members {
		if n < 1 || n > flow.Shards {
			return nil, fmt.Errorf("members: %d: want 1 to %d", n, flow.Shards)
		}
	}
	if len(c.Links) == 0 || c.Repetitions < 1 {
		return nil, errors.New("members: want sizes and repetitions")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(detector.GCPercent))
	for _, links := range c.Links {
		for _, n := range c.Members {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			_, _ = fmt.Fprintf(c.Progress, "%d links, %d members\n", links, n)
			r, err := c.measure(links, n)
			if err != nil {
				return nil, fmt.Errorf("members: %w", err)
			}
			results = append(results, r)
		}
	}
	return results, nil
}

// measure lets some members do the supersteps of a graph.
func (c MembersConfig) measure(links, members int) (r MembersResult, err error) {
	ring := round.Ring{Members: members}
	for s := range ring.Owner {
		ring.Owner[s] = s * members / flow.Shards
	}
	p := rank.Params{Damping: 0.5, Tolerance: 1e-5, Workers: 1} // as in an epoch
	p.Iterations = 2 + c.Repetitions                            // the first two touch memory for the first time
	r = MembersResult{Links: links, Members: members}
	walking, rounds := make([]*round.Steps, members), make([]rounds, members)
	views, err := c.views(links, members, &ring.Owner)
	if err != nil {
		return r, err
	}
	for i, v := range views {
		ring.Self = i
		r.Values += mirrored(v)
		walking[i] = round.NewSteps(ring, func(ring *round.Ring) error {
			rounds[i].measure(ring)
			_, err := rank.Together(v, p, ring)
			return err
		})
	}
	if err := round.Walk(walking); err != nil {
		return r, err
	}
	var cpu, slowest []time.Duration
	for n := len(rounds[0].took) - c.Repetitions; n < len(rounds[0].took); n++ {
		sum, most := time.Duration(0), time.Duration(0)
		r.Bytes = 0
		for _, m := range rounds {
			sum, most = sum+m.took[n], max(most, m.took[n])
			r.Bytes += m.bytes[n]
		}
		cpu, slowest = append(cpu, sum), append(slowest, most)
	}
	r.CPUSeconds, r.SlowestSeconds = median(cpu), median(slowest)
	r.ModelledSeconds = r.modelled(gigabit)
	return r, nil
}

// rounds are what a member did from one exchange of messages to the next.
type rounds struct {
	took  []time.Duration // CPU time
	bytes []int           // that it sent then
}

// measure fills rounds in while the ring exchanges messages. No other member works
// meanwhile.
func (r *rounds) measure(ring *round.Ring) {
	exchange, begin, sent := ring.Exchange, processCPU(), 0
	ring.Exchange = func(out [][]byte) ([][]byte, error) {
		r.took, r.bytes = append(r.took, processCPU()-begin), append(r.bytes, ring.Sent-sent)
		in, err := exchange(out)
		begin, sent = processCPU(), ring.Sent
		return in, err
	}
}

// views returns what each member has of a network.
func (c MembersConfig) views(links, members int, owner *[flow.Shards]int) (views []*graph.View, err error) {
	graphs := make([]*graph.Graph, members)
	for i := range graphs {
		var owned flow.ShardSet
		for s, place := range owner {
			owned[s] = place == i
		}
		graphs[i] = graph.Of(owned, graph.DefaultConfig())
	}
	hosts, pairs := uint64(links)*16/57, uint64(float64(links)/genLinks)
	g := generator{seed: c.Seed, hosts: hosts}
	if c.Traffic != "" {
		background, err := traffic.Background(c.Traffic, int(hosts))
		if err != nil {
			return nil, err
		}
		n, err := traffic.Generate(background, c.Seed)
		if err != nil {
			return nil, err
		}
		g.calls, pairs = n.Calls, uint64(len(n.Calls))
	}
	for first := uint64(0); first < pairs; first += genRound {
		for s, contacts := range g.batches(first, min(genRound, pairs-first), func(uint64) flow.Slice { return genFirst }) {
			graphs[owner[s]].Apply(1, contacts)
		}
	}
	for i, g := range graphs {
		views, graphs[i] = append(views, g.Freeze()), nil
	}
	return views, nil
}

// mirrored returns how many values of other members' hosts a member needs in a superstep:
// the server ranks of those that call its hosts, the client ranks of those that are called.
func mirrored(v *graph.View) (values int) {
	for s := range flow.Shards {
		for x, end := v.Shard(flow.Shard(s)); x < end && !v.Owned(flow.Shard(s)); x++ {
			out, in := v.Degrees(x)
			values += int(min(1, out) + min(1, in))
		}
	}
	return values
}

// WriteMembersTable writes a row for each result, beside one member with the same graph.
func WriteMembersTable(w io.Writer, results []MembersResult) error {
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
	_, _ = fmt.Fprintln(t, "LINKS\tMEMBERS\tCPU S\tOF ONE\tSLOWEST S\tMB\tOF 8 BYTES A VALUE\tAS FAST, 1 GBIT/S\t10 GBIT/S\t")
	one := MembersResult{}
	for _, r := range results {
		if r.Members == 1 {
			one = r
		}
		_, _ = fmt.Fprintf(t, "%d\t%d\t%.4f\t%.2f×\t%.4f\t%.2f\t%.3f×\t%.1f×\t%.1f×\t\n", r.Links, r.Members, r.CPUSeconds, r.CPUSeconds/one.CPUSeconds,
			r.SlowestSeconds, float64(r.Bytes)/1e6, float64(r.Bytes)/float64(8*max(1, r.Values)),
			one.SlowestSeconds/r.modelled(gigabit), one.SlowestSeconds/r.modelled(10*gigabit))
	}
	_ = t.Flush() // a strings.Builder takes everything
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("members: write result: %w", err)
	}
	return nil
}
