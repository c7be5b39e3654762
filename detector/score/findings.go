package score

import (
	"cmp"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// addFindings adds what the rules found of each host.
func (s *scorer) addFindings() {
	byKey := s.known.ByKey()
	for _, subject := range s.Subjects {
		for _, f := range subject.Findings {
			x, holds := s.caseOf(subject.Host, &f, byKey)
			for _, j := range s.JoinsOf(subject.Host, &f) {
				if holds && j.IsEvidence() && !s.isExempt(j) {
					s.addFinding(&subject, &f, x, j)
				}
			}
		}
	}
}

// addFinding adds a finding to the evidence of the customer of a join. Its case and the join may be nil.
func (s *scorer) addFinding(subject *finding.Subject, f *finding.Finding, x *cases.Case, j *result.Join) {
	ev := s.ofJoined(subject.Host, subject.Generation, j)
	p := Part{Kind: f.Kind, Text: f.Text, Weight: f.Weight, Time: f.Last.UTC(), Count: f.Count}
	p.setFlow(j.Flow(f.Flow))
	p.setListing(f.Listing)
	p.setCase(s.known, x, ev.host.Pseudonym)
	part := sourced{Part: p, key: f.Key, target: s.name(f.Target), name: subject.Pseudonym, presumed: presumedBy(j)}
	restsOnCampaign := f.Listing.IsConfirmed() && !f.Listing.HasFeed()
	part.standsAlone = f.Weight >= finding.Convicts && !restsOnCampaign
	switch dismissal := s.dismissedAs(ev, j, f.Kind, f.Target); {
	case isHarmless(x):
		ev.withdraw(part, "")
		ev.cleared = true
	case dismissal != "":
		ev.withdraw(part, dismissal)
		ev.cleared = ev.cleared || f.Key != "" // a hint explains no other hint
	default:
		ev.add(part)
		s.addAttack(ev, f, p)
	}
}

// setFlow gives a part an evidence flow and its time, if the flow is known.
func (p *Part) setFlow(f flow.OwnFlow) {
	if f.Known() {
		p.Flow, p.Time = f.Evidence(), f.Time()
	}
}

// caseOf returns the case of a host's finding, nil if it has none. holds is false if the finding rests on nothing
// but a verdict that was undone after the epoch.
func (s *scorer) caseOf(host flow.Host, f *finding.Finding, byKey func(kind, key string, centre flow.Pseudonym) *cases.Case) (x *cases.Case, holds bool) {
	if f.Listing.IsConfirmed() {
		campaign, stands := s.known.OfListing(f.Listing)
		switch {
		case stands && f.Weight >= finding.Convicts: // a verdict does not make a hint convict
			return campaign, true
		case !stands && !f.Listing.HasFeed():
			return campaign, isHarmless(campaign)
		}
	}
	x = byKey(f.Kind, f.Key, f.Target)
	hasOwnCase := x != nil && x.Seen == s.known.At // the server of a star is not folded
	if isHarmless(x) || hasOwnCase {
		return x, true
	}
	if f.Folded {
		return byKey(f.Kind, finding.Others, flow.Pseudonym{}), true
	}
	// After an upgrade, the first epoch may be one that the cases have had with the server in a shared case.
	if f.Key != "" && f.Listing != nil {
		server := cases.Server{Kind: f.Kind, Host: f.Target, Clients: cases.Members{{Host: host}}, Own: x}
		x = cmp.Or(s.known.SharedCase(server), x)
	}
	return x, true
}

// setListing notes what feeds say of a part. l may be nil.
func (p *Part) setListing(l *finding.Listing) {
	if l == nil {
		return
	}
	p.Feeds = l.Feeds
	p.FeedFamily = l.Family
	if l.Server.Pseudonym != (flow.Pseudonym{}) {
		p.Server = l.Server.Pseudonym.Text(l.Server.Generation)
	}
}

// isHarmless reports whether a verdict or a collector's rule says that a case is harmless.
func isHarmless(x *cases.Case) bool { return x != nil && x.IsHarmless() }

// confirmedWeight is the least weight of a part whose case a person judged a botnet.
const confirmedWeight = 90

// setCase notes the case of a host's part, which may be nil. The verdict botnet halves what the weight
// lacks of 100.
func (p *Part) setCase(known *cases.Cases, x *cases.Case, host flow.Pseudonym) {
	if x == nil {
		return
	}
	p.Case = x.Number
	if x.Verdict.Is == cases.Botnet {
		p.Confirmed, p.Family, p.Weight = true, x.Verdict.Family, max(confirmedWeight, (100+p.Weight)/2)
		p.Reviewed = known.IsReviewed(x, host)
		p.CampaignSource = x.CampaignSource()
	}
}
