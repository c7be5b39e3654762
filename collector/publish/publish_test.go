package publish

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

var testConfig = Config{Collector: "pop-1", Queue: 1 << 30}

func start(t *testing.T, l Log, cfg Config) *Publisher {
	t.Helper()
	p := New(l, slog.New(slog.DiscardHandler), cfg)
	for range 99 { // a start that fails is repeated
		if _, err := p.Begin(t.Context(), "k", time.Now().UnixMilli()); err == nil {
			return p
		}
	}
	t.Fatal("the publisher does not begin")
	return nil
}

// flushOf returns a flush of n contacts, which FirstMS numbers from id on.
func flushOf(rng *rand.Rand, id, n int) *Flush {
	f := &Flush{Records: uint64(n)}
	for i := range n {
		c := flow.Contact{Slice: 7, FirstMS: int64(id + i), LastMS: int64(id + i), Bits: flow.BitOut, Out: flow.Counters{Flows: 1}}
		for _, h := range []*flow.Host{&c.Local, &c.Remote} {
			h.Shard = flow.Shard(rng.Uint32())
			binary.BigEndian.PutUint64(h.Pseudonym[:], rng.Uint64())
		}
		f.Contacts = append(f.Contacts, c)
	}
	return f
}

// flushes returns the numbers of the contacts that the log tells, ascending, and its
// commits. It fails if a flush is not whole.
func flushes(t *testing.T, l *memlog.Log) (ids []int, commits []wire.Commit) {
	t.Helper()
	var batches []flow.Contact
	n := 0
	for _, e := range l.Entries() {
		if s, ok := e.Shard(); ok {
			var err error
			if batches, err = wire.ReadBatch(e.Payload, s, batches); err != nil {
				t.Fatal(err)
			}
			n++
			continue
		}
		m, err := wire.ReadControl(e.Message)
		if err != nil {
			t.Fatal(err)
		}
		c := m.(wire.Commit)
		if n != c.Batches || 2*uint64(len(batches)) != c.Contacts {
			t.Fatalf("flush %d: %d batches with %d contacts, want %d with %d", c.Flush, n, len(batches), c.Batches, c.Contacts)
		}
		for _, k := range batches {
			ids = append(ids, int(k.FirstMS))
		}
		commits, batches, n = append(commits, c), nil, 0
	}
	slices.Sort(ids)
	return ids, commits
}

// Whichever calls of the log fail, with their effect or without, each contact is
// written once.
func TestFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(50) {
			rng := rand.New(rand.NewPCG(seed, 1))
			l := memlog.New()
			faults := rand.New(rand.NewPCG(seed, 2))
			l.SetFault(func(int) memlog.Fault { return [4]memlog.Fault{memlog.Refuses, memlog.Unanswered}[faults.IntN(4)] })
			p := start(t, l, testConfig)
			const count, contacts = 6, 20
			var want []int
			for i := range count {
				p.Push(flushOf(rng, i*contacts, contacts))
			}
			for id := range count * contacts {
				want = append(want, id)
			}
			p.End()
			if err := p.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			l.SetFault(nil)
			got, commits := flushes(t, l)
			if !slices.Equal(got, want) || commits[len(commits)-1].Flush != count+1 {
				t.Errorf("seed %d: %d contacts in %d commits, want %d in %d", seed, len(got), len(commits), len(want), count+1)
			}
			if _, s := p.State(); s.Commits != count || s.Contacts != 2*uint64(len(want)) || s.Errors == 0 && seed == 0 || !s.FailingSince.IsZero() {
				t.Errorf("seed %d: stats %+v", seed, s)
			}
		}
	})
}

// A flush larger than a transaction takes several; only the last ends a slice.
func TestLargeFlush(t *testing.T) {
	l := memlog.New()
	p := start(t, l, testConfig)
	f := flushOf(rand.New(rand.NewPCG(1, 1)), 0, maxTransaction+10)
	f.Ended, f.Late = 6, 3
	p.Push(f)
	p.End()
	if err := p.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	ids, commits := flushes(t, l)
	if len(ids) != maxTransaction+10 || len(commits) != 3 {
		t.Fatalf("%d contacts in %d commits", len(ids), len(commits))
	}
	one, two := commits[1], commits[2]
	if one.Ended != 0 || one.Contacts != 2*maxTransaction || two.Ended != 6 || two.Records != f.Records || two.Late != 3 {
		t.Errorf("got %+v and %+v", one, two)
	}
}

// Of two collectors of one name the later one goes on.
func TestReplaced(t *testing.T) { synctest.Test(t, testReplaced) }

func testReplaced(t *testing.T) {
	l, rng := memlog.New(), rand.New(rand.NewPCG(1, 1))
	first, second := start(t, l, testConfig), (*Publisher)(nil)
	run := func(p *Publisher, id int) error {
		p.Push(flushOf(rng, id, 3))
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		return p.Run(ctx)
	}
	if err := run(first, 0); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatal(err)
	}
	second = start(t, l, testConfig)
	if err := run(first, 3); !errors.Is(err, ErrReplaced) {
		t.Errorf("the first: got %v, want %v", err, ErrReplaced)
	}
	if err := run(second, 6); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the second: got %v", err)
	}
	if ids, _ := flushes(t, l); !slices.Equal(ids, []int{0, 1, 2, 6, 7, 8}) {
		t.Errorf("got contacts %d", ids)
	}
}

func TestOtherKeys(t *testing.T) {
	l := memlog.New()
	start(t, l, testConfig)
	other := testConfig
	other.Collector = "pop-2"
	if _, err := New(l, slog.Default(), other).Begin(t.Context(), "other", 1); !errors.Is(err, wire.ErrKeys) {
		t.Errorf("got %v, want %v", err, wire.ErrKeys)
	}
}

