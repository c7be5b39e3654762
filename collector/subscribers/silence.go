package subscribers

import "time"

// leastSilence is how long a NAS must at least be silent until that is reported.
const leastSilence = 15 * minute

// SilentNASes returns the routers whose sessions have missed their interim updates, and that have sent
// nothing else either. One that stays silent is forgotten with its sessions. It may read all leases.
func (t *Table) SilentNASes(now time.Time) (names []string) {
	at := secondOf(now)
	t.mu.RLock()
	defer t.mu.RUnlock()
	overdue := map[nasRef]bool{}
	for ref, n := range t.nases {
		isLate := at.minus(max(n.heard, n.resumed)) > max(leastSilence, missedUpdates*n.interval)
		if n.interval != 0 && n.same == 0 && n.nasKey != natLog && isLate {
			overdue[nasRef(ref)] = true
		}
	}
	for i := 1; i < len(t.all) && len(overdue) > 0; i++ {
		l := &t.all[i]
		// A router without sessions has nothing to send.
		awaitsUpdate := l.flags&(updated|ended|yielded) == updated && l.until > t.nases[l.nas].heard+minute
		if awaitsUpdate && overdue[l.nas] {
			delete(overdue, l.nas)
			names = append(names, t.nases[l.nas].name)
		}
	}
	return names
}
