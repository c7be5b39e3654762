package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/score"
)

// watch lets the time of a view pass for a customer's incident.
func (t *step) watch(name string, in *Incident) {
	if t.mayBeUnseen(in) {
		return
	}
	if !t.isInGarden(name) {
		in.Silence += t.view.Watched
	}
	online := t.view.Holders.IsOnline(name)
	for _, p := range in.Paces {
		if t.isHidden(name, p.Kind) || t.mayBeAnothers(name, in, p.Kind) {
			continue
		}
		if online != finding.AnswerNo {
			p.Silence += t.view.Watched
		}
		if online == finding.AnswerYes {
			p.Online += t.view.Watched
		}
		wasInUse := p.Online == 0 || p.Online >= p.Needed // as far as accounting tells
		isOver := p.hasStopped() && wasInUse || p.Silence >= t.rules.longestWait()
		if isOver && !in.CleanedAt().IsZero() {
			t.cure(in, p)
		}
	}
}

// mayBeUnseen reports whether a silent router may be that of an incident's customer.
func (t *step) mayBeUnseen(in *Incident) bool {
	return !t.view.Outage.IsZero() && !in.Active.After(t.view.Outage)
}

// see gives an incident of a customer a finding that convicts. The pace of a report is that of its reporter, see [Absence].
func (t *step) see(name string, in *Incident, p score.Part) {
	in.noteActivity(p.Time)
	at := t.view.lastOf(name, p)
	hasIt := func(pace *Pace) bool { return pace.Kind == p.Kind && !at.After(pace.Last) }
	isKnownTo := func(other *Incident) bool { return slices.ContainsFunc(other.Paces, hasIt) }
	isKnown := slices.ContainsFunc(t.Customers[name].Incidents, isKnownTo) // it may be that of an earlier holder
	if p.Kind != c2.Listed.Name && !p.Time.IsZero() && !isKnown && !t.mayBeAnothers(name, in, p.Kind) {
		in.paceFor(p.Kind, p.Time).see(at, p.Count, t.view.Window)
	}
}

// lastOf returns when a customer's finding last had traffic. The evidence flow of an attack keeps clear of its end.
func (v *View) lastOf(name string, p score.Part) time.Time {
	if countsTargets(p.Kind) {
		return later(p.Time, v.Traffic[Subject{name, p.Kind}])
	}
	return p.Time
}

// mayBeAnothers reports whether a customer's incident has ended, and its newest flow of a kind awaits proof.
func (t *step) mayBeAnothers(name string, in *Incident, kind string) bool {
	return t.awaited[Subject{name, kind}] && in.state() == Quiet
}

// seeLaterTraffic gives an incident of a customer the [View.Traffic].
func (t *step) seeLaterTraffic(name string, in *Incident) {
	in.seeTraffic(c2.Rule.Name, t.view.Traffic[Subject{name, c2.Rule.Name}])
	for _, p := range in.Paces {
		// The finding of a cleaned customer is not on the list.
		at := t.view.Traffic[Subject{name, p.Kind}]
		if in.state() == Quiet && at.After(in.Cleaned) && !t.mayBeAnothers(name, in, p.Kind) {
			p.see(at, 0, 0)
		}
	}
}

// seeTraffic takes traffic that convicts nobody, but shows that the bot may go on. The time may be zero.
func (in *Incident) seeTraffic(kind string, at time.Time) {
	if kind != c2.Listed.Name && at.After(in.Cleaned) {
		in.paceFor(kind, at).see(at, 0, 0)
	}
	if in.IsOpen() {
		in.noteActivity(at)
	}
}

// paceOf returns the pace of a kind, nil if there is none.
func (in *Incident) paceOf(kind string) *Pace {
	for _, p := range in.Paces {
		if p.Kind == kind {
			return p
		}
	}
	return nil
}

// hasSeen reports whether the flows of an incident reach up to that of a claim.
func (in *Incident) hasSeen(cl *Claim) bool {
	p := in.paceOf(cl.Finding.Kind)
	return p != nil && !cl.flowTime().After(p.Last)
}

// paceFor returns the pace that evidence of some time belongs to. The time after a cleanup that worked is no pause
// of the bot, so a new pace begins after it.
func (in *Incident) paceFor(kind string, at time.Time) *Pace {
	p := in.paceOf(kind)
	if p == nil {
		p = &Pace{Kind: kind}
		in.Paces = append(in.Paces, p)
	}
	if p.IsCured && at.After(later(in.cleanSince(), p.Last)) {
		*p = Pace{Kind: kind}
	}
	return p
}

// dropWithdrawn forgets the paces of a customer's findings that were wrong, or somebody else's.
func (t *step) dropWithdrawn(name string, in *Incident) {
	in.Paces = slices.DeleteFunc(in.Paces, func(p *Pace) bool {
		isOfKind := func(cl *Claim) bool { return cl.Finding.Kind == p.Kind }
		isValid := func(cl *Claim) bool { return isOfKind(cl) && cl.Withdrawn == "" }
		isWithdrawn := slices.ContainsFunc(in.Claims, isOfKind) || t.view.isWithdrawn(name, p.Kind)
		return isWithdrawn && !slices.ContainsFunc(in.Claims, isValid)
	})
}

// isWithdrawn reports whether the detector says that a customer's findings of a kind were wrong, or somebody else's.
func (v *View) isWithdrawn(name, kind string) bool {
	withdrawing := []Reason{ByVerdict, ByDismissal, ByExemption, ByFeed, ByAttribution}
	return slices.Contains(withdrawing, v.Ended[Subject{name, kind}].By)
}

// reckon sets what a customer's incident waits for.
func (t *step) reckon(name string, in *Incident) {
	for _, p := range in.Paces {
		p.Needed = p.needed(t.rules)
	}
	in.Wait = nil
	if !in.IsOpen() {
		return
	}
	left := t.rules.QuietAfter - in.Silence
	longest := t.rules.longestWait() - in.Silence
	w := &api.Wait{For: api.WaitForQuietAfter}
	for _, p := range in.Paces {
		own, why := min(p.Needed-p.Silence, longest), api.WaitForRate
		switch {
		case p.Needed == 0:
			own, why = t.rules.longestWait()-max(p.Silence, in.Silence), api.WaitForUnknown
		case own > 0 && t.view.Holders.IsOnline(name) == finding.AnswerNo:
			own, why = longest, api.WaitForLine
		}
		if own > left {
			left = own
			w.For = why
			w.Kind = p.Kind
		}
	}
	if at, usesServer := t.view.Traffic[Subject{name, c2.Rule.Name}]; usesServer && !at.Before(in.Active) {
		w.For = api.WaitForServer
	}
	if t.isInGarden(name) {
		w.For = api.WaitForGarden
	}
	if t.mayBeUnseen(in) {
		w.For = api.WaitForRouter
	}
	w.Seconds = max(left, 0).Seconds()
	if in.Absence != nil {
		w.Reports = reportsToQuiet - len(in.Absence.Reports)
	}
	in.Wait = w
}

// isQuiet reports whether an open incident has nothing left to wait for.
func (in *Incident) isQuiet() bool { return in.Wait.Seconds == 0 && in.Wait.Reports == 0 }
