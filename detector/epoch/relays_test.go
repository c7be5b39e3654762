package epoch

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

func scatteredPort(i int) uint16 { return uint16(10_000 + 151*i) }
func narrowPort(i int) uint16    { return uint16(40_001 + i%33) }
func rangedPort(i int) uint16    { return uint16(7200 + 20_000*(i%3) + i%20) }
func fixedPort(i int) uint16     { return []uint16{16_464, 16_465, 16_470, 16_471}[i%4] }
func singlePort(int) uint16      { return 7871 }

func dropReply(c *flow.Contact) {
	c.Bits = flow.BitOut
	c.In = flow.Counters{}
}

// udpProgram runs at the first customers. Each asks some of the program's outside hosts in every round.
type udpProgram struct {
	users, hosts, each int
	port               func(host int) uint16
	dead               int     // of the hosts
	seconds            float64 // of a round, 0 for a single one
}

func (p udpProgram) play(n *edge, firstHost int) {
	for user := range p.users {
		for _, host := range n.rng.Perm(p.hosts)[:p.each] {
			for at := 600 * n.rng.Float64(); at < 300*edgeSlices; at += p.seconds * (1 + .04*n.rng.NormFloat64()) {
				c := n.call(user, firstHost+host, at, finding.UDP, p.port(host))
				if host < p.dead {
					dropReply(c)
				}
				if p.seconds == 0 {
					break
				}
			}
		}
	}
}

func edgeWith(programs ...udpProgram) *edge {
	n := &edge{rng: rand.New(rand.NewPCG(1, 1))}
	n.addVisits()
	for i, p := range programs {
		p.play(n, listServers+1000*i)
	}
	return n
}

// alertingKinds returns the kind of each group that raises an alert.
func alertingKinds(e *Epoch) (kinds []string) {
	for i, g := range e.Groups {
		if summary := e.Group(i + 1).Summary; summary.Alarm().Surer(finding.Unclear) {
			kinds = append(kinds, g.Kind)
		}
	}
	return kinds
}

func TestRelaysOfOneUser(t *testing.T) {
	f := func(name string, want bool, programs ...udpProgram) {
		t.Helper()
		got := alertingKinds(edgeWith(programs...).epoch(allPrefixes, storeOf(flow.AllShards()), Ring{}))
		if slices.Contains(got, "fan") != want {
			t.Errorf("%s: got alerts for %q, want one for a fan: %t", name, got, want)
		}
	}
	list := func(hosts, dead int, port func(int) uint16, seconds float64) udpProgram {
		return udpProgram{users: 1, hosts: hosts, each: hosts, port: port, dead: dead, seconds: seconds}
	}
	f("Skype", false, list(14, 0, narrowPort, 2500))
	f("three ranges, a third down", false, list(30, 10, rangedPort, 2500))
	f("scattered, 3 of 14 down", false, list(14, 3, scatteredPort, 2500))
	f("scattered, 6 of 60 down", false, list(60, 6, scatteredPort, 2500))
	f("scattered, beside a dead service", false, list(30, 0, scatteredPort, 2500), list(10, 10, singlePort, 1300))

	bot := list(24, 12, scatteredPort, 1900)
	f("a bot", true, bot)
	f("a bot on neighbouring ports", true, list(30, 20, narrowPort, 1900))
	f("a bot that retries dead peers less often", true, list(30, 0, scatteredPort, 1300), list(8, 8, scatteredPort, 2800))
	f("a bot and relays at another pace", true, bot, list(60, 0, fixedPort, 1300))
	f("a bot and relays at its pace", true, bot, list(40, 0, rangedPort, 1900))
	f("a bot and scattered relays at its pace", true, bot, list(80, 0, scatteredPort, 1900))
}

func TestRelaysOfManyUsers(t *testing.T) {
	f := func(name string, want bool, programs ...udpProgram) {
		t.Helper()
		n := edgeWith(programs...)
		compute := func(owned flow.ShardSet, r Ring) *Epoch { return n.epoch(allPrefixes, storeOf(owned), r) }
		alone := compute(flow.AllShards(), Ring{})
		if got := alertingKinds(alone); slices.Contains(got, group.Overlay) != want {
			t.Errorf("%s: got alerts for %q, want one for an overlay: %t", name, got, want)
		}
		sameAsAlone(t, inRing(atRandom(n.rng, 3), compute), alone)
	}
	pool := func(port func(int) uint16, dead int) udpProgram {
		return udpProgram{users: 40, hosts: 200, each: 40, port: port, dead: dead}
	}
	f("three ranges, a quarter down", false, pool(rangedPort, 50))
	f("scattered, a few down", false, pool(scatteredPort, 10))
	f("four ports, a few down", false, pool(fixedPort, 10))

	f("bots on one port", true, pool(singlePort, 0))
	f("bots on four neighbouring ports", true, pool(fixedPort, 50))
	f("bots with short lists", true, udpProgram{users: 50, hosts: 100, each: 20, port: scatteredPort, dead: 25})
	fewBots := udpProgram{users: 8, hosts: 80, each: 36, port: scatteredPort, dead: 30}
	f("a few bots among the users of relays", true, pool(narrowPort, 0), fewBots)
}
