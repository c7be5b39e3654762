package subscribers

import "github.com/flowhound/flowhound/internal/flow"

// match is the result of a search for the holder of an address.
type match struct {
	lease     leaseRef // one that fits, 0 if none does
	ambiguous bool     // a lease of another holder fits too
}

// consider adds a lease to a match if it fits a span of time. Of one holder's leases the match keeps one
// that is certain then.
func (ls *leases) consider(m *match, ref leaseRef, from, to second) {
	l := &ls.all[ref]
	switch {
	case !l.fits(from, to):
	case m.lease != 0 && ls.all[m.lease].holder != l.holder:
		m.ambiguous = true
	case m.lease == 0 || l.settled <= to && to <= l.sure:
		m.lease = ref
	}
}

// fitAddress finds who held a whole address during a span of time.
func (ls *leases) fitAddress(a *flow.Addr, from, to second) (m match) {
	for ref := range ls.covering(a) {
		ls.consider(&m, ref, from, to)
	}
	return m
}

// fitPort finds who held a port of a shared address during a span of time.
func (ls *leases) fitPort(a *flow.Addr, proto uint8, port uint16, from, to second) (m match) {
	if !ls.ports.mayShare(a) || proto != tcp && proto != udp {
		return m
	}
	for ref := range ls.ports.overlapping(a, port, port, from) {
		if l := &ls.all[ref]; l.proto == 0 || l.proto == proto {
			ls.consider(&m, ref, from, to)
		}
	}
	return m
}

// subscriberAt takes both steps of a flow: from a port to its holder, and from an address to its holder.
func (ls *leases) subscriberAt(a *flow.Addr, proto uint8, port uint16, at second) match {
	m := ls.fitPort(a, proto, port, at, at)
	if m.lease == 0 {
		return ls.fitAddress(a, at, at)
	}
	inside := &ls.holders[ls.all[m.lease].holder].addr
	if m.ambiguous || inside.IsSubscriber() {
		return m
	}
	return ls.fitAddress(inside, at, at)
}

// confirms reports whether no record is awaited that could give a lease's time to another holder.
func (ls *leases) confirms(l *lease, at second) bool {
	hasBegun := l.settled <= at+clocks
	awaitsUpdate := ls.nases[l.nas].periodic && at > l.sure
	return hasBegun && !awaitsUpdate
}

// Resolve puts the holder of a port in place of its shared address: a subscriber, or the address behind
// the NAT, or [flow.Ambiguous]. A source's shared address stays in the record's Public.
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
	isUnnamed := h.name == 0 && h.addr.IsSubscriber()
	switch {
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
// That is [flow.Ambiguous] if two holders fit. ok is false if no holder is known.
func (t *Table) Identify(a *flow.Addr, fromMS, toMS int64) (subscriber flow.Addr, ok bool) {
	if !t.leased.mayHave(a) {
		return subscriber, false
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	m := t.fitAddress(a, secondOfMS(fromMS), secondOfMS(toMS))
	if m.ambiguous {
		return flow.Ambiguous, true
	}
	h := &t.holders[t.all[m.lease].holder]
	return h.addr, h.name != 0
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
