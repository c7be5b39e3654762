package beacon

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// A bot has a list of C2 servers or peers and walks through it, so that it beacons to each at the same
// interval. Benign fans differ from that in one of three ways:
//
//   - Their service: NTP, DNS, SNMP and mail have their own ports, and a vendor's servers all have the
//     same. C2 hides among web traffic, or takes whatever port is free on a hijacked host.
//   - Their interval: monitors and feed readers poll servers that answer, on a schedule that a
//     person chose. A bot's round takes the sum of its timeouts and sleeps.
//   - Their servers: those of web pages and apps have many other clients. [company] counts these.
//
// This file says which [group.List] a fan is. Its links come from clocks.go, where their pace alone stands
// out. shortlist.go judges those of requests.go, which may be too few for that.

const tcp = 6

// popular is the number of peers from which a server is no part of a C2 list. The server of so many
// bots is the centre of a star.
const popular = 20

// largestMessage is the size in bytes up to which a connection carries commands, and not content.
const largestMessage = 50_000

// listOf returns the list that the pairs of a fan are, as far as their services and their interval tell.
// all are the pairs of its client, at any pace.
func listOf(pairs, all []graph.Chain, c *group.Clock, seesReplies bool) group.List {
	switch {
	case isPeerList(pairs, all, c, seesReplies):
		return group.PeerList
	case isLongList(pairs, c, seesReplies):
		return group.LongList
	}
	return group.NoList
}

// isLongList reports whether a fan has web servers, or servers on one unusual port, that no monitor polls.
func isLongList(pairs []graph.Chain, c *group.Clock, seesReplies bool) bool {
	web, own, dead, byPort := 0, 0, 0, make(map[uint16]int)
	for i := range pairs {
		p := &pairs[i]
		if p.Proto != tcp {
			continue
		}
		if flow.IsHTTPPort(p.Port) {
			web++
		} else if (finding.Service{Proto: tcp, Port: p.Port}).Unusual() {
			byPort[p.Port]++
			own = max(own, byPort[p.Port])
		}
		if finding.ChainReply(p.State, seesReplies) == finding.AnswerNo {
			dead++
		}
	}
	most := func(n int) bool { return 2*n > len(pairs) }
	failing, polls := most(dead), interval{c.Period(), c.Jitter}.mayBeScheduled()
	if most(web) {
		return failing || !polls
	}
	return most(web+own) && failing && !polls
}

// splitLists returns the best list of each client, and the other groups. A second list of small messages
// would only be a second case about the same bot.
func splitLists(groups []group.Group) (lists, others []group.Group) {
	order := []group.List{group.PortList, group.PeerList, group.SteadyList, group.LongList, group.RequestList}
	slices.SortStableFunc(groups, func(a, b group.Group) int {
		return cmp.Or(
			a.Clock.Centre.Compare(b.Clock.Centre.Host),
			slices.Index(order, a.Clock.List)-slices.Index(order, b.Clock.List),
			b.Links-a.Links,
		)
	})
	hasList := map[flow.Host]bool{}
	for _, g := range groups {
		client := g.Clock.Centre.Host
		switch {
		case g.Clock.List != group.NoList && !hasList[client]:
			hasList[client] = true
			lists = append(lists, g)
		case !g.Clock.List.IsSmall():
			others = append(others, g)
		}
	}
	return lists, others
}
