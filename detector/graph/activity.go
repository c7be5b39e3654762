package graph

import (
	"iter"
	"math"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// IANA's protocol numbers.
const tcp, udp = 6, 17

// Activity is what the customers of a view did, frozen with it: their outbound links with ports and
// counters, and their bursts. It has the hosts that the node owns, and all of them if the view has
// no customer. It is immutable; the zero value is empty.
//
// Most links are visits, which it leaves out: links to a server of web, DNS or NTP that answers and
// has [Popular] peers or more. The view's rows have them.
type Activity struct {
	view    *View
	watched bitset.Set[Vertex] // links to these are no visits
	hosts   placeNumbers       // of the vertices whose activity it is: most are outside hosts
	links   byHost[Outbound]
	chains  byHost[Recurring]
	unsure  byHost[Unsure]
	details map[Vertex][]Sent
	inboxes map[Vertex][]Inbound
	intakes map[Vertex][]intake
	counts  []Counts // by the number of the host
	flows   *Flows
	oldest  flow.Slice

	lastReplies map[[2]flow.Host]flow.Slice // by client and server

	histories []History // by the number of the host
}

// newActivity returns one of some vertices, without their links.
func newActivity(v *View, hosts iter.Seq[Vertex]) *Activity {
	a := &Activity{view: v, watched: bitset.New[Vertex](v.Len()), hosts: make(placeNumbers, v.Len()/64+1), details: map[Vertex][]Sent{}}
	a.inboxes = map[Vertex][]Inbound{}
	a.intakes = map[Vertex][]intake{}
	for x := range hosts {
		a.hosts.add(uint32(x))
	}
	a.hosts.count()
	a.counts = make([]Counts, a.hosts.of(uint32(v.Len())))
	a.histories = make([]History, len(a.counts))
	return a
}

// Popular is the number of peers from which a server is no longer rare.
const Popular = 20

// Outbound is a link from the host that calls. Its counters are of both directions, since the pair
// entered the window.
type Outbound struct {
	Peer         Vertex
	Last         flow.Slice // the newest in which the host sent
	Flows, Bytes uint32     // they saturate; 0 bytes means that they were not counted
	Port         uint16     // of the peer, in the newest slice
	Proto        uint8
	Rate         flow.Rate
	Opened       bool // see [flow.Contact]
	// Answered says that the peer took part, as its own records or a TCP ACK of the host show.
	Answered bool
	// Syn says that a TCP SYN was seen. Without one, a link that is not answered may only lack flags.
	Syn bool
	// Ack says that a TCP ACK was seen.
	Ack bool
	// Heard says that the peer sent anything, be it a refusal.
	Heard bool
	// Private says that the peer's address is not routed on the Internet. Only a link that went unanswered tells.
	Private bool
	// Span is the number of slices from [Outbound.First] to Last.
	Span uint16
}

// First returns the slice in which the link began, or the window's oldest one if it began earlier.
func (l *Outbound) First() flow.Slice { return l.Last - flow.Slice(l.Span) }

// Bulk reports whether it is a link as the habit [Bulk] asks for.
func (l *Outbound) Bulk() bool { return isBulk(l.Flows, uint64(l.Bytes), l.Port, l.Rate) }

// Recurring is the access chain of an outbound link.
type Recurring struct {
	Outbound
	chain.State
}

// Sent is what a [Detail] says of a host that sends.
type Sent struct {
	Outbound              // if the peer calls, the service is the host's own
	Skipped  flow.Skipped // if there are any, the service of Outbound is theirs
	Flow     flow.OwnFlow // the newest one to a skipped target
	Bursts   []Burst
	Uses     []Use // of a listed server, if there are several
	// Packets went to the peer and Back came from it, in bursts and beside them.
	Packets, Back uint64
	Flags         uint8 // TCP flags of these, ORed
}

// Inbound is a link from a peer that calls.
type Inbound struct {
	First flow.Slice // see [Outbound.First]
	Flows uint32     // of both directions
}

// Counts are numbers of a host's links, visits included.
type Counts struct {
	// TwoWay and OneWay count outbound TCP links that must have had traffic in both directions, by
	// whether the replies were seen. With asymmetric routing many are one-way.
	TwoWay, OneWay uint32
	MailClients    uint32 // peers that it took SMTP connections from
	Folded         uint32 // web servers that answered it, and have no link with it
	// Heard and Unheard count the TCP links with too few sampled flows for TwoWay or OneWay, by whether a packet
	// of the server was sampled.
	Heard, Unheard uint32
}

// Has reports whether it is the activity of a host, too.
func (a *Activity) Has(x Vertex) bool { return a.hosts.has(uint32(x)) }

// IsWatched reports whether the activity has the web links to a host, however popular it is.
func (a *Activity) IsWatched(x Vertex) bool { return a.view != nil && a.watched.Has(x) }

// Oldest returns the first slice of the window.
func (a *Activity) Oldest() flow.Slice { return a.oldest }

// Empty reports whether it is the zero value, as that of an edge list is.
func (a *Activity) Empty() bool { return a.view == nil }

// Links returns the outbound links of a host, the oldest first. The slice belongs to the activity.
func (a *Activity) Links(x Vertex) []Outbound {
	if !a.hosts.has(uint32(x)) {
		return nil
	}
	return a.links.of(a.hosts.of(uint32(x)))
}

// Recurring returns those of its links that have a pace, in the same order.
func (a *Activity) Recurring(x Vertex) []Recurring {
	if !a.hosts.has(uint32(x)) {
		return nil
	}
	return a.chains.of(a.hosts.of(uint32(x)))
}

// Sent returns a host's bursts and skipped targets, by peer.
func (a *Activity) Sent(x Vertex) []Sent { return a.details[x] }

// Inbox returns the links on which a host took SMTP connections, the oldest first.
func (a *Activity) Inbox(x Vertex) []Inbound { return a.inboxes[x] }

// Counts returns those of a host.
func (a *Activity) Counts(x Vertex) Counts {
	if !a.hosts.has(uint32(x)) {
		return Counts{}
	}
	return a.counts[a.hosts.of(uint32(x))]
}

// Flows returns the newest flows of the view's own hosts, customers or not. They outlive the activity,
// which may be nil.
func (a *Activity) Flows() *Flows {
	if a == nil {
		return nil
	}
	return a.flows
}

// FreezeActivity is [Graph.FreezeChains] with the activity of the customers. watch returns the hosts of
// the view to which no link is a visit; it must not use the graph.
func (g *Graph) FreezeActivity(watch func(*View) []Vertex) (*View, []Chain, *Activity) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	paced := g.roomForChains()
	v, n := g.freeze(paced)
	return v, paced.all, g.activity(v, n, watch(v))
}

