package epoch

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
)

// infected is a background with an overlay in it.
type infected struct {
	view *graph.View
	bots []graph.Vertex // ascending
}

// draw returns n hosts that visit servers of Zipf-like popularity (and some
// hosts at random), with scanners, and an overlay on a share of them.
func draw(t *testing.T, family botnet.Family, n int, share float64, seed uint64) infected {
	t.Helper()
	rng := rand.New(rand.NewPCG(seed, 42))
	var src, dst []uint32
	link := func(a, b int, reply float64) {
		src, dst = append(src, uint32(a)), append(dst, uint32(b))
		if rng.Float64() < reply {
			src, dst = append(src, uint32(b)), append(dst, uint32(a))
		}
	}
	order := rng.Perm(n)
	clients, servers := order[:n/8], order[n/8:n/4]
	for _, c := range clients {
		visits := min(2000, int(3*math.Pow(rng.Float64(), -1/1.2)))
		for range visits {
			to := order[rng.IntN(n)]
			if rng.Float64() > 0.15 {
				to = servers[int(math.Pow(float64(len(servers)), rng.Float64()))-1]
			}
			link(c, to, 0.9)
		}
	}
	for range 5 {
		scanner := order[rng.IntN(n)]
		for range n / 20 {
			link(scanner, order[rng.IntN(n)], 0.1)
		}
	}
	for _, h := range order {
		link(h, clients[rng.IntN(len(clients))], 0.9)
	}
	net := infected{}
	for _, b := range rng.Perm(n)[:int(share*float64(n))] {
		net.bots = append(net.bots, graph.Vertex(b))
	}
	o, err := botnet.Build(family, len(net.bots), rng)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range o.Links {
		link(int(net.bots[l.From]), int(net.bots[l.To]), 0.9)
	}
	slices.Sort(net.bots)
	net.view = graph.FromLinks(n, src, dst)
	return net
}

// judge computes the network's epoch.
func (n infected) judge(t *testing.T, seeds []graph.Vertex) *Epoch {
	t.Helper()
	e, err := Compute(Window{View: n.view, Seeds: seeds}, DefaultConfig(), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// best returns the share of the bots that the cluster with most of them has, and the
// share of other hosts in that cluster.
func (n infected) best(e *Epoch) (found, others float64) {
	for _, g := range e.Groups {
		bots := 0
		for _, x := range e.Vertices(&g) {
			if _, bot := slices.BinarySearch(n.bots, x); bot {
				bots++
			}
		}
		if share := float64(bots) / float64(len(n.bots)); share > found {
			found, others = share, 1-float64(bots)/float64(len(g.Members))
		}
	}
	return found, others
}

// A botnet is one cluster without any seed, also with two links a bot. A bot that is
// a very busy client besides may be missing.
func TestFindsOverlaysWithoutSeeds(t *testing.T) {
	f := func(family botnet.Family, seed uint64, least float64) {
		t.Helper()
		net := draw(t, family, 20_000, 0.01, seed)
		found, others := net.best(net.judge(t, nil))
		t.Logf("%s seed %d: found %.3f, %.3f others", family, seed, found, others)
		if found < least || others > 0.02 {
			t.Errorf("%s seed %d: the cluster has %.3f of the bots and %.3f others, want ≥ %v and ≤ 0.02", family, seed, found, others, least)
		}
	}
	for seed := range uint64(peer.Size(5, 1)) {
		f(botnet.Kademlia, seed, 0.98)
	}
	f(botnet.Kademlia20, 0, 0.99)
	f(botnet.KoordeLogN, 0, 0.99)
	f(botnet.Chord, 0, 0.95)
	f(botnet.Koorde, 0, 0.8)
}

// Seeds take nothing away, and are suspects themselves, the lonely ones too.
func TestSeeds(t *testing.T) {
	for _, family := range []botnet.Family{botnet.Kademlia, botnet.Chord, botnet.Koorde}[:peer.Size(3, 1)] {
		net := draw(t, family, 20_000, 0.01, 3)
		rng := rand.New(rand.NewPCG(9, 9))
		var seeds []graph.Vertex
		for _, i := range rng.Perm(len(net.bots))[:20] {
			seeds = append(seeds, net.bots[i])
		}
		slices.Sort(seeds)
		without, _ := net.best(net.judge(t, nil))
		e := net.judge(t, seeds)
		with, others := net.best(e)
		t.Logf("%s: found %.3f without seeds, %.3f with 20, %.3f others", family, without, with, others)
		if with < without || others > 0.02 {
			t.Errorf("%s: found %.3f without seeds, %.3f with 20, and %.3f others", family, without, with, others)
		}
		for _, x := range seeds {
			if i, ok := e.Place(x); !ok || !e.Suspects[i].Seed || e.Suspects[i].Evidence[0] != "is a feed match" {
				t.Errorf("%s: seed %d is no suspect with that evidence", family, x)
			}
		}
	}
}
