package epoch

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// The first hosts of each part of a network with a botnet and a swarm. The bots among the customers begin at 0.
const (
	firstSharer    = 200
	firstLightUser = 300
	outsideBots    = 30_000
	swarmPeers     = 40_000
	idlePeers      = 50_000
)

// hostRange returns so many hosts from the first one on.
func hostRange(first, n int) (hosts []int) {
	for i := range n {
		hosts = append(hosts, first+i)
	}
	return hosts
}

// swarmEdge is an edge whose customers browse, and run P2P programs in which each peer has a port of its own.
type swarmEdge struct{ *edge }

func newSwarmEdge(seed uint64) swarmEdge {
	n := swarmEdge{&edge{rng: rand.New(rand.NewPCG(seed, 75))}}
	n.addVisits()
	return n
}

// A linkUse changes a contact, which is a short exchange before.
type linkUse func(*flow.Contact)

func message(*flow.Contact)         {}
func largeTransfer(c *flow.Contact) { c.In.Packets, c.In.Bytes = 4000, 5_600_000 }
func smallTransfer(c *flow.Contact) { c.In.Packets, c.In.Bytes = 200, 280_000 }
func noAnswer(c *flow.Contact)      { c.Bits, c.In = flow.BitOut, flow.Counters{} }
func uncounted(c *flow.Contact)     { c.Out, c.In = flow.Counters{Flows: 1}, flow.Counters{Flows: 1} }

func (n swarmEdge) connect(from, to int) *flow.Contact {
	return n.call(from, to, n.anyTime(), 17, uint16(10_000+to%20_000))
}

// addPeers links each host with some of a pool. Either of the two connects.
func (n swarmEdge) addPeers(hosts, pool []int, each int) {
	for _, x := range hosts {
		for _, i := range n.rng.Perm(len(pool))[:each] {
			if n.rng.IntN(2) == 0 {
				n.connect(x, pool[i])
			} else {
				n.connect(pool[i], x)
			}
		}
	}
}

// addBotnet links so many customers with each other and with outside bots, and returns them.
func (n swarmEdge) addBotnet(customers, outside int) []int {
	bots := hostRange(0, customers)
	n.addPeers(bots, slices.Concat(bots, hostRange(outsideBots, outside)), 24)
	return bots
}

// addSwarm lets each host connect to some peers of a swarm. One link in five is of the rare use.
func (n swarmEdge) addSwarm(hosts []int, peers, each int, usual, rare linkUse) {
	for _, x := range hosts {
		for i, peer := range n.rng.Perm(peers)[:each] {
			use := usual
			if i%5 == 0 {
				use = rare
			}
			use(n.connect(x, swarmPeers+peer))
		}
	}
}

// judge returns the epoch of a single node, after comparing it with those of a ring of three.
func (n swarmEdge) judge(t *testing.T) *Epoch {
	t.Helper()
	compute := func(owned flow.ShardSet, r Ring) *Epoch { return n.epoch(allPrefixes, storeOf(owned), r) }
	alone := compute(flow.AllShards(), Ring{})
	sameAsAlone(t, inRing(atRandom(n.rng, 3), compute), alone)
	return alone
}

// wantInfected compares the infected list with some customers, ascending.
func wantInfected(t *testing.T, e *Epoch, want []int) {
	t.Helper()
	lists := score.Compute(e, nil)
	got := slices.DeleteFunc(hostRange(0, customerHosts), func(x int) bool {
		entry := lists.Of(clockHost(x).Pseudonym)
		return entry.List() != score.Infected
	})
	if !slices.Equal(got, want) {
		t.Errorf("got the infected customers %v, want %v", got, want)
	}
}

func hasMember(g *result.Group, x int) bool {
	return slices.ContainsFunc(g.Members, func(m result.Member) bool { return m.Host == clockHost(x) })
}

// overlayOf returns the customers of the first overlay that has a host.
func overlayOf(e *Epoch, x int) []int {
	for _, g := range e.Groups {
		if g.Kind == group.Overlay && hasMember(&g, x) {
			return slices.DeleteFunc(hostRange(0, customerHosts), func(y int) bool { return !hasMember(&g, y) })
		}
	}
	return nil
}

