package league

import (
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
)

// told is what operators tell of the hosts beside the links.
type told struct {
	peers []uint32 // by host; 0 if it is not told of
	rest  tally    // the other hosts
}

// without returns what is told without the word of an operator, −1 for none.
func (s *Searcher) without(operator int) told {
	t := told{slices.Clone(s.joint.peers), s.lone}
	for i := range s.operators {
		if i != operator {
			t.rest.join(&s.operators[i].rest)
			continue
		}
		t.rest.join(&s.operators[i].unsaid)
		for k, x := range s.operators[i].hosts {
			t.peers[x] -= uint32(s.operators[i].has[k])
		}
		clear(t.peers[s.joint.first[i]:s.joint.first[i+1]])
	}
	return t
}

// part is the part of the joint graph with the outside hosts that have few customers, and with the
// customers that have enough of these.
type part struct {
	group.Joint
	outside graph.Vertex   // number of outside hosts, which come first
	hosts   []graph.Vertex // by place, the host in the whole graph
	place   []graph.Vertex // by host, its place
}

// part returns the part with the outside hosts that have at most limit customers.
func (s *Searcher) part(t told, limit int) *part {
	left := s.peel(t.peers, limit)
	p := &part{place: make([]graph.Vertex, len(left))}
	p.Workers = runtime.GOMAXPROCS(0)
	for x, links := range left {
		p.place[x] = none
		switch {
		case links > 0:
			p.place[x] = graph.Vertex(len(p.hosts))
			p.hosts = append(p.hosts, graph.Vertex(x))
			p.Degrees = append(p.Degrees, t.peers[x])
			if x < s.joint.outside {
				p.outside++
			}
		case t.peers[x] > 0:
			t.rest.add(t.peers[x])
		}
	}
	p.Links.Start = make([]uint32, 1, len(p.hosts)+1)
	for _, x := range p.hosts {
		for _, peer := range s.joint.Of(x) {
			if y := p.place[peer.Vertex()]; y != none {
				p.Links.Peers = append(p.Links.Peers, peer.At(y))
			}
		}
		p.Links.Start = append(p.Links.Start, uint32(len(p.Links.Peers)))
	}
	for step, hosts := range t.rest {
		p.Rest = append(p.Rest, group.Hosts{Degree: peersOf(byte(step)), Number: hosts})
	}
	return p
}

// back returns the hosts at some places.
func (p *part) back(places []graph.Vertex) []graph.Vertex {
	hosts := make([]graph.Vertex, len(places))
	for i, x := range places {
		hosts[i] = p.hosts[x]
	}
	return hosts
}

// places returns the places of those hosts that are in this part.
func (p *part) places(hosts []graph.Vertex) (places []graph.Vertex) {
	for _, x := range hosts {
		if p.place[x] != none {
			places = append(places, p.place[x])
		}
	}
	return places
}

// peel returns how many outside hosts each customer has left, and how many customers each outside
// host, when all are gone that have too few. It is 0 for those that are gone.
func (s *Searcher) peel(peers []uint32, limit int) (left []uint32) {
	j := s.joint
	left = make([]uint32, len(peers))
	there := func(x graph.Vertex) bool { return peers[x] > 0 && (int(x) >= j.outside || int(peers[x]) <= limit) }
	least := func(x graph.Vertex) uint32 {
		if int(x) < j.outside {
			return uint32(s.rule.Shared)
		}
		return uint32(s.rule.Least)
	}
	var gone []graph.Vertex
	for x := range graph.Vertex(len(peers)) {
		if !there(x) {
			continue
		}
		for _, p := range j.Of(x) {
			if y := p.Vertex(); there(y) && (int(x) < j.outside || int(y) < j.outside) {
				left[x]++
			}
		}
		if left[x] < least(x) {
			gone = append(gone, x)
		}
	}
	for len(gone) > 0 {
		x := gone[len(gone)-1]
		gone = gone[:len(gone)-1]
		left[x] = 0
		for _, p := range j.Of(x) {
			if y := p.Vertex(); left[y] > 0 && (int(x) < j.outside || int(y) < j.outside) {
				if left[y] == least(y) {
					gone = append(gone, y)
				}
				left[y]--
			}
		}
	}
	return left
}
