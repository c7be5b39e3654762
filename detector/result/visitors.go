package result

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
)

// Visitors returns a test for the clients that a campaign has only by servers without evidence. They are on no list.
func (g *Group) Visitors() func(*Member) bool {
	lacksEvidence := func(s group.Server) bool { return !s.HasEvidence() }
	if g.Campaign == nil || !slices.ContainsFunc(g.Campaign.Servers, lacksEvidence) {
		return func(*Member) bool { return false }
	}
	return func(m *Member) bool { return m.Role == finding.Bot && !m.UsesProposed }
}
