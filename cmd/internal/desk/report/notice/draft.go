package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// draft is an event that an incident is due. The zero value is none.
type draft struct {
	*Incident
	customer string
	typ      Type
	reason   Reason
	claims   []*Claim // with flows, the newest first
}

// due returns the next event of a customer's incident.
func (in *Incident) due(customer string, r Rules) draft {
	next := in.notice(customer, cleared...)
	hasNews := len(next.claims) > 0
	isReleased := slices.ContainsFunc(next.claims, func(cl *Claim) bool { return cl.Stage == Released })
	switch proven := in.bestProven(); {
	case hasNews && (!in.IsOpen() || isReleased):
		return next
	case !in.IsOpen():
		return draft{}
	case in.isQuiet():
		return draft{Incident: in, customer: customer, typ: Quiet, claims: newestOfEach(in.evidence())}
	case len(proven) > 0 && proven[0].Proof > in.Told:
		return draft{Incident: in, customer: customer, typ: StillInfected, reason: Named, claims: proven}
	case len(in.newKinds(r)) > 0:
		return draft{Incident: in, customer: customer, typ: StillInfected, reason: NewKind, claims: in.newKinds(r)}
	case hasNews && next.claims[0].flowTime().Sub(in.lastFlow()) >= r.RemindAfter:
		return next
	}
	return draft{}
}

// notice returns the notice that the incident's new claims at some stages make. It may have none.
func (in *Incident) notice(customer string, stages ...Stage) draft {
	claims := in.At(stages...)
	hasNews := slices.ContainsFunc(claims, in.isNews)
	news := slices.DeleteFunc(claims, func(cl *Claim) bool { return !in.isNews(cl) && !(hasNews && in.isLateReport(cl)) })
	d := draft{Incident: in, customer: customer, typ: Infected, claims: newestOfEach(news)}
	switch {
	case in.IsOpen():
		d.typ = StillInfected
	case in.state() == Quiet:
		d.typ = Returned
	}
	return d
}

// bestProven returns the evidence that proves a name best.
func (in *Incident) bestProven() []*Claim {
	claims := in.evidence()
	best := flow.Assumed
	for _, cl := range claims {
		best = max(best, cl.Proof)
	}
	return newestOfEach(slices.DeleteFunc(claims, func(cl *Claim) bool { return cl.Proof < best }))
}

// event returns the event without its account, and changes nothing.
func (d draft) event(now time.Time) Event {
	e := Event{Type: d.typ, Reason: d.reason, Pseudonym: d.customer}
	if len(d.claims) > 0 {
		e.Score = d.claims[0].Score
		e.Findings = Findings(d.claims)
	} else { // a state of version 1 has claims without flows
		e.Pseudonym = d.Last.Pseudonym
		e.Score = d.Last.Score
		e.Findings = d.Last.Findings
	}
	e.Kinds = d.kindsAround(&e)
	e.stamp(now, d.Last)
	if e.Type.Accuses() {
		e.Others = d.othersOf(&e, d.claims)
	}
	return e
}

// markSent notes that the desk has the draft's claims. Of each source the first and the newest are kept, so
// that one disproved flow does not retract a true incident.
func (d draft) markSent() {
	if len(d.claims) == 0 {
		return
	}
	if !d.IsOpen() && d.reason != Undone {
		d.Claims = d.takeUnsent()
		d.Told = flow.Unnamed
	}
	d.Told = max(d.Told, d.claims[0].Proof)
	if d.reason == Named { // from now on, only the subscriber's own flows may keep the incident open
		d.Claims = slices.DeleteFunc(d.Claims, func(cl *Claim) bool { return cl.Stage == Sent && cl.Proof == flow.Unnamed })
	}
	for _, cl := range d.claims {
		if cl.Stage == Sent {
			continue
		}
		earlier := slices.DeleteFunc(d.At(Sent), func(other *Claim) bool { return other.source() != cl.source() })
		if len(earlier) > 1 {
			d.Claims = slices.DeleteFunc(d.Claims, func(other *Claim) bool { return slices.Contains(earlier[1:], other) })
		}
		cl.Stage = Sent
		cl.follow(cl.Finding)
	}
}

// Draft returns the next notice of a customer, as it is once all its findings are released from review. The
// event has no account. ok is false if no notice waits.
func (s *State) Draft(name string, now time.Time) (e Event, ok bool) {
	c := s.Customers[name]
	if c == nil {
		return e, false
	}
	for _, in := range c.Incidents {
		d := in.notice(name, Review, Released, Ready, Held, Approved)
		waits := len(in.At(Review, Released, Held, Approved)) > 0
		if waits && len(d.claims) > 0 {
			return d.event(now), true
		}
	}
	return e, false
}
