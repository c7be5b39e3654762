package campaign

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/group"
)

const customers, seeds = 2000, 3

// each runs a test in several networks.
func each(t *testing.T, name string, test func(t *testing.T, w *world)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		for seed := range uint64(seeds) {
			test(t, newWorld(seed, customers))
			if t.Failed() {
				t.Fatalf("in the network with seed %d", seed)
			}
		}
	})
}

func source(bots ...[]int32) Source {
	return Source{Bots: slices.Compact(slices.Sorted(slices.Values(slices.Concat(bots...))))}
}

// wantServers checks that there is one campaign for each list, with four fifths of its servers and no other. Leads
// do not count.
func wantServers(t *testing.T, found []Campaign, lists ...[]int32) {
	t.Helper()
	found = slices.DeleteFunc(slices.Clone(found), func(c Campaign) bool { return c.IsLead() })
	for _, list := range lists {
		matches := func(c Campaign) bool {
			n := common(c.Servers, list)
			return n == len(c.Servers) && 5*n >= 4*len(list)
		}
		if !slices.ContainsFunc(found, matches) {
			t.Errorf("no campaign has the servers %v", list)
		}
	}
	if t.Failed() || len(found) != len(lists) {
		for _, c := range found {
			t.Errorf("got %d known bots among the %d clients of %v", len(c.Bots), c.Size, c.Servers)
		}
	}
}

// wantClass checks the class of some servers in the first campaign.
func wantClass(t *testing.T, found []Campaign, want group.Class, servers ...int32) {
	t.Helper()
	if len(found) == 0 {
		t.Fatal("got no campaign")
	}
	for _, server := range servers {
		if got, isNamed := found[0].Classes[server]; !isNamed || got != want {
			t.Errorf("server %d: got the class %s (named: %t), want %s", server, got, isNamed, want)
		}
	}
}

func TestShapesOfCampaigns(t *testing.T) {
	f := func(name string, bots, known, servers, uses, port int) {
		each(t, name, func(t *testing.T, w *world) {
			infected := w.draw(bots)
			c2 := w.infect(infected, servers, uses, port)
			wantServers(t, w.graph().Find([]Source{source(infected[:known])}), c2)
		})
	}
	f("one server", 20, 4, 1, 1, 0)
	f("all bots are known", 30, 30, 3, 3, 0)
	f("three of twelve servers", 100, 12, 12, 3, 0)
	f("two of twenty web servers", 120, 15, 20, 2, 0)
	f("two of forty relays on one port", 120, 12, 40, 2, 1)
	f("one of a hundred servers on one port", 200, 15, 100, 1, 1)
	f("all of a hundred servers", 50, 8, 100, 100, 0)
}

func TestSeveralBotnetsOfOneSource(t *testing.T) {
	each(t, "each on its port", func(t *testing.T, w *world) {
		infected := w.draw(180)
		first := w.infect(infected[:60], 1, 1, 1)
		second := w.infect(infected[60:120], 1, 1, 2)
		third := w.infect(infected[120:], 5, 2, 3)
		known := source(infected[:20], infected[60:80], infected[120:140], w.draw(20))
		wantServers(t, w.graph().Find([]Source{known}), first, second, third)
	})
}

func TestFallbackServer(t *testing.T) {
	each(t, "a fifth of the bots use it", func(t *testing.T, w *world) {
		infected := w.draw(100)
		main := w.infect(infected, 1, 1, 0)
		fallback := w.infect(infected[80:], 1, 1, 0)
		wantServers(t, w.graph().Find([]Source{source(infected[:20])}), slices.Concat(main, fallback))
	})
}

// The cloud of the infected devices' vendor has the known bots too. It is no campaign, nor a part of one.
func TestVendorsCloud(t *testing.T) {
	each(t, "it is shared", func(t *testing.T, w *world) {
		owners := w.draw(200)
		cloud := w.newServers(2, 0)
		w.connect(owners, cloud, 2)
		c2 := w.infect(owners[:100], 1, 1, 0)
		found := w.graph().Find([]Source{source(owners[:30])})
		wantServers(t, found, c2)
		wantClass(t, found, group.SharedServer, cloud...)
	})
	each(t, "it has the known bots of four botnets", func(t *testing.T, w *world) {
		owners := w.draw(240)
		w.connect(owners, w.newServers(1, 0), 1)
		var c2 [][]int32
		var known []int32
		for infected := range slices.Chunk(owners[:120], 30) {
			c2 = append(c2, w.infect(infected, 1, 1, 0))
			known = append(known, infected[:25]...)
		}
		wantServers(t, w.graph().Find([]Source{source(known)}), c2...)
	})
	each(t, "it shares clients with many relays", func(t *testing.T, w *world) {
		infected := slices.Concat(w.sell(250)[:50], w.draw(50))
		w.Shuffle(len(infected), func(i, j int) { infected[i], infected[j] = infected[j], infected[i] })
		c2 := w.infect(infected, 20, 2, 1)
		wantServers(t, w.graph().Find([]Source{source(infected[:15])}), c2)
	})
}

func TestNoCampaign(t *testing.T) {
	each(t, "known bots drawn at random", func(t *testing.T, w *world) {
		g := w.graph()
		for _, n := range []int{3, 10, 30, 100} {
			wantServers(t, g.Find([]Source{source(w.draw(n))}))
		}
	})
	each(t, "two known bots", func(t *testing.T, w *world) {
		infected := w.draw(2)
		w.infect(infected, 1, 1, 0)
		wantServers(t, w.graph().Find([]Source{source(infected)}))
	})
	each(t, "busy addresses, as of a CGNAT", func(t *testing.T, w *world) {
		busy := w.draw(8)
		w.connect(busy, w.newServers(150, 0), 60)
		for _, server := range w.newServers(600, 0) {
			w.connect(slices.Concat(w.draw(4), busy[w.IntN(8):]), []int32{server}, 1)
		}
		wantServers(t, w.graph().Find([]Source{source(busy)}))
	})
	each(t, "peers of a P2P network", func(t *testing.T, w *world) {
		infected := w.draw(60)
		w.infect(infected, 2*MostServers, 60, 0)
		for _, c := range w.graph().Find([]Source{source(infected[:10])}) {
			if len(c.Servers) > MostServers {
				t.Errorf("got a campaign of %d servers", len(c.Servers))
			}
		}
	})
	each(t, "the server by which they are known", func(t *testing.T, w *world) {
		infected := w.draw(30)
		known := source(infected)
		known.IsByServer = true
		w.servers[w.infect(infected, 1, 1, 0)[0]].IsConfirmed = true
		wantServers(t, w.graph().Find([]Source{known}))
	})
	each(t, "most clients are hidden", func(t *testing.T, w *world) {
		known := w.draw(5)
		w.servers[w.infect(known, 1, 1, 0)[0]].Hidden = 300
		wantServers(t, w.graph().Find([]Source{source(known)}))
	})
}

// The count puts a C2 server before the thousands of others, whatever the other sources have.
func TestProposalFitsItsBudget(t *testing.T) {
	each(t, "a small source beside a large one", func(t *testing.T, w *world) {
		infected := w.draw(30)
		c2 := w.infect(infected, 1, 1, 0)[0]
		sources := []Source{source(w.draw(300)), source(infected[:5])}
		proposed := w.graphOf(source(sources[0].Bots, sources[1].Bots).Bots).Propose(sources, 60)
		if !slices.Contains(proposed, c2) || len(proposed) > 60 {
			t.Errorf("got the servers %v, want few, with %d", proposed, c2)
		}
	})
}
