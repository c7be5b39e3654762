package edge

import (
	"context"
	"fmt"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Residue is what the search for overlays gets of a day of web traffic and background scanning:
// the links that pass the collector's probe filter, and that the detector does not take for probes.
type Residue struct {
	// Of has the peers of each subscriber. They are outside hosts, numbered from 0 on in the order
	// in which they first appear.
	Of      [][]graph.Peer
	Outside int
}

// fullScanRate is the number of subscribers from which on customers scan at the default rate. In
// a smaller network their records would be nearly all of the day's.
const fullScanRate = 16_384

// PlayResidue plays a default day of so many subscribers, who do nothing else, through a collector
// that has their prefixes. The scanning customers are the first subscribers. It takes a CPU-second
// for 100 subscribers.
func PlayResidue(ctx context.Context, subscribers int) (*Residue, error) {
	c := DefaultConfig()
	c.Subscribers, c.ScanRate = subscribers, c.ScanRate*min(1, float64(subscribers)/fullScanRate)
	c.keepVisits = true // a residue has no counts, so the links stand for them
	n, err := c.network()
	if err != nil {
		return nil, fmt.Errorf("edge: %w", err)
	}
	n.Calls = nil
	names, err := newNames()
	if err != nil {
		return nil, fmt.Errorf("edge: %w", err)
	}
	log, row := &store{graph: graph.New(graph.DefaultConfig())}, Row{Setup: Prefixes}
	if _, err := row.ingest(ctx, c, n, names, log); err != nil {
		return nil, fmt.Errorf("edge: %w", err)
	}
	v := log.graph.Freeze()
	probing := make([]graph.Probing, v.Len())
	for x := range probing {
		probing[x] = v.Probing(graph.Vertex(x))
	}
	return residueOf(v.WithoutProbes(probing), n, names), nil
}

func residueOf(v *graph.View, n *traffic.Network, names *pseudonym.Permuter) *Residue {
	r, numbers := new(Residue), map[graph.Vertex]graph.Vertex{}
	for host := uint32(n.Config.Hosts); host > 0; host-- { // the last subscribers scan
		a := n.Addr(host - 1)
		if !n.Subscriber(host-1) || !a.Is4() {
			continue
		}
		var row []graph.Peer
		if x, ok := v.Find(names.Host(flow.AddrFrom(a))); ok {
			for _, p := range v.Of(x) {
				if _, known := numbers[p.Vertex()]; !known {
					numbers[p.Vertex()] = graph.Vertex(len(numbers))
				}
				row = append(row, p.At(numbers[p.Vertex()]))
			}
		}
		r.Of = append(r.Of, row)
	}
	r.Outside = len(numbers)
	return r
}
