package group

import (
	"math/bits"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/huge"
	"github.com/flowhound/flowhound/internal/parallel"
)

// tally is how many peers a host has in one layer.
type tally struct {
	all   uint32 // those that count
	near  uint32 // of them, those that can be in a group
	layer graph.Layer
}

// tallies are the numbers of hosts' peers by layer. Most hosts have peers in one or two, so that
// these take a third of a table.
type tallies struct {
	first []uint32 // by host, the place of its first tally, and in the end their number
	list  []tally
}

// newTallies returns room for the tallies of hosts, each with as many layers as a set of bits has.
// It may have more than the host.
func newTallies(hosts, workers int, layers func(x graph.Vertex) uint8) tallies {
	t := tallies{first: huge.Make[uint32](hosts + 1)}
	parallel.Ranges(hosts, 1<<14, workers, func(lo, hi int) {
		for x := lo; x < hi; x++ {
			t.first[x+1] = uint32(bits.OnesCount8(layers(graph.Vertex(x))))
		}
	})
	for x := range hosts {
		t.first[x+1] += t.first[x]
	}
	t.list = huge.Make[tally](int(t.first[hosts]))
	return t
}

// of returns the tallies of a host, by layer. Some may be 0.
func (t *tallies) of(x graph.Vertex) []tally { return t.list[t.first[x]:t.first[x+1]] }

// closed reports whether a host has no peer in the layer Open.
func (t *tallies) closed(x graph.Vertex) bool {
	list := t.of(x)
	return len(list) == 0 || list[0].layer != graph.Open || list[0].all == 0
}

// set sets the tallies of a host.
func (t *tallies) set(x graph.Vertex, p *peers) {
	list := t.of(x)
	for layer, all := range p.all {
		if all > 0 {
			list[0] = tally{all, p.near[layer], graph.Layer(layer)}
			list = list[1:]
		}
	}
}

// part returns the tallies of some hosts, numbered by their places.
func (t *tallies) part(hosts []graph.Vertex) tallies {
	p := tallies{first: make([]uint32, 1, len(hosts)+1), list: make([]tally, 0, 2*len(hosts))}
	for _, x := range hosts {
		p.list = append(p.list, t.of(x)...)
		p.first = append(p.first, uint32(len(p.list)))
	}
	return p
}

// peers are the numbers of a host's peers, as a table.
type peers struct{ all, near layered }

// peers returns the tallies of a host as a table.
func (t *tallies) peers(x graph.Vertex) (p peers) {
	for _, t := range t.of(x) {
		p.all[t.layer] += t.all
		p.near[t.layer] += t.near
	}
	return p
}

// layersOf returns the layers of some peers, a bit each.
func layersOf(row []graph.Peer) (layers uint8) {
	for _, p := range row {
		layers |= 1 << p.Layer()
	}
	return layers
}

// layered are numbers by layer.
type layered [graph.Layers]uint32

func (l *layered) sum() (all uint32) {
	for _, n := range l {
		all += n
	}
	return all
}

// atMost returns the numbers, all made smaller by the same factor if their sum is too large.
func (l layered) atMost(most uint32) layered {
	if all := l.sum(); all > most {
		for layer, n := range l {
			l[layer] = uint32(uint64(n) * uint64(most) / uint64(all))
		}
	}
	return l
}
