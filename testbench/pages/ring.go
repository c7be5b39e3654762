package pages

import (
	"context"
	"fmt"

	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/ring"
)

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
	listed := measured.Sizes[0].Listed
	found := fmt.Sprintf("On the infected list or the watch list are %s P2P bots and %s single bots. Benign customers: %s infected, %s on the watch list.",
		outOf(listed.P2P.Infected+listed.P2P.Watch, listed.P2P.Hosts), outOf(listed.Singles.Infected+listed.Singles.Watch, listed.Singles.Hosts),
		number(listed.Benign.Infected), number(listed.Benign.Watch))
	return result{blocks: []string{capacityTable(measured), found}}, nil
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
