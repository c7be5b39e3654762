package notice

import (
	"slices"

	"github.com/flowhound/flowhound/detector/score"
)

// An output may take only some kinds. For it, an incident lasts from the first notice with one of them, until the
// incident ends or all of them are withdrawn. So each event says which kinds the desk had before it, and has after it.

// Kinds are those of an open incident's notices that are not withdrawn, before and after an event.
type Kinds struct {
	Before []string `json:"before,omitempty"`
	After  []string `json:"after,omitempty"`
}

// IsPartial reports whether the event retracts only some kinds of an incident that stays open.
func (e *Event) IsPartial() bool { return e.Type == Retracted && len(e.Kinds.After) > 0 }

// For returns the event as an output gets it that takes only some kinds, or all for none. ok is false if it gets none.
func (e Event) For(kinds []string) (_ Event, ok bool) {
	if len(kinds) == 0 {
		return e, !e.IsPartial()
	}
	isTaken := func(kind string) bool { return slices.Contains(kinds, kind) }
	had := slices.ContainsFunc(e.Kinds.Before, isTaken)
	has := slices.ContainsFunc(e.Kinds.After, isTaken)
	isAbout := slices.ContainsFunc(kindsOf(e.Findings), isTaken)
	switch {
	case e.Kinds.Before == nil && e.Kinds.After == nil: // an earlier release has queued it, and its end must arrive
		return e, isAbout || !e.Type.Accuses()
	case e.IsRecap && !e.Type.Accuses(): // the output has the incident, whatever kinds it takes now
		return e, true
	case !e.Type.Accuses():
		return e, had && !has
	case !had && e.Type == StillInfected:
		e.Type = Infected
		e.Reason = ""
		return e, has
	}
	return e, isAbout || has && e.Reason == Named
}

// FindingKinds returns the kinds of the event's own findings, ascending.
func (e *Event) FindingKinds() []string { return kindsOf(e.Findings) }

// kindsOf returns the kinds of some findings, ascending.
func kindsOf(findings []score.Part) (kinds []string) {
	for _, p := range findings {
		kinds = append(kinds, p.Kind)
	}
	return union(kinds, nil)
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// kindsAround returns the [Event.Kinds] of the incident's next event.
func (in *Incident) kindsAround(e *Event) Kinds {
	switch {
	case !e.Type.Accuses():
		return Kinds{Before: in.Kinds}
	case !in.IsOpen():
		return Kinds{After: kindsOf(e.Findings)}
	}
	return Kinds{Before: in.Kinds, After: union(in.Kinds, kindsOf(e.Findings))}
}

// recoverKinds gives an incident of an earlier release the kinds of its sent claims.
func (in *Incident) recoverKinds() {
	if in.Last == nil || in.Kinds != nil {
		return
	}
	in.Kinds = union(kindsOf(Findings(in.At(Sent))), kindsOf(in.Last.Findings))
}

// newKinds returns the evidence of the kinds that an output waits for, and that no notice of the incident has had.
func (in *Incident) newKinds(r Rules) []*Claim {
	isKnown := func(cl *Claim) bool {
		kind := cl.Finding.Kind
		return !slices.Contains(r.Selected, kind) || slices.Contains(in.Kinds, kind) || !in.isAfterCleanup(cl)
	}
	return newestOfEach(slices.DeleteFunc(in.evidence(), isKnown))
}

// retractKinds tells the outputs that take only some kinds which of these an open incident has lost.
func (t *step) retractKinds(in *Incident) {
	if !in.IsOpen() || len(t.rules.Selected) == 0 {
		return
	}
	lost := slices.DeleteFunc(in.At(Sent), func(cl *Claim) bool {
		kind := cl.Finding.Kind
		isTold := slices.Contains(t.rules.Selected, kind) && slices.Contains(in.Kinds, kind)
		return !isTold || in.hasReported(kind)
	})
	findings := Findings(lost)
	left := slices.DeleteFunc(slices.Clone(in.Kinds), func(kind string) bool { return slices.Contains(kindsOf(findings), kind) })
	if len(findings) == 0 || len(left) == 0 {
		return
	}
	e := *in.Last
	e.Type = Retracted
	e.Reason = lost[0].Withdrawn
	e.Findings = findings
	e.Kinds = Kinds{Before: in.Kinds, After: left}
	e.stamp(t.view.Now, in.Last)
	e.Account = t.view.Holders.Seal(&e, in.Last)
	in.Kinds = left
	t.Events = append(t.Events, e)
}
