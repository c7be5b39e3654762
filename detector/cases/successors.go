package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// No person has chosen a successor. It stands and falls with its parent, the server that it took over from.

// kinship is what speaks for a server as the parent of a successor.
type kinship struct {
	parent flow.Host
	// handedOver counts the bots that the parent had until they came to the successor, and no longer.
	handedOver int
	// likeness is the share of common clients among those of either (Jaccard), and 1 more if the port is the same.
	likeness float64
}

// findParents gives a parent to those of some servers that are successors and have none. Release 0.7.0 noted none.
func (f follower) findParents(servers []succession.Server) {
	for i := range servers {
		s := &servers[i]
		place, isKnown := slices.BinarySearchFunc(f.Tracks, Track{Host: s.Host}, compareTracks)
		if !isKnown {
			continue
		}
		if t := &f.Tracks[place]; t.Standing == succession.Successor && t.Parent == (flow.Host{}) {
			t.Parent = f.parentOf(s)
		}
	}
}

// parentOf returns the server that a successor took over from, zero if the case no longer knows its bots.
func (f follower) parentOf(s *succession.Server) flow.Host {
	var kin []kinship
	most := 0
	for _, old := range f.Tracks {
		if len(old.Bots) > 0 && f.listedSince(old.Host) < f.listedSince(s.Host) {
			k := f.kinship(&old, s)
			kin = append(kin, k)
			most = max(most, k.handedOver)
		}
	}
	if len(kin) == 0 {
		return flow.Host{}
	}
	kin = slices.DeleteFunc(kin, func(k kinship) bool { return 2*k.handedOver < most })
	return slices.MaxFunc(kin, func(a, b kinship) int {
		return cmp.Or(cmp.Compare(a.likeness, b.likeness), cmp.Compare(f.listedSince(a.parent), f.listedSince(b.parent)))
	}).parent
}

func (f follower) kinship(old *Track, s *succession.Server) kinship {
	server := f.listed[old.Host]
	bots := server.WithoutRetries(old.clients())
	common := s.Count(bots)
	k := kinship{parent: old.Host, likeness: float64(common) / float64(len(bots)+len(s.Uses)-common)}
	if len(f.commonServices(old.Host, s.Host)) > 0 {
		k.likeness++
	}
	for _, u := range s.Uses {
		bot, isBot := bots[u.Client]
		hasLeft := isBot && bot.Last <= u.First+1 // a record may come a slice later
		if hasLeft && !f.isAtSuccessor(old.Host, u.Client) {
			k.handedOver++
		}
	}
	return k
}

// isAtSuccessor reports whether a bot has gone from a server to one that is known to have taken over from it.
func (x *Case) isAtSuccessor(parent, bot flow.Host) bool {
	return slices.ContainsFunc(x.Tracks, func(t Track) bool {
		_, isBot := find(t.Bots, bot)
		return isBot && t.Parent == parent
	})
}

// commonServices returns those that the case has of both of two servers.
func (x *Case) commonServices(a, b flow.Host) (common []finding.Service) {
	for _, e := range x.endpointsOf(a) {
		isSame := func(other Endpoint) bool { return other.Proto == e.Proto && other.Port == e.Port }
		if slices.ContainsFunc(x.endpointsOf(b), isSame) {
			common = append(common, finding.Service{Proto: e.Proto, Port: e.Port})
		}
	}
	return common
}

// vouch makes some successors the person's own choice. The choice may be nil.
func (c *Cases) vouch(x *Case, vouched *wire.Choice) {
	if vouched == nil {
		return
	}
	x.changeTracks(func(t *Track) {
		isIt := func(name wire.Name) bool { return c.names.newest(name).Pseudonym == t.Host.Pseudonym }
		if t.Standing == succession.Successor && slices.ContainsFunc(*vouched, isIt) {
			t.Standing = succession.Unrelated
			t.Parent = flow.Host{}
		}
	})
}

// withdraw takes back the listing of a successor, which gets another standing, and the listings that followed from it.
func (x *Case) withdraw(server flow.Host, standing succession.Standing) {
	x.Endpoints = slices.Clone(x.Endpoints)
	own := x.endpointsOf(server)
	for i := range own {
		own[i].Listed, own[i].Until, own[i].Expired = 0, 0, 0
	}
	x.changeTracks(func(t *Track) {
		if t.Host == server {
			t.forgetListing()
			t.Parent = flow.Host{}
			t.Standing = standing
		}
	})
	x.withdrawSuccessors(server)
}

func (x *Case) withdrawSuccessors(parent flow.Host) {
	for _, t := range x.Tracks {
		if t.Parent == parent {
			x.withdraw(t.Host, succession.Heir)
		}
	}
}
