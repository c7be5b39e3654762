package notice

import "time"

// whyFree returns why a walled line must leave the garden, "" if it stays or is not walled.
func (l line) whyFree() Reason {
	if !l.IsWalled() {
		return ""
	}
	if l.isOnProbation() {
		return Cleaned
	}
	has := map[sight]bool{}
	for _, w := range l.Warnings {
		if w.Walls {
			has[l.sightOf(w)] = true
		}
	}
	switch {
	case len(has) == 0:
		return Unfounded
	case len(l.Addresses) > 1 && l.isCheckDue(): // a finding does not tell which lines of a login go on
		return Check
	case has[goesOn]:
		return ""
	case has[doubtful] || has[hidden] && l.isCheckDue():
		return Check
	case has[stopped] && has[hidden]:
		return Check
	case has[stopped]:
		return BotStopped
	}
	return ""
}

// sight is what flows tell of the activity that a line is walled for.
type sight int

const (
	goesOn sight = iota
	stopped
	hidden   // nothing, because of the garden
	doubtful // too little to keep the line walled
)

func (l line) sightOf(w *Warning) sight {
	p := l.in.paceOf(w.Kind)
	hasLeftWindow := !w.isReport() && w.Last.Before(l.view.WindowStart)
	switch {
	case l.shows(w.Kind) && p.hasStopped():
		return stopped
	case hasLeftWindow: // the detector could no longer tell that the finding is withdrawn
		return doubtful
	case l.shouldHaveShown(w, p):
		return doubtful
	case !l.shows(w.Kind) && l.Silence < l.rules.QuietAfter:
		return hidden
	case !l.shows(w.Kind) || l.Silence >= l.rules.longestRest():
		return doubtful
	case p != nil && l.rests(w, p):
		return doubtful
	}
	return goesOn
}

// shouldHaveShown reports whether the garden shows an attack of other lines, and this one's is long overdue. Its bot may
// have been cleaned just as it was walled.
func (l line) shouldHaveShown(w *Warning, p *Pace) bool {
	if p == nil || w.IsShown || l.Mutes || !l.shownAttacks[w.Kind] {
		return false
	}
	needed := p.neededByRate(l.rules)
	return needed > 0 && l.Silence >= needed
}

// attacksShown returns the kinds of attack that the garden has shown of any line. C2 servers are blocked one by one.
func (s *State) attacksShown() map[string]bool {
	kinds := map[string]bool{}
	for _, c := range s.Customers {
		if c.Garden == nil {
			continue
		}
		for _, w := range c.Garden.Warnings {
			if countsTargets(w.Kind) && c.Garden.shows(w.Kind) {
				kinds[w.Kind] = true
			}
		}
	}
	return kinds
}

// rests reports whether an active bot would have been seen again. Its ticket waits longer: for the end of a
// night, and of traffic that convicts nobody.
func (l line) rests(w *Warning, p *Pace) bool {
	needed := p.neededByRate(l.rules)
	return needed > 0 && max(p.Silence, p.Last.Sub(w.Last)) >= needed
}

func (l line) free(why Reason) {
	l.tell(l.Last.Release(why, l.view.Now))
	l.Addresses = nil
	for _, w := range l.Warnings {
		w.forgetActivity()
	}
}

// Release returns the event that frees whom an event has walled.
func (e *Event) Release(why Reason, now time.Time) Event {
	r := Event{Type: Freed, Reason: why, Pseudonym: e.Pseudonym, Score: e.Score, Findings: e.Findings, Account: e.Account}
	r.stamp(now, e)
	return r
}
