package shared

import (
	"cmp"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/bipartite"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/chance"
	"github.com/flowhound/flowhound/internal/flow"
)

// group returns a candidate as a group of its customers and their peers, without its Hosts.
func (n *network) group(c *candidate) group.Group {
	peers, shared := n.peersOf(c, true)
	if !movesData(shared) { // the game server of two owners is no peer of their bots
		peers, shared = n.peersOf(c, false)
	}
	g := group.Group{Kind: Name, Gain: c.Gain, Shared: shared}
	for _, m := range c.Members {
		g.Members = append(g.Members, n.clients[m].Member)
	}
	for p := range peers {
		g.Members = append(g.Members, n.peers[p])
	}
	setMembers(&g)
	n.link(&g, c, peers)
	g.Expected = float64(g.Links) * min(1, c.Expected/max(1, c.Shared))
	if shared.Seeds, shared.Known = n.seedsOf(c, peers); shared.Seeds > 0 {
		n.setRanks(&g, c)
	}
	return g
}

// use is what one customer does with the peers of its group.
type use struct {
	partners  int
	all, bulk finding.Volume
}

// peersOf returns the peers that belong to a candidate, and its numbers. Those on its port do, too.
func (n *network) peersOf(c *candidate, withBulk bool) (map[int32]bool, *group.Shared) {
	members := map[int32]int{}
	n.eachLink(c, func(_ int, l *link) {
		if withBulk || !l.Bulk {
			members[l.Peer]++
		}
	})
	peers, uses := map[int32]bool{}, make([]use, len(c.Members))
	n.eachLink(c, func(place int, l *link) {
		users, u := members[l.Peer], &uses[place]
		if !n.graphs[c.layer].Belongs(l.Peer, users) && (users == 0 || !c.uses(l.Service)) {
			return
		}
		peers[l.Peer] = true
		u.partners++
		u.all = u.all.Plus(l.Volume)
		if l.Bulk {
			u.bulk = u.bulk.Plus(l.Volume)
		}
	})
	return peers, n.count(c, len(peers), uses)
}

// count returns the numbers of a candidate with so many peers.
func (n *network) count(c *candidate, peers int, uses []use) *group.Shared {
	s := &group.Shared{Customers: len(c.Members), Peers: peers, OnePort: c.uses(c.port), UsualMovers: float64(n.Movers) / float64(n.Customers)}
	s.Partial = n.areUnseen(c.Members)
	partners := make([]int, len(uses))
	for place, u := range uses {
		k := &n.clients[c.Members[place]]
		if k.Mover {
			s.Movers++
		}
		if isMostlyBulk := u.bulk.Exceeds(u.all, 0.5) == finding.AnswerYes; isMostlyBulk {
			s.Bulk++
		}
		if partners[place] = u.partners; c.uses(k.Port) {
			partners[place] += k.Untold
			s.Peers += k.Untold
		}
	}
	slices.Sort(partners)
	s.Partners = partners[len(partners)/2]
	return s
}

// eachLink calls f for the links of a candidate's members in its layer, with the member's place.
func (n *network) eachLink(c *candidate, f func(place int, l *link)) {
	for place, m := range c.Members {
		for i := range n.clients[m].Links {
			if l := &n.clients[m].Links[i]; l.layer() == c.layer {
				f(place, l)
			}
		}
	}
}

func placeOf(members []group.Member, h flow.Host) (int, bool) {
	return slices.BinarySearchFunc(members, h, func(m group.Member, h flow.Host) int { return m.Compare(h) })
}

// setMembers orders the members of a group, keeps each once, and counts the listed ones. A customer may be a
// peer of others.
func setMembers(g *group.Group) {
	slices.SortStableFunc(g.Members, compareMembers)
	g.Members = slices.CompactFunc(g.Members, func(a, b group.Member) bool { return a.Host == b.Host })
	for _, m := range g.Members {
		if m.Seed {
			g.Seeds++
		}
	}
}

// link sets the links of a group that has its members.
func (n *network) link(g *group.Group, c *candidate, peers map[int32]bool) {
	n.eachLink(c, func(place int, l *link) {
		if peers[l.Peer] {
			addPair(g, n.clients[c.Members[place]].Host, n.peers[l.Peer].Host, l.Service)
		}
	})
	setPairs(g)
}

// addPair adds the link between two members of a group.
func addPair(g *group.Group, client, peer flow.Host, s finding.Service) {
	a, _ := placeOf(g.Members, client)
	b, _ := placeOf(g.Members, peer)
	if a != b {
		g.Pairs = append(g.Pairs, group.Pair{Members: [2]uint32{uint32(min(a, b)), uint32(max(a, b))}, Proto: s.Proto, Port: s.Port})
	}
}

// setPairs orders and counts the pairs of a group, and keeps the first ones.
func setPairs(g *group.Group) {
	slices.SortStableFunc(g.Pairs, func(a, b group.Pair) int {
		return cmp.Or(cmp.Compare(a.Members[1], b.Members[1]), cmp.Compare(a.Members[0], b.Members[0]))
	})
	g.Links = len(g.Pairs)
	g.Pairs = slices.Clone(g.Pairs[:min(len(g.Pairs), group.MaxPairs)])
}

// setRanks gives the members of a group the ranks that they have in a candidate.
func (n *network) setRanks(g *group.Group, c *candidate) {
	if g.Ranks == nil {
		g.Ranks = make([]group.Rank, len(g.Members))
	}
	for i, m := range c.Members {
		if place, ok := placeOf(g.Members, n.clients[m].Host); ok && c.Ranks[i].Surprise > g.Ranks[place].Surprise {
			g.Ranks[place] = group.Rank(c.Ranks[i])
		}
	}
}

// known says what the seeds of each source are.
var known = [sources]string{
	listed: "customers listed in a threat feed", confirmed: "customers of a confirmed case", convicted: "customers with a finding of their own",
}

// seedsOf returns how many known bots a candidate has beyond chance, and what they are.
func (n *network) seedsOf(c *candidate, peers map[int32]bool) (seeds int, what string) {
	names, listedPeers := make(map[flow.Pseudonym]bool, len(peers)), 0
	for p := range peers {
		if names[n.peers[p].Pseudonym] = true; n.peers[p].Seed {
			listedPeers++
		}
	}
	if seeds, what = n.seedsAmong(c.Members, names); seeds > 0 {
		return seeds, what
	}
	// Feeds list households, so every P2P network has some listed peers.
	const oneIn = 100 // groups has so many by chance
	isBeyondChance := chance.Surprise(listedPeers, len(peers), n.listedShare) >= math.Log(oneIn)
	if listedPeers >= severalSeeds && finding.Infected(listedPeers, len(peers)) && isBeyondChance {
		return listedPeers, "peers in a threat feed"
	}
	return 0, ""
}

// seedsAmong returns the most known bots of one source among some clients that chance does not explain.
// A client does not count that was convicted for connecting to one of their peers: a wrong entry in a
// feed would else convict the users of a program twice over.
func (n *network) seedsAmong(members []int32, peers map[flow.Pseudonym]bool) (seeds int, what string) {
	all := n.reference(members)
	for x := range sources {
		found := 0
		for _, c := range members {
			if k := &n.clients[c]; k.Sources.has(x) && (x != convicted || !peers[k.Via]) {
				found++
			}
		}
		share := float64(len(members)) / float64(all.Customers)
		if found > seeds && found >= leastSeeds && chance.Bound(found, all.Seeds[x], share) >= bipartite.Bar {
			seeds, what = found, known[x]
		}
	}
	return seeds, what
}
