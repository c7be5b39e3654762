package finding

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// network is what a rule knows beyond a host's own links.
type network struct {
	totals
	servers []server                 // by vertex
	listed  bitset.Set[graph.Vertex] // the ListedHosts, for a look-up on every link
	outages map[flow.Slice]bool
	began   flow.Slice
}

// totals are sums over the hosts of some nodes.
type totals struct {
	Customers, TwoWay, OneWay uint64
	Active                    uint64 // the customers that sent
	Heard, Unheard            uint64 // see [graph.Counts]
	Senders, Receivers        uint64 // hosts that were seen sending, and those of them that also received
}

func (t *totals) add(o totals) {
	t.Customers += o.Customers
	t.Active += o.Active
	t.TwoWay += o.TwoWay
	t.OneWay += o.OneWay
	t.Heard += o.Heard
	t.Unheard += o.Unheard
	t.Senders += o.Senders
	t.Receivers += o.Receivers
}

// server is what all nodes know of a host: its peers, up to mostPeers, and two bits.
type server uint16

const (
	servesBit server = 1 << 15
	oneWayBit server = 1 << 14 // many of its TCP links lack the replies
	mostPeers        = oneWayBit - 1
)

// Customers returns the number of customers that sent in the window: a scan of unused addresses adds none. It is 0
// if no prefixes are known, and else at least 1.
func (w *Window) Customers() int { return int(max(w.totals.Active, min(w.totals.Customers, 1))) }

// Began returns the slice in which the oldest link or visit of any customer began. What began then may be older than the export.
func (w *Window) Began() flow.Slice { return w.began }

// Sends reports whether a customer that this node owns sent anything in the window.
func (w *Window) Sends(x graph.Vertex) bool {
	return slices.ContainsFunc(w.View.Of(x), func(p graph.Peer) bool { return p.Has(graph.Out) })
}

// Peers returns how many peers a host has on all nodes, up to 16,383. The clients of folded visits count.
func (w *Window) Peers(x graph.Vertex) int { return int(w.servers[x] & mostPeers) }

// Serves reports whether a host answered anybody. One that did is no dead address, whatever a
// single client saw: it may have been down, or the answer was not sampled.
func (w *Window) Serves(x graph.Vertex) bool { return w.servers[x]&servesBit != 0 }

// IsVisit reports whether a peer in a host's row is a visit, which Activity leaves out.
func (w *Window) IsVisit(p graph.Peer) bool { return w.isVisit(p.Vertex(), p.Layer()) }

func (w *Window) isVisit(x graph.Vertex, l graph.Layer) bool {
	return graph.IsVisit(l, w.Peers(x), w.Serves(x)) && w.View.Offers(x, l)
}

// quickIsVisit returns isVisit for a pass over all links. It reads a bit for each server, which fits a cache.
func (w *Window) quickIsVisit() func(graph.Vertex, graph.Layer) bool {
	visited := bitset.New[graph.Vertex](len(w.servers))
	for x := range graph.Vertex(len(w.servers)) {
		if w.isVisit(x, graph.Web) {
			visited.Add(x)
		}
	}
	return func(x graph.Vertex, l graph.Layer) bool {
		return graph.IsVisit(l, graph.Popular, visited.Has(x)) && w.View.Offers(x, l)
	}
}

// survey lets the nodes tell each other of their hosts, in two rounds.
func (w *Window) survey() error {
	w.servers = make([]server, w.View.Len())
	for x := range w.servers {
		w.servers[x] = w.serverOf(graph.Vertex(x))
	}
	w.listed = bitset.New[graph.Vertex](w.View.Len())
	for _, x := range w.ListedHosts {
		w.listed.Add(x)
	}
	oneWay := func(x graph.Vertex) graph.Sums { return graph.Sums{uint32(w.servers[x] & oneWayBit / oneWayBit)} }
	err := w.View.Sum(w.Ring, oneWay, func(x graph.Vertex, s graph.Sums) {
		if s[0] > 0 {
			w.servers[x] |= oneWayBit
		}
	})
	if err != nil {
		return err
	}
	all, err := round.Gather(w.Ring, w.ownTotals())
	if err != nil {
		return err
	}
	known := slices.ContainsFunc(all, func(t totals) bool { return t.Customers > 0 })
	for _, t := range all {
		if t.Customers > 0 || !known { // else it counted the links of outside hosts
			w.totals.add(t)
		}
	}
	return nil
}

// serverOf returns what is known of a host. Only its owner knows the oneWayBit.
func (w *Window) serverOf(x graph.Vertex) server {
	s, c := server(min(w.Activity.Peers(w.View, x), int(mostPeers))), w.Activity.Counts(x)
	if w.Activity.Serves(w.View, x) {
		s |= servesBit
	}
	if c.OneWay > 1 && manyOneWay(uint64(c.OneWay), uint64(c.TwoWay)) {
		s |= oneWayBit
	}
	return s
}

// ownTotals returns the totals of the owned hosts.
func (w *Window) ownTotals() (sum totals) {
	for x := range w.View.OwnedVertices() {
		isCustomer, hasActivity := w.View.Has(x, graph.Customer), w.Activity.Has(x)
		if !isCustomer && !hasActivity {
			continue
		}
		c, sends := w.Activity.Counts(x), w.Sends(x)
		t := totals{TwoWay: uint64(c.TwoWay), OneWay: uint64(c.OneWay), Heard: uint64(c.Heard), Unheard: uint64(c.Unheard)}
		if isCustomer {
			t.Customers = 1
		}
		if isCustomer && sends {
			t.Active = 1
		}
		if hasActivity && sends {
			t.Senders = 1
			if slices.ContainsFunc(w.View.Of(x), func(p graph.Peer) bool { return p.Has(graph.In) }) {
				t.Receivers = 1
			}
		}
		sum.add(t)
	}
	return sum
}
