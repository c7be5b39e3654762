package subscribers

import (
	"math"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// second is a Unix time.
type second uint32

// Spans of time.
const (
	// clocks is by how much the time of a flow and that of a lease may differ. The decoder corrects an
	// exporter's clock beyond 2 seconds, and leases have whole seconds.
	clocks second = 3
	minute second = 60
	hour          = 60 * minute
	day           = 24 * hour
	// forever leaves room to add any of the spans.
	forever = math.MaxUint32 - 365*day
)

func secondOf(t time.Time) second { return second(min(max(t.Unix(), 0), int64(forever))) }
func secondOfMS(ms int64) second  { return second(min(max(ms/1000, 0), int64(forever))) }

func (s second) time() time.Time { return time.Unix(int64(s), 0).UTC() }

// minus stops at 0.
func (s second) minus(span second) second { return s - min(s, span) }

// place is what a lease is for: a prefix, or ports of an IPv4 address. The zero place is nothing; such a
// lease only keeps a name, or the end of a session.
type place struct {
	addr        flow.Addr
	first, last uint16
	step        uint8 // from one port to the next; 0 for a prefix
	proto       uint8 // of the ports; 0 for TCP and UDP
	bits        uint8 // of the prefix, in the 16-byte form
}

// mappedBits are those before an IPv4 address in its 16-byte form.
const mappedBits = 96

func (p *place) isPrefix() bool { return p.bits > 0 }
func (p *place) isPorts() bool  { return p.step > 0 }

func (p *place) prefix() netip.Prefix {
	if p.addr.Is4() {
		return netip.PrefixFrom(p.addr.NetIP(), int(p.bits)-mappedBits)
	}
	return netip.PrefixFrom(p.addr.NetIP(), int(p.bits))
}

// classes yields the first 16 bits of the addresses of a prefix, and nothing for another place.
func (p *place) classes(yield func(uint16) bool) {
	if !p.isPrefix() {
		return
	}
	_, first := classOf(&p.addr)
	for n := range 1 << max(0, 16-p.prefix().Bits()) {
		if !yield(first + uint16(n)) {
			return
		}
	}
}

// replaces reports whether a line usually has only one of two prefixes at a time.
func (p *place) replaces(o *place) bool {
	return p.isPrefix() && p.bits == o.bits && p.addr.Is4() == o.addr.Is4()
}

// matches reports whether a release of o is one of p. It need not repeat the protocol or the step.
func (p *place) matches(o place) bool {
	isSameRange := p.addr == o.addr && p.bits == o.bits && p.first == o.first && p.last == o.last
	return isSameRange && (o.proto == 0 || p.proto == 0 || o.proto == p.proto)
}

// isPrivate reports whether several routers may each give out a place at the same time.
func (p *place) isPrivate() bool { return isPrivate(&p.addr) }

func isPrivate(addr *flow.Addr) bool {
	a := addr.NetIP()
	return a.IsPrivate() || sharedSpace.Contains(a)
}

// sharedSpace is for the inside of carrier-grade NATs (RFC 6598).
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// lease is a tenure: one holder has one place for some time. It has 64 bytes and no pointer.
//
//	from ┄┄┄┄┄┄┄┄ settled ═══════════ sure ┄┄┄┄┄┄┄┄ until
//	     assumed            proven           assumed
//
// The first record that names the place was made no later than settled, and the last one no earlier than
// sure. After a single record that was late, sure is before settled.
type lease struct {
	place
	from, settled, sure, until second
	origin                     second // its session began no later; 0 if that is not known

	holder  holderRef
	session textRef
	// The next older leases of the same prefix, and of the same holder.
	olderHere, olderHeld leaseRef
	nas                  nasRef
	flags                uint8
	// client is not stored: the DHCP server's files tell it again after a restart.
	client client
}

// Bits of a lease's flags. They are stored.
const (
	ended     = 1 << iota // a record says that it is over, so none extends it beyond until
	stopped               // that was the end of its session
	updated               // an interim update has named it
	yielded               // it ends only because another lease begins: its own end is lost
	static                // it is a [Row]; that of a session has an origin
	contested             // another holder has the place at the same time
	vouched               // it is from format 12 and not settled yet, see [Table.settleFormat12]
	divided               // it names nobody, and says that several routers use the address, see [realm.divide]
)

// source is where a lease comes from. Where sources disagree, the greatest names the holder.
type source uint8

const (
	fromList    source = iota // of static lines
	fromServer                // of DHCP, or a NAT's log
	fromSession               // RADIUS accounting
	fromFlows                 // which show that several routers use an address
)

func (l *lease) source() source {
	switch {
	case l.session != 0:
		return fromSession
	case l.flags&static != 0:
		return fromList
	case l.flags&divided != 0:
		return fromFlows
	}
	return fromServer
}

// isFixed reports whether a lease is a row of the table of holders that needs no further record.
func (l *lease) isFixed() bool { return l.source() == fromList && l.origin == 0 }

// fits reports whether a lease may have been in force at some time of a span. It ended before the second
// after until, and a flow's time is off by less than clocks.
func (l *lease) fits(from, to second) bool { return l.began() <= to+clocks && from < l.until+clocks }

// began returns when a lease may have begun. That is before from if its records came out of order.
func (l *lease) began() second { return min(l.from, l.settled) }

// overlaps reports whether two leases are in force together for longer than a handover takes.
func (l *lease) overlaps(o *lease) bool {
	return min(l.until, o.until) > max(l.began(), o.began())+clocks
}

// yieldTo ends what is only assumed of a lease when another one begins, and reports whether that changed it.
func (l *lease) yieldTo(next *lease) bool {
	until := max(l.sure, next.began())
	if until >= l.until {
		return false
	}
	l.until = until
	l.flags |= yielded
	return true
}

// nameOnly returns a lease without a place, which keeps the name of a lease's holder.
func (l *lease) nameOnly() lease { return lease{holder: l.holder, until: l.until, flags: ended} }

// holder is a subscriber, the unnamed user of one session, or an address behind a NAT.
type holder struct {
	addr   flow.Addr
	name   textRef  // as first spelt; 0 unless it is a subscriber
	newest leaseRef // of its leases
	leases uint16
	flags  uint8
}

// Bits of a holder's flags. They are stored.
const (
	sharedLogin = 1 << iota // many lines use its name
	unfolded                // format 12 has made its addr from a name that is not [Canonical]
)

// isLine reports whether a holder is one subscriber with a name.
func (h *holder) isLine() bool { return h.name != 0 && h.flags&sharedLogin == 0 }

// Indexes into the slices of [leases], in each of which element 0 stands for none.
type (
	leaseRef  uint32
	holderRef uint32
	textRef   uint32
	nasRef    uint16
)
