package beacon

import (
	"slices"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
)

// An infected host uses benign servers like everybody else, and shares them with benign clients. So
// what a known bot says of a star or fan depends on its part in it and on its role in the feeds:
//
//	                 C2            no role       infected
//	a server         sign, reason  sign, reason  -
//	a star's client  -             reason        -
//	a fan's client   sign          sign, reason  sign

// listing counts the known bots of a star or fan.
type listing struct {
	signs   int // that speak against the whole group
	reasons int // for which the group is worth a case
}

// listingOf returns the listing of a group whose seeds are marked.
func (s *Search) listingOf(g *group.Group) (l listing) {
	for place, m := range g.Members {
		if !m.Seed {
			continue
		}
		entries, centre := s.Listed(m.Host), m.Host == g.Clock.Centre.Host
		noRole := len(entries) == 0 || slices.ContainsFunc(entries, func(e wire.Seed) bool { return e.Role != wire.C2 && e.Role != wire.Infected && e.Doubt == "" })
		server := centre == (g.Kind == Star)
		controls := server && (noRole || slices.ContainsFunc(entries, func(e wire.Seed) bool { return isC2(g, uint32(place), e) }))
		if controls || !server && centre {
			l.signs++
		}
		if controls || noRole {
			l.reasons++
		}
	}
	return l
}

// isC2 reports whether an entry lists a server of a group as C2, on a port that the group uses.
func isC2(g *group.Group, server uint32, e wire.Seed) bool {
	listed := func(p group.Pair) bool { return p.Port == e.Port && slices.Contains(p.Members[:], server) }
	return e.Role == wire.C2 && (e.Port == 0 || slices.ContainsFunc(g.Pairs, listed))
}
