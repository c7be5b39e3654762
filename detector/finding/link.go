package finding

import (
	"iter"
	"math"
	"time"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// The graph stores flags and counters whose meaning depends on the export. Above all, it stores a record
// without counters as answered, with 0 bytes. Only this file reads them, which internal/lint checks.

// Link is what the flows prove about a host's connections to one peer. What an export may not show comes
// as an [Answer] or a [Volume]. A Link is a small value that refers to its window, and comes from [Window.Links].
type Link struct {
	raw  *graph.Outbound
	w    *Window
	host graph.Vertex
}

// Links returns the outbound links of a host that this node owns, the least recently used first. Visits are
// no links. It copies nothing.
func (w *Window) Links(x graph.Vertex) Links { return Links{w.Activity.Links(x), w, x} }

// Recurring yields those links of a host that have an access chain, in the same order.
func (w *Window) Recurring(x graph.Vertex) iter.Seq2[Link, chain.State] {
	return func(yield func(Link, chain.State) bool) {
		all := w.Activity.Recurring(x)
		for i := range all {
			if !yield(Link{&all[i].Outbound, w, x}, all[i].State) {
				return
			}
		}
	}
}

// UsualCalls are the connections of a recurring link: without the stray ones if it has a clear [chain.Period], else all.
type UsualCalls struct {
	chain.State
	exchangeBytes uint64 // 0 unless a clear period has them
}

// UsualCalls is [Window.Recurring] for a rule that other work on a link must not disturb.
func (w *Window) UsualCalls(x graph.Vertex) iter.Seq2[Link, UsualCalls] {
	return func(yield func(Link, UsualCalls) bool) {
		all := w.Activity.Recurring(x)
		for i := range all {
			r := &all[i]
			calls := UsualCalls{State: r.State}
			if r.Period.IsClear() {
				calls = UsualCalls{r.WithoutStrays(r.Period), r.Period.ExchangeBytes()}
			}
			if !yield(Link{&r.Outbound, w, x}, calls) {
				return
			}
		}
	}
}

// Exchange returns the volume of one of these connections of a link, as [Link.Volume] counts it.
func (c UsualCalls) Exchange(l Link) Volume {
	if c.exchangeBytes == 0 {
		return l.Volume().Per(l.Connections())
	}
	return Volume{c.exchangeBytes}
}

// UnsureLinks yields the pairs of a customer with some peers that are none of its [Window.Links], although it may be
// the client: see [graph.Unsure]. They may tie it to others, and are no evidence against it. A link's port is 0 if the
// flows do not tell the peer's. Beside it is the customer's own port if that may be the service, and else 0. A link is
// valid until the next one.
func (w *Window) UnsureLinks(x graph.Vertex, hasPeer func(graph.Vertex) bool) iter.Seq2[Link, uint16] {
	return func(yield func(Link, uint16) bool) {
		all := w.Activity.Unsure(x)
		var turned *graph.Outbound
		for i := range all {
			raw, ownPort := &all[i].Outbound, uint16(0)
			if !hasPeer(raw.Peer) {
				continue
			}
			if all[i].IsReversed {
				if turned == nil {
					turned = new(graph.Outbound)
				}
				*turned = *raw
				turned.Port = all[i].PeerPort
				raw, ownPort = turned, raw.Port
			}
			if !yield(Link{raw, w, x}, ownPort) {
				return
			}
		}
	}
}

// VisitLinks yields the links of a customer to some popular web servers, which [Window.Links] leaves out as visits.
// A thin epoch has them only of flagged customers. None is to a server that is [graph.Crowded].
func (w *Window) VisitLinks(x graph.Vertex, hasPeer func(graph.Vertex) bool) iter.Seq[Link] {
	return func(yield func(Link) bool) {
		all := w.Activity.Visits(x)
		for i := range all {
			// A node of a ring may have too few of a server's clients to see that it is crowded.
			isWanted := hasPeer(all[i].Peer) && w.Peers(all[i].Peer) <= graph.Crowded
			if isWanted && !yield(Link{&all[i], w, x}) {
				return
			}
		}
	}
}

// LinkOf returns the link of one of a host's [graph.Activity.Sent].
func (w *Window) LinkOf(x graph.Vertex, sent *graph.Sent) Link { return Link{&sent.Outbound, w, x} }

// Exchange returns a link for a UDP service on which both hosts sent until a slice, whichever of them began.
func (w *Window) Exchange(x, peer graph.Vertex, port uint16, last flow.Slice) Link {
	return Link{&graph.Outbound{Peer: peer, Last: last, Port: port, Proto: UDP, Answered: true, Heard: true}, w, x}
}

// Peer returns the host that the link leads to.
func (l Link) Peer() graph.Vertex { return l.raw.Peer }

// Service returns the peer's service that the host used last.
func (l Link) Service() Service { return Service{l.raw.Proto, l.raw.Port} }

// First returns the slice in which the link began, or the window's oldest one if it began earlier.
func (l Link) First() flow.Slice { return l.raw.First() }

// Last returns the newest slice in which the host sent.
func (l Link) Last() flow.Slice { return l.raw.Last }

// Lasted returns for how long the link was in use: from [Link.First] to [Link.Last], or for its longest flow record
// if that is more. Those slices are of the records' ends.
func (l Link) Lasted() time.Duration {
	span := time.Duration(l.raw.Span) * usualSlice
	if l.w.End != nil {
		span = l.w.End(l.Last()).Sub(l.w.End(l.First()))
	}
	return max(span, l.Held())
}

// usualSlice is the default length of a slice.
const usualSlice = 5 * time.Minute

// Held returns how long one connection of the link is known to have lasted, by a single flow record. It is 0 below five
// minutes, and so with a short active timeout.
func (l Link) Held() time.Duration { return l.raw.Longest.AtLeast() }

// Flows returns the number of flow records, of both directions. See also [Link.Connections].
func (l Link) Flows() uint32 { return l.raw.Flows }

// Rate returns the sparsest sampling of the link's flows, 0 if they are not sampled.
func (l Link) Rate() flow.Rate { return l.raw.Rate }

// IsPrivate reports whether the peer's address is known not to be routed on the Internet. Only a link
// without a reply tells.
func (l Link) IsPrivate() bool { return l.raw.Private }

// Volume returns the bytes of the link, as the flows show them: of one direction if the other is not
// exported, and multiplied by the sampling rate.
func (l Link) Volume() Volume { return Volume{uint64(l.raw.Bytes)} }

// Bulk returns whether the link moved much data on a high port, see [graph.Bulk]. If the peer's direction is not
// exported, a flow that is large enough for the ACKs of a download makes that unknown.
func (l Link) Bulk() Answer {
	bulk := l.Volume().answer(l.raw.Bulk())
	if bulk != AnswerNo || l.raw.Heard || l.raw.Rate > 0 || l.raw.Port < userPort {
		return bulk
	}
	mayAcknowledge := l.Volume().Per(uint64(l.raw.Flows)).AtLeast(leastAcks) == AnswerYes
	if mayAcknowledge && l.PeerSent() == AnswerUnknown {
		return AnswerUnknown
	}
	return AnswerNo
}

// Uploads returns whether the host sent clearly most of the bytes. AnswerNo is a proven download. An even exchange,
// polling and a few sampled packets are AnswerUnknown.
func (l Link) Uploads() Answer { return l.transfer().uploads() }

// LeansToUpload is [Link.Uploads] for as little as one large packet, which may be a request or a certificate. It
// proves nothing about one link, but adds up over the clients of a server.
func (l Link) LeansToUpload() Answer { return l.transfer().leans() }

// MayUpload reports whether the flows hint at an upload. It holds for smaller packets than [Link.Uploads] asks of one
// direction, and for one full packet that was sampled. It is no evidence against the host.
func (l Link) MayUpload() bool { return l.transfer().mayUpload() }

// MayAcknowledge reports whether the flows have only the host's bare ACKs, as of a download that is not exported.
func (l Link) MayAcknowledge() bool { return l.raw.Balance.OnlyAcks && l.raw.Balance.Percent == 0 }

// IsLookup reports whether the link is DNS or NTP, and no tunnel on their ports.
func (l Link) IsLookup() bool {
	layer := l.Service().Layer()
	return layer.IsForLookups() && l.w.View.Offers(l.Peer(), layer) && !l.raw.IsTunnel()
}

func (l Link) transfer() transfer {
	parts := max(uint64(l.raw.Flows), uint64(l.Held()/usualSlice))
	return transfer{l.raw.Balance, uint64(l.raw.Bytes), parts, l.raw.Rate, l.isAnswered()}
}

// SurePackets returns how many packets the link had at least, 0 if they were not counted. The first sampled packet
// stands for itself only: without it there would be no link.
func (l Link) SurePackets() uint64 {
	if l.raw.Bytes == 0 {
		return 0
	}
	largest := uint64(1500) // an Ethernet's MTU
	if onlySYNs := l.raw.Proto == TCP && l.raw.Syn && !l.raw.Ack; onlySYNs {
		largest = largestHeader
	}
	sampledBytes := uint64(l.raw.Bytes) / l.raw.Rate.N()
	samples := max(1, uint64(l.raw.Flows), (sampledBytes+largest-1)/largest)
	return 1 + (samples-1)*l.raw.Rate.AtLeast()
}

// Reply returns whether the peer answered. A refusal is no answer. What a missing reply proves depends on the
// protocol and on the exporters. Package quality of the collector has corrected the flags of poor ones before.
func (l Link) Reply() Answer {
	switch raw := l.raw; {
	case l.isAnswered():
		return AnswerYes
	case raw.Answered: // only because the records have no counters
		return AnswerUnknown
	case raw.Proto == TCP && raw.Syn: // the host would have sent an ACK, so one direction is enough
		return AnswerNo
	case l.expectsReply() && l.w.SeesReplies(l.host):
		return AnswerNo
	}
	return AnswerUnknown
}

// isAnswered reports whether the flows prove a reply. Without counters, the peer's TCP record may be a reset.
func (l Link) isAnswered() bool {
	raw := l.raw
	return raw.Answered && (raw.Bytes > 0 || raw.Ack || raw.Heard && raw.Proto != TCP)
}

// mayBeIgnored reports whether Reply or PeerSent can be AnswerNo, or the peer of a link without ports was not heard.
func (l Link) mayBeIgnored() bool {
	isSampledTCP := l.raw.Proto == TCP && l.raw.Rate > 0
	return !l.isAnswered() || !l.raw.Heard && !isSampledTCP
}

// expectsReply reports whether the host sent a request, on a link that TCP flags do not explain.
func (l Link) expectsReply() bool {
	switch raw := l.raw; raw.Proto {
	case TCP:
		// If the peer sent too, either of them may have refused the other. A sampled packet may be any
		// ACK of a connection.
		const mostRetried = 7 * 80 // bytes of a SYN with all its retries
		isBare := l.Volume().AtMost(mostRetried*uint64(raw.Flows)) == AnswerYes
		return isBare && !raw.Heard && raw.Rate == 0
	case UDP:
		return raw.Port != 0
	case ICMP, ICMP6:
		return raw.Opened
	}
	return false
}

// Client returns whether the host opened the connection, as a SYN, its exporter or the ports show. For ICMP it
// returns whether the host sent an echo request. It is never AnswerNo: such a link is the peer's.
func (l Link) Client() Answer {
	if l.raw.Opened {
		return AnswerYes
	}
	return AnswerUnknown
}

// PeerSent returns whether the peer sent anything, be it a refusal.
func (l Link) PeerSent() Answer {
	switch {
	case l.raw.Heard:
		return AnswerYes
	case l.raw.Rate == 0 && l.Volume().IsKnown() && l.w.SeesReplies(l.host):
		return AnswerNo
	}
	return AnswerUnknown
}

// Handshake returns whether the flows have the beginning of a TCP connection, a SYN or a SYN-ACK. It is
// AnswerNo if they have only later packets, and AnswerUnknown without TCP flags.
func (l Link) Handshake() Answer {
	switch {
	case l.raw.Syn:
		return AnswerYes
	case l.raw.Ack:
		return AnswerNo
	}
	return AnswerUnknown
}

// Uses yields the link as it was on each service of a listed server that the host is known to have opened,
// with the newest flow there. It yields nothing if the host used only one. The counters are of the whole link.
func (l Link) Uses() iter.Seq2[Link, flow.OwnFlow] {
	return func(yield func(Link, flow.OwnFlow) bool) {
		for _, sent := range l.w.Activity.Sent(l.host) {
			for _, use := range sent.Uses {
				if sent.Peer == l.Peer() && use.Opened && !yield(l.asIn(use), use.Flow) {
					return
				}
			}
		}
	}
}

func (l Link) asIn(use graph.Use) Link {
	earlier := *l.raw
	earlier.Last = use.Slice
	earlier.Span = 0
	earlier.Longest = 0
	earlier.Port = use.Port
	earlier.Proto = use.Proto
	earlier.Opened = use.Opened
	earlier.Answered = use.Answered
	return Link{&earlier, l.w, l.host}
}

// ChainReply returns whether the connections of an access chain were answered. seesReplies says whether
// replies to its client are exported.
func ChainReply(s chain.State, seesReplies bool) Answer {
	switch {
	case s.Answered():
		return ChainVolume(s).answer(true)
	case seesReplies:
		return AnswerNo
	}
	return AnswerUnknown
}

// ChainVolume returns the size of a typical answered connection of an access chain: on TCP, of its request.
func ChainVolume(s chain.State) Volume {
	const uncounted = 1 // see chain.State.CallBytes
	if s.CallBytes() <= uncounted {
		return Volume{}
	}
	return Volume{s.CallBytes()}
}

// Pair returns what is known of two linked hosts of a group. first and second are their vertices, in the order
// of places. Like [Window.Link] it is not frozen.
func (w *Window) Pair(first, second graph.Vertex, places [2]uint32, s Service) Pair {
	l, firstCalls := w.Link(first, second)
	peer, _ := w.View.Peer(first, second)
	// The link's own Mutual depends on the sharding, and a ring must find the same as one node.
	l.Mutual = peer.Has(graph.In) && peer.Has(graph.Out)
	p := Pair{Caller: places[0], Called: places[1], Service: s, Rate: l.Rate, Flows: l.Flows, Bytes: l.Bytes}
	p.Balance = l.Balance
	if !l.Called { // it is the link from the called host
		p.Balance = l.Balance.Reversed()
	}
	caller := first
	if !firstCalls {
		caller = second
		p.Caller, p.Called = p.Called, p.Caller
	}
	p.Answered = !w.unanswered(caller, &l)
	// Between two customers both directions are traffic from a customer, so return paths that are
	// missing elsewhere hide no reply.
	betweenCustomers := w.View.Has(first, graph.Customer) && w.View.Has(second, graph.Customer)
	if betweenCustomers && l.Proto == UDP && l.Rate == 0 {
		p.Answered = l.Answered || l.Mutual
	}
	isProven := l.Answered && l.Bytes > 0
	p.Unproven = p.Answered && !isProven
	return p
}

// unanswered reports whether it is known that nobody answered a host on a link.
func (w *Window) unanswered(caller graph.Vertex, l *graph.Link) bool {
	mayBeKeepalive := l.Proto == TCP && l.Mutual // without flags, it looks like a refusal
	seesReplies := l.Rate == 0 && !w.LacksReplies(caller) && !w.LacksReturnPaths()
	return !l.Answered && (l.Syn || seesReplies && !mayBeKeepalive)
}

// Reply returns whether the called host answered.
func (p *Pair) Reply() Answer {
	switch {
	case !p.Answered:
		return AnswerNo
	case p.Unproven:
		return AnswerUnknown
	}
	return AnswerYes
}

// Volume returns the bytes of both directions.
func (p *Pair) Volume() Volume { return Volume{p.Bytes} }

// Uploads is [Link.Uploads] for the host at a place, which is the pair's Caller or Called.
func (p *Pair) Uploads(place uint32) Answer { return p.transfer(place).uploads() }

func (p *Pair) transfer(place uint32) transfer {
	t := transfer{p.Balance, p.Bytes, uint64(p.Flows), p.Rate, p.Reply() == AnswerYes || !p.Balance.IsOneWay}
	if place != p.Caller {
		t.Balance = t.Reversed()
	}
	return t
}

// bulk returns whether the flows show a link as [graph.Bulk] asks for.
func (p *Pair) bulk() Answer {
	raw := graph.Outbound{Flows: p.Flows, Bytes: uint32(min(p.Bytes, math.MaxUint32)), Port: p.Service.Port, Rate: p.Rate}
	return p.Volume().answer(raw.Bulk())
}

// PairVolume returns the bytes of the group's median pair.
func (f *Facts) PairVolume() Volume { return Volume{f.Bytes} }

// FlowVolume returns the bytes of one flow of the group's median pair.
func (f *Facts) FlowVolume() Volume { return Volume{f.Flow} }

// HasTransfers returns whether the group's main service also carries large transfers of most of its users.
func (f *Facts) HasTransfers() Answer {
	if f.Transfers {
		return AnswerYes
	}
	return f.FlowVolume().answer(false)
}