// IsVisit reports whether a link in a layer to a server with so many peers is a visit.
func IsVisit(l Layer, peers int, serves bool) bool {
	return peers >= Popular && serves && (l == Web || l == Names || l == Time)
}

// Settled returns the activity as it is on whichever node has a host: without the visits that only
// all nodes together can tell, and with the hosts of v, which may be the view with fewer links.
func (a *Activity) Settled(v *View, isVisit func(server Vertex, l Layer) bool) *Activity {
	if a.view == nil || a.view == v && v.owned == flow.AllShards() {
		return a
	}
	kept := newActivity(v, func(yield func(Vertex) bool) {
		for x := range v.OwnedVertices() {
			if a.hosts.has(uint32(a.vertexOf(v, x))) && !yield(x) {
				return
			}
		}
	})
	kept.links, kept.chains, kept.flows = a.links.emptied(), a.chains.emptied(), a.flows
	kept.unsure = a.unsure.emptied()
	kept.oldest = a.oldest
	kept.lastReplies = a.lastReplies
	for x := range Vertex(v.Len()) {
		was := a.vertexOf(v, x)
		if a.watched.Has(was) {
			kept.watched.Add(x)
		}
		if !kept.hosts.has(uint32(x)) {
			continue
		}
		stays := func(l *Outbound) bool {
			watched := a.watched.Has(l.Peer)
			return a.renumber(l, x, v) && (watched || !isVisit(l.Peer, LayerOf(l.Proto, l.Port)))
		}
		kept.links.push(a.Links(was), stays)
		kept.chains.push(a.Recurring(was), func(r *Recurring) bool { return stays(&r.Outbound) })
		kept.unsure.push(a.Unsure(was), func(u *Unsure) bool { return stays(&u.Outbound) })
		if sent := a.renumberedSent(was, x, v); len(sent) > 0 {
			kept.details[x] = sent
		}
		kept.counts[kept.hosts.of(uint32(x))] = a.Counts(was)
		kept.histories[kept.hosts.of(uint32(x))] = a.History(was)
		if inbox := a.Inbox(was); inbox != nil {
			kept.inboxes[x] = inbox
		}
		if called := a.intakes[was]; called != nil {
			kept.intakes[x] = called
		}
	}
	return kept
}

