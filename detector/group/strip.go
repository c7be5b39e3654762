package group

import (
	"math"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/huge"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// batch is how many hosts' peers are asked of the memory together.
const batch = 64

// touch reads the values of some peers, so that they are in the cache when they
// are needed: in so short a loop many cache misses are under way at once. The
// sum keeps the compiler from leaving the reads out.
//
//go:noinline
func touch[T uint8 | ~uint32](values []T, peers []graph.Peer) (sum T) {
	for _, p := range peers {
		sum += values[p.Vertex()]
	}
	return sum
}

// ahead returns the peers of a batch of hosts, from x on.
func ahead(r graph.Rows, x graph.Vertex) []graph.Peer {
	return r.Peers[r.Start[x]:r.Start[min(int(x)+batch, len(r.Start)-1)]]
}

// peersOfLast takes a batch of hosts, which have peers, off the end of a list. It returns the rest,
// and their peers in room.
func peersOfLast(r graph.Rows, hosts []graph.Vertex, room []graph.Peer) (rest []graph.Vertex, peers []graph.Peer) {
	rest, peers = hosts[:max(0, len(hosts)-batch)], room[:0]
	for _, x := range hosts[len(rest):] {
		prefetch.Value(&r.Peers[r.Start[x]])
	}
	for _, x := range hosts[len(rest):] {
		peers = append(peers, r.Of(x)...)
	}
	return rest, peers
}

// stripper takes hosts away until those that remain have enough peers left. It
// asks the memory for one random word a link, which is what a large graph costs:
// the order by degree of Batagelj and Zaveršnik (2003) keeps four up to date.
type stripper struct {
	network
	left []uint16       // peers that each host has left; 0 once it went
	ends uint64         // the sum of left, counted from any number on
	went []graph.Vertex // whose peers do not know yet
	// when is the time now when each host went, unless nil.
	when []uint16
	now  uint16

	peers []graph.Peer // room for strip
}

// newStripper returns the 2-core of the hosts within the largest cap.
func newStripper(n network) *stripper {
	p := &stripper{network: n, left: huge.Make[uint16](n.len())}
	for x := range graph.Vertex(p.len()) {
		p.left[x] = uint16(min(p.Degree(x), math.MaxUint16))
	}
	for x := range graph.Vertex(p.len()) {
		if p.Degree(x) < 2 || p.degree(x) > largestCap {
			p.remove(x, 2)
		}
	}
	p.strip(2)
	return p
}

// gone reports whether a host went.
func (p *stripper) gone(x graph.Vertex) bool { return p.left[x] == 0 }

// byDegree returns the hosts that are there, by degree and then as they were.
func (p *stripper) byDegree() []graph.Vertex {
	var first [largestCap + 2]uint32 // by degree, and in the end by the one before
	for x, left := range p.left {
		if left > 0 {
			first[p.degree(graph.Vertex(x))+1]++
		}
	}
	for d := range largestCap + 1 {
		first[d+1] += first[d]
	}
	sorted := make([]graph.Vertex, first[largestCap+1])
	for x, left := range p.left {
		if left > 0 {
			d := p.degree(graph.Vertex(x))
			sorted[first[d]] = graph.Vertex(x)
			first[d]++
		}
	}
	return sorted
}

// raise goes from a core with these hosts to the k-core.
func (p *stripper) raise(k uint16, hosts []graph.Vertex) {
	for _, x := range hosts {
		if p.left[x] < k {
			p.remove(x, k)
		}
	}
	p.strip(k)
}

// remove takes a host away if it is there. If many have gone it strips at once,
// so that these never are a large list.
func (p *stripper) remove(x graph.Vertex, k uint16) {
	if p.left[x] > 0 {
		p.drop(x)
		if len(p.went) == batch {
			p.strip(k)
		}
	}
}

func (p *stripper) drop(x graph.Vertex) {
	p.ends -= uint64(p.left[x])
	p.left[x] = 0
	p.went = append(p.went, x)
}

// strip takes away the hosts that have fewer than k peers left when others have
// gone, until there are none.
func (p *stripper) strip(k uint16) {
	for len(p.went) > 0 {
		all := p.went
		p.went, p.peers = peersOfLast(p.Rows, all, p.peers)
		if p.when != nil {
			for _, x := range all[len(p.went):] {
				p.when[x] = p.now
			}
		}
		for _, y := range p.there(p.peers) {
			switch left := p.left[y.Vertex()]; {
			case left > k:
				p.left[y.Vertex()] = left - 1
				p.ends--
			case left > 0:
				p.drop(y.Vertex())
			}
		}
	}
}

// there moves the peers that did not go to the front, and returns them. It has no branch, so that
// many cache misses are under way at once.
func (p *stripper) there(peers []graph.Peer) []graph.Peer {
	n, left := 0, p.left
	for _, y := range peers {
		peers[n] = y
		n += present(left[y.Vertex()])
	}
	return peers[:n]
}

// present returns 1 for a host that has peers left, else 0.
func present(left uint16) int { return (int(left) + math.MaxUint16) >> 16 }

// recount goes to the k-core of some hosts, after all others went without telling their peers.
func (p *stripper) recount(k uint16, hosts []graph.Vertex) {
	p.ends = 0
	for _, x := range hosts {
		if p.gone(x) {
			continue
		}
		peers := 0
		for _, y := range p.Of(x) {
			peers += present(p.left[y.Vertex()])
		}
		p.left[x] = uint16(max(1, peers)) // without any it goes as one with too few does
		p.ends += uint64(p.left[x])
	}
	p.raise(k, hosts)
}
