package group

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
)

// At the edge of a network bots share peers outside, but few have a link with each other. The
// servers that everybody visits do not hide them.
func TestBotsAtTheEdge(t *testing.T) {
	const subscribers, servers, inside, outside = 500, 2300, 32, 2000
	for _, family := range []botnet.Family{botnet.Kademlia, botnet.KademliaOld, botnet.KademliaNear} {
		for seed := range uint64(peer.Size(3, 1)) {
			n := newTown(t, subscribers, servers, seed)
			for x := range subscribers {
				for range 40 {
					n.talk(x, subscribers+n.rng.IntN(servers))
				}
			}
			web := graph.Vertex(n.hosts)
			for x := range subscribers { // of whom nobody else knows
				for range 60 {
					n.talk(x, n.hosts)
					n.hosts++
				}
			}
			n.infectEdge(family, inside, outside)
			v := graph.FromLinks(n.hosts, n.src, n.dst)
			for x := range web { // but a twelfth of the links: games, calls and the like
				for i, p := range v.Of(x) {
					if p.Vertex() < web && (x+p.Vertex())%12 > 0 {
						v.Of(x)[i] = p.InLayer(graph.Web)
					}
				}
			}
			groups := Find(Input{View: v}).Groups
			if len(groups) != 1 || within(groups[0], 0, inside) < inside*9/10 || within(groups[0], inside, int(web)-inside) > 3 {
				t.Errorf("%s, seed %d: got %d groups, want one with nearly all of %d bots", family, seed, len(groups), inside)
			}
		}
	}
}

// infectEdge makes the first hosts bots of a botnet that has more outside, new hosts. Links
// between these are not seen.
func (n *town) infectEdge(f botnet.Family, inside, outside int) {
	n.t.Helper()
	o, err := botnet.Build(f, inside+outside, n.rng)
	if err != nil {
		n.t.Fatal(err)
	}
	hosts := n.rng.Perm(inside + outside)
	for i, x := range hosts {
		if x >= inside {
			hosts[i] = n.hosts + x - inside
		}
	}
	for _, l := range o.Links {
		if a, b := hosts[l.From], hosts[l.To]; min(a, b) < inside {
			n.talk(a, b)
		}
	}
	n.hosts += outside
}

// At the edge the customers of a swarm know outside peers only. Neither side is in the botnet's
// group, although some bots are in the swarm.
func TestSwarmAtTheEdge(t *testing.T) {
	const subscribers, servers, inside, outside, shared = 2000, 2000, 60, 1000, 6
	for seed := range uint64(peer.Size(20, 3)) {
		n := newTown(t, subscribers, servers, seed)
		n.infectEdge(botnet.Kademlia, inside, outside)
		customers, peers := 8+int(seed), 60+2*int(seed)
		for x := range customers {
			for range 40 {
				n.talk(inside-1+x, n.hosts-shared+n.rng.IntN(peers))
			}
		}
		n.hosts += peers
		groups := n.groups()
		i := slices.IndexFunc(groups, func(g Group) bool { return within(g, 0, inside) >= inside*9/10 })
		if i < 0 {
			t.Fatalf("seed %d: none of %d groups is the botnet", seed, len(groups))
		}
		if c, p := within(groups[i], inside, subscribers-inside), within(groups[i], n.hosts-peers, peers); c+p > 0 {
			t.Errorf("seed %d: the botnet has %d customers and %d outside peers of the swarm, want none", seed, c, p)
		}
	}
}
