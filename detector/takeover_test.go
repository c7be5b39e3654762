package detector

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/detector/state"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// BenchmarkTakeOver takes a third of 300,000 hosts over, with a million pairs of hosts
// that talk in four slices of the day each: from a log on disk alone, and from the
// checkpoints beside it.
func BenchmarkTakeOver(b *testing.B) {
	const slices, pairs = 288, 1_000_000
	cfg := log.DefaultConfig()
	cfg.Dir, cfg.SyncAlways = b.TempDir(), false
	l, err := log.Open(b.Context(), cfg, log.Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(l.Close)
	newState := func(store state.Store) *state.State {
		window := ingest.Config{Ahead: slices, Slack: 60}
		s := state.New(state.Config{Dir: b.TempDir(), Store: store, Share: true, Slice: time.Second, Window: slices, Every: slices - 6, Graph: graph.DefaultConfig(), Log: window},
			slog.New(slog.DiscardHandler), func(wire.Close) {})
		return s
	}
	follow := func(s *state.State, last uint64) {
		for e, err := range l.Read(b.Context(), s.Log.At+1) {
			if err == nil {
				err = s.Log.Step(e)
			}
			if err != nil {
				b.Fatal(err)
			}
			if e.Seq == last {
				return
			}
		}
	}
	var last, closed, committed uint64
	rng := rand.New(rand.NewPCG(1, 1))
	for slice := flow.Slice(1000); slice < 1000+slices; slice++ {
		var byShard [flow.Shards][]flow.Contact
		for range 4 * pairs / slices {
			pair := rng.Uint32N(pairs)
			c := flow.Contact{Local: host(pair * 7 % 300_000), Remote: host(pair / 4), Slice: slice, Bits: flow.BitOut, Out: flow.Counters{Flows: 1, Bytes: 999}}
			for _, half := range []flow.Contact{c, c.Flip()} {
				byShard[half.Local.Shard] = append(byShard[half.Local.Shard], half)
			}
		}
		var flush []wire.Message
		for shard, cs := range byShard {
			flush = append(flush, wire.Message{Key: wire.BatchKey(flow.Shard(shard)), Payload: wire.AppendBatch(nil, flow.Shard(shard), cs)})
		}
		flush = append(flush, wire.Commit{Collector: "a", Ended: slice, Batches: len(flush)}.Message())
		if committed, err = l.Append(b.Context(), committed, flush...); err == nil {
			closed, err = l.Append(b.Context(), closed, wire.Close{Slice: slice}.Message())
		}
		if err != nil {
			b.Fatal(err)
		}
		last = closed
	}
	owner := newState(l)
	if err := owner.Recover(last, flow.AllShards()); err != nil {
		b.Fatal(err)
	}
	follow(owner, last)
	owner.Wait()
	size := 0
	for s := range flow.Shards {
		data, _, err := l.Load(b.Context(), fmt.Sprintf("shard-%d", s))
		if err != nil {
			b.Fatal(err)
		}
		size += len(data)
	}
	var third flow.ShardSet
	for s := range flow.Shards / 3 {
		third[s] = true
	}
	for what, store := range map[string]state.Store{"log": memlog.New(), "checkpoints": l} {
		b.Run(what, func(b *testing.B) {
			for b.Loop() {
				s := newState(store)
				if err := s.Recover(last, flow.ShardSet{}); err != nil {
					b.Fatal(err)
				}
				if err := s.TakeOver(b.Context(), third); err != nil {
					b.Fatal(err)
				}
				follow(s, last)
			}
			b.ReportMetric(float64(size)/float64(owner.Graph.Stats().Pairs), "B/pair")
		})
	}
}
