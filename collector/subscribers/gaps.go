package subscribers

import "slices"

// maxStretches is how many past stretches of a NAS are kept. Earlier times count as a gap.
const maxStretches = 8

// stretch is a time between two gaps in the records of a NAS. A record without a holder that has the flag ended has
// it, as settled and origin.
type stretch struct{ from, until second }

// interrupt notes that records of a NAS may have been lost from one time to another.
func (t *Table) interrupt(ref nasRef, from, until second) {
	n := &t.nases[ref]
	if n.isSilent(from) {
		from = n.heard
	}
	if last := (stretch{n.resumed, from}); last.from < last.until {
		n.addStretch(last)
		if t.journaled {
			t.unsaved = t.appendStretch(t.unsaved, ref, last)
		}
	}
	n.resumed = max(n.resumed, until)
}

func (n *nas) addStretch(s stretch) {
	if !slices.Contains(n.stretches, s) {
		n.stretches = append(n.stretches[max(0, len(n.stretches)+1-maxStretches):], s)
	}
}

// hasNoGap reports whether no record is known to be missing between two times, of which the first had one. So a
// restart changes nothing about the flows before it.
func (n *nas) hasNoGap(from, until second) bool {
	has := func(s stretch) bool { return s.from < from && until <= s.until }
	return from > n.resumed || slices.ContainsFunc(n.stretches, has)
}

func (ls *leases) appendStretch(b []byte, ref nasRef, s stretch) []byte {
	return ls.appendRecord(b, &lease{nas: ref, flags: ended, settled: s.from, origin: s.until})
}

// appendStretches appends those of all NASes.
func (ls *leases) appendStretches(b []byte) []byte {
	for ref := range ls.nases {
		for _, s := range ls.nases[ref].stretches {
			b = ls.appendStretch(b, nasRef(ref), s)
		}
	}
	return b
}
