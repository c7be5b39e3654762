package group

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
)

// town is a network drawn link by link.
type town struct {
	t        *testing.T
	rng      *rand.Rand
	hosts    int
	src, dst []uint32
}

// newTown returns subscribers, the first hosts, who visit popular servers, the last.
func newTown(t *testing.T, subscribers, servers int, seed uint64) *town {
	n := &town{t: t, rng: rand.New(rand.NewPCG(seed, 2)), hosts: subscribers + servers}
	for x := range subscribers {
		for range 5 + n.rng.IntN(20) {
			n.talk(x, subscribers+int(math.Pow(float64(servers), n.rng.Float64()))-1)
		}
	}
	return n
}

// call is a flow without an answer.
func (n *town) call(a, b int) { n.src, n.dst = append(n.src, uint32(a)), append(n.dst, uint32(b)) }

func (n *town) talk(a, b int) {
	n.call(a, b)
	n.call(b, a)
}

// infect makes size hosts from first on bots.
func (n *town) infect(f botnet.Family, first, size int) {
	n.t.Helper()
	o, err := botnet.Build(f, size, n.rng)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, l := range o.Links {
		n.talk(first+int(l.From), first+int(l.To))
	}
}

func (n *town) groups() []Group {
	return Find(Input{View: graph.FromLinks(n.hosts, n.src, n.dst)}).Groups
}

// within counts the hosts of a group from first on, size of them.
func within(g Group, first, size int) (n int) {
	for _, x := range g.Hosts {
		if first <= int(x) && int(x) < first+size {
			n++
		}
	}
	return n
}

// A botnet, a swarm and the servers that everybody visits are no one thing.
func TestThingsStayApart(t *testing.T) {
	for seed := range uint64(5) {
		n := newTown(t, 5000, 300, seed)
		const swarm, bots = 1000, 2000
		for x := range 200 {
			for range 15 {
				n.talk(swarm+x, swarm+n.rng.IntN(200))
			}
		}
		n.infect(botnet.Kademlia, bots, 50)
		alone := 0
		for _, g := range n.groups() {
			s, b := within(g, swarm, 200), within(g, bots, 50)
			t.Logf("seed %d: %d hosts, %d of the swarm, %d bots, gain %.0f", seed, len(g.Hosts), s, b, g.Gain)
			if s > 190 && len(g.Hosts) < 210 || b > 47 && len(g.Hosts) < 53 {
				alone++
			}
		}
		if alone != 2 {
			t.Errorf("seed %d: %d of swarm and botnet are a group of their own, want both", seed, alone)
		}
	}
}

// Whoever bots send flows to without an answer, or in whose name, is no bot.
func TestVictimsAreNoMembers(t *testing.T) {
	const bots, victims = 40, 100
	for seed := range uint64(peer.Size(5, 1)) {
		n := newTown(t, 20_000, 1000, seed)
		n.infect(botnet.Chord, 1000, bots)
		for b := range bots {
			for v := range victims {
				n.call(1000+b, 3000+v)
			}
		}
		found, hit := 0, 0
		for _, g := range n.groups() {
			found, hit = max(found, within(g, 1000, bots)), hit+within(g, 3000, victims)
		}
		t.Logf("seed %d: %d bots, %d victims in groups", seed, found, hit)
		if found < bots*9/10 || hit > 3 {
			t.Errorf("seed %d: %d of %d bots are in a group, and %d victims; want 36 and at most 3", seed, found, bots, hit)
		}
	}
}

// Calls at random, which scanners and spammers make, hide no botnet.
func TestRandomCallsHideNoBotnet(t *testing.T) {
	for _, family := range []botnet.Family{botnet.Chord, botnet.Kademlia, botnet.KoordeLogN} {
		n := newTown(t, 20_000, 1000, 1)
		const bots = 200
		n.infect(family, 1000, bots)
		for b := range bots {
			for range 20 {
				n.call(1000+b, n.rng.IntN(n.hosts))
			}
		}
		groups := n.groups()
		if len(groups) == 0 || within(groups[0], 1000, bots) < bots*95/100 || len(groups[0].Hosts) > bots*105/100 {
			t.Errorf("%s: the first of %d groups is not the botnet: %+v", family, len(groups), groups)
		}
	}
}

