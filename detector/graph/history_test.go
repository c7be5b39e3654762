package graph

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// history is the plain twin of an activity: the contacts of each pair, as its lesser host sees them.
// What [Graph.Link] says of a pair has tests of its own, and is taken from a graph.
type history map[[2]flow.Host]*pairHistory

type pairHistory struct {
	all      []flow.Contact // since the pair entered the window
	detailed []flow.Contact // since its first burst or skipped target
	guessed  [2]uint64      // packets before these
	runs     [][]flow.Contact
	oldest   flow.Slice // of the window
}

func (h history) add(c flow.Contact, before func(from, to flow.Host) (Link, bool)) {
	key := [2]flow.Host{c.Local, c.Remote}
	if h[key] == nil {
		h[key] = new(pairHistory)
	}
	p, sender := h[key], int(c.Sender()>>1)
	customers := [2]bool{c.Bits&flow.BitCustomer != 0, c.Bits&flow.BitRemoteCustomer != 0}
	p.all = append(p.all, c)
	if p.detailed == nil {
		if c.Skipped == (flow.Skipped{}) && (c.Burst == flow.Burst{} || customers[1-sender] && !customers[sender]) {
			return
		}
		back, replied := before(key[1-sender], key[sender])
		if p.guessed = [2]uint64{}; replied || c.Bits&(1<<(1-sender)) != 0 {
			forth, _ := before(key[sender], key[1-sender])
			p.guessed[1-sender] = max(back.Bytes, forth.Bytes) / 40
		}
	}
	if p.detailed = append(p.detailed, c); c.Burst == (flow.Burst{}) {
		return
	}
	if n := len(p.runs); n > 0 {
		if b := sum(p.runs[n-1]); b.Backward == (sender == 1) && b.Proto == c.Proto && c.FirstMS <= b.LastMS+120_000 && c.LastMS >= b.FirstMS-120_000 {
			p.runs[n-1] = append(p.runs[n-1], c)
			return
		}
	}
	p.runs = append(p.runs, []flow.Contact{c})
}

// sum returns the burst of a run of contacts.
func sum(run []flow.Contact) Burst {
	b, ports := Burst{FirstMS: math.MaxInt64, Proto: run[0].Proto, Backward: run[0].Sender() == flow.BitIn}, map[uint16]bool{}
	for _, c := range run {
		if b.Backward {
			c = c.Flip()
		}
		b.FirstMS, b.LastMS, b.Slice, b.Rate = min(b.FirstMS, c.FirstMS), max(b.LastMS, c.LastMS), max(b.Slice, c.Slice), max(b.Rate, c.Rate)
		b.Packets, b.Bytes, b.Syns, b.Sockets = b.Packets+c.Out.Packets, b.Bytes+c.Out.Bytes, b.Syns+c.Burst.Syns, b.Sockets|c.Burst.Sockets
		if c.Bits&flow.BitServes != 0 {
			c.Port, c.Opened = 0, false
		}
		b.Port, b.Opened, ports[c.Port] = c.Port, b.Opened || c.Opened, true
		b.Flags |= c.Flags
	}
	if len(ports) > 1 {
		b.Port = 0
	}
	return b
}

// bursts returns the largest run that is over, and the newest one.
func (p *pairHistory) bursts() (largest, newest Burst) {
	for _, run := range p.runs {
		if newest.Packets >= largest.Packets {
			largest = newest
		}
		newest = sum(run)
	}
	return largest, newest
}

func (h history) expire(oldest flow.Slice) {
	recent := func(c flow.Contact) bool { return c.Slice >= oldest }
	maps.DeleteFunc(h, func(_ [2]flow.Host, p *pairHistory) bool { return !slices.ContainsFunc(p.all, recent) })
	for _, p := range h {
		p.oldest = oldest
		if !slices.ContainsFunc(p.detailed, func(c flow.Contact) bool { return recent(c) && c.HasCounts() }) {
			p.detailed, p.runs = nil, nil
		} else if largest, _ := p.bursts(); len(p.runs) > 1 && largest.Slice < oldest {
			p.runs = p.runs[len(p.runs)-1:]
		}
	}
}

// from returns contacts as one of their hosts sees them.
func from(x flow.Host, contacts []flow.Contact) (seen []flow.Contact) {
	for _, c := range contacts {
		if c.Local != x {
			c = c.Flip()
		}
		seen = append(seen, c)
	}
	return seen
}

// outbound returns a host's link, and whether a TCP ACK was seen.
func (p *pairHistory) outbound(x flow.Host, peer Vertex, l Link) (o Outbound, ack bool) {
	o = Outbound{Peer: peer, Last: l.LastSeen, Flows: l.Flows, Bytes: uint32(min(l.Bytes, math.MaxUint32)), Port: l.Port, Proto: l.Proto}
	for _, c := range from(x, p.all) {
		o.Rate, o.Opened = max(o.Rate, c.Rate), o.Opened || c.Opened && c.Bits&flow.BitServes == 0
		o.Syn, ack = o.Syn || c.Proto == tcp && c.Flags&flow.TCPSyn != 0, ack || c.Proto == tcp && c.Flags&flow.TCPAck != 0
	}
	o.Ack = ack
	o.Balance = p.balance(x, l, ack || l.Proto == tcp && l.Answered && !o.Syn)
	o.Heard = l.Mutual
	o.Span = uint16(o.Last - max(p.all[0].Slice, p.oldest))
	o.Answered = l.Answered || ack || l.Mutual && l.Proto != tcp
	return o, ack
}

