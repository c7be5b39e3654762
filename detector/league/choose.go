package league

import (
	"io"
	"runtime"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/parallel"
)

// Choose writes the part of a detector's graph that can matter to a league, for
// [NewOperator]: the hosts that have at least rule.Least peers with at most rule.Popular peers
// each, and their peers. The detector does not know which of them are customers.
func Choose(w io.Writer, v *graph.View, rule Rule) error {
	c := choice{View: v, popular: uint32(rule.Popular), degrees: make([]uint32, v.Len())}
	c.each(func(x graph.Vertex) { c.degrees[x] = c.count(x, func(graph.Vertex) bool { return true }) })
	c.rows = make([]bool, v.Len())
	c.each(func(x graph.Vertex) { c.rows[x] = c.count(x, c.rare) >= uint32(rule.Least) })
	to := newWriter(w, Round{}, partMessage)
	place := c.hosts(to)
	var row []graph.Peer
	for x := range graph.Vertex(v.Len()) {
		if c.rows[x] {
			row = row[:0]
			for _, p := range v.Of(x) {
				if c.tells(x, p) {
					row = append(row, p.At(place[p.Vertex()]))
				}
			}
			to.number(uint64(place[x]))
			to.peers(row)
		}
	}
	return to.Flush()
}

// choice chooses from a view.
type choice struct {
	*graph.View
	popular uint32
	degrees []uint32 // by vertex, its open peers
	rows    []bool   // by vertex, whether its peers are told
}

// each calls f for each vertex, on all cores.
func (c *choice) each(f func(graph.Vertex)) {
	parallel.Ranges(c.Len(), 1<<14, runtime.GOMAXPROCS(0), func(lo, hi int) {
		for x := lo; x < hi; x++ {
			f(graph.Vertex(x))
		}
	})
}

// open reports whether x and a peer talk as peers do: at a port that programs choose, or at one of
// an ordinary service that both of them call and serve.
func (c *choice) open(x graph.Vertex, p graph.Peer) bool {
	return p.Layer() == graph.Open || c.PeerIn(x)&c.PeerIn(p.Vertex())>>p.Layer()&1 != 0
}

func (c *choice) count(x graph.Vertex, wanted func(graph.Vertex) bool) (n uint32) {
	for _, p := range c.Of(x) {
		if c.open(x, p) && wanted(p.Vertex()) {
			n++
		}
	}
	return n
}

func (c *choice) rare(x graph.Vertex) bool { return c.degrees[x] <= c.popular }

// tells reports whether a peer of x is told, which has a row: as an outside host that few
// customers have, or because it can be a customer itself.
func (c *choice) tells(x graph.Vertex, p graph.Peer) bool {
	return c.open(x, p) && (c.rare(p.Vertex()) || c.rows[p.Vertex()])
}

// hosts writes how many of the other hosts have how many peers, and the hosts that are told. It
// returns their places by vertex.
func (c *choice) hosts(to *writer) (place []graph.Vertex) {
	told := make([]bool, c.Len())
	n := 0
	tell := func(x graph.Vertex) {
		if !told[x] {
			told[x] = true
			n++
		}
	}
	for x := range graph.Vertex(c.Len()) {
		if c.rows[x] {
			tell(x)
			for _, p := range c.Of(x) {
				if c.tells(x, p) {
					tell(p.Vertex())
				}
			}
		}
	}
	var rest tally
	for x, told := range told {
		if !told && c.degrees[x] > 0 {
			rest.add(c.degrees[x])
		}
	}
	to.tally(&rest)
	to.number(uint64(n))
	place, n = make([]graph.Vertex, c.Len()), 0
	for x, told := range told {
		if told {
			place[x] = graph.Vertex(n)
			n++
			h := c.Host(graph.Vertex(x))
			_, _ = to.Write(h.Pseudonym[:])
			_ = to.WriteByte(byte(c.Generation(graph.Vertex(x))))
			to.number(uint64(c.degrees[x]))
		}
	}
	return place
}
