package subscribers

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/steady"
)

// horizon says which leases a store has given up. A record without a holder has it, as from and until.
type horizon struct {
	keptFrom    second // leases that end earlier are deleted, or will be by the next compaction
	journalFrom second // leases that end earlier are in day files
}

func (h *horizon) advance(to horizon) {
	h.keptFrom = max(h.keptFrom, to.keptFrom)
	h.journalFrom = max(h.journalFrom, to.journalFrom)
}

// limitHorizon takes the horizon back from the future, where a wrong date that was trusted has left it.
func (t *Table) limitHorizon(now second) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.horizon.keptFrom = min(t.horizon.keptFrom, now)
	t.horizon.journalFrom = min(t.horizon.journalFrom, now)
}

// appendHorizon appends the record of the horizon. It also has the state of the store's clock: the trusted
// date as sure, the highest reading as settled, and an origin of 1 if a date has held.
func (ls *leases) appendHorizon(b []byte, date steady.State) []byte {
	l := lease{from: ls.horizon.keptFrom, until: ls.horizon.journalFrom, sure: secondOf(date.Trusted), settled: secondOf(date.Highest)}
	if date.IsSettled {
		l.origin = 1
	}
	return ls.appendRecord(b, &l)
}

// takeHorizon takes a record without a holder.
func (ls *leases) takeHorizon(l *lease) {
	ls.horizon.advance(horizon{l.from, l.until})
	if hasDate := l.sure != 0; hasDate {
		ls.storedDate = steady.State{Trusted: l.sure.time(), Highest: l.settled.time(), IsSettled: l.origin != 0}
	}
}

// IsDeleted reports whether a time is older than the holders that are kept.
func (t *Table) IsDeleted(at time.Time) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return secondOf(at) < t.horizon.keptFrom
}

// Remembers reports whether the table still has the holders that it knew for a time. It is false before
// the holders that are kept, and for those that went with an erased key. What [Table.Attribute] says of such
// a time disproves no earlier answer.
func (t *Table) Remembers(at time.Time) bool {
	t.mu.RLock()
	h := t.horizon
	t.mu.RUnlock()
	second, p := secondOf(at), t.past.Load()
	switch {
	case second < h.keptFrom:
		return false
	case second >= h.journalFrom:
		return true
	case p == nil || second < p.since:
		return false
	}
	return !p.lacksKey || slices.ContainsFunc(p.days, func(d pastDay) bool { return d.earliest <= second })
}
