package graph

import (
	"cmp"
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
// has [Popular] peers or more. The view's rows have them, and [Activity.Visits] has some.
type Activity struct {
	view    *View
	watched bitset.Set[Vertex] // links to these are no visits
	flagged bitset.Set[Vertex] // nil if all hosts are
	hosts   placeNumbers       // of the vertices whose activity it is: most are outside hosts
	counts  []Counts           // by the number of the host
	links   [][]Outbound       // likewise, as the next four
	chains  [][]Recurring
	unsure  [][]Unsure
	visits  [][]Outbound // nil in a thin activity
	extras  []*extra     // nil if it would be empty
	flows   *Flows
	oldest  flow.Slice
	span    Span

	lastReplies map[[2]flow.Host]flow.Slice // by client and server
}

// record has the lists of one host.
type record struct {
	links  []Outbound
	chains []Recurring
	unsure []Unsure
	visits []Outbound
	extra  *extra
}

// extra is what only rules read, and only a flagged host has.
type extra struct {
	sent    []Sent
	inbox   []Inbound
	intakes []intake
	history History

	webBegins map[flow.Host]flow.Slice // the exception: a search reads it, of any host in [Choice.Dated]
}

// newActivity returns one of some vertices, without their links.
func newActivity(v *View, hosts iter.Seq[Vertex]) *Activity {
	a := &Activity{view: v, watched: bitset.New[Vertex](v.Len()), hosts: make(placeNumbers, v.Len()/64+1)}
	for x := range hosts {
		a.hosts.add(uint32(x))
	}
	a.hosts.count()
	a.counts = make([]Counts, a.hosts.of(uint32(v.Len())))
	a.links = make([][]Outbound, len(a.counts))
	a.chains = make([][]Recurring, len(a.counts))
	a.unsure = make([][]Unsure, len(a.counts))
	a.extras = make([]*extra, len(a.counts))
	return a
}

// setRecord gives one of the activity's hosts its lists.
func (a *Activity) setRecord(x Vertex, r record) {
	host := a.hosts.of(uint32(x))
	a.links[host], a.chains[host] = r.links, r.chains
	a.unsure[host], a.extras[host] = r.unsure, r.extra
	if a.visits != nil {
		a.visits[host] = r.visits
	}
}

// valueOf returns that of a host in a list by number, the zero value if the host or the list is missing.
func valueOf[T any](a *Activity, byHost []T, x Vertex) (value T) {
	if byHost == nil || !a.Has(x) {
		return value
	}
	return byHost[a.hosts.of(uint32(x))]
}

// noExtra stands for the extra that a host lacks. It does not change.
var noExtra extra

func (a *Activity) extraOf(x Vertex) *extra { return cmp.Or(valueOf(a, a.extras, x), &noExtra) }

// WithoutFlows returns the activity without the memory of its flows.
func (a *Activity) WithoutFlows() *Activity {
	less := *a
	less.flows = nil
	return &less
}

// WithoutUnsure returns the activity without the memory of its unsure links and its visits.
func (a *Activity) WithoutUnsure() *Activity {
	less := *a
	less.unsure, less.visits = nil, nil
	return &less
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
	// Longest is the duration of its longest contact, which may have begun before [Outbound.First].
	Longest Duration
	Balance Balance
}

// First returns the slice in which the link began, or the window's oldest one if it began earlier.
func (l *Outbound) First() flow.Slice { return l.Last - flow.Slice(l.Span) }

// Bulk reports whether it is a link as the habit [Bulk] asks for.
func (l *Outbound) Bulk() bool { return isBulk(l.Flows, uint64(l.Bytes), l.Port, l.Rate) }

// Recurring is the access chain of an outbound link.
type Recurring struct {
	Outbound
	chain.State
	Period chain.Period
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

// IsFlagged reports whether a host has its [Activity.Sent], [Activity.Inbox], [Activity.History] and
// [Activity.Received]. Only [Graph.FreezeScreened] leaves these out.
func (a *Activity) IsFlagged(x Vertex) bool { return a.flagged == nil || a.flagged.Has(x) }

// Span returns that of this node's links.
func (a *Activity) Span() Span {
	if a.Empty() {
		return NoSpan()
	}
	return a.span
}

// IsWatched reports whether the activity has the web links to a host, however popular it is.
func (a *Activity) IsWatched(x Vertex) bool { return a.view != nil && a.watched.Has(x) }

// Oldest returns the first slice of the window.
func (a *Activity) Oldest() flow.Slice { return a.oldest }

// Empty reports whether it is the zero value, as that of an edge list is.
func (a *Activity) Empty() bool { return a.view == nil }

// Links returns the outbound links of a host, the oldest first. The slice belongs to the activity.
func (a *Activity) Links(x Vertex) []Outbound { return valueOf(a, a.links, x) }

// Recurring returns those of its links that have a pace, in the same order.
func (a *Activity) Recurring(x Vertex) []Recurring { return valueOf(a, a.chains, x) }

// Sent returns a host's bursts and skipped targets, by peer.
func (a *Activity) Sent(x Vertex) []Sent { return a.extraOf(x).sent }

// Inbox returns the links on which a host took SMTP connections, the oldest first.
func (a *Activity) Inbox(x Vertex) []Inbound { return a.extraOf(x).inbox }

// Counts returns those of a host.
func (a *Activity) Counts(x Vertex) Counts { return valueOf(a, a.counts, x) }

// Flows returns the newest flows of the view's own hosts, customers or not. They outlive the activity,
// which may be nil.
func (a *Activity) Flows() *Flows {
	if a == nil {
		return nil
	}
	return a.flows
}

// IsVisit reports whether a link in a layer to a server with so many peers is a visit. [View.Offers] and
// [Outbound.IsTunnel] have the exceptions.
func IsVisit(l Layer, peers int, serves bool) bool {
	return peers >= Popular && serves && (l == Web || l == Names || l == Time)
}

// outbound returns a pair as the link in a direction, to a peer. It lacks the balance, which no screen reads.
func (p *pair) outbound(dir int, peer Vertex, oldest flow.Slice) Outbound {
	flows, bytes := p.unpack()
	replied := p.live(1-dir) && p.proto != tcp && (p.proto != udp || p.refused()&(1<<(1-dir)) == 0) // in another flush
	refuses := p.proto == tcp && p.refused()&(1<<dir) != 0                                          // the ACK is the peer's, and a probe
	return Outbound{
		Peer: peer, Last: wide(oldest, p.seen[dir]), Flows: flows, Bytes: uint32(min(bytes, math.MaxUint32)), Port: p.port, Proto: p.proto,
		Rate: p.sampling(), Opened: p.ends>>openedShift>>dir&1 != 0, Answered: p.answered() && !refuses || replied, Syn: p.rate&synBit != 0,
		Ack: p.ends&ackBit != 0, Heard: p.live(1 - dir), Private: p.notes&privateBit != 0, Span: p.seen[dir] - uint16(p.first(oldest)),
		Longest: p.longest(),
	}
}

// tell sets s to what a detail says of the link in a direction, and reports whether that is anything. It uses the
// memory of the bursts that s has.
func (d *Detail) tell(s *Sent, l Outbound, dir int, oldest flow.Slice) bool {
	*s = Sent{Outbound: l, Bursts: s.Bursts[:0], Packets: d.Packets[dir], Back: d.Packets[1-dir], Flags: d.Flags}
	if d.Scan.Skipped != (flow.Skipped{}) && d.Scan.Backward == (dir == backward) {
		s.Skipped, s.Port, s.Proto, s.Flow = d.Scan.Skipped, d.Scan.Port, d.Scan.Proto, d.Scan.Flow
	}
	for _, b := range [...]*Burst{&d.Largest, &d.Newest} {
		if b.Packets > 0 && b.Backward == (dir == backward) && b.Slice >= oldest {
			s.Bursts = append(s.Bursts, *b)
		}
	}
	s.Uses = d.uses(dir, oldest)
	return len(s.Bursts) > 0 || len(s.Uses) > 0 || s.Skipped != (flow.Skipped{})
}
