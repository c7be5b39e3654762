package subscribers

import (
	"iter"
	"slices"
)

// The methods in this file change leases, and need the table's lock.

// ofSession yields the leases that a claim's holder has in its session.
func (ls *leases) ofSession(c *claim) iter.Seq2[leaseRef, *lease] {
	return func(yield func(leaseRef, *lease) bool) {
		for ref, l := range ls.heldBy(c.holder) {
			isOwn := l.nas == c.nas && l.flags&static == 0 && string(ls.textAt(l.session)) == c.session
			if isOwn && !yield(ref, l) {
				return
			}
		}
	}
}

func (ls *leases) knowsSession(c *claim) bool {
	for range ls.ofSession(c) {
		return true
	}
	return false
}

// take gives a claim's holder the places that it does not have yet. Without a session, a claim renews
// only the leases that it names.
func (t *Table) take(c *claim, places []place) {
	wasKnown := c.session != "" && t.knowsSession(c)
	for _, p := range places {
		ref := t.leaseOf(c, &p)
		switch {
		case ref == 0:
			t.open(c, t.leaseFor(c, p, wasKnown))
		case c.session == "" && c.kind != Stop && t.all[ref].flags&ended == 0:
			t.extend(c, ref)
		}
	}
}

// leaseOf returns the lease on a place that a claim tells of, 0 if it tells of a new one.
func (ls *leases) leaseOf(c *claim, p *place) leaseRef {
	for ref, l := range ls.ofSession(c) {
		isEndOfSession := l.place == place{} && l.flags&stopped != 0
		if l.place != *p && !isEndOfSession {
			continue
		}
		var isSame bool
		switch {
		case l.flags&stopped != 0:
			isSame = c.early <= l.until+retriedFor
		case l.flags&ended != 0:
			isSame = c.early < l.until || c.kind == Stop
		case c.session != "":
			isSame = true
		default:
			isSame = l.from <= c.late+clocks && c.early <= l.until
		}
		if isSame {
			return ref
		}
	}
	return 0
}

// leaseFor returns the lease that a claim tells of first. The addresses in a session's first record date
// from the session's start, which may be long before the table's. Ports come and go within a session.
func (ls *leases) leaseFor(c *claim, p place, wasKnown bool) lease {
	l := lease{place: p, from: c.early, settled: c.late, sure: c.early, claimed: c.late, until: ls.lapse(c, c.late), nas: c.nas}
	if !wasKnown && !p.isPorts() {
		l.from -= c.elapsed
		l.settled -= c.elapsed
		l.flags |= initial
	}
	return l
}

// lapse returns when a lease ends, unless another record follows that of a time.
func (ls *leases) lapse(c *claim, last second) second {
	n := &ls.nases[c.nas]
	switch {
	case c.expires != 0:
		return c.expires
	case n.periodic:
		return min(last+max(hour, missedUpdates*n.interval), forever)
	}
	return forever
}

// open adds a lease. The earlier holders of its place lose it, even if the table has no room.
func (t *Table) open(c *claim, l lease) {
	l.holder = c.holder
	t.displace(&l)
	if c.session != "" {
		t.doubtFormerSessions(c, &l)
	}
	if !t.hasRoom(&l) {
		t.refused.Add(1)
		return
	}
	c.holder = t.addHolder(&c.addr, c.name)
	l.holder = c.holder
	ref := t.add(l, c.session)
	t.noteHolder(ref)
	t.save(ref)
}

// rivals yields the leases of other holders on the place of a lease.
func (ls *leases) rivals(l *lease) iter.Seq[leaseRef] {
	var candidates iter.Seq[leaseRef]
	switch {
	case l.isPorts():
		candidates = ls.ports.overlapping(&l.addr, l.first, l.last, l.from)
	case l.isPrefix():
		candidates = ls.covering(&l.addr)
	default:
		return func(func(leaseRef) bool) {}
	}
	return func(yield func(leaseRef) bool) {
		for ref := range candidates {
			other := &ls.all[ref]
			sharesProtocol := l.proto == 0 || other.proto == 0 || l.proto == other.proto
			if other.holder != l.holder && sharesProtocol && !yield(ref) {
				return
			}
		}
	}
}

// displace settles a lease with its rivals: the one that was not heard of since the other began is over,
// and its end was lost. If each was heard of after the other began, both stay and neither gets a flow.
func (t *Table) displace(l *lease) {
	for ref := range t.rivals(l) {
		other := &t.all[ref]
		switch {
		case other.from > l.sure:
			l.yieldTo(other)
		case other.sure <= l.from+clocks && other.yieldTo(l):
			t.save(ref)
		}
	}
}

// doubtFormerSessions ends the like leases of a subscriber's other sessions, as their Stops may be lost. If
// such a session does go on, its next update extends it again.
func (t *Table) doubtFormerSessions(c *claim, l *lease) {
	for ref, former := range t.heldBy(c.holder) {
		isOtherSession := former.session != 0 && string(t.textAt(former.session)) != c.session
		switch {
		case !isOtherSession || !l.replaces(&former.place):
		case former.from > l.sure: // the claim is late
			l.yieldTo(former)
		case former.sure <= l.from+clocks && former.yieldTo(l):
			t.save(ref)
		}
	}
}

