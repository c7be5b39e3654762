package finding

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// network is what a rule knows beyond a host's own links.
type network struct {
	totals
	servers []server // by vertex
	outages map[flow.Slice]bool
}

// totals are sums over the hosts of some nodes.
type totals struct {
	Customers, TwoWay, OneWay uint64
	Senders, Receivers        uint64 // hosts that were seen sending, and those of them that also received
}

func (t *totals) add(o totals) {
	*t = totals{t.Customers + o.Customers, t.TwoWay + o.TwoWay, t.OneWay + o.OneWay, t.Senders + o.Senders, t.Receivers + o.Receivers}
}

// server is what the owner of a host knows of it: its peers, up to mostPeers, and two bits.
type server uint16

const (
	servesBit server = 1 << 15
	oneWayBit server = 1 << 14 // many of its TCP links lack the replies
	mostPeers        = oneWayBit - 1
)

// overview is what a node tells another one before rules are applied.
type overview struct {
	Totals totals
	// Servers has a server for each host of the sender that is linked with one of the receiver, in
	// canonical order. Those are the sender's hosts in the receiver's view.
	Servers []byte
}

// Customers returns the number of customers in the window, 0 if no prefixes are known.
func (w *Window) Customers() int { return int(w.totals.Customers) }

// Peers returns how many peers a host has on all nodes, up to 16,383. The clients of folded visits count.
func (w *Window) Peers(x graph.Vertex) int { return int(w.servers[x] & mostPeers) }

// Serves reports whether a host answered anybody. One that did is no dead address, whatever a
// single client saw: it may have been down, or the answer was not sampled.
func (w *Window) Serves(x graph.Vertex) bool { return w.servers[x]&servesBit != 0 }

// IsVisit reports whether a peer in a host's row is a visit, which Activity leaves out.
func (w *Window) IsVisit(p graph.Peer) bool { return w.isVisit(p.Vertex(), p.Layer()) }

func (w *Window) isVisit(x graph.Vertex, l graph.Layer) bool {
	return graph.IsVisit(l, w.Peers(x), w.Serves(x))
}

// Connections returns how many connections a link of a host had: each has a flow for each direction
// that is seen. A long one counts each time that its router exports it.
func (w *Window) Connections(x graph.Vertex, l *graph.Outbound) uint64 {
	flows := uint64(max(1, l.Flows))
	if p, _ := w.View.Peer(x, l.Peer); p.Has(graph.In) && l.Rate == 0 {
		return (flows + 1) / 2
	}
	return flows
}

// BusiestDay returns the most of some links, the oldest first, that were last used within 24 hours.
func (w *Window) BusiestDay(links []graph.Outbound) []graph.Outbound {
	if w.End == nil {
		return links
	}
	var most []graph.Outbound
	for first, last := 0, 0; last < len(links); last++ {
		for w.End(links[last].Last).Sub(w.End(links[first].Last)) >= 24*time.Hour {
			first++
		}
		if last+1-first >= len(most) {
			most = links[first : last+1]
		}
	}
	return most
}

// survey lets the nodes tell each other of their hosts, in one round.
func (w *Window) survey() error {
	w.servers = make([]server, w.View.Len())
	own := make([]overview, max(1, w.Ring.Members))
	var sum totals
	for x := range w.View.OwnedVertices() {
		w.servers[x] = w.surveyHost(x, &sum)
	}
	for node := range own {
		own[node].Totals = sum
	}
	w.tellServers(own)
	all, err := round.Tell(w.Ring, own)
	if err != nil {
		return err
	}
	known := slices.ContainsFunc(all, func(o overview) bool { return o.Totals.Customers > 0 })
	for _, o := range all {
		if t := o.Totals; t.Customers > 0 || !known { // else it counted the links of outside hosts
			w.totals.add(t)
		}
	}
	return w.takeServers(all)
}

// surveyHost returns what is known of an owned host, and adds it to the totals.
func (w *Window) surveyHost(x graph.Vertex, sum *totals) server {
	s, c := server(min(w.Activity.Peers(w.View, x), int(mostPeers))), w.Activity.Counts(x)
	if w.Activity.Serves(w.View, x) {
		s |= servesBit
	}
	if c.OneWay > 1 && manyOneWay(uint64(c.OneWay), uint64(c.TwoWay)) {
		s |= oneWayBit
	}
	t := totals{TwoWay: uint64(c.TwoWay), OneWay: uint64(c.OneWay)}
	if w.View.Has(x, graph.Customer) {
		t.Customers = 1
	}
	if w.Activity.Has(x) {
		out, in := w.View.Degrees(x)
		t.Senders, t.Receivers = uint64(min(1, out)), uint64(min(1, out, in))
	}
	sum.add(t)
	return s
}

// tellServers sets Servers for each other node.
func (w *Window) tellServers(to []overview) {
	if w.Ring.Alone() {
		return
	}
	owners := make([]uint8, w.View.Len())
	for s := range flow.Shards {
		for x, end := w.View.Shard(flow.Shard(s)); x < end; x++ {
			owners[x] = uint8(w.Ring.Owner[s])
		}
	}
	for x := range w.View.OwnedVertices() {
		var linked [flow.Shards / 64]uint64 // a bit for each node
		for _, p := range w.View.Of(x) {
			node := owners[p.Vertex()]
			linked[node/64] |= 1 << (node % 64)
		}
		for i, set := range linked {
			for ; set != 0; set &= set - 1 {
				if node := 64*i + bits.TrailingZeros64(set); node != w.Ring.Self {
					to[node].Servers = binary.LittleEndian.AppendUint16(to[node].Servers, uint16(w.servers[x]))
				}
			}
		}
	}
}

// takeServers takes what the other nodes told of their hosts.
func (w *Window) takeServers(from []overview) error {
	for s := range flow.Shards {
		node := w.Ring.Owner[s]
		for x, end := w.View.Shard(flow.Shard(s)); x < end && node != w.Ring.Self; x++ {
			told := from[node].Servers
			if len(told) < 2 {
				return fmt.Errorf("member %d: reported too few hosts", node)
			}
			w.servers[x], from[node].Servers = server(binary.LittleEndian.Uint16(told)), told[2:]
		}
	}
	return nil
}
