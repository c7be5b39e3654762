package group

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/parallel"
)

// scanner finds groups that have no host in common.
type scanner struct {
	network
	chance                          // of what is not taken
	taken  bitset.Set[graph.Vertex] // hosts that are in a group already
	ties   []ties                   // by host, those with the group that grows; empty between calls, nil before the first
	around []graph.Vertex           // hosts that have, or had, a peer in the group that grows

	workers int
	levels  int           // of groups inside groups
	beside  chan struct{} // holds one for each split that goes on beside the search
}

func newScanner(n network, c *chance, workers, levels int) *scanner {
	return &scanner{
		network: n, chance: *c, workers: workers, levels: levels,
		taken: bitset.New[graph.Vertex](n.len()), beside: make(chan struct{}, max(0, workers-1)),
	}
}

// take makes the hosts of a group no part of the network any more.
func (s *scanner) take(group []graph.Vertex) {
	for _, x := range group {
		s.taken.Add(x)
		s.excludeHost(&s.network, x)
		for _, t := range s.layers.of(x) {
			s.volume[t.layer] -= uint64(t.all)
			s.within[t.layer] -= 2 * uint64(t.all-t.near)
			s.near[t.layer] -= uint64(t.near)
		}
		for _, peer := range s.Of(x) {
			if !s.taken.Has(peer.Vertex()) {
				s.within[peer.Layer()] -= 2
			}
		}
	}
}

// found returns a group of some hosts, ascending, with its numbers.
func (c *chance) found(hosts []graph.Vertex, now *sums) Group {
	return Group{Hosts: hosts, Links: int(now.ends / 2), Expected: c.expected(now), Gain: c.gain(now)}
}

// weigh counts the links of some hosts, and returns them as a group.
func (s *scanner) weigh(n network, hosts []graph.Vertex) Group {
	const step = 1 << 10
	in := bitset.New[graph.Vertex](n.len())
	for _, x := range hosts {
		in.Add(x)
	}
	parts := make([]sums, len(hosts)/step+1)
	parallel.Ranges(len(hosts), step, s.workers, func(lo, hi int) {
		var part sums
		for _, x := range hosts[lo:hi] {
			part.add(&n, x)
		}
		for _, x := range hosts[lo:hi] {
			for _, p := range n.Of(x) {
				if p.Vertex() < x && in.Has(p.Vertex()) {
					part.link(p)
				}
			}
		}
		parts[lo/step] = part
	})
	for i := range parts[1:] {
		parts[0].join(&parts[i+1])
	}
	return s.found(hosts, &parts[0])
}
