package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// othersLast is how long before a notice's flow another finding must have been seen, to be told with it. A device may
// be off for a weekend.
const othersLast = 72 * time.Hour

// standing returns the newest sent claim of each kind that the desk has, the newest first. An older one may be about
// a server whose entry is withdrawn: it stands as long as any finding of its kind convicts.
func (in *Incident) standing() (claims []*Claim) {
	sent := slices.DeleteFunc(in.At(Sent), func(cl *Claim) bool { return !cl.stands() })
	for _, cl := range newestOfEach(sent) {
		isSameKind := func(newer *Claim) bool { return newer.Finding.Kind == cl.Finding.Kind }
		if slices.Contains(in.Kinds, cl.Finding.Kind) && !slices.ContainsFunc(claims, isSameKind) {
			claims = append(claims, cl)
		}
	}
	return claims
}

// othersOf returns the [Event.Others] of a notice with some claims.
func (in *Incident) othersOf(e *Event, claims []*Claim) (others []score.Part) {
	since := later(in.cleanSince(), e.Flow().Time.Add(-othersLast))
	all := slices.Clone(claims)
	for _, cl := range in.standing() {
		if in.IsOpen() && !slices.Contains(e.FindingKinds(), cl.Finding.Kind) {
			all = append(all, cl)
		}
	}
	for i, cl := range all {
		if cl.Proof < flow.Assumed { // it may be another holder's
			continue
		}
		isInNotice := i < len(claims)
		if !isInNotice && later(cl.flowTime(), cl.Time).After(since) {
			others = append(others, withoutPseudonyms(cl.Finding))
		}
		hasMoved := cl.Host != e.Pseudonym // the other rows stay with the host that the list has
		for _, row := range cl.Finding.Earlier {
			if !hasMoved && row.Time.After(since) {
				seen := &flow.Evidence{Time: row.Time, DstPort: row.DstPort}
				others = append(others, score.Part{Kind: cl.Finding.Kind, Text: row.Text, Time: row.Time, FeedFamily: row.Family, Flow: seen})
			}
		}
	}
	return others
}

func withoutPseudonyms(p score.Part) score.Part {
	sent := &flow.Evidence{Time: p.Flow.Time, Proto: p.Flow.Proto, DstPort: p.Flow.DstPort}
	return score.Part{
		Kind: p.Kind, Text: p.Text, Time: sent.Time, Flow: sent,
		Family: p.Family, FeedFamily: p.FeedFamily, Feeds: p.Feeds, CampaignSource: p.CampaignSource,
	}
}
