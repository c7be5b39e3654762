package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// cleanupTime is how long after its claim a customer may still be cleaning. Many press the button first, since
// they must leave the garden to fetch the update.
const cleanupTime = 2 * time.Hour

// clean ends an open incident whose customer has cleaned up, unless it has newer evidence. That may be later than the
// cleanup, if a newer flow turns out to be another holder's.
func (t *step) clean(name string, in *Incident) {
	if at := t.view.Cleanups[name]; at.After(in.Cleaned) {
		in.noteCleanup(at, t.view.Now)
	}
	isNewer := func(cl *Claim) bool { return cl.Withdrawn == "" && cl.flowTime().After(in.Cleaned) }
	if in.IsOpen() && !in.Cleaned.IsZero() && !slices.ContainsFunc(in.Claims, isNewer) {
		t.closeAsCleaned(name, in)
	}
}

func (t *step) closeAsCleaned(name string, in *Incident) {
	t.send(draft{Incident: in, customer: name, typ: Quiet, reason: Cleaned, claims: newestOfEach(in.evidence())})
}

func (in *Incident) noteCleanup(at, now time.Time) {
	in.Cleaned = at
	if in.Last == nil || in.state() == Retracted {
		return
	}
	in.remember(api.TicketEvent{Time: at, Type: api.Cleaned, Incident: in.Last.Incident})
	since := max(now.Sub(at), 0)
	for _, p := range in.Paces {
		if p.IsCured { // by an earlier cleanup
			continue
		}
		// The silence before a cleanup is not its effect. The device may be off, and stay so for as long again.
		p.LongestPause = max(p.LongestPause, p.Silence-since)
		p.Silence = min(p.Silence, since)
		p.Online = min(p.Online, since)
	}
}

// settle ends an open incident whose bot has outlasted the cleanup only briefly.
func (t *step) settle(name string, in *Incident) {
	if !in.IsOpen() || in.Cleaned.IsZero() {
		return
	}
	if len(in.At(Accounting, Review, Released)) > 0 { // these would open the next ticket
		return
	}
	var stop time.Time // of the traffic that has stopped
	end := in.Active
	for _, p := range in.Paces {
		if p.First.After(in.Cleaned) { // a new infection
			return
		}
		if p.hasStopped() {
			stop = later(stop, p.Last)
		}
		end = later(end, p.Last)
	}
	if end.Sub(in.Cleaned) > t.rules.cleanupTime() {
		return
	}
	// Reports and rarely sampled traffic take days to show a stop, so they count as ended with the rest. Later ones
	// may be another device's.
	hasEndedTogether := stop.After(in.Cleaned) && end.Sub(stop) <= t.view.lag()
	if !hasEndedTogether && !in.isQuiet() {
		return
	}
	in.Settled = end.Add(t.view.lag())
	t.closeAsCleaned(name, in)
}

// cure notes that some traffic of a closed incident has stopped. If it outlasted the cleanup only briefly, its flows
// open no ticket: those of a slow scan can become evidence hours later.
func (t *step) cure(in *Incident, p *Pace) {
	outlasted := p.Last.Sub(in.Cleaned)
	isBrief := outlasted > 0 && outlasted <= t.rules.cleanupTime()
	if isBrief && !p.IsCured {
		in.Settled = later(in.Settled, p.Last.Add(t.view.lag()))
	}
	p.IsCured = true
}

// linkReturn gives the event of a return its thread and its cleanup. A bare address may have passed to somebody else,
// so it gets a new thread, and a cleanup only if the same bot has gone on.
func (t *step) linkReturn(d draft, e *Event) {
	isSameSubscriber := d.Last.Pseudonym == d.customer && t.view.Holders.IsSubscriber(d.customer)
	switch {
	case d.reason == Undone: // it repeats the flows of the closed ticket
		e.Continues = d.Last.Thread()
	case isSameSubscriber:
		e.Continues = d.Last.Thread()
		e.Cleanup = Cleanup{Time: d.CleanedAt(), HasFailed: d.disprovesCleanup(t.rules)}
	case d.disprovesCleanup(t.rules):
		e.Cleanup = Cleanup{Time: d.CleanedAt(), HasFailed: true}
	}
}

// noteReturn tells a false claim from a new infection, which gets a new warning time. It follows the event [Returned].
func (t *step) noteReturn(d draft, isFalseClaim bool) {
	c := t.Customers[d.customer]
	switch {
	case isFalseClaim:
		d.History[len(d.History)-1].Reason = string(NotCleaned)
	case !c.Garden.IsWalled():
		c.Garden = nil
	}
}

func (r Rules) cleanupTime() time.Duration {
	if r.Garden == nil {
		return cleanupTime
	}
	return max(cleanupTime, r.Garden.Probation)
}

// isUndone reports whether a customer's cleanup of some time was taken back, and not recorded again.
func (v *View) isUndone(name string, at time.Time) bool {
	return slices.ContainsFunc(v.Undone[name], at.Equal) && !v.Cleanups[name].Equal(at)
}

// undoCleanup forgets a cleanup that was taken back, and reopens the ticket that it has closed.
func (t *step) undoCleanup(name string, in *Incident) {
	standing := t.view.Cleanups[name]
	if !t.view.isUndone(name, in.Cleaned) || standing.After(in.Cleaned) {
		return
	}
	in.Cleaned = standing
	in.Settled = time.Time{}
	evidence := newestOfEach(in.evidence())
	isUncovered := len(evidence) > 0 && evidence[0].flowTime().After(standing)
	if in.isClaimed() && isUncovered {
		t.send(draft{Incident: in, customer: name, typ: Returned, reason: Undone, claims: evidence})
	}
}

// cleanSince returns the end of the latest cleanup, with the time that it took.
func (in *Incident) cleanSince() time.Time { return later(in.Cleaned, in.Settled) }

func (in *Incident) isAfterCleanup(cl *Claim) bool { return cl.flowTime().After(in.cleanSince()) }

// isClaimed reports whether a cleanup has ended the incident, which may be nil.
func (in *Incident) isClaimed() bool { return in.state() == Quiet && in.Last.Reason == Cleaned }

// continuesClaimed reports whether a claim is of a finding that the desk had until the customer said that it had
// cleaned up. A false claim must not have to wait for another review.
func (in *Incident) continuesClaimed(cl *Claim) bool {
	isSame := func(sent *Claim) bool {
		return sent.stands() && sent.source() == cl.source() && sent.Finding.Server == cl.Finding.Server
	}
	return in.isClaimed() && slices.ContainsFunc(in.Claims, isSame)
}

// disprovesCleanup reports whether a notice shows that the bot has outlasted the cleanup that ended its incident.
// A bot that comes back after it was seen to stop is a new infection.
func (d draft) disprovesCleanup(r Rules) bool {
	if d.typ != Returned || !d.isClaimed() {
		return false
	}
	return slices.ContainsFunc(d.claims, func(cl *Claim) bool {
		if cl.isReport() {
			return cl.flowTime().Sub(d.Cleaned) <= reportsToQuiet*r.QuietAfter
		}
		p := d.paceOf(cl.Finding.Kind)
		return p != nil && !p.IsCured && !p.First.After(d.Cleaned)
	})
}

// CleanedAt returns when the customer cleaned up, if that ended the incident or came after its end.
func (in *Incident) CleanedAt() time.Time {
	if in.isClaimed() || in.state() == Quiet && !in.Cleaned.Before(in.Last.Created) {
		return in.Cleaned
	}
	return time.Time{}
}
