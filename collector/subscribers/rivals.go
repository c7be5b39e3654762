package subscribers

import "iter"

// The methods in this file settle a lease with those of other sessions. They need the table's lock.

// open adds a lease. The earlier holders of its place lose it, even if the table has no room.
func (t *Table) open(c *claim, l lease) {
	l.holder = c.holder
	source := l.source()
	if c.session != "" {
		source = fromSession
	}
	t.startAfterRivals(&l, source)
	if wasAnothers := l.from > l.settled+clocks; wasAnothers { // the session began without this place
		l.settled = c.late
	}
	t.displace(&l, source)
	if c.session != "" {
		t.doubtFormerSessions(c, &l)
	}
	t.insert(c, l)
}

// insert adds a lease that is settled with its rivals, if the table has room.
func (t *Table) insert(c *claim, l lease) {
	if !t.hasRoom(&l) {
		t.refused.Add(1)
		return
	}
	t.reserve()
	c.holder = t.addHolder(&c.addr, c.name)
	l.holder = c.holder
	ref := t.add(l, c.name, c.session)
	t.noteSharedLogin(ref)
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

// isElsewhere reports whether two sessions may have one place without either being over: routers can each
// have their own pool of the same private addresses.
func (ls *leases) isElsewhere(l, other *lease, source source) bool {
	areSessions := source == fromSession && other.source() == fromSession
	return areSessions && !ls.isOneRouter(l.nas, other.nas) && l.isPrivate()
}

// startAfterRivals dates a new lease back no further than to the last record of the holder before.
func (ls *leases) startAfterRivals(l *lease, source source) {
	if l.from == l.sure {
		return
	}
	for ref := range ls.rivals(l) {
		other := &ls.all[ref]
		if other.source() >= source && other.sure <= l.sure && !ls.isElsewhere(l, other, source) {
			l.from = max(l.from, other.sure)
		}
	}
}

// keepPlace settles a lease with its rivals after another record has named it.
func (t *Table) keepPlace(l *lease) {
	if !l.isDisputing() { // it may have thousands of rivals, and yields to none
		t.displace(l, l.source())
	}
}

// isDisputing reports whether a lease has shown that it goes on beside others. It ends by its own records,
// or when they stay away.
func (l *lease) isDisputing() bool {
	return l.flags&(contested|updated) == contested|updated && l.source() == fromSession && l.until != forever
}

// displace settles a lease with its rivals: the one that was not heard of since the other began is over,
// and its end was lost. Otherwise both stay, and the greater source or nobody gets the flows.
func (t *Table) displace(l *lease, source source) {
	for ref := range t.rivals(l) {
		other := &t.all[ref]
		if !l.overlaps(other) {
			continue
		}
		before := *other
		switch {
		case t.isElsewhere(l, other, source):
		case other.began() > l.sure && supersedes(other, other.source(), l, source):
			l.yieldTo(other)
		case other.sure <= l.began()+clocks && supersedes(l, source, other, other.source()):
			other.yieldTo(l)
		}
		if other.source() == source && l.overlaps(other) {
			l.flags |= contested
			other.flags |= contested
		}
		if *other != before {
			t.save(ref)
		}
	}
}

// supersedes reports whether the start of a lease ends a former one that was not heard of since. A lesser
// source may only have another name for the same line, so it ends only what has long been silent.
func supersedes(next *lease, nextSource source, former *lease, formerSource source) bool {
	switch {
	case nextSource > formerSource:
		return false
	case nextSource < formerSource:
		return formerSource == fromSession && next.began() > former.sure+hour
	}
	return !former.isDisputing()
}

// doubtFormerSessions ends the like leases of a subscriber's other sessions, as their Stops may be lost. If
// such a session does go on, its next update extends it again.
func (t *Table) doubtFormerSessions(c *claim, l *lease) {
	for ref, former := range t.heldBy(c.holder) {
		isOtherSession := former.session != 0 && string(t.textAt(former.session)) != c.session
		// A service has the address of its session, and an Acct-Session-Id of its own. So has a port block,
		// whose NAT may be another router.
		mayBeService := former.place == l.place && (c.hasPorts || t.isOneRouter(former.nas, l.nas))
		switch {
		case !isOtherSession || mayBeService || !l.replaces(&former.place):
		case former.from > l.sure: // the claim is late
			l.yieldTo(former)
		case former.sure <= l.from+clocks && former.yieldTo(l):
			t.save(ref)
		}
	}
}