// A bot whose owner shares files does not tie the swarm to the botnet.
func TestSwarmStaysApart(t *testing.T) {
	sharers := hostRange(firstSharer, 4)
	f := func(name string, customers, outside int, addSwarm func(n swarmEdge)) {
		t.Run(name, func(t *testing.T) {
			n := newSwarmEdge(1)
			bots := n.addBotnet(customers, outside)
			addSwarm(n)
			e := n.judge(t)
			wantInfected(t, e, bots)
			if got := overlayOf(e, 1); !slices.Equal(got, bots) {
				t.Errorf("got a botnet of the customers %v, want %v", got, bots)
			}
		})
	}
	withBot := append(hostRange(0, 1), sharers...)
	f("a small swarm", 60, 500, func(n swarmEdge) { n.addSwarm(withBot, 30, 25, largeTransfer, noAnswer) })
	f("a tenth of the hosts", 40, 300, func(n swarmEdge) { n.addSwarm(withBot, 40, 30, largeTransfer, noAnswer) })
	f("a bot that mostly shares", 40, 300, func(n swarmEdge) {
		n.addSwarm(append(hostRange(0, 1), hostRange(firstSharer, 20)...), 400, 200, largeTransfer, message)
	})
	f("peers and customers without a transfer", 60, 500, func(n swarmEdge) {
		n.addSwarm(withBot, 30, 14, largeTransfer, message)
		n.addPeers(slices.Concat(withBot, hostRange(firstLightUser, 2)), hostRange(idlePeers, 12), 6)
	})
}

// A file sharer joins a botnet only if its small links look like a member's.
func TestSharerBesideBotnet(t *testing.T) {
	f := func(name string, addLinks func(n swarmEdge)) {
		t.Run(name, func(t *testing.T) {
			n := newSwarmEdge(4)
			bots := n.addBotnet(60, 200)
			n.addSwarm(slices.Concat(bots[:8], hostRange(firstSharer, 20)), 400, 200, largeTransfer, largeTransfer)
			addLinks(n)
			if got := overlayOf(n.judge(t), 10); !slices.Equal(got, bots) {
				t.Errorf("got a botnet of the customers %v, want %v", got, bots)
			}
		})
	}
	connect := func(n swarmEdge, peers []int) {
		for _, peer := range peers {
			n.connect(firstSharer, peer)
		}
	}
	f("meets bots that share files", func(n swarmEdge) { connect(n, hostRange(0, 8)) })
	f("has few links with bots", func(n swarmEdge) { connect(n, hostRange(outsideBots, 2)) })
	f("has more links elsewhere", func(n swarmEdge) {
		connect(n, hostRange(outsideBots, 8))
		n.addPeers(hostRange(firstSharer, 20), hostRange(idlePeers, 40), 30)
	})
	f("asks bots for the time", func(n swarmEdge) {
		for _, bot := range hostRange(outsideBots, 8) {
			n.call(firstSharer, bot, n.anyTime(), 17, 123)
		}
	})
	f("serves the web to bots that serve it too", func(n swarmEdge) {
		for _, bot := range hostRange(20, 10) {
			n.call(idlePeers+bot, bot, n.anyTime(), 6, 443)
			n.call(bot, firstSharer, n.anyTime(), 6, 443)
		}
	})
	f("never answers the bots", func(n swarmEdge) {
		for _, bot := range hostRange(20, 10) {
			noAnswer(n.connect(bot, firstSharer))
		}
	})
}

// Where a swarm stays in the group of a botnet, its links convict nobody.
func TestConvictionNeedsOwnLinks(t *testing.T) {
	sharers := hostRange(firstSharer, 4)
	f := func(name string, sharingBots, peers, each int, usual, rare linkUse) {
		t.Run(name, func(t *testing.T) {
			n := newSwarmEdge(2)
			bots := n.addBotnet(60, 500)
			for i, x := range hostRange(firstLightUser, 100) { // so that transfers are usual
				largeTransfer(n.connect(x, idlePeers+i))
			}
			n.addSwarm(slices.Concat(bots[:sharingBots], sharers), peers, each, usual, rare)
			e := n.judge(t)
			if got := overlayOf(e, 1); !slices.Contains(got, firstSharer) {
				t.Fatalf("got a botnet of the customers %v, want a file sharer in it", got)
			}
			wantInfected(t, e, bots)
		})
	}
	f("most bots share files", 36, 14, 12, largeTransfer, message)
	f("transfers below 1 MB", 1, 30, 25, smallTransfer, smallTransfer)
	f("failed connections", 1, 30, 25, smallTransfer, noAnswer)
	f("no counters", 1, 30, 25, uncounted, uncounted)
}

// The small links of a program are no botnet if most of its users make transfers, although with other peers.
func TestControlTrafficOfSwarm(t *testing.T) {
	n := newSwarmEdge(3)
	users := hostRange(firstSharer, 100)
	n.addPeers(users, hostRange(idlePeers, 500), 50)
	n.addSwarm(users[:52], 60, 4, largeTransfer, largeTransfer)
	wantInfected(t, n.judge(t), nil)
}
