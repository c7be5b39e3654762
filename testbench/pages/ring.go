package pages

import (
	"context"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/testbench/edge"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/ring"
)

func measureRegional(ctx context.Context, s Setup) (result, error) {
	c := ring.DefaultCapacityConfig()
	c.Subscribers = 130_000
	return s.measureDay(ctx, c)
}

func measureMillion(ctx context.Context, s Setup) (result, error) {
	c := ring.DefaultCapacityConfig()
	c.Subscribers = 1_000_000
	c.Sampling = 1000
	c.Slices = 6
	return s.measureDay(ctx, c)
}

// measureDay measures one detector that has 8 GiB for a full day of traffic with accounting, and for the log's server.
func (s Setup) measureDay(ctx context.Context, c ring.CapacityConfig) (result, error) {
	c.Nodes = []int{1}
	c.Hours = 24
	c.Accounting = true
	c.Memory = "8GiB"
	measured, err := s.measureCapacity(ctx, c)
	if err != nil {
		return result{}, err
	}
	size := measured.Sizes[0]
	if size.Incomplete {
		return result{}, fmt.Errorf("a day of %d subscribers does not fit into %s", c.Subscribers, c.Memory)
	}
	node := size.Nodes[0]
	// Slices follow without a pause here, so the longest waits are for the search of the slice before.
	waits := slices.Sorted(slices.Values(size.ResultSeconds))
	table := grid{{"subscribers", "CPU time per slice", "with idle time", "peak memory", "time to results"}}
	table.add(
		number(c.Subscribers),
		seconds(node.CPUSeconds),
		seconds(node.CPUSeconds+node.IdleCPUSeconds),
		fmt.Sprintf("%.0f MB", float64(node.PeakBytes)/1e6),
		seconds(waits[len(waits)/2]),
	)
	return result{blocks: []string{table.String(), onTheLists(size.Listed)}}, nil
}

func measureRing(ctx context.Context, s Setup) (result, error) {
	c := ring.DefaultCapacityConfig()
	c.Subscribers = 60_000
	c.Slices = 18
	c.LogApart = true
	measured, err := s.measureCapacity(ctx, c)
	if err != nil {
		return result{}, err
	}
	single := measured.Sizes[0]
	whole := busiest(single.Nodes)
	table := grid{{"nodes", "CPU time per slice", "with idle time", "peak memory", "same results as one node"}}
	for _, size := range measured.Sizes {
		most := busiest(size.Nodes)
		table.add(
			number(len(size.Nodes)),
			fmt.Sprintf("%.2f s (%.2f)", most.cpu, most.cpu/whole.cpu),
			seconds(most.withIdle),
			fmt.Sprintf("%.0f MB (%.2f)", most.megabytes, most.megabytes/whole.megabytes),
			report.Met(size.Answers == single.Answers),
		)
	}
	return result{blocks: []string{table.String(), onTheLists(single.Listed)}}, nil
}

// needs is what a node takes: CPU-seconds per slice, and memory at its peak.
type needs struct {
	cpu, withIdle float64
	megabytes     float64
}

// busiest returns the highest of each figure among some nodes.
func busiest(nodes []ring.Node) (most needs) {
	for _, n := range nodes {
		most.cpu = max(most.cpu, n.CPUSeconds)
		most.withIdle = max(most.withIdle, n.CPUSeconds+n.IdleCPUSeconds)
		most.megabytes = max(most.megabytes, float64(n.PeakBytes)/1e6)
	}
	return most
}

// onTheLists says who is on a detector's lists.
func onTheLists(listed edge.Listed) string {
	table := grid{{"customers", "all", "on the infected list", "on the watch list"}}
	add := func(name string, c truth.Count) {
		table.add(name, number(c.Hosts), number(c.Infected), number(c.Watch))
	}
	add("P2P bots", listed.P2P)
	add("single bots", listed.Singles)
	add("benign", listed.Benign)
	return table.String()
}

// measureCapacity measures rings of the program.
func (s Setup) measureCapacity(ctx context.Context, c ring.CapacityConfig) (*ring.Capacity, error) {
	program, err := s.program()
	if err != nil {
		return nil, err
	}
	c.Detector = []string{program, "detector", "--config"}
	return ring.MeasureCapacity(ctx, c)
}
