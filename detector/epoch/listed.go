package epoch

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/beacon"
)

// needsTest reports whether listed members may speak against a group, and no search has tested them.
func (g *draft) needsTest() bool {
	isTested := g.Key != "" || g.Shared != nil || g.Campaign != nil || g.isRepeated
	return !isTested && g.Seeds > 0
}

// countLoneSeeds returns [finding.Facts.LoneSeeds] of a group whose other facts are known. A feed says what the listed
// server of a star or fan is, and the clients of a star accuse only themselves. All other members need a test.
func (e *computation) countLoneSeeds(g *draft, f *finding.Facts, sample []finding.Host, whole population) int {
	var tested []finding.Drawn
	for i, h := range sample {
		m := g.Members[i]
		isClientOfFan := g.Kind == beacon.Fan && m.Host == g.Clock.Centre.Host
		if g.Clock == nil || isClientOfFan {
			tested = append(tested, finding.Drawn{Host: m.Host, IsListed: m.Seed, IsCustomer: h.Customer})
		}
	}
	// Blocklists have mail servers and resolvers, and these form groups by their trade.
	isOfRole := f.Most(f.Main) && f.Service.IsRelayed()
	switch {
	case !isOfRole && e.in.AreBeyondChance(tested, whole.listed, whole.groups):
		return f.LoneSeeds
	case g.Clock == nil:
		return f.Seeds
	case len(tested) > 0 && tested[0].IsListed:
		return f.LoneSeeds + 1
	}
	return f.LoneSeeds
}
