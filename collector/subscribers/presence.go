package subscribers

import (
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// IsOnline reports whether a subscriber has a session or a lease at a recent time. isKnown is false for a static
// line, for a session that has missed its update, and for a subscriber of whom the table has no record.
func (t *Table) IsOnline(subscriber flow.Addr, at time.Time) (isOnline, isKnown bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	second := secondOf(at)
	mayBeOnline := false
	for _, l := range t.heldBy(t.findHolder(&subscriber)) {
		switch {
		case l.source() == fromList:
			mayBeOnline = true
		case l.fits(second, second) && t.hasMissedUpdate(l, second): // its Stop may be lost
			mayBeOnline = true
		case l.fits(second, second):
			return true, true
		default:
			isKnown = true
		}
	}
	return false, isKnown && !mayBeOnline
}

func (ls *leases) hasMissedUpdate(l *lease, at second) bool {
	interval := ls.nases[l.nas].interval
	isUpdated := l.source() == fromSession && interval > 0 && !ls.mayAssume(l, at)
	return isUpdated && at > l.sure+interval+minute
}