// When the log does not answer, the oldest flushes go, whole, and whoever waits
// for one hears it.
func TestQueueIsBounded(t *testing.T) {
	l, rng := memlog.New(), rand.New(rand.NewPCG(1, 1))
	cfg := testConfig
	cfg.Queue = 25
	p := start(t, l, cfg)
	var written []bool
	for i := range 4 {
		f := flushOf(rng, 10*i, 10)
		f.Waiting = append(f.Waiting, func(ok bool) { written = append(written, ok) })
		p.Push(f)
	}
	p.End()
	if err := p.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if ids, _ := flushes(t, l); len(ids) != 20 || ids[0] != 20 || !slices.Equal(written, []bool{false, false, true, true}) {
		t.Errorf("got %d contacts from contact %d on, written %t", len(ids), ids[0], written)
	}
	if _, s := p.State(); s.DroppedFlushes != 2 || s.DroppedContacts != 20 || s.DroppedRecords != 20 {
		t.Errorf("stats: %+v", s)
	}
}

// Detectors of release ec259b1 that share the graph get each contact for both its ends;
// one that has the graph alone, and those of today, get it once.
func TestFormerRing(t *testing.T) {
	ring := wire.Close{Slice: 6, Members: []wire.Member{{Name: "a"}, {Name: "b"}}, Owners: make([]byte, flow.Shards)}
	today := ring
	today.Once = true
	f := func(what string, newest wire.Close, times int) {
		t.Helper()
		l := memlog.New()
		if _, err := l.Append(t.Context(), 0, newest.Message()); err != nil {
			t.Fatal(err)
		}
		p := start(t, l, testConfig)
		sent := flushOf(rand.New(rand.NewPCG(1, 1)), 0, 300)
		want := map[flow.Contact]int{}
		for _, c := range sent.Contacts {
			if times == 2 || c.Local.Compare(c.Remote) < 0 {
				want[c]++
			}
			if times == 2 || c.Local.Compare(c.Remote) > 0 {
				want[c.Flip()]++
			}
		}
		p.Push(sent)
		p.End()
		if err := p.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		batches := 0
		for _, e := range l.Entries() {
			if s, ok := e.Shard(); ok {
				contacts, err := wire.ReadBatch(e.Payload, s, nil)
				if err != nil {
					t.Fatal(err)
				}
				for _, c := range contacts {
					want[c]--
				}
				batches++
			}
		}
		for c, n := range want {
			if n != 0 {
				t.Fatalf("%s: contact %+v: %+d times too few", what, c, n)
			}
		}
		last, err := wire.ReadControl(l.Entries()[len(l.Entries())-1].Message)
		if c, ok := last.(wire.Commit); !ok || c.Batches != batches || c.Contacts != 600 {
			t.Errorf("%s: the flush ends with %+v, %v, want %d batches", what, last, err, batches)
		}
	}
	f("a detector alone", wire.Close{Slice: 6}, 1)
	f("a ring of ec259b1", ring, 2)
	f("a ring of today", today, 1)
}

// Each flush is packed only if the newest Close at that time allows it.
func TestPacks(t *testing.T) {
	l := memlog.New()
	p := start(t, l, testConfig)
	closeAt := uint64(0)
	f := func(newest wire.Close) (messages []wire.Message) {
		t.Helper()
		var err error
		if closeAt, err = l.Append(t.Context(), closeAt, newest.Message()); err != nil {
			t.Fatal(err)
		}
		if err := p.write(t.Context(), flushOf(rand.New(rand.NewPCG(1, 1)), 0, 300)); err != nil {
			t.Fatal(err)
		}
		for _, e := range l.Entries()[closeAt:] {
			messages = append(messages, e.Message)
		}
		return messages[:len(messages)-1]
	}
	before := f(wire.Close{Slice: 4})
	packed := f(wire.Close{Slice: 5, Packs: true})
	after := f(wire.Close{Slice: 6})
	if len(packed) != 1 || len(before) < 100 {
		t.Fatalf("got %d messages with packs and %d without, want 1 and one for each shard", len(packed), len(before))
	}
	if batches, err := wire.Unpack(packed[0]); err != nil || !reflect.DeepEqual(batches, before) {
		t.Errorf("the pack has %d batches, %v, want the %d of the same flush", len(batches), err, len(before))
	}
	if !reflect.DeepEqual(after, before) {
		t.Errorf("after the Close of an earlier release: got %d messages, want the %d batches", len(after), len(before))
	}
}

// rolledBack is a log that can be exchanged for an older state of itself.
type rolledBack struct{ *memlog.Log }

// A log that has lost the newest commits is not taken for another collector.
func TestRolledBack(t *testing.T) {
	l, rng := &rolledBack{memlog.New()}, rand.New(rand.NewPCG(1, 1))
	p := New(l, slog.New(slog.DiscardHandler), testConfig)
	if _, err := p.Begin(t.Context(), "keys", 1); err != nil {
		t.Fatal(err)
	}
	if err := p.write(t.Context(), flushOf(rng, 0, 3)); err != nil {
		t.Fatal(err)
	}
	l.Log = l.Prefix(1)
	if err := p.write(t.Context(), flushOf(rng, 3, 3)); err != nil {
		t.Fatal(err)
	}
	if ids, _ := flushes(t, l.Log); !slices.Equal(ids, []int{3, 4, 5}) {
		t.Errorf("got contacts %d", ids)
	}
}
