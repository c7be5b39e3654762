package group

import (
	"math/bits"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/bitset"
)

// peersIn returns how many of some peers are in a set.
func peersIn(s bitset.Set[graph.Vertex], peers []graph.Peer) (n int64) {
	for _, p := range peers {
		n += s.Bit(p.Vertex())
	}
	return n
}

// numbers is a set of hosts that tells the place of each in ascending order, by
// counting bits. It is small, so that asking it for every peer is cheap.
type numbers []block

// block covers 64 hosts.
type block struct {
	in     uint64 // a bit for each that is in the set
	before uint32 // those in the set before the first
}

// newNumbers returns the set of the listed hosts, all below n, in any order.
func newNumbers(n int, listed []graph.Vertex) numbers {
	s := make(numbers, n/64+1)
	for _, x := range listed {
		s[x/64].in |= 1 << (x % 64)
	}
	before := uint32(0)
	for i := range s {
		s[i].before = before
		before += uint32(bits.OnesCount64(s[i].in))
	}
	return s
}

func (s numbers) has(x graph.Vertex) bool { return s[x/64].in>>(x%64)&1 != 0 }

// of returns the place of a host; ok is false if it is not in the set.
func (s numbers) of(x graph.Vertex) (place graph.Vertex, ok bool) {
	b := &s[x/64]
	bit := uint64(1) << (x % 64)
	return graph.Vertex(b.before + uint32(bits.OnesCount64(b.in&(bit-1)))), b.in&bit != 0
}

// count returns the size of the set.
func (s numbers) count() int {
	last := s[len(s)-1]
	return int(last.before) + bits.OnesCount64(last.in)
}
