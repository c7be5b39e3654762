package graph

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/internal/flow"
)

// A pair's chain has the calls from its third slice on, in the order of their times,
// whatever the order in which contacts come, on a node of all shards and on one of some.
func TestChains(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 3))
		whole, part := New(DefaultConfig()), Of(flow.SomeShards(100), DefaultConfig())
		type twin struct {
			slices int
			last   flow.Slice
			chain.State
			period chain.Period
		}
		twins := map[[2]flow.Host]*twin{}
		for s := flow.Slice(1000); s < 1030; s++ {
			var halves []flow.Contact
			calls := map[[2]flow.Host][]chain.Call{}
			for range 30 {
				c := flow.Contact{
					Local: testHost(rng.IntN(6)), Remote: testHost(6 + int(s)/12%2*2 + rng.IntN(2)), Slice: s, Bits: flow.BitOut, Proto: 6, Flags: flow.TCPAck, Port: 443,
					FirstMS: 300_000*int64(s) + rng.Int64N(300_000), Out: flow.Counters{Flows: 1, Bytes: 40 + rng.Uint64N(3)},
				}
				c.LastMS = c.FirstMS
				halves = append(halves, c, c.Flip())
				call, _ := chain.CallOf(&c)
				calls[pairKey(c.Local, c.Remote)] = append(calls[pairKey(c.Local, c.Remote)], call)
			}
			rng.Shuffle(len(halves), func(i, j int) { halves[i], halves[j] = halves[j], halves[i] })
			for _, g := range []*Graph{whole, part} {
				g.Apply(1, halves)
				g.Expire(s - 4)
			}
			for key, w := range twins {
				if w.last < s-4 {
					delete(twins, key)
				}
			}
			for key, made := range calls {
				w := twins[key]
				if w == nil {
					w = new(twin)
					twins[key] = w
				}
				if w.slices, w.last = w.slices+1, s; w.slices < 3 {
					continue
				}
				slices.SortFunc(made, chain.Call.Compare)
				for _, c := range made {
					w.period.Add(w.State, c, 0) // there are no replies
					w.Add(c)
				}
			}
			recurring := 0
			for _, w := range twins {
				if w.slices > 2 && w.Recurs() {
					recurring++
				}
			}
			v, found := whole.FreezeChains()
			for _, c := range found {
				if w := twins[pairKey(v.Host(c.Caller), v.Host(c.Server))]; w == nil || w.State != c.State || !c.Recurs() {
					t.Fatalf("seed %d slice %d: frozen %+v, want %+v", seed, s, c, w)
				}
			}
			if len(found) != recurring {
				t.Fatalf("seed %d slice %d: %d chains are frozen, want %d", seed, s, len(found), recurring)
			}
			for key, w := range twins {
				for _, g := range []*Graph{whole, part} {
					l, ok := g.Link(key[0], key[1])
					if !ok {
						l, ok = g.Link(key[1], key[0])
					}
					if mine := g == whole || key[0].Shard == 100 || key[1].Shard == 100; ok != mine || mine && (l.Chain != w.State || l.Period != w.period) {
						t.Fatalf("seed %d slice %d: got %+v, want %+v after %d slices", seed, s, l, w, w.slices)
					}
				}
			}
		}
	}
}