// balance returns that of a host that has sent.
func (p *pairHistory) balance(x flow.Host, l Link, established bool) Balance {
	if l.Bytes == 0 {
		return Balance{}
	}
	var surplus int64
	for _, c := range from(x, p.all) {
		surplus += max(0, int64(c.Out.Bytes)-80*int64(c.Out.Packets))
		surplus -= max(0, int64(c.In.Bytes)-80*int64(c.In.Packets))
	}
	percent := int8(100 * surplus / int64(l.Bytes))
	return Balance{Percent: percent, IsOneWay: !l.Mutual, OnlyAcks: !l.Mutual && established && percent <= 25}
}

// sent returns what a host sent on a link.
func (p *pairHistory) sent(x flow.Host, o Outbound, oldest flow.Slice) Sent {
	end := 0
	if p.all[0].Local != x {
		end = 1
	}
	s := Sent{Outbound: o, Packets: p.guessed[end], Back: p.guessed[1-end]}
	for _, c := range from(x, p.detailed) {
		if s.Packets, s.Back = s.Packets+c.Out.Packets, s.Back+c.In.Packets; c.Proto == tcp {
			s.Flags |= c.Flags
		}
		switch {
		case c.Skipped == flow.Skipped{}:
		case c.Bits&flow.BitServes != 0:
			s.Skipped, s.Outbound = flow.Skipped{}, o
		case c.Port == s.Port && c.Proto == s.Proto:
			s.Skipped = flow.Skipped{Silent: s.Skipped.Silent + c.Skipped.Silent, Answered: s.Skipped.Answered + c.Skipped.Answered}
		default:
			s.Skipped, s.Port, s.Proto = c.Skipped, c.Port, c.Proto
		}
	}
	largest, newest := p.bursts()
	for _, b := range []Burst{largest, newest} {
		if b.Packets > 0 && b.Backward == (end == 1) && b.Slice >= oldest {
			s.Bursts = append(s.Bursts, b)
		}
	}
	return s
}

// doings are what an activity says of one host.
type doings struct {
	Links     []Outbound
	Visits    []Outbound // on which the host has sent
	Recurring []Recurring
	Sent      []Sent
	Inbox     []Inbound
	Counts    Counts
}

// doings returns those of a customer in the view of a whole graph.
func (h history) doings(v *View, x Vertex, watched flow.Host, oldest flow.Slice) (d doings) {
	for _, peer := range v.Of(x) {
		y := peer.Vertex()
		p := h[pairKey(v.Host(x), v.Host(y))]
		l, sends := v.Link(x, y)
		if !sends {
			l, _ = v.Link(y, x)
			l.Called = !l.Called
		}
		o, ack := p.outbound(v.Host(x), y, l)
		if s := p.sent(v.Host(x), o, oldest); sends && (s.Bursts != nil || s.Skipped != flow.Skipped{}) {
			d.Sent = append(d.Sent, s)
		}
		established := ack || l.Proto == tcp && l.Answered && !o.Syn
		switch tells := established && p.detailed == nil && l.Bytes > 0 && (o.Rate == 0 || l.Flows >= sampledBoth); {
		case !l.Called && l.Proto == tcp && l.Port == 25 && (l.Answered || ack):
			d.Counts.MailClients++
			d.Inbox = append(d.Inbox, Inbound{max(p.all[0].Slice, oldest), l.Flows})
		case l.Called && tells && l.Mutual:
			d.Counts.TwoWay++
		case l.Called && tells && sends:
			d.Counts.OneWay++
		}
		if isSparse := l.Called && established && p.detailed == nil && l.Bytes > 0 && o.Rate > 0 && l.Flows < sampledBoth; isSparse {
			if peer.Has(In) {
				d.Counts.Heard++
			} else {
				d.Counts.Unheard++
			}
		}
		visit := (l.Port == 443 || l.Port == 53 && !o.IsTunnel()) && v.Degree(y) >= 20 && v.Has(y, Serves) && v.Host(y) != watched
		if l.Called && sends && visit && l.Port == 443 {
			d.Visits = append(d.Visits, o)
		}
		if l.Called && sends && !visit {
			if d.Links = append(d.Links, o); l.Chain.Recurs() {
				d.Recurring = append(d.Recurring, Recurring{o, l.Chain, l.Period})
			}
		}
	}
	slices.SortFunc(d.Inbox, func(a, b Inbound) int { return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Flows, b.Flows)) })
	slices.SortStableFunc(d.Links, func(a, b Outbound) int { return int(a.Last) - int(b.Last) })
	slices.SortStableFunc(d.Recurring, func(a, b Recurring) int { return int(a.Last) - int(b.Last) })
	return d
}
