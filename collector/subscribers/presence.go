package subscribers

import (
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// IsOnline reports whether a subscriber has a session or a lease at a recent time. isKnown is false for a static
// line, and for a subscriber of whom the table has no record.
func (t *Table) IsOnline(subscriber flow.Addr, at time.Time) (isOnline, isKnown bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	second := secondOf(at)
	isStatic := false
	for _, l := range t.heldBy(t.findHolder(&subscriber)) {
		switch {
		case l.source() == fromList:
			isStatic = true
		case l.fits(second, second):
			return true, true
		default:
			isKnown = true
		}
	}
	return false, isKnown && !isStatic
}
