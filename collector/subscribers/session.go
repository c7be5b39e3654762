package subscribers

import (
	"cmp"
	"iter"
	"slices"
)

// The methods in this file apply a claim to the leases of its own holder. They need the table's lock.

// ofSession yields the leases that a claim's holder has in its session, the newest first.
func (ls *leases) ofSession(c *claim) iter.Seq2[leaseRef, *lease] {
	return func(yield func(leaseRef, *lease) bool) {
		for ref, l := range ls.heldBy(c.holder) {
			isOwn := l.flags&static == 0 && string(ls.textAt(l.session)) == c.session
			if isOwn && ls.nases[l.nas].name == ls.nases[c.nas].name && !yield(ref, l) {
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

// account applies a record of a session. It proves only the places that it names.
func (t *Table) account(c *claim, held, released []place) {
	if c.kind == Stop && len(held) == 0 && !t.knowsSession(c) {
		held = append(held, place{}) // so that a late Start opens nothing
	}
	t.take(c, held)
	t.release(c, released)
	namesPrefix := slices.ContainsFunc(held, func(p place) bool { return p.isPrefix() })
	for ref, l := range t.ofSession(c) {
		early, late := c.timesFor(l)
		// A record without any prefix tells of something else, such as a port block.
		isGivenBack := namesPrefix && l.isPrefix() && !slices.Contains(held, l.place)
		switch {
		case l.flags&ended != 0 || c.isOfEarlierSession(l):
		case c.isOfLaterSession(l):
			t.end(ref, c.early-c.elapsed)
		case isGivenBack && early >= l.sure && c.kind != Start:
			t.end(ref, late)
		case c.kind == Stop:
			l.flags |= stopped
			t.end(ref, late)
		}
	}
}

// take notes that a claim's holder has some places.
func (t *Table) take(c *claim, places []place) {
	wasKnown := c.session != "" && t.knowsSession(c)
	for _, p := range places {
		if ref := t.leaseOf(c, &p); ref != 0 {
			t.extend(c, ref)
		} else {
			t.open(c, t.leaseFor(c, p, wasKnown))
		}
	}
}

// leaseOf returns the lease on a place that a claim tells of, 0 if it tells of a new one.
func (ls *leases) leaseOf(c *claim, p *place) leaseRef {
	var found leaseRef
	for ref, l := range ls.ofSession(c) {
		isEndOfSession := l.place == place{} && l.flags&stopped != 0
		if l.place != *p && !isEndOfSession {
			continue
		}
		early, _ := c.timesFor(l)
		var isSame bool
		switch {
		case c.isOfLaterSession(l) || c.isOfEarlierSession(l):
		case l.flags&stopped != 0:
			isSame = c.early <= l.until+retriedFor
		case l.flags&ended != 0:
			isSame = early < l.until || c.kind == Stop && c.session == ""
		case c.session != "":
			isSame = true
		default:
			isSame = l.from <= c.late+clocks && c.early <= l.until
		}
		// A holder can have a place twice. A late record belongs to the first lease that had not ended.
		if isSame && (found == 0 || l.from < ls.all[found].from) {
			found = ref
		}
	}
	return found
}

// began returns when the session of a claim began at the earliest. ok is false if the claim does not say.
func (c *claim) began() (at second, ok bool) {
	return c.early - c.elapsed, c.session != "" && (c.kind == Start || c.elapsed > 0)
}

// isOfLaterSession reports whether a claim only has the id of a lease's session, as after a reboot.
func (c *claim) isOfLaterSession(l *lease) bool {
	began, ok := c.began()
	switch {
	case !ok || began <= l.origin+clocks:
		return false
	case c.isStamped: // Acct-Session-Time may begin to count some seconds after the Start
		return began >= l.sure && (l.flags&ended != 0 || began > l.origin+minute)
	case l.flags&ended != 0 && (c.kind == Interim || l.flags&stopped == 0):
		return began >= l.until
	case l.flags&yielded != 0:
		return began > l.until+retriedFor
	}
	return began > l.sure+retriedFor // before that it may be a retry
}

// isOfEarlierSession reports whether a claim was made before the session of a lease began.
func (c *claim) isOfEarlierSession(l *lease) bool {
	began, ok := c.began()
	return ok && c.isStamped && began+clocks < l.origin && c.late < l.origin && c.late < l.began()
}

// youngSession is the age up to which a session is taken to have had its addresses from the start.
const youngSession = hour

// leaseFor returns the lease that a claim tells of first. The prefixes in a session's first record are
// assumed since the session's start. Ports come and go within a session.
func (ls *leases) leaseFor(c *claim, p place, wasKnown bool) lease {
	l := lease{place: p, from: c.early, settled: c.late, sure: c.early, holder: c.holder, nas: c.nas, client: c.client}
	if _, ok := c.began(); ok {
		l.origin = c.late - c.elapsed
	}
	if c.kind == Interim && c.session != "" && !p.isPorts() {
		l.flags |= updated
	}
	if !wasKnown && p.isPrefix() {
		l.from -= min(c.elapsed, lostAfter)
	}
	// The first update of a young session stands in for its lost Start: it states when the session began, and
	// a router that saves addresses takes them back and gives them out only after an idle time. Without a timestamp
	// the record may be late, and the session over.
	replacesStart := !wasKnown && l.origin != 0 && c.elapsed <= youngSession && c.isStamped
	if replacesStart && p.isPrefix() {
		l.settled = l.origin
	}
	l.until = ls.lapse(c, &l, c.late)
	return l
}

// lapse returns when a lease ends, unless another record follows that of a time.
func (ls *leases) lapse(c *claim, l *lease, last second) second {
	interval := ls.nases[c.nas].interval
	switch {
	case c.expires != 0:
		return c.expires
	case interval != 0 && l.flags&updated != 0:
		return min(last+max(hour, missedUpdates*interval), forever)
	}
	return forever
}

// timesFor returns between which times a claim on a lease was made. The length of a session gives away a
// late record that has no timestamp.
func (c *claim) timesFor(l *lease) (early, late second) {
	late = c.late
	if c.elapsed > 0 && l.origin != 0 && l.origin < c.late-c.elapsed {
		late = min(late, l.origin+c.elapsed+1)
	}
	if c.isStamped { // Acct-Session-Time may be wrong, or start again
		late = max(late, c.early)
	}
	return min(c.early, late), late
}

// extend notes that a claim names the place of a lease.
func (t *Table) extend(c *claim, ref leaseRef) {
	l := &t.all[ref]
	l.client = cmp.Or(c.client, l.client)
	before := *l
	early, late := c.timesFor(l)
	c.noteOrigin(l)
	// The first record was late without saying so. The place is assumed since the session's true start.
	beganWithSession := before.origin != 0 && before.from <= before.origin+clocks
	if beganWithSession && l.isPrefix() && l.origin+clocks < l.from {
		l.from = l.origin
		t.startAfterRivals(l, l.source())
		l.from = min(l.from, before.from)
		t.retire(before, l)
	}
	l.settled = min(l.settled, late)
	isRetry := c.kind == Start && c.session != ""
	isRelease := c.kind == Stop && c.session == ""
	switch {
	case early < l.sure || isRetry || isRelease:
	case l.flags&ended != 0:
		l.sure = min(early, l.until)
	default:
		l.nas = c.nas
		t.learnInterval(c, l, early)
		l.sure = early
		l.until = max(late, t.lapse(c, l, late))
		l.flags &^= yielded
		t.keepPlace(l)
		t.noteSharedLogin(ref)
	}
	if *l != before {
		t.save(ref)
	}
}

// retire follows a change of a lease's from, by which the journal and the spellings know it. The journal
// gets an end for the former lease, which would otherwise go on there.
func (t *Table) retire(former lease, l *lease) {
	if former.from == l.from {
		return
	}
	if spelling, differs := t.spellings[former.spelt()]; differs {
		t.spellings[l.spelt()] = spelling
	}
	former.flags |= ended
	former.until = former.sure
	if t.journaled {
		t.unsaved = t.appendRecord(t.unsaved, &former)
	}
}

// noteOrigin learns when a session began from the record with the least delay. One that would move the
// start by more than any delay has a wrong Acct-Session-Time.
func (c *claim) noteOrigin(l *lease) {
	origin := c.late - c.elapsed
	if _, ok := c.began(); ok && (l.origin == 0 || origin < l.origin && l.origin-origin <= retriedFor) {
		l.origin = origin
	}
}

// learnInterval notes an interim update of a lease.
func (ls *leases) learnInterval(c *claim, l *lease, at second) {
	isRenewal := c.session == "" && l.isPrefix() // of DHCP
	gap := at.minus(l.sure)
	isCopy := l.isPorts() && gap < shortestInterval
	if c.kind != Interim || isRenewal || isCopy {
		return
	}
	if l.flags&updated != 0 && gap >= shortestInterval {
		ls.nases[l.nas].interval = min(gap, day)
	}
	l.flags |= updated
}

// end closes a lease at a time, but not before its proof ends.
func (t *Table) end(ref leaseRef, at second) {
	l := &t.all[ref]
	l.flags |= ended
	l.until = max(l.sure, min(l.until, at))
	t.save(ref)
}

// release ends a holder's leases on some places, unless they were renewed after the claim. It names them,
// so it proves those that nobody else has had meanwhile.
func (t *Table) release(c *claim, places []place) {
	for ref, l := range t.ofSession(c) {
		if l.flags&ended != 0 || l.sure > c.late || !slices.ContainsFunc(places, l.matches) {
			continue
		}
		early, late := c.timesFor(l)
		if early <= l.until+clocks {
			l.sure = max(l.sure, min(early, l.until))
		}
		t.end(ref, late)
	}
}

// vacate ends the DHCP leases on some prefixes, whoever holds them.
func (t *Table) vacate(c *claim, places []place) {
	for _, p := range places {
		for ref := range t.covering(&p.addr) {
			l := &t.all[ref]
			isOpen := l.flags&ended == 0 && l.sure <= c.late
			if isOpen && l.source() == fromServer && l.place == p {
				t.end(ref, c.late)
			}
		}
	}
}

// restart ends the sessions that a NAS had before it started or stopped. If the claim was late, the next
// updates of newer sessions open their leases again.
func (t *Table) restart(c *claim) {
	for i := range t.all {
		l := &t.all[i]
		isOpenSession := l.session != 0 && l.flags&ended == 0 && l.until > c.late
		if isOpenSession && l.sure <= c.early && t.isOneRouter(l.nas, c.nas) {
			t.end(leaseRef(i), c.late)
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
	if l.source() == fromFlows {
		t.divides.Store(true)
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
