package group

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
)

// sharingNetwork has 20,000 hosts. Those from 1,000 on have three random links each.
type sharingNetwork struct {
	rng      *rand.Rand
	src, dst []uint32
	bulk     []graph.Vertex
}

const sharingHosts = 20_000

func vertices(first, n graph.Vertex) (hosts []graph.Vertex) {
	for i := range n {
		hosts = append(hosts, first+i)
	}
	return hosts
}

func newSharingNetwork() *sharingNetwork {
	n := &sharingNetwork{rng: rand.New(rand.NewPCG(1, 2))}
	others := vertices(1000, sharingHosts-1000)
	n.link(others, others, 3)
	return n
}

// link links each host with some of a pool, in both directions.
func (n *sharingNetwork) link(hosts, pool []graph.Vertex, each int) {
	for _, x := range hosts {
		for range each {
			y := pool[n.rng.IntN(len(pool))]
			n.src = append(n.src, uint32(x), uint32(y))
			n.dst = append(n.dst, uint32(y), uint32(x))
		}
	}
}

// addSwarm links hosts that make transfers with each other.
func (n *sharingNetwork) addSwarm(hosts []graph.Vertex, each int) {
	n.link(hosts, hosts, each)
	n.bulk = append(n.bulk, hosts...)
}

func (n *sharingNetwork) whole(seeds []graph.Vertex) *whole {
	w := newWhole(Input{View: graph.FromLinks(sharingHosts, n.src, n.dst), Seeds: seeds, Workers: 1})
	w.setBulk(func(x graph.Vertex) bool { return slices.Contains(n.bulk, x) })
	return w
}

// apart returns the hosts of each group that a group of some hosts becomes.
func (n *sharingNetwork) apart(hosts []graph.Vertex) (parts [][]graph.Vertex) {
	w := n.whole(nil)
	s := newScanner(w.network, w.chance, 1, 0)
	s.ties = make([]ties, s.len())
	var places []graph.Vertex
	for place, x := range w.at {
		if slices.Contains(hosts, x) {
			places = append(places, graph.Vertex(place))
		}
	}
	for _, part := range s.apartFromSwarms(s.weigh(s.network, places)) {
		parts = append(parts, of(w.at, part.Hosts))
	}
	return parts
}

// The users of a swarm that make no transfer are linked with the botnet only through its sharers.
func TestLightUsersStayWithSwarm(t *testing.T) {
	n := newSharingNetwork()
	bots, sharers, light := vertices(0, 200), vertices(200, 30), vertices(230, 12)
	n.link(bots, bots, 10)
	n.addSwarm(append(vertices(0, 1), sharers...), 8)
	n.link(light, light, 2)
	n.link(light, sharers, 8)
	got := n.apart(slices.Concat(bots, sharers, light))
	if want := [][]graph.Vertex{bots, slices.Concat(sharers, light)}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got the groups %v, want %v", got, want)
	}
}

// File sharers join a group by their small links, unless they would have most of its links.
func TestSharersJoinAsMinority(t *testing.T) {
	f := func(sharers, want graph.Vertex) {
		t.Helper()
		n := newSharingNetwork()
		members := vertices(0, 50)
		n.link(vertices(0, 50+sharers), members, 16)
		n.addSwarm(vertices(50, sharers), 2)
		if got := n.apart(members); len(got) != 1 || !slices.Equal(got[0], vertices(0, want)) {
			t.Errorf("%d sharers: got the groups %v, want one of the first %d hosts", sharers, got, want)
		}
	}
	f(10, 60)
	f(100, 50)
}

// The group around listed hosts leaves out the swarm that some of its bots are in.
func TestSeededApartFromSwarm(t *testing.T) {
	n := newSharingNetwork()
	bots := vertices(0, 200)
	n.link(bots, bots, 10)
	n.addSwarm(vertices(170, 60), 12)
	w := n.whole(vertices(0, 10))
	var got [][]graph.Vertex
	for _, g := range (seeded{}).find(peel(w, w.worlds()[0])) {
		got = append(got, of(w.at, g.Hosts))
	}
	if len(got) != 1 || !slices.Equal(got[0], bots) {
		t.Errorf("got the groups %v, want one of the first %d hosts", got, len(bots))
	}
}
