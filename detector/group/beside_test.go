package group

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
)

// lab is a small network in which botnets have most of the links outside the web.
type lab struct {
	town
	layers  map[[2]int]graph.Layer // of the links that are not in the layer Open, the lower host first
	botnets []span
}

// span is a run of hosts.
type span struct{ first, size int }

func newLab(seed uint64) *lab {
	return &lab{town: town{rng: rand.New(rand.NewPCG(seed, 3))}, layers: map[[2]int]graph.Layer{}}
}

// newHosts adds hosts without links.
func (n *lab) newHosts(size int) span {
	n.hosts += size
	return span{n.hosts - size, size}
}

func (n *lab) pick(s span) int { return s.first + n.rng.IntN(s.size) }

// use adds links in a layer from random clients to new servers, of which the first are popular.
func (n *lab) use(layer graph.Layer, clients span, servers, links int) {
	first := n.newHosts(servers).first
	for range links {
		client := n.pick(clients)
		server := first + int(float64(servers)*math.Pow(n.rng.Float64(), 3))
		n.talk(client, server)
		n.layers[[2]int{client, server}] = layer
	}
}

// mesh adds a botnet in which each bot calls so many others.
func (n *lab) mesh(bots, calls int) span {
	s := n.newHosts(bots)
	for x := range bots {
		for _, y := range n.rng.Perm(bots)[:calls] {
			if x != y {
				n.talk(s.first+x, s.first+y)
			}
		}
	}
	n.botnets = append(n.botnets, s)
	return s
}

// find returns the groups of the lab.
func (n *lab) find() []Group {
	v := graph.FromLinks(n.hosts, n.src, n.dst)
	for x := range v.Len() {
		row := v.Of(graph.Vertex(x))
		for i, p := range row {
			y := int(p.Vertex())
			row[i] = p.InLayer(n.layers[[2]int{min(x, y), max(x, y)}])
		}
	}
	return Find(Input{View: v}).Groups
}

// checkFound checks that each botnet is a group of its own, and that there is no other group.
func (n *lab) checkFound(t *testing.T) []Group {
	t.Helper()
	groups := n.find()
	for _, s := range n.botnets {
		isBotnet := func(g Group) bool { return within(g, s.first, s.size) == s.size && len(g.Hosts) == s.size }
		if !slices.ContainsFunc(groups, isBotnet) {
			t.Errorf("the botnet of %d hosts from %d on is no group", s.size, s.first)
		}
	}
	if len(groups) != len(n.botnets) {
		t.Errorf("got %d groups, want %d", len(groups), len(n.botnets))
	}
	return groups
}

// browsingLab returns a lab in which 400 clients visit the web, and these clients.
func browsingLab() (*lab, span) {
	n := newLab(1)
	clients := n.newHosts(400)
	n.use(graph.Web, clients, 300, 3000)
	return n, clients
}

// Botnets do not explain each other, whatever their sizes and the other links on high ports.
func TestBotnetsSideBySide(t *testing.T) {
	sizes := [][]int{{60}, {60, 20}, {60, 40}, {60, 60}, {60, 40, 30}, {30, 30, 30, 30, 30}, {500, 500}, {400, 12, 200, 60}}
	otherLinks := []int{0, 100, 300, 1000, 3000, 10_000}
	if testing.Short() {
		sizes = sizes[2:5]
		otherLinks = otherLinks[:2]
	}
	for _, botnets := range sizes {
		for _, others := range otherLinks {
			t.Run(fmt.Sprintf("%v bots, %d other links", botnets, others), func(t *testing.T) {
				n, clients := browsingLab()
				for _, bots := range botnets {
					n.mesh(bots, 6)
				}
				strangers := n.newHosts(2 * others)
				for range others {
					n.talk(n.pick(clients), n.pick(strangers))
				}
				n.checkFound(t)
			})
		}
	}
}

// Other botnets do not lower a botnet's gain to a fraction.
func TestGainBesideOtherBotnets(t *testing.T) {
	n, _ := browsingLab()
	first := n.mesh(40, 8)
	alone := n.checkFound(t)[0].Gain
	n.mesh(60, 8)
	n.mesh(30, 8)
	for _, g := range n.checkFound(t) {
		if within(g, first.first, first.size) > 0 && g.Gain < .8*alone {
			t.Errorf("got a gain of %.0f beside two botnets, want about the %.0f of the botnet alone", g.Gain, alone)
		}
	}
}

// A botnet with all links of the layer Open is found when its bots browse as everybody does, so that
// only the search of that layer sets them apart.
func TestOnlyBotsUseHighPorts(t *testing.T) {
	for botnets := 1; botnets <= 2; botnets++ {
		t.Run(fmt.Sprint(botnets, " botnets"), func(t *testing.T) {
			n := newLab(1)
			for range botnets {
				n.mesh(60, 3)
			}
			n.newHosts(400)
			n.use(graph.Web, span{0, n.hosts}, 5000, 30*n.hosts)
			n.checkFound(t)
		})
	}
}

// A large botnet without a link to the other hosts is no network of its own, as IPv6 is.
func TestBotnetIsNoWorld(t *testing.T) {
	n := newLab(1)
	n.use(graph.Web, n.newHosts(2*leastWorld), 500, 20_000)
	n.mesh(leastWorld+100, 4)
	n.mesh(leastWorld+200, 4)
	n.checkFound(t)
}

// Some subscribers and their servers on high ports are no group, although nobody else uses such ports.
func TestServersOnHighPorts(t *testing.T) {
	n := newLab(1)
	subscribers := n.newHosts(800)
	n.use(graph.Web, subscribers, 5000, 30*subscribers.size)
	n.use(graph.Open, span{0, 200}, 300, 1000)
	n.checkFound(t)
}
