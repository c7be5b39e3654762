package succession

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// reader collects this node's part of some servers.
type reader struct {
	*finding.Window
	ports    listing
	isTraced bool
	isWanted bitset.Set[graph.Vertex]
	servers  map[graph.Vertex]*Server
	mayRelay map[graph.Vertex]bool // of the clients that have a trace
}

// Whether the uses get a [Use.Trace]. A server that a verdict lists needs no more evidence.
const withTraces, withoutTraces = true, false

// ownUses returns some servers with the uses by this node's customers, in any order.
func ownUses(w *finding.Window, hosts listing, isTraced bool) (servers []Server) {
	r := reader{w, hosts, isTraced, bitset.New[graph.Vertex](w.View.Len()), map[graph.Vertex]*Server{}, map[graph.Vertex]bool{}}
	clients := bitset.New[graph.Vertex](w.View.Len())
	for h := range hosts {
		y, isInView := w.View.Find(h)
		if !isInView {
			continue
		}
		r.isWanted.Add(y)
		r.servers[y] = &Server{Host: h, Generation: w.View.Generation(y)}
		for _, p := range w.View.Of(y) {
			if x := p.Vertex(); w.Owns(x) && w.Activity.Has(x) {
				clients.Add(x)
			}
		}
	}
	for x := range clients.All {
		r.readClient(x)
	}
	for _, y := range slices.Sorted(maps.Keys(r.servers)) {
		r.countHidden(y)
		servers = append(servers, *r.servers[y])
	}
	return servers
}

func (r *reader) readClient(x graph.Vertex) {
	for l := range r.Links(x).All() {
		if r.isWanted.Has(l.Peer()) {
			r.add(x, l)
		}
	}
	for l := range r.UnsureLinks(x, r.isWanted.Has) {
		// The victim of a flood sends its SYN-ACKs to unused addresses too.
		if r.Sends(x) || l.Handshake() == finding.AnswerNo {
			r.add(x, l)
		}
	}
}

func (r *reader) add(x graph.Vertex, l finding.Link) {
	s := r.servers[l.Peer()]
	if !r.isUse(x, l, r.ports[s.Host]) {
		return
	}
	u := Use{
		Client: r.View.Host(x), Generation: r.View.Generation(x), First: min(l.First(), r.Slice), Last: min(l.Last(), r.Slice),
		Answered: r.answered(x, l), Connections: uint32(l.Connections()), Service: l.Service(), IsSampled: l.Rate() > 0,
	}
	if r.isTraced {
		u.Trace = r.trace(x, l)
	}
	s.Uses = append(s.Uses, u)
}

func (r *reader) trace(x graph.Vertex, l finding.Link) serveruse.Trace {
	if _, isKnown := r.mayRelay[x]; !isKnown {
		r.mayRelay[x] = serveruse.MayRelay(r.Window, x)
	}
	t := serveruse.TraceOf(l)
	if r.mayRelay[x] {
		t.Facts |= serveruse.ByRelay
	}
	return t
}

// answered returns [Use.Answered]. Sampling may have missed the newest answers.
func (r *reader) answered(x graph.Vertex, l finding.Link) flow.Slice {
	if l.Rate() > 0 {
		return 0
	}
	return r.Activity.LastReply(r.View.Host(x), r.View.Host(l.Peer()))
}

// isUse reports whether a link is on one of the listed ports. Without any, it must be neither a probe nor a flood.
func (r *reader) isUse(x graph.Vertex, l finding.Link, listed []uint16) bool {
	if listed == nil {
		return mayBeControl(r.View, l.Peer(), l.Service().Layer()) && l.Reply() != finding.AnswerNo && !flood.MayBeVictim(r.Window, x, l)
	}
	for earlier := range l.Uses() {
		if slices.Contains(listed, earlier.Service().Port) {
			return true
		}
	}
	return slices.Contains(listed, l.Service().Port)
}

// countHidden counts the web clients of a server that have no link in the activity.
func (r *reader) countHidden(y graph.Vertex) {
	s := r.servers[y]
	if r.Owns(y) {
		s.Hidden = r.Activity.FoldedClients(r.View, y)
	}
	if r.Activity.IsWatched(y) {
		return
	}
	for _, p := range r.View.Of(y) {
		isVisit := p.Layer() == graph.Web && graph.IsVisit(graph.Web, r.Peers(y), r.Serves(y))
		if isVisit && r.Owns(p.Vertex()) {
			s.Hidden++
		}
	}
}