// A few bots are a group of their own in a large network.
func TestSmallBotnet(t *testing.T) {
	n := newTown(t, 50_000, 3000, 1)
	const bots = 32
	n.infect(botnet.Chord, 1000, bots)
	groups := n.groups()
	if len(groups) != 1 || within(groups[0], 1000, bots) < 27 || len(groups[0].Hosts) > 35 {
		t.Errorf("got %+v, want one group of %d bots", groups, bots)
	}
}

// A botnet and a swarm stay apart also if some bots share files.
func TestSharedMembersTieNothing(t *testing.T) {
	for _, shared := range []int{10, 60} {
		n := newTown(t, 10_000, 600, uint64(shared))
		const swarm, size, bots = 1000, 400, 200
		first := swarm + size - shared
		for x := range size {
			for range 15 {
				n.talk(swarm+x, swarm+n.rng.IntN(size))
			}
		}
		n.infect(botnet.Kademlia, first, bots)
		groups := n.groups()
		if len(groups) != 2 || within(groups[0], first, bots) < 190 || len(groups[0].Hosts) > 210 || within(groups[1], swarm, size) < size-shared-10 {
			t.Errorf("%d hosts in both: got %d groups, want botnet and swarm", shared, len(groups))
		}
	}
}

// What remains of a core once its best part is a group is judged by itself. So it takes
// no botnet with it.
func TestRestOfCoreTakesNoBotnet(t *testing.T) {
	for seed := uint64(1); seed <= peer.Size[uint64](5, 1); seed++ {
		const hosts, dht, bots = 50_000, 1000, 2000
		_, background := draw(t, "isp", "", hosts, seed)
		n := &town{t: t, rng: rand.New(rand.NewPCG(seed, 2)), hosts: hosts}
		n.src, n.dst = background.Links()
		n.infect(botnet.Kademlia20, dht, 200)
		n.infect(botnet.KademliaOld, bots, 50)
		share, pure := 0, 0.
		for _, g := range n.groups() {
			if b := within(g, bots, 50); b > share {
				share, pure = b, float64(b)/float64(len(g.Hosts))
			}
		}
		t.Logf("seed %d: %d bots, %.2f pure", seed, share, pure)
		if share < 45 || pure < .9 {
			t.Errorf("seed %d: %d of 50 bots are in a group, %.2f pure; want 45 and 0.9", seed, share, pure)
		}
	}
}

// swarmBesideBotnet returns a town with a swarm of size hosts from swarm on. Its last two are the
// first of the bots.
func swarmBesideBotnet(t *testing.T, swarm, size, bots int, seed uint64) *town {
	n := newTown(t, 30_000, 600, seed)
	for x := range size {
		for range 40 {
			n.talk(swarm+x, swarm+n.rng.IntN(size))
		}
	}
	n.infect(botnet.Chord, swarm+size-2, bots)
	return n
}

// A small swarm is no part of a large botnet that two of its members are in.
func TestSmallSwarmBesideLargeBotnet(t *testing.T) {
	const swarm, size, bots = 1000, 40, 2000
	for seed := range uint64(peer.Size(3, 1)) {
		n := swarmBesideBotnet(t, swarm, size, bots, seed)
		groups := n.groups()
		if len(groups) == 0 || within(groups[0], swarm+size, bots-2) < bots*95/100 || within(groups[0], swarm, size-2) > 0 {
			t.Fatalf("seed %d: the first of %d groups is not the botnet without the swarm", seed, len(groups))
		}
	}
}

// A file sharer who knows one bot stays out of the botnet when its swarm is split off.
func TestOneLinkIsNoMember(t *testing.T) {
	const swarm, size, bots, casual = 1000, 40, 2000, 10
	for seed := range uint64(peer.Size(3, 1)) {
		n := swarmBesideBotnet(t, swarm, size, bots, seed)
		for range casual { // who know one bot of the swarm, and one other member
			n.talk(n.hosts, swarm+size-1)
			n.talk(n.hosts, swarm+n.rng.IntN(size-2))
			n.hosts++
		}
		v := graph.FromLinks(n.hosts, n.src, n.dst)
		for _, g := range Find(Input{View: v}).Groups {
			in := bitset.New[graph.Vertex](v.Len())
			for _, x := range g.Hosts {
				in.Add(x)
			}
			for _, x := range g.Hosts {
				if links := peersIn(in, v.Of(x)); links < 2 {
					t.Errorf("seed %d: host %d has %d links into its group of %d hosts, want 2 or more", seed, x, links, len(g.Hosts))
				}
			}
		}
	}
}
