package group

import (
	"runtime"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/huge"
)

// peersWorthCollecting is the size of a network from which a search leaves enough garbage for a collection of its own.
const peersWorthCollecting = 1 << 17

// scanOpen looks for groups among the hosts that are in none, in the cores that links of peers
// alone make. What everybody asks the same servers for ties bots to all others, so that no other
// core holds them alone: at the edge of a network, where they share peers outside but have no link
// with each other.
func (s *scanner) scanOpen() []Group {
	if !s.mixed() {
		return nil // scan has seen all of it
	}
	// The search until now left much behind, and this network may be as large as the whole one.
	if len(s.Peers) >= peersWorthCollecting {
		runtime.GC()
	}
	open, hosts := s.open()
	islands := s.islands(&open, hosts)
	var groups []Group
	if dense := dense(open.network, &open.chance, s.workers, nil); len(dense) >= leastHosts {
		groups = s.choose(of(hosts, dense), open.candidates(dense))
	}
	return append(groups, s.choose(hosts, islands)...)
}

// mixed reports whether hosts that are in no group have visits, or links with each other in other layers
// than Open.
func (s *scanner) mixed() bool {
	for x := range graph.Vertex(s.len()) {
		if s.taken.Has(x) {
			continue
		}
		for _, t := range s.layers.of(x) {
			hasVisits := t.layer == graph.Web && t.all > t.near
			if hasVisits || t.layer != graph.Open && t.near > 0 && s.untaken(x, t.layer) > 0 {
				return true
			}
		}
	}
	return false
}

// untaken returns the number of a host's peers in a layer that are in no group.
func (s *scanner) untaken(x graph.Vertex, layer graph.Layer) (n uint32) {
	for _, p := range s.Of(x) {
		if p.Layer() == layer && !s.taken.Has(p.Vertex()) {
			n++
		}
	}
	return n
}

// open returns the network of the links in the layer Open between hosts that are in no group, with
// the chance that these links have among themselves. It has the listed hosts, numbered by their
// places: no other has two such links.
func (s *scanner) open() (open scanner, hosts []graph.Vertex) {
	degrees, links := make([]uint32, 0, s.len()), 0
	hosts = make([]graph.Vertex, 0, s.len())
	for x := range graph.Vertex(s.len()) {
		had := s.layers.peers(x)
		if s.taken.Has(x) || had.all[graph.Open] == 0 || s.Degree(x) == 0 { // no links here: of another world
			continue
		}
		far, near := had.all[graph.Open]-had.near[graph.Open], uint32(0)
		if had.near[graph.Open] > 0 {
			near = s.untaken(x, graph.Open)
		}
		open.include(&peers{all: layered{graph.Open: far + near}, near: layered{graph.Open: near}}, &layered{graph.Open: far})
		if near >= 2 {
			degrees, hosts = append(degrees, far+near), append(hosts, x)
			links += int(near)
		}
	}
	in := newNumbers(s.len(), hosts)
	rows := graph.Rows{Start: huge.Make[uint32](len(hosts) + 1)[:1], Peers: huge.Make[graph.Peer](links)[:0]}
	for _, x := range hosts {
		for _, p := range s.Of(x) {
			if y, ok := in.of(p.Vertex()); ok && p.Layer() == graph.Open {
				rows.Peers = append(rows.Peers, p.At(y))
			}
		}
		rows.Start = append(rows.Start, uint32(len(rows.Peers)))
	}
	open.network, open.workers = openNetwork(rows, degrees), s.workers
	return open, hosts
}
