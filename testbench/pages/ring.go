package pages

import (
	"context"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/testbench/edge"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/ring"
)

func measureRegional(ctx context.Context, s Setup) (result, error) {
	c := ring.DefaultCapacityConfig()
	c.Nodes = []int{1}
	c.Subscribers = 130_000
	c.Hours = 24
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
	table := grid{{"subscribers", "CPU time per slice", "with idle time", "peak memory", "time to a slice's results"}}
	table.add(
		number(c.Subscribers),
		fmt.Sprintf("%.1f s", node.CPUSeconds),
		fmt.Sprintf("%.1f s", node.CPUSeconds+node.IdleCPUSeconds),
		fmt.Sprintf("%.0f MB", float64(node.PeakBytes)/1e6),
		fmt.Sprintf("%.1f s", waits[len(waits)/2]),
	)
	return result{blocks: []string{table.String(), onTheLists(size.Listed)}}, nil
}

func measureRing(ctx context.Context, s Setup) (result, error) {
	c := ring.DefaultCapacityConfig()
	c.Subscribers = 60_000
	c.Slices = 18
	measured, err := s.measureCapacity(ctx, c)
	if err != nil {
		return result{}, err
	}
	return result{blocks: []string{capacityTable(measured)}}, nil
}

func measureMillion(ctx context.Context, s Setup) (result, error) {
	c := ring.DefaultCapacityConfig()
	c.Nodes = []int{1, 3}
	c.Subscribers = 1_000_000
	c.Sampling = 1000
	c.Hours = 24
	c.Slices = 6
	c.Memory = "14GiB"
	measured, err := s.measureCapacity(ctx, c)
	if err != nil {
		return result{}, err
	}
	return result{blocks: []string{capacityTable(measured), onTheLists(measured.Sizes[0].Listed)}}, nil
}

// onTheLists says who is on a detector's lists.
func onTheLists(listed edge.Listed) string {
	return fmt.Sprintf("On the infected list or the watch list are %s P2P bots and %s single bots. Benign customers: %s infected, %s on the watch list.",
		outOf(listed.P2P.Infected+listed.P2P.Watch, listed.P2P.Hosts), outOf(listed.Singles.Infected+listed.Singles.Watch, listed.Singles.Hosts),
		number(listed.Benign.Infected), number(listed.Benign.Watch))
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

// capacityTable compares rings with the first one, which is a single node.
func capacityTable(measured *ring.Capacity) string {
	table := grid{{"nodes", "CPU time per slice", "with idle time", "peak memory", "share of all links", "same results as one node"}}
	single := measured.Sizes[0]
	for _, size := range measured.Sizes {
		cpu := firstAndOthers(size.Nodes, func(n ring.Node) float64 { return n.CPUSeconds }, "%.1f s")
		withIdle := firstAndOthers(size.Nodes, func(n ring.Node) float64 { return n.CPUSeconds + n.IdleCPUSeconds }, "%.1f s")
		memory := firstAndOthers(size.Nodes, func(n ring.Node) float64 { return float64(n.PeakBytes) / 1e6 }, "%.0f MB")
		links := firstAndOthers(size.Nodes, func(n ring.Node) float64 { return 100 * float64(n.Links) / float64(single.Nodes[0].Links) }, "%.0f %%")
		table.add(number(len(size.Nodes)), cpu, withIdle, memory, links, report.Met(size.Answers == single.Answers))
	}
	return table.String()
}

// firstAndOthers returns a figure of the first node, and the highest of the other nodes if there are any.
func firstAndOthers(nodes []ring.Node, figure func(ring.Node) float64, format string) string {
	first := fmt.Sprintf(format, figure(nodes[0]))
	if len(nodes) == 1 {
		return first
	}
	highest := 0.0
	for _, n := range nodes[1:] {
		highest = max(highest, figure(n))
	}
	return first + "; " + fmt.Sprintf(format, highest)
}
