package group

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// testHosts is the size of the networks that power is tested on: a tenth of
// BotCloud's accuracy subset.
const testHosts = 30_000

// draw returns a network of the test bench with 1 % bots, none without a family.
func draw(t testing.TB, background string, family botnet.Family, hosts int, seed uint64) (*graph.View, *traffic.Network) {
	t.Helper()
	c, err := traffic.Background(background, hosts)
	if err != nil {
		t.Fatal(err)
	}
	if family != "" {
		c = c.Infect(family, 0.01)
	}
	n, err := traffic.Generate(c, seed)
	if err != nil {
		t.Fatal(err)
	}
	src, dst := n.Links()
	return graph.FromLinks(hosts, src, dst), n
}

// best returns the share of the bots in the group with most of them, the share of
// bots among its hosts, and its place in the list, from 1.
func best(groups []Group, bots []uint32) (share, pure float64, place int) {
	isBot := map[graph.Vertex]bool{}
	for _, b := range bots {
		isBot[graph.Vertex(b)] = true
	}
	most := 0
	for i, g := range groups {
		n := 0
		for _, x := range g.Hosts {
			if isBot[x] {
				n++
			}
		}
		if n > most {
			most, pure, place = n, float64(n)/float64(len(g.Hosts)), i+1
		}
	}
	return float64(most) / float64(len(bots)), pure, place
}

// Overlays of every family are one group of their own on every background.
func TestFindsOverlays(t *testing.T) {
	if testing.Short() {
		t.Skip("plants every topology")
	}
	for _, c := range []struct {
		family botnet.Family
		share  float64
		place  int
	}{
		{botnet.Chord, 0.97, 1}, {botnet.Kademlia, 0.97, 1}, {botnet.Kademlia20, 0.97, 1}, {botnet.KoordeLogN, 0.97, 1},
		{botnet.Koorde, 0.85, 10}, {botnet.DeBruijn, 0.85, 10},
	} {
		for i, background := range traffic.Names {
			if background == "flat" && c.place > 1 {
				continue // two links a bot are lost among so many
			}
			v, n := draw(t, background, c.family, testHosts, uint64(i))
			share, pure, place := best(Find(Input{View: v}).Groups, n.Bots)
			t.Logf("%s on %s: %.1f %% found, %.1f %% pure, place %d", c.family, background, 100*share, 100*pure, place)
			if share < c.share || pure < 0.95 || place > c.place {
				t.Errorf("%s on %s, seed %d: found %.3f of the bots, %.3f pure, place %d; want %.2f, 0.95, %d",
					c.family, background, i, share, pure, place, c.share, c.place)
			}
		}
	}
}

// Twenty known bots lead to the others where the graph alone does not.
func TestSeedsLeadToOthers(t *testing.T) {
	v, n := draw(t, "flat", botnet.Koorde, testHosts, 2)
	var seeds []graph.Vertex
	for i := range 20 {
		seeds = append(seeds, graph.Vertex(n.Bots[i*len(n.Bots)/20]))
	}
	without, _, _ := best(Find(Input{View: v}).Groups, n.Bots)
	with, pure, _ := best(Find(Input{View: v, Seeds: seeds}).Groups, n.Bots)
	t.Logf("%.3f of the bots found without seeds, %.3f with 20, %.3f pure", without, with, pure)
	if with < 0.7 || with < without || pure < 0.85 {
		t.Errorf("found %.3f of the bots without seeds, %.3f with 20, %.3f pure; want 0.7 and 0.85 pure", without, with, pure)
	}
}

// shuffled returns a random graph with the degrees of a view, but for loops and
// doubles (configuration model).
func shuffled(v *graph.View, seed uint64) *graph.View {
	var ends []uint32
	for x := range graph.Vertex(v.Len()) {
		for range v.Of(x) {
			ends = append(ends, uint32(x))
		}
	}
	rng := rand.New(rand.NewPCG(seed, 1))
	rng.Shuffle(len(ends), func(i, j int) { ends[i], ends[j] = ends[j], ends[i] })
	half := len(ends) / 2
	return graph.FromLinks(v.Len(), ends[:half], ends[half:])
}

// sideBySide returns one graph of two that have no link with each other.
func sideBySide(views ...*graph.View) *graph.View {
	var src, dst []uint32
	first := 0
	for _, v := range views {
		for x := range graph.Vertex(v.Len()) {
			for y := range v.Out(x) {
				src, dst = append(src, uint32(first)+uint32(x)), append(dst, uint32(first)+uint32(y))
			}
		}
		first += v.Len()
	}
	return graph.FromLinks(first, src, dst)
}

// Two random graphs side by side have no groups either: IPv4 and IPv6 hosts never
// talk to each other, which ties neither together.
func TestNothingInTwoWorlds(t *testing.T) {
	large, _ := draw(t, "flat", "", testHosts, 1)
	small, _ := draw(t, "flat", "", testHosts/10, 1)
	for _, g := range Find(Input{View: sideBySide(shuffled(large, 1), shuffled(small, 1))}).Groups {
		t.Errorf("got a group of %d hosts from %d on, %d links, gain %.1f", len(g.Hosts), g.Hosts[0], g.Links, g.Gain)
	}
}

// What happens in one world changes nothing in another, but that small components
// count with the largest one.
func TestWorldsAreApart(t *testing.T) {
	large, _ := draw(t, "isp", botnet.Chord, testHosts, 1)
	small, _ := draw(t, "p2pheavy", botnet.Kademlia, testHosts/3, 1)
	want := slices.Concat(gains(large), gains(small))
	slices.Sort(want)
	alike := func(a, b float64) bool { return math.Abs(a-b) < b/100 }
	if got := gains(sideBySide(large, small)); !slices.EqualFunc(got, want, alike) || len(gains(small)) == 0 {
		t.Errorf("got gains of %v, want %v", got, want)
	}
}

// gains returns the gains of a graph's groups, ascending.
func gains(v *graph.View) (all []float64) {
	for _, g := range Find(Input{View: v}).Groups {
		all = append(all, g.Gain)
	}
	slices.Sort(all)
	return all
}

// A random graph has no groups, whatever its degrees.
func TestNothingInRandomGraphs(t *testing.T) {
	for i, background := range traffic.Names {
		v, _ := draw(t, background, botnet.Chord, testHosts, uint64(i))
		for seed := range uint64(peer.Size(4, 1)) {
			for _, g := range Find(Input{View: shuffled(v, seed)}).Groups {
				t.Errorf("degrees of %s, seed %d: got a group of %d hosts, %d links, gain %.1f", background, seed, len(g.Hosts), g.Links, g.Gain)
			}
		}
	}
}
