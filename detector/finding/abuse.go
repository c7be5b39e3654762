package finding

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// Abuse says which attacks of a host count against the groups that it is in.
type Abuse struct {
	Scans, Spams bool
}

// AbuseOf returns the abuse that the rules found of an owned host in a group. subjects are in canonical order.
//
// Only a finding that justifies a notice counts. A mail server also sends to many servers, and a P2P program
// also has many dead peers. The rules tell these from bots, and they heed the operator's exemptions.
func (w *Window) AbuseOf(g *group.Group, x graph.Vertex, subjects []Subject) Abuse {
	at, ok := slices.BinarySearchFunc(subjects, w.View.Host(x), func(s Subject, h flow.Host) int { return s.Compare(h) })
	if !ok {
		return Abuse{}
	}
	has := func(kind string) bool {
		return slices.ContainsFunc(subjects[at].Findings, func(f Finding) bool { return f.Kind == kind && f.Weight >= Convicts })
	}
	// The few dead servers of a fan can make a scan finding by themselves, which is no second reason.
	scansWidely := has("scan") && w.Scans(x)
	// One host with a hint for so much mail may send a newsletter, and retry its queue. The clients of one
	// server do not all send newsletters.
	isClient := g.Clock != nil && g.Clock.Centre.Host != w.View.Host(x)
	mailsWidely := slices.ContainsFunc(subjects[at].Findings, func(f Finding) bool { return f.Kind == "spam" && f.Count > ShortList })
	return Abuse{Scans: scansWidely, Spams: has("spam") || isClient && mailsWidely}
}
