package notice

import (
	"slices"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// screen gives each unsent claim of a customer's incident its stage, and drops those that are not needed
// any more. It reports whether the list has any of them.
func (t *step) screen(name string, in *Incident) (isListed bool) {
	unsent := in.takeUnsent()
	decided := decisionsOf(unsent)
	var kept []*Claim
	for _, cl := range unsent {
		p, convicts := t.listing(name, cl)
		isListed = isListed || convicts
		// The event that ends the incident has the newest flow, though that may have left the window.
		isLastFlow := cl.Stage == Ready && in.hasReported(cl.Finding.Kind) && t.view.convicts(name, cl.Finding)
		switch {
		case convicts:
			cl.Finding.Confirmed = p.Confirmed
			cl.Finding.Family = p.Family
			cl.Finding.Earlier = p.Earlier
			// A verdict covers the subscriber that it showed, and not another who turns out to have sent the flow.
			cl.Finding.Reviewed = p.Reviewed && (cl.Host == name || !t.view.Holders.IsSubscriber(cl.Host))
			cl.Stage = t.stageOf(cl, in, decided)
			kept = append(kept, cl)
		case isLastFlow && cl.Proof != flow.Awaited:
			kept = append(kept, cl)
		}
	}
	for i, cl := range kept {
		if in.needs(cl, kept[:i], kept[i+1:]) {
			in.Claims = append(in.Claims, cl)
		}
	}
	return isListed
}

// listing returns the listed finding that a customer's claim is a flow of.
func (t *step) listing(name string, cl *Claim) (score.Part, bool) {
	for _, host := range []string{cl.Host, name} {
		for _, p := range t.view.Hosts[host].Findings {
			if SourceOf(p) == cl.source() && t.view.convicts(host, p) && t.view.convicts(name, p) {
				return p, true
			}
		}
	}
	return score.Part{}, false
}

// decisions are what people have decided about the claims of an incident.
type decisions struct {
	discarded  []score.Part
	released   []string // kinds
	isApproved bool
}

func decisionsOf(claims []*Claim) (d decisions) {
	for _, cl := range claims {
		switch cl.Stage {
		case Discarded:
			d.discarded = append(d.discarded, cl.Finding)
		case Released:
			d.released = append(d.released, cl.Finding.Kind)
		case Approved:
			d.isApproved = true
		}
	}
	return d
}

func (t *step) stageOf(cl *Claim, in *Incident, decided decisions) Stage {
	kind := cl.Finding.Kind
	isAutomatic := t.rules.NeedsReview == nil || !t.rules.NeedsReview(kind)
	isSame := func(p score.Part) bool {
		isSameServer := p.Server != "" && p.Server == cl.Finding.Server // which may have got a case of its own
		return SourceOf(p) == cl.source() || isSameServer
	}
	switch {
	case cl.Proof == flow.Awaited:
		return Accounting
	case slices.ContainsFunc(decided.discarded, isSame):
		return Discarded
	case slices.Contains(decided.released, kind):
		return Released
	case !isAutomatic && !cl.Finding.Reviewed && !in.hasReported(kind) && !in.continuesClaimed(cl):
		return Review
	case decided.isApproved && !in.IsOpen():
		return Approved
	}
	return Ready
}

// needs reports whether an unsent claim adds anything to the others, which came before and after it.
func (in *Incident) needs(cl *Claim, before, after []*Claim) bool {
	// The newest flow of a busy bot is ahead of the last Interim-Update whenever the list is read. So the
	// oldest flow that the next update would prove waits for it.
	if cl.Stage == Accounting {
		waitsLonger := func(other *Claim) bool {
			return other.source() == cl.source() && other.tenure == cl.tenure && !other.flowTime().After(cl.flowTime())
		}
		return !slices.ContainsFunc(before, waitsLonger)
	}
	isRival := func(other *Claim) bool {
		return other.source() == cl.source() && other.Stage != Accounting && other.Withdrawn == ""
	}
	isNewer := func(other *Claim) bool { return isRival(other) && other.flowTime().After(cl.flowTime()) }
	isNoOlder := func(other *Claim) bool { return isRival(other) && !other.flowTime().Before(cl.flowTime()) }
	isReplaced := slices.ContainsFunc(before, isNewer) || slices.ContainsFunc(after, isNoOlder)
	isSent := slices.ContainsFunc(in.At(Sent), isNoOlder)
	mayBeQuoted := cl.Stage == Ready && in.IsOpen() && cl.flowTime().After(in.Settled)
	return !isReplaced && !isSent && (in.isNews(cl) || mayBeQuoted || cl.Stage == Discarded)
}

// Release takes a customer's findings of some kinds out of the review queue, and reports whether any was in
// it. The next [State.Step] sends them if they are still listed. The notice does not count towards the limit.
func (s *State) Release(name string, kinds []string) (waited bool) {
	c := s.Customers[name]
	if c == nil {
		return false
	}
	for _, cl := range c.At(Review) {
		if slices.Contains(kinds, cl.Finding.Kind) {
			cl.Stage = Released
			waited = true
		}
	}
	return waited
}
