package graph

import (
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Burst is a run of contacts with a [flow.Burst], an amplifier or a spray, in one direction and one protocol. It
// holds all that a rule needs to judge it, so that later traffic of the two hosts does not change it.
type Burst struct {
	FirstMS, LastMS int64  // Unix milliseconds
	Packets, Bytes  uint64 // that were sent; 0 packets means no burst
	Syns, Sockets   uint32 // see [flow.Burst]
	Slice           flow.Slice
	Port            uint16 // of the target; 0 if there are several, or if it is not known
	Proto           uint8
	Rate            flow.Rate
	Backward        bool         // the greater host sends
	Opened          bool         // see [flow.Contact]
	Flow            flow.OwnFlow // the newest one of the sender

	Replies   uint64 // packets of the same protocol that came back meanwhile
	Amplifier uint16 // see [flow.Traits]
	Flags     uint8  // TCP flags of its own contacts, ORed
	PairFlags uint8  // TCP flags of all contacts of the two hosts until its end, ORed
	// InSession says that the two hosts had a session when it began, or just before. For a burst of
	// SYNs or connections, one at any earlier time counts. For connections it must be more than a page view.
	InSession bool
	Sprayed   uint16 // see [flow.Traits]; the most of its contacts
}

const (
	// burstPauseMS ends a burst. Routers export a long flow each minute.
	burstPauseMS = 120_000
	// lastMS bounds the times of a burst, so that its length fits a time.Duration: the year 2248.
	lastMS = 1 << 43
)

// Took returns how long the burst lasted, at least a second.
func (b *Burst) Took() time.Duration {
	return max(time.Second, time.Duration(b.LastMS-b.FirstMS)*time.Millisecond)
}

// HasConnections reports whether the sender opened TCP connections that carried data or were closed.
func (b *Burst) HasConnections() bool {
	return b.Proto == tcp && b.Opened && b.Syns > 0 && b.Flags&(flow.TCPPsh|flow.TCPFin) != 0
}

func hasBurst(c *flow.Contact) bool { return c.Burst != (flow.Burst{}) || c.Traits.IsBurst() }

// prelude is what a pair shows of the time before a contact.
type prelude struct {
	recent  bool // the hosts had traffic in the contact's slice or the one before
	session bool // they had a TCP connection too
	syn     bool // a SYN was seen at any time
	// isClient says that they had a TCP connection before those two slices, so the contact's own
	// connections are not the first.
	isClient bool
	// leavesTCP says that the hosts last used TCP, and the contact does not.
	leavesTCP bool
}

// preludeOf returns the prelude of a contact that the pair does not have yet. newest is the pair's newest slice.
func (p *pair) preludeOf(c *flow.Contact, oldest, newest flow.Slice) prelude {
	before := prelude{recent: p.bits&liveBits != 0 && newest+1 >= c.Slice, syn: p.rate&synBit != 0}
	// Login attempts and the packets of an ACK flood look like a connection themselves.
	looksConnected := c.Proto == tcp && c.Flags&flow.TCPAck != 0
	// One page view must not excuse a flood of connections. A sampled one stands for many.
	isOneView := looksConnected && c.Rate == 0 && p.first(oldest) == newest
	hadSessions := p.bits&liveBits != 0 && p.established() && !isOneView
	before.session = before.recent && hadSessions && !looksConnected
	before.isClient = hadSessions && p.first(oldest)+1 < c.Slice
	before.leavesTCP = p.proto == tcp && c.Proto != tcp
	if c.Folded.Answered { // nobody knows how long ago that visit was, so it counts as recent
		before.recent = true
		before.syn = true
		before.isClient = true
		before.session = before.session || !looksConnected
	}
	return before
}

// burstOf returns the burst of a contact of the lesser host.
func burstOf(c *flow.Contact, gen flow.Generation) Burst {
	last := min(max(c.LastMS, 0), lastMS)
	b := Burst{
		FirstMS: min(max(c.FirstMS, 0), last), LastMS: last, Packets: c.Out.Packets, Bytes: c.Out.Bytes, Syns: c.Burst.Syns, Sockets: c.Burst.Sockets,
		Slice: c.Slice, Proto: c.Proto, Rate: min(c.Rate, flow.UnknownRate), Backward: c.Sender() == flow.BitIn,
		Replies: c.In.Packets, Amplifier: c.Traits.Amplifier, Flags: c.Flags, InSession: c.Traits.LoggedIn, Sprayed: c.Traits.Sprayed,
	}
	sent := c.OutFlow
	if b.Backward {
		b.Packets, b.Bytes, sent = c.In.Packets, c.In.Bytes, c.InFlow
		b.Replies = c.Out.Packets
	}
	if sent.Proto == c.Proto {
		b.Flow = c.Own(sent, gen)
	}
	if calls := b.Backward == (c.Bits&flow.BitServes != 0); calls {
		b.Port, b.Opened = c.Port, c.Opened
	}
	return b
}

// isNear reports whether a span of time overlaps the burst, or is less than a pause away from it.
func (b *Burst) isNear(firstMS, lastMS int64) bool {
	return b.Packets > 0 && firstMS-b.LastMS <= burstPauseMS && b.FirstMS-lastMS <= burstPauseMS
}

// accompany notes what a contact of the lesser host says about the burst. Routers export the flows of a
// moment up to minutes apart, so the flows' own times decide what belongs together.
func (b *Burst) accompany(c *flow.Contact) {
	if !b.isNear(c.FirstMS, c.LastMS) {
		return
	}
	back := c.In.Packets
	if b.Backward {
		back = c.Out.Packets
	}
	if c.Proto == b.Proto {
		b.Replies = satAdd(b.Replies, back)
	}
	if c.FirstMS <= b.LastMS {
		b.PairFlags |= c.Flags
	}
	const coarseMS = 1000 // some routers give whole seconds
	isLogin := b.Proto == tcp && b.Flags&(flow.TCPPsh|flow.TCPFin) != 0
	wasOpen := !isLogin && c.Flags&flow.TCPPsh != 0 && c.FirstMS <= b.FirstMS+coarseMS
	loggedInEarly := c.Traits.LoggedIn && c.FirstMS <= b.FirstMS+burstPauseMS
	if wasOpen || loggedInEarly {
		b.InSession = true
	}
}

// add adds the burst of a contact to the newest one, or begins another.
func (d *Detail) add(b Burst, before prelude) {
	b.PairFlags = d.Flags
	if before.syn {
		b.PairFlags |= flow.TCPSyn
	}
	n := &d.Newest
	if b.Backward != n.Backward || b.Proto != n.Proto || !n.isNear(b.FirstMS, b.LastMS) {
		d.begin(b, before)
		return
	}
	n.FirstMS, n.LastMS, n.Slice = min(n.FirstMS, b.FirstMS), max(n.LastMS, b.LastMS), max(n.Slice, b.Slice)
	n.Packets, n.Bytes, n.Syns = satAdd(n.Packets, b.Packets), satAdd(n.Bytes, b.Bytes), satAdd32(n.Syns, b.Syns)
	n.Sockets, n.Rate, n.Opened = n.Sockets|b.Sockets, max(n.Rate, b.Rate), n.Opened || b.Opened
	n.Amplifier = max(n.Amplifier, b.Amplifier)
	n.Sprayed = max(n.Sprayed, b.Sprayed)
	n.Flags |= b.Flags
	n.PairFlags |= b.PairFlags
	if n.Flow = n.Flow.Newer(b.Flow); n.Port != b.Port {
		n.Port = 0
	}
}

// servesClient reports whether the target of many connections is a server that the sender has used before. An
// earlier burst is no such use. Nor is an earlier login, which may have failed.
func (d *Detail) servesClient(b *Burst, before prelude) bool {
	followsAttack := d.Newest.Packets > 0 && !d.Newest.InSession
	return before.isClient && !followsAttack && !flow.RemoteLogin(b.Port)
}

// begin makes a burst the newest one. The detail's counters include its contact.
func (d *Detail) begin(b Burst, before prelude) {
	hasRequests := b.Proto == tcp && b.Opened && b.Syns > 0
	b.InSession = b.InSession || before.session || hasRequests && d.servesClient(&b, before)
	// The replies may have been exported first. They are among those that no earlier burst has got.
	replies := d.Packets[backward]
	if b.Backward {
		replies = d.Packets[forward]
	}
	for _, earlier := range [...]*Burst{&d.Largest, &d.Newest} {
		isCounted := earlier.Backward == b.Backward && !earlier.isNear(b.FirstMS, b.LastMS)
		if isCounted {
			replies -= min(replies, earlier.Replies)
		}
	}
	if !before.recent || before.leavesTCP { // a page is no reply to datagrams
		replies = min(replies, b.Replies)
	}
	b.Replies = replies
	if d.Newest.Packets >= d.Largest.Packets {
		d.Largest = d.Newest
	}
	d.Newest = b
}