// renumberedSent returns [Activity.Sent] of a host that is x in v. Activities do not change, so they share a
// list whose numbers stay.
func (a *Activity) renumberedSent(was, x Vertex, v *View) (kept []Sent) {
	if a.view.isNumberedAs(v) {
		return a.Sent(was)
	}
	for _, s := range a.Sent(was) {
		if a.renumber(&s.Outbound, x, v) {
			kept = append(kept, s)
		}
	}
	return kept
}

// Renumbered returns the activity with the hosts of v, which may be the view with fewer links.
func (a *Activity) Renumbered(v *View) *Activity {
	if a.view == nil || a.view == v {
		return a
	}
	if a.view.isNumberedAs(v) {
		same := *a
		same.view = v
		return &same
	}
	return a.Settled(v, func(Vertex, Layer) bool { return false })
}

// vertexOf returns the activity's own number of a vertex of v.
func (a *Activity) vertexOf(v *View, x Vertex) Vertex {
	if !a.view.isNumberedAs(v) {
		x, _ = a.view.Find(v.Host(x))
	}
	return x
}

// renumber gives a link the number that its peer has in v, and reports whether x has that link there.
func (a *Activity) renumber(l *Outbound, x Vertex, v *View) (ok bool) {
	if a.view.isNumberedAs(v) {
		return true
	}
	if l.Peer, ok = v.Find(a.view.Host(l.Peer)); ok {
		_, ok = v.Peer(x, l.Peer)
	}
	return ok
}

// outbound returns a pair as the link in a direction, to a peer.
func (p *pair) outbound(dir int, peer Vertex, oldest flow.Slice) Outbound {
	flows, bytes := p.unpack()
	replied := p.live(1-dir) && p.proto != tcp && (p.proto != udp || p.refused()&(1<<(1-dir)) == 0) // in another flush
	refuses := p.proto == tcp && p.refused()&(1<<dir) != 0                                          // the ACK is the peer's, and a probe
	return Outbound{
		Peer: peer, Last: wide(oldest, p.seen[dir]), Flows: flows, Bytes: uint32(min(bytes, math.MaxUint32)), Port: p.port, Proto: p.proto,
		Rate: p.sampling(), Opened: p.ends>>openedShift>>dir&1 != 0, Answered: p.answered() && !refuses || replied, Syn: p.rate&synBit != 0,
		Ack: p.ends&ackBit != 0, Heard: p.live(1 - dir), Private: p.evidence[0]&privateBit != 0, Span: p.seen[dir] - uint16(p.first(oldest)),
	}
}

// sent returns what a detail says of the link in a direction, and whether that is anything.
func (d *Detail) sent(l Outbound, dir int, oldest flow.Slice) (s Sent, some bool) {
	s = Sent{Outbound: l, Packets: d.Packets[dir], Back: d.Packets[1-dir], Flags: d.Flags}
	if d.Scan.Skipped != (flow.Skipped{}) && d.Scan.Backward == (dir == backward) {
		s.Skipped, s.Port, s.Proto, s.Flow = d.Scan.Skipped, d.Scan.Port, d.Scan.Proto, d.Scan.Flow
	}
	for _, b := range [...]*Burst{&d.Largest, &d.Newest} {
		if b.Packets > 0 && b.Backward == (dir == backward) && b.Slice >= oldest {
			s.Bursts = append(s.Bursts, *b)
		}
	}
	s.Uses = d.uses(dir, oldest)
	return s, len(s.Bursts) > 0 || len(s.Uses) > 0 || s.Skipped != (flow.Skipped{})
}
