package epoch

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// network returns a view of clients that visit servers, and of bots, the last 30
// hosts, each of which talks to most of the others.
func network() *graph.View {
	rng := rand.New(rand.NewPCG(1, 1))
	var src, dst []uint32
	link := func(x, y uint32) { src, dst = append(src, x, y), append(dst, y, x) }
	for x := range uint32(970) {
		for range 3 {
			link(x, rng.Uint32N(50))
		}
	}
	for x := uint32(970); x < 1000; x++ {
		link(x, rng.Uint32N(50))
		for y := uint32(970); y < x; y++ {
			if rng.IntN(4) > 0 {
				link(x, y)
			}
		}
	}
	return graph.FromLinks(1000, src, dst)
}

// An epoch names the bots, and is a function of the graph, the seeds and the
// configuration: whatever the clock says, it is the same to the last bit.
func TestCompute(t *testing.T) {
	w := Window{View: network(), Seeds: []graph.Vertex{980, 981}}
	compute := func(clock func() time.Time) *Epoch {
		t.Helper()
		e, err := Compute(w, DefaultConfig(), clock)
		if err != nil {
			t.Fatal(err)
		}
		e.Took = nil
		return e
	}
	rng := rand.New(rand.NewPCG(2, 2))
	one, two := compute(time.Now), compute(func() time.Time { return time.UnixMilli(rng.Int64N(1 << 40)) })
	if !reflect.DeepEqual(one, two) {
		t.Error("two epochs of one window differ")
	}
	if one.SeededSupersteps() != 0 || !reflect.DeepEqual(one.Seeded(), two.Seeded()) || one.SeededSupersteps() < 5 || one.Seeded().Client[980] < .1 {
		t.Errorf("ranks from the known bots: got %d supersteps, %v", one.SeededSupersteps(), one.Seeded().Client[980])
	}
	if len(one.Suspects) != 30 || len(one.Groups) != 1 {
		t.Fatalf("got %d suspects in %d clusters, want the 30 bots in one", len(one.Suspects), len(one.Groups))
	}
	two.places = nil // it counts anew who has a rank as high
	for i, s := range one.Suspects {
		x, _ := one.View.Find(s.Host)
		place, ok := one.Place(x)
		if x < 970 || !ok || place != i || s.Seed != one.IsSeed(x) || s.Pseudonym != one.Pseudonym(x) {
			t.Errorf("suspect %d: got %+v in place %d", i, s, place)
		}
		c, r := one.Shares(x)
		if client, server := two.Shares(x); c != client || r != server {
			t.Errorf("suspect %d: ranks as high as of %v and %v hosts, counted anew %v and %v", i, c, r, client, server)
		}
	}
}

// What people read of a group, of its members, and of a known bot outside; the
// budget leaves out who has the lowest score.
func TestWords(t *testing.T) {
	var src, dst []uint32
	for x := range uint32(12) {
		for y := range uint32(12) {
			if x != y {
				src, dst = append(src, x), append(dst, y)
			}
		}
	}
	for x := uint32(12); x < 500; x++ {
		src, dst = append(src, x), append(dst, x-1)
	}
	w := Window{View: graph.FromLinks(500, src, dst), Seeds: []graph.Vertex{3, 100}}
	cfg := DefaultConfig()
	e, err := Compute(w, cfg, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	for _, s := range e.Suspects[10:] {
		x, _ := e.View.Find(s.Host)
		fmt.Fprintf(&got, "%d cluster %d seed %v: %s\n", x, s.Group, s.Seed, strings.Join(s.Evidence, "; "))
	}
	const group = "linked to 11 of the 12 hosts in its group and to 1 host in a feed; 12 hosts have 66 links to each other, against 8.0 expected by chance; the probability that such a group forms by chance is at most e^-66"
	const want = "9 cluster 1 seed false: " + group + "; client rank 0.99 × the average (top 99 %); server rank 1.0 × the average (top 3 %)\n" +
		"10 cluster 1 seed false: " + group + "; client rank 0.99 × the average (top 99 %); server rank 1.0 × the average (top 3 %)\n" +
		"100 cluster 0 seed true: is a feed match; client rank 1.0 × the average (top 96 %); server rank 1.0 × the average (top 99 %)\n"
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", got.String(), want)
	}
	cfg.MaxSuspects = 5
	if e, err = Compute(w, cfg, time.Now); err != nil || len(e.Suspects) != 5 || e.LeftOut != 8 {
		t.Errorf("budget of 5: got %d suspects, %d left out (%v)", len(e.Suspects), e.LeftOut, err)
	}
}

// An empty graph has an empty epoch.
func TestNothing(t *testing.T) {
	e, err := Compute(Window{View: graph.FromLinks(0, nil, nil)}, DefaultConfig(), time.Now)
	if err != nil || len(e.Suspects)+len(e.Groups) != 0 {
		t.Errorf("got %+v, %v", e, err)
	}
}

// Seeds of several sources are found once each, also those whose shard nobody
// knows; others are left out.
func TestFindSeeds(t *testing.T) {
	g := graph.New(graph.DefaultConfig())
	host := func(i byte) flow.Host { return flow.Host{Pseudonym: flow.Pseudonym{i}, Shard: flow.Shard(i)} }
	for i := byte(1); i < 9; i++ {
		c := flow.Contact{Local: host(i), Remote: host(i + 1), Slice: 7, Bits: flow.BitOut}
		g.Apply(0, []flow.Contact{c, c.Flip()})
	}
	v := g.Freeze()
	unknownShard := flow.Host{Pseudonym: host(3).Pseudonym}
	got := FindSeeds(v, map[string][]wire.Seed{
		"api":      {{Host: host(5)}, {Host: unknownShard}},
		"honeypot": {{Host: host(5)}, {Host: host(2)}, {Host: host(200)}},
	})
	var names []byte
	for _, x := range got {
		names = append(names, v.Host(x).Pseudonym[0])
	}
	if string(names) != "\x02\x03\x05" {
		t.Errorf("got hosts %v, want 2, 3 and 5", names)
	}
}
