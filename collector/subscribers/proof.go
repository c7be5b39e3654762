package subscribers

// Bounds of the time for which the next update of a lease is awaited. A finding stays listed for a day.
const (
	leastPatience = 30 * minute
	mostPatience  = 12 * hour
)

// proves reports whether records show that a lease was in force at a time.
func (ls *leases) proves(l *lease, at second) bool {
	if at < l.settled || at > l.until {
		return false
	}
	n := &ls.nases[l.nas]
	switch {
	case at <= l.sure || l.isFixed():
		return true
	case l.source() == fromServer && l.isPrefix(): // DHCP gives an address away until its lease expires
		return n.heard == 0 || at <= n.heard
	}
	return l.flags&vouched != 0 && n.interval == 0
}

// weaken makes a holding no surer than one of its leases is at a time.
func (ls *leases) weaken(h *Holding, l *lease, at second) {
	if ls.proves(l, at) {
		return
	}
	isFirstDoubt := h.Certainty == Confirmed
	isOpen := at >= l.settled && l.flags&(ended|yielded) == 0
	h.Awaited = isOpen && (isFirstDoubt || h.Awaited)
	h.Assumed = ls.mayAssume(l, at) && (isFirstDoubt || h.Assumed)
	h.Certainty = Unconfirmed
	if due := ls.due(l, at).time(); due.After(h.Due) {
		h.Due = due
	}
}

// patience returns how long after a record of a lease the next one is overdue, if its NAS sends updates.
func (ls *leases) patience(l *lease) second {
	most := mostPatience
	if l.isPorts() && l.flags&updated == 0 { // many routers never repeat a block
		most = probation
	}
	return min(max(missedUpdates*ls.nases[l.nas].interval, leastPatience), most)
}

// due returns until when a record is expected that proves a lease at a time.
func (ls *leases) due(l *lease, at second) second {
	n := &ls.nases[l.nas]
	switch {
	case l.isFixed():
		return 0
	case l.source() == fromList:
		return l.sure + nextExport
	case l.source() == fromServer && l.isPrefix():
		return min(at, n.heard) + leastPatience
	case n.interval == 0:
		return n.since + probation
	case at < l.settled:
		return l.settled + ls.patience(l)
	}
	if due := l.sure + ls.patience(l); n.hasNoGap(l.sure, due) {
		return due
	}
	return n.resumed + ls.patience(l)
}

// mayAssume reports whether a lease stands for a time without proof: no update will come, and nothing
// suggests that its end was missed.
func (ls *leases) mayAssume(l *lease, at second) bool {
	n := &ls.nases[l.nas]
	hasRecords := l.source() == fromSession || l.source() == fromServer && l.isPorts()
	isAfterGap := !n.hasNoGap(l.sure, at) || n.isSilent(at)
	endIsUnknown := l.flags&yielded != 0 || l.flags&(ended|stopped) == ended
	switch {
	case !hasRecords || at < l.settled || at > l.until || isAfterGap || endIsUnknown:
		return false
	case n.interval == 0:
		return true
	}
	// Each session has its own interval, or none (RFC 2869 §5.16).
	othersAreUpdated := n.heard > l.sure+ls.patience(l)/2
	return l.flags&updated == 0 && othersAreUpdated
}
