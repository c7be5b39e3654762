package story

import (
	"slices"
	"time"
)

// printGarden prints whom the garden has harmed, and how much of the scanning it has missed since a time.
func (w *world) printGarden(infections map[*line]infection, tickets []*ticket, from time.Time) {
	neverInfected, cleaned := w.garden.innocents(infections)
	w.printf("innocents walled: %d never infected, %d just cleaned", len(neverInfected), len(cleaned))

	var longest time.Duration
	for _, c := range w.claims {
		if updated, isTrue := w.updateAfter(c, infections[c.line]); isTrue {
			longest = max(longest, c.line.walledWhileClean(infections[c.line], updated))
		}
	}
	w.printf("longest time in the garden after a true claim and its update: %.0f minutes", longest.Minutes())

	scans := overdueScans{warning: w.garden.warning, from: from}
	for l, own := range byLine(tickets) {
		scans.add(l, infections[l], own)
	}
	w.printf("scanners' active hours outside the garden, after the warning time: %.0f of %.0f (%.0f %%)",
		scans.outside.Hours(), scans.all.Hours(), percent(scans.outside, scans.all))
}

// innocents returns the lines that were clean when they were walled.
func (g *garden) innocents(infections map[*line]infection) (neverInfected, cleaned map[*line]bool) {
	neverInfected, cleaned = map[*line]bool{}, map[*line]bool{}
	for _, s := range g.stays {
		in := infections[s.line]
		sent := s.from.Add(-time.Second) // the event came before the steps of the stay's first minute
		switch {
		case in.has(sent):
		case in.beganBefore(sent):
			cleaned[s.line] = true
		default:
			neverInfected[s.line] = true
		}
	}
	return neverInfected, cleaned
}

// walledWhileClean returns a line's time in the garden between an update and its next infection.
func (l *line) walledWhileClean(in infection, updated time.Time) (walled time.Duration) {
	for at := updated; at.Before(thisMinute()) && !in.has(at); at = at.Add(time.Minute) {
		if l.isWalled(at) {
			walled += time.Minute
		}
	}
	return walled
}

// overdueScans sums up for how long bots have scanned after their warning time.
type overdueScans struct {
	warning      time.Duration
	from         time.Time // earlier scans do not count
	all, outside time.Duration
}

// add counts each infection of a line from its first ticket, so a false claim gains no second warning time.
func (sum *overdueScans) add(l *line, in infection, tickets []*ticket) {
	var first *ticket
	for at := begin; at.Before(thisMinute()); at = at.Add(time.Minute) {
		if !in.has(at) {
			first = nil
			continue
		}
		if first == nil {
			first = openAt(tickets, at)
		}
		isOverdue := first != nil && at.Sub(first.delivered) >= sum.warning
		if !isOverdue || at.Before(sum.from) || !l.scansAt(in, at) {
			continue
		}
		sum.all += time.Minute
		if !l.isWalled(at) {
			sum.outside += time.Minute
		}
	}
}

// scansAt reports whether a line's malware scanned at a time, even if the garden dropped the probes.
func (l *line) scansAt(in infection, t time.Time) bool {
	return l.isConnected(t) && slices.ContainsFunc(in, func(a *activity) bool { return a.verb == "scan" && a.isOn(t) })
}
