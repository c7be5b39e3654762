package subscribers

import (
	"math"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// match is the result of a search for the holder of an address.
type match struct {
	lease     leaseRef // one that fits, 0 if none does
	block     leaseRef // the port block of a NAT that led to it, 0 if none did
	source    source   // the greatest that knows a holder
	ambiguous bool     // that source has another holder too
	lasting   bool     // the two do not follow each other, but have the place together
}

// consider adds a lease to a match if it fits a span of time.
func (ls *leases) consider(m *match, ref leaseRef, from, to second) {
	l := &ls.all[ref]
	if !l.fits(from, to) {
		return
	}
	found := &ls.all[m.lease]
	switch source := l.source(); {
	case m.lease == 0 || source > m.source && found.holder != l.holder:
		*m = match{lease: ref, source: source}
	case found.holder == l.holder:
		if source > m.source {
			*m = match{lease: m.lease, source: source}
		}
		if ls.isBetter(l, found, to) {
			m.lease = ref
		}
	case source == m.source:
		m.ambiguous = true
		m.lasting = m.lasting || l.overlaps(found)
	}
}

// isBetter reports whether a lease says more about a time than another of its holder. Of two that are
// alike the older is better, as a session begins before its services.
func (ls *leases) isBetter(l, other *lease, at second) bool {
	if proves := ls.proves(l, at); proves != ls.proves(other, at) {
		return proves
	}
	if l.source() != other.source() {
		return l.source() > other.source()
	}
	return l.until >= other.until
}

// fitAddress finds who held a whole address during a span of time.
func (ls *leases) fitAddress(a *flow.Addr, from, to second) (m match) {
	for ref := range ls.covering(a) {
		ls.consider(&m, ref, from, to)
		if m.lasting && m.source == fromSession { // all lines of a router may have this inside address
			break
		}
	}
	if m.source == fromFlows {
		m.ambiguous, m.lasting = true, true
	}
	return ls.unlessDisproven(m)
}

// fitPort finds who held a port of a shared address during a span of time.
func (ls *leases) fitPort(a *flow.Addr, proto uint8, port uint16, from, to second) (m match) {
	if !ls.ports.mayShare(a) || proto != tcp && proto != udp {
		return m
	}
	for ref := range ls.ports.overlapping(a, port, port, from) {
		l := &ls.all[ref]
		mayBeOtherPort := port == 0 && l.last != math.MaxUint16 // 0 is a port that is not known
		if (l.proto == 0 || l.proto == proto) && !mayBeOtherPort {
			ls.consider(&m, ref, from, to)
		}
	}
	return ls.unlessDisproven(m)
}

// unlessDisproven returns no match for a row that has lost its end, see [Table.doubtOpenRows]. It still contests others.
func (ls *leases) unlessDisproven(m match) match {
	if l := &ls.all[m.lease]; l.flags&(static|yielded) == static|yielded && !l.isFixed() && !m.ambiguous {
		return match{}
	}
	return m
}

// subscriberAt takes both steps of a flow: from a port to its holder, and from an address to its holder.
func (ls *leases) subscriberAt(a *flow.Addr, proto uint8, port uint16, at second) match {
	if !ls.ports.mayShare(a) {
		return ls.fitAddress(a, at, at)
	}
	if ls.contradictsTable(a, at) {
		return match{ambiguous: true, lasting: true}
	}
	if proto == 0 {
		return ls.subscriberOfEitherProtocol(a, port, at)
	}
	m := ls.fitPort(a, proto, port, at, at)
	if m.lease == 0 {
		return ls.fitAddress(a, at, at)
	}
	inside := &ls.holders[ls.all[m.lease].holder].addr
	if m.ambiguous || inside.IsSubscriber() {
		return m
	}
	behind := ls.fitAddress(inside, at, at)
	behind.block = m.lease
	return behind
}

// contradictsTable reports whether somebody holds all of an address whose ports the table of holders gives to others.
// One of the two is out of date.
func (ls *leases) contradictsTable(a *flow.Addr, at second) bool {
	whole := ls.fitAddress(a, at, at)
	if whole.lease == 0 {
		return false
	}
	for ref := range ls.ports.overlapping(a, 0, math.MaxUint16, at) {
		l := &ls.all[ref]
		if l.source() == fromList && l.fits(at, at) && l.holder != ls.all[whole.lease].holder {
			return true
		}
	}
	return false
}

// subscriberOfEitherProtocol is subscriberAt for a report that does not say whether its port is one of TCP or UDP.
func (ls *leases) subscriberOfEitherProtocol(a *flow.Addr, port uint16, at second) match {
	const tcp, udp = 6, 17
	first, second := ls.subscriberAt(a, tcp, port, at), ls.subscriberAt(a, udp, port, at)
	if second.ambiguous != first.ambiguous || ls.all[second.lease].holder != ls.all[first.lease].holder {
		return match{ambiguous: true}
	}
	return first
}

// wholeAddress returns the address whose holder a match of a is: the one behind its port block, or a itself.
func (ls *leases) wholeAddress(m match, a *flow.Addr) *flow.Addr {
	if m.block == 0 {
		return a
	}
	return &ls.holders[ls.all[m.block].holder].addr
}

// Resolve puts the holder of a port in place of its shared address: a subscriber, or the address behind
// the NAT, or [flow.Ambiguous] at a handover. A source's shared address stays in the record's Public.
func (t *Table) Resolve(records []flow.Record) {
	if t.blocks.Load() == 0 {
		return
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	for i := range records {
		r := &records[i]
		public := flow.Addr4(r.Src[12:])
		if t.ports.mayShare(&r.Src) && t.resolvePort(&r.Src, r.SrcPort, r) {
			r.Public = public
		}
		if t.ports.mayShare(&r.Dst) {
			t.resolvePort(&r.Dst, r.DstPort, r)
		}
	}
}

// resolvePort reports whether it replaced the address.
func (ls *leases) resolvePort(a *flow.Addr, port uint16, r *flow.Record) bool {
	m := ls.fitPort(a, r.Proto, port, secondOfMS(r.StartMS), secondOfMS(r.EndMS))
	h := &ls.holders[ls.all[m.lease].holder]
	isUnnamed := !h.isLine() && h.addr.IsSubscriber()
	switch {
	case m.lasting:
		return false
	case m.ambiguous:
		*a = flow.Ambiguous
	case m.lease == 0 || isUnnamed:
		return false
	default:
		*a = h.addr
	}
	return true
}

// Identify returns the subscriber who held a whole address from one time to another, in Unix milliseconds.
// That is [flow.Ambiguous] if the address changed hands meanwhile. ok is false if the flows count for the
// address: no holder is known, or two are in conflict.
func (t *Table) Identify(a *flow.Addr, fromMS, toMS int64) (subscriber flow.Addr, ok bool) {
	if !t.leased.mayHave(a) {
		return subscriber, false
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	m := t.fitAddress(a, secondOfMS(fromMS), secondOfMS(toMS))
	if m.lasting || t.ports.mayShare(a) && t.contradictsTable(a, secondOfMS(fromMS)) {
		return subscriber, false
	}
	if m.ambiguous {
		return flow.Ambiguous, true
	}
	h := &t.holders[t.all[m.lease].holder]
	return h.addr, h.isLine()
}

// Behind reports whether an address is that of a customer who has a NAT's port block, or had one.
func (t *Table) Behind(a *flow.Addr) bool {
	if t.blocks.Load() == 0 || !t.inside.mayHave(a) {
		return false
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.findHolder(a) != 0
}

// Conflicts returns how many leases are in a conflict at a time, so that their flows count
// for the address.
func (t *Table) Conflicts(now time.Time) (n int) {
	at := secondOf(now)
	t.mu.RLock()
	defer t.mu.RUnlock()
	for ref := range t.conflicts {
		l := &t.all[ref]
		var m match
		switch {
		case l.until < at:
		case l.isPorts():
			m = t.fitPort(&l.addr, max(l.proto, tcp), l.first, at, at)
		case l.source() == fromSession && l.addr.Is4() && l.isPrivate() && t.exports(l.nas, at):
			m = t.claimsOn(&l.addr, l.nas, at, at).own
		default:
			m = t.fitAddress(&l.addr, at, at)
		}
		if m.lasting {
			n++
		}
	}
	return n
}