// timesFor returns between which times a claim on a lease was made. The length of a session gives away a
// late record that has no timestamp.
func (c *claim) timesFor(l *lease) (early, late second) {
	late = c.late
	if c.elapsed > 0 && l.settled < c.late-c.elapsed {
		late = min(late, l.settled+c.elapsed+1)
	}
	return min(c.early, late), late
}

// confirm extends the leases of a session that goes on, except a prefix that another one has replaced.
func (t *Table) confirm(c *claim, named []place) {
	for ref, l := range t.ofSession(c) {
		isReplaced := !slices.Contains(named, l.place) && slices.ContainsFunc(named, func(p place) bool { return p.replaces(&l.place) })
		switch {
		case l.flags&ended != 0:
		case !isReplaced:
			t.extend(c, ref)
		case c.early >= l.sure:
			t.end(ref, l.sure, l.claimed)
		}
	}
}

// extend notes that a lease was still in force when a claim was made.
func (t *Table) extend(c *claim, ref leaseRef) {
	l := &t.all[ref]
	before := *l
	early, late := c.timesFor(l)
	if c.kind == Interim && c.session != "" {
		t.learnInterval(l, early)
	}
	if c.elapsed > 0 && l.isPrefix() { // the record with the least delay tells when the session began
		l.settled = min(l.settled, c.late-c.elapsed)
	}
	isRetry := c.kind == Start && c.session != ""
	if early >= l.sure && !isRetry {
		l.sure = early
		l.claimed = max(l.claimed, late)
		l.until = max(l.claimed, t.lapse(c, late))
		t.displace(l)
	}
	if *l != before {
		t.save(ref)
	}
}

// learnInterval notes an interim update of a lease.
func (ls *leases) learnInterval(l *lease, at second) {
	gap := at.minus(l.sure)
	if l.flags&updated != 0 && gap >= shortestInterval {
		l.flags |= periodic
		ls.nases[l.nas].periodic = true
		ls.nases[l.nas].interval = min(gap, day)
	}
	l.flags |= updated
}

// end closes a lease that was given back between two times.
func (t *Table) end(ref leaseRef, early, late second) {
	l := &t.all[ref]
	if l.flags&static != 0 {
		l.sure = early
	}
	l.flags |= ended
	l.sure = max(l.sure, early)
	l.claimed = max(l.sure, late)
	l.until = l.claimed
	t.save(ref)
}

// stop ends a session.
func (t *Table) stop(c *claim) {
	for ref, l := range t.ofSession(c) {
		if l.flags&ended == 0 {
			l.flags |= stopped
			early, late := c.timesFor(l)
			t.end(ref, early, late)
		}
	}
}

// release ends a holder's leases on some places, unless they were renewed after the claim.
func (t *Table) release(c *claim, places []place) {
	for ref, l := range t.ofSession(c) {
		isOpen := l.flags&ended == 0 && l.sure <= c.late
		if isOpen && slices.ContainsFunc(places, l.matches) {
			t.end(ref, min(c.early, l.until), min(c.late, l.until))
		}
	}
}

// vacate ends the DHCP leases on some prefixes, whoever holds them.
func (t *Table) vacate(c *claim, places []place) {
	for _, p := range places {
		for ref := range t.covering(&p.addr) {
			l := &t.all[ref]
			isOpen := l.flags&(ended|static) == 0 && l.sure <= c.late
			if isOpen && l.session == 0 && l.place == p {
				t.end(ref, min(c.early, l.until), min(c.late, l.until))
			}
		}
	}
}

// restart ends the sessions that a NAS had before it started or stopped. If the claim was late, the newer
// sessions' next updates extend them again.
func (t *Table) restart(c *claim) {
	for i := range t.all {
		l := &t.all[i]
		isOpenSession := l.session != 0 && l.flags&ended == 0 && l.until > c.late
		if isOpenSession && l.nas == c.nas && l.sure <= c.late {
			l.claimed = min(l.claimed, c.late)
			l.until = c.late
			t.save(leaseRef(i))
		}
	}
}

// noteHolder publishes what a new lease changes for those who ask without the lock.
func (t *Table) noteHolder(ref leaseRef) {
	l := &t.all[ref]
	h := &t.holders[l.holder]
	for class := range l.classes {
		t.leased.add(class)
	}
	if h.name != 0 {
		t.named.Store(true)
	}
	if !h.addr.IsSubscriber() {
		_, class := classOf(&h.addr)
		t.inside.add(class)
	}
	t.blocks.Store(int64(t.ports.blocks))
}

// save follows each change of a lease.
func (t *Table) save(ref leaseRef) {
	t.changed(ref)
	if t.journaled {
		t.unsaved = t.appendRecord(t.unsaved, &t.all[ref])
	}
}
