package notice

import "time"

// MaxProbations is how many claims free a line before its bot is seen to stop.
const MaxProbations = 3

// A claim may be true although it came too early or too often, so it earns a check. Each further one waits twice as long.
const (
	firstCheck   = time.Hour
	maxDoublings = 5
)

// takeClaim begins a probation, if the customer has recorded a cleanup.
func (l line) takeClaim() {
	at := later(l.view.Cleanups[l.name], l.view.PresumedCleanups[l.name])
	isMissing := at.Before(l.Claimed)
	wasAnothers := isMissing && l.LacksClaim
	l.LacksClaim = isMissing
	if wasAnothers || l.view.isUndone(l.name, l.Claimed) {
		l.ProbationEnd = time.Time{}
		l.CheckDue = time.Time{}
		l.Probations = max(0, l.Probations-1)
		l.Claimed = earlier(l.Claimed, at)
	}
	if !at.After(l.Claimed) {
		return
	}
	l.Claimed = at
	end := l.view.Now.Add(l.rules.Garden.Probation)
	switch warningEnd := l.WarningEnd(); {
	case warningEnd.IsZero() || warningEnd.After(end): // the line is free anyway
	case l.isOnProbation(): // or a button that is pressed again and again would keep it so
	case l.Probations < MaxProbations:
		l.Probations++
		l.ProbationEnd = end
		l.CheckDue = end.Add(firstCheck)
	default:
		l.planCheck()
	}
}

func (l line) planCheck() {
	if l.CheckDue.IsZero() {
		l.CheckDue = l.view.Now.Add(firstCheck << min(l.Checks, maxDoublings))
		l.Checks++
	}
}

func (l line) isOnProbation() bool { return l.view.Now.Before(l.ProbationEnd) }

func (l line) isCheckDue() bool {
	mayShowSoon := l.IsWalled() && l.view.Now.Sub(l.Since) < 2*l.view.lag()
	return !l.CheckDue.IsZero() && !l.view.Now.Before(l.CheckDue) && !mayShowSoon
}
