package ingest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// recorded is a sink that keeps, per Close, what was applied before it.
type recorded struct {
	applied []int64 // FirstMS·2³² + slice of each contact since the last Close
	closes  []string
}

func (r *recorded) Apply(_ flow.Generation, cs []flow.Contact) {
	for _, c := range cs {
		r.applied = append(r.applied, c.FirstMS<<32+int64(c.Slice))
	}
}

func (r *recorded) Advance(flow.Slice) {}

func (r *recorded) Close(c wire.Close) {
	slices.Sort(r.applied)
	r.closes = append(r.closes, fmt.Sprint(c.Slice, r.applied))
	r.applied = nil
}

func (r *recorded) CloseAgain(wire.Close) {}

func (r *recorded) clone() *recorded {
	return &recorded{slices.Clone(r.applied), slices.Clone(r.closes)}
}

// writer appends to a log.
type writer struct{ log []wire.Entry }

func (w *writer) add(m wire.Message) {
	w.log = append(w.log, wire.Entry{Seq: uint64(len(w.log)) + 1, Message: m})
}

// flush appends a flush of the contacts, all of shard 7, in batches of two.
func (w *writer) flush(c wire.Commit, cs ...flow.Contact) {
	for batch := range slices.Chunk(cs, 2) {
		w.add(wire.Message{Key: wire.BatchKey(7), Payload: wire.AppendBatch(nil, 7, batch)})
		c.Batches++
	}
	w.add(c.Message())
}

// simulate returns a log of n flushes of several collectors, with closes.
func simulate(rng *rand.Rand, n int) []wire.Entry {
	w := new(writer)
	commits := make([]wire.Commit, 1+rng.IntN(3))
	for i := range commits {
		commits[i] = wire.Commit{Collector: fmt.Sprint("pop-", i), Ended: 9}
	}
	id, closed := int64(0), flow.Slice(9)
	for range n {
		if rng.IntN(6) == 0 {
			closing := wire.Close{Slice: closed + flow.Slice(rng.IntN(3))}
			closed = closing.Slice
			if rng.IntN(3) == 0 {
				closing.Without = []string{commits[0].Collector}
			}
			w.add(closing.Message())
			continue
		}
		c := &commits[rng.IntN(len(commits))]
		var cs []flow.Contact
		for range rng.IntN(8) {
			id++
			cs = append(cs, flow.Contact{Local: flow.Host{Shard: 7}, Remote: flow.Host{Shard: 8}, Slice: c.Ended + flow.Slice(rng.IntN(4)), FirstMS: id, Bits: flow.BitOut})
		}
		c.Ended += flow.Slice(rng.IntN(2))
		w.flush(*c, cs...)
	}
	return w.log
}

// naive computes from the whole log at once, in the words of the definition,
// what each Close must have seen: the contacts of all whole flushes before it,
// each in its own slice or in the one that was open when it came.
func naive(log []wire.Entry) []string {
	closed := flow.Slice(0)
	var waiting, batches []flow.Contact
	r, n := &recorded{}, 0
	for _, e := range log {
		if shard, ok := e.Shard(); ok {
			batches, _ = wire.ReadBatch(e.Payload, shard, batches)
			n++
			continue
		}
		switch c, _ := wire.ReadControl(e.Message); c := c.(type) {
		case wire.Commit:
			for _, k := range batches {
				if n != c.Batches {
					break
				}
				if closed > 0 {
					k.Slice = max(k.Slice, closed+1)
				}
				waiting = append(waiting, k)
			}
		case wire.Close:
			if c.Slice <= closed {
				continue
			}
			closed = c.Slice
			later := waiting[:0:0]
			for _, k := range waiting {
				if k.Slice > closed {
					later = append(later, k)
				} else {
					r.Apply(0, []flow.Contact{k})
				}
			}
			waiting = later
			r.Close(c)
		}
		batches, n = nil, 0
	}
	return r.closes
}

// Wherever the log begins, and wherever the machine dies and is set back to a
// saved state, each Close sees what the definition says.
func TestIsTheDefinition(t *testing.T) {
	if testing.Short() {
		t.Skip("150 simulations in one goroutine")
	}
	var all Stats
	restarts := 0
	for seed := range uint64(150) {
		rng := rand.New(rand.NewPCG(seed, 1))
		log := simulate(rng, 120)
		log = log[rng.IntN(12):]
		want := naive(log)
		out := &recorded{}
		m := New(flow.AllShards(), Config{Ahead: 1000, Slack: 1000}, out)
		type saved struct {
			state []byte
			out   *recorded
		}
		saves := []saved{{m.Save(), out.clone()}}
		for int(m.At) < int(log[0].Seq)+len(log)-1 {
			switch rng.IntN(60) {
			case 0:
				if len(m.flush) == 0 {
					saves = append(saves, saved{m.Save(), out.clone()})
				}
			case 1:
				s := saves[rng.IntN(len(saves))]
				out, restarts = s.out.clone(), restarts+1
				all.Late, all.Cut, all.Closes = all.Late+m.stats.Late, all.Cut+m.stats.Cut, all.Closes+m.stats.Closes
				m = New(flow.AllShards(), Config{Ahead: 1000, Slack: 1000}, out)
				if err := m.Restore(s.state); err != nil {
					t.Fatal(err)
				}
				if again := m.Save(); !bytes.Equal(again, s.state) {
					t.Fatalf("saving a restored state gives\n%s, want\n%s", again, s.state)
				}
			default:
				next := max(m.At+1, log[0].Seq)
				if err := m.Step(log[next-log[0].Seq]); err != nil {
					t.Fatal(err)
				}
			}
		}
		if !slices.Equal(out.closes, want) {
			t.Fatalf("seed %d: got\n%q, want\n%q", seed, out.closes, want)
		}
	}
	if all.Late < 100 || all.Cut < 20 || all.Closes < 100 || restarts < 100 {
		t.Errorf("the simulation does not reach everything: %+v, %d restarts", all, restarts)
	}
}

// A server that is killed can leave the beginning of a transaction behind. That counts for nothing,
// and the flush that follows it counts once.
func TestAfterTornFlush(t *testing.T) {
	var cs []flow.Contact
	for id := range int64(5) {
		cs = append(cs, flow.Contact{Local: flow.Host{Shard: 7}, Remote: flow.Host{Shard: 8}, Slice: 10, FirstMS: id, Bits: flow.BitOut})
	}
	w, whole := new(writer), new(writer)
	w.flush(wire.Commit{Collector: "pop", Ended: 10}, cs...)
	w.log = w.log[:2]
	for _, w := range []*writer{w, whole} {
		w.flush(wire.Commit{Collector: "pop", Ended: 10}, cs...)
		w.add(wire.Close{Slice: 10}.Message())
	}
	out := new(recorded)
	m := New(flow.AllShards(), Config{Ahead: 1000, Slack: 1000}, out)
	for _, e := range w.log {
		if err := m.Step(e); err != nil {
			t.Fatal(err)
		}
	}
	if want := naive(whole.log); !slices.Equal(out.closes, want) || m.stats.Contacts != 5 || m.stats.Cut != 2 {
		t.Errorf("got %q, %+v, want %q and 2 messages cut", out.closes, m.stats, want)
	}
}

// What cannot be read is counted and costs nothing else.
func TestUnreadable(t *testing.T) {
	out, w := &recorded{}, new(writer)
	w.add(wire.Message{Key: wire.BatchKey(7), Payload: []byte("noise")})
	w.flush(wire.Commit{Collector: "a", Batches: 1, Ended: 4}, flow.Contact{Local: flow.Host{Shard: 7}, Remote: flow.Host{Shard: 8}, Slice: 5})
	w.add(wire.Message{Key: wire.CommitKey("a"), Payload: []byte("noise")})
	w.add(wire.Message{Key: "owners.9", Payload: []byte("of a later release")})
	w.add(wire.Close{Slice: 5}.Message())
	m, failed := New(flow.AllShards(), Config{Ahead: 100, Slack: 100}, out), 0
	for _, e := range w.log {
		if m.Step(e) != nil {
			failed++
		}
	}
	if s := m.Stats(); s.Unreadable != 2 || failed != 2 || s.Batches != 1 || len(out.closes) != 1 || s.Missing != 0 {
		t.Errorf("got %+v, %d errors, closes %q", s, failed, out.closes)
	}
}

// What a collector with another key file writes does not count, and is counted. When the
// window has nothing of the others any more, a new key file may come.
func TestOtherKeys(t *testing.T) {
	m, w := New(flow.AllShards(), Config{Ahead: 100, Slack: 1000}, &recorded{}), new(writer)
	f := func(collector, keys string, ended flow.Slice, want string) {
		t.Helper()
		first, before := len(w.log), m.Stats()
		w.flush(wire.Commit{Collector: collector, Keys: keys, Ended: ended}, flow.Contact{Local: flow.Host{Shard: 7}, Remote: flow.Host{Shard: 8}, Slice: ended + 1})
		var err error
		for _, e := range w.log[first:] {
			err = m.Step(e)
		}
		after, refused := m.Stats(), want != ""
		if got := fmt.Sprint(err); refused != (after.OtherKeys == before.OtherKeys+2) || refused != (after.Batches == before.Batches) || refused && !strings.Contains(got, want) {
			t.Errorf("%s with %s: got %s, %+v, want %q", collector, keys, got, after, want)
		}
	}
	f("a", "one", 4, "")
	f("b", "other", 4, `collector "b": the contact log has pseudonyms from another key file: collector "a" has one, this collector has other`)
	f("c", "one", 4, "")
	for _, c := range []wire.Close{{Slice: 5, Without: []string{"a", "c"}}, {Slice: 104}} {
		w.add(c.Message())
		if err := m.Step(w.log[len(w.log)-1]); err != nil {
			t.Fatal(err)
		}
	}
	f("b", "other", 104, "")
	f("a", "one", 104, `collector "b" has other`)
}

// A contact waits for its slice only within the window; beyond, it counts in the
// slice at hand. None is lost.
func TestFutureContacts(t *testing.T) {
	m, w := New(flow.AllShards(), Config{Ahead: 3, Slack: 3}, &recorded{}), new(writer)
	var cs []flow.Contact
	for s := range flow.Slice(12) {
		cs = append(cs, flow.Contact{Local: flow.Host{Shard: 7}, Remote: flow.Host{Shard: 8}, Slice: 5 + s})
	}
	w.add(wire.Close{Slice: 4}.Message())
	w.flush(wire.Commit{Collector: "a", Ended: 4}, cs...)
	w.add(wire.Close{Slice: 6}.Message())
	f := func(contacts uint64, held int) {
		t.Helper()
		for _, e := range w.log {
			if err := m.Step(e); err != nil {
				t.Fatal(err)
			}
		}
		if m.stats.Contacts != contacts || len(m.Held) != held {
			t.Errorf("got %d contacts applied, %d batches held, want %d and %d", m.stats.Contacts, len(m.Held), contacts, held)
		}
	}
	f(11, 1)
	w.add(wire.Close{Slice: 30}.Message())
	f(12, 0)
}

// Batches of a slice to come wait up to a bound, also after a restart; beyond it
// their contacts count in the open slice, if there is one.
func TestHoldsWithinBounds(t *testing.T) {
	local, remote := flow.Host{Shard: 7}, flow.Host{Shard: 8}
	contacts := []flow.Contact{{Local: local, Remote: remote, Slice: 5}, {Local: local, Remote: remote, Slice: 6}}
	cfg := Config{Ahead: 1000, Slack: 1000, Hold: 3 * uint64(len(wire.AppendBatch(nil, 7, contacts)))}
	m, w := New(flow.AllShards(), cfg, &recorded{}), new(writer)
	f := func(what string, applied, late, unheld uint64, held int) {
		t.Helper()
		for _, e := range w.log {
			if err := m.Step(e); err != nil {
				t.Fatal(err)
			}
		}
		if s := m.stats; s.Contacts != applied || s.Late != late || s.Unheld != unheld || len(m.Held) != held || held == 0 && s.HeldBytes != 0 {
			t.Errorf("%s: got %+v, %d batches held, want %d contacts, %d late, %d dropped, %d held", what, s, len(m.Held), applied, late, unheld, held)
		}
	}
	flush := func() { w.flush(wire.Commit{Collector: "a", Ended: 4}, contacts...) }
	for range 4 {
		flush()
	}
	f("before the first close", 0, 0, 2, 3)
	w.add(wire.Close{Slice: 4}.Message())
	flush() // there is room again: only those of slice 6 wait on
	flush()
	f("in the slice after it", 3+1+2, 1, 2, 4)
	again := New(flow.AllShards(), cfg, &recorded{})
	if err := again.Restore(m.Save()); err != nil {
		t.Fatal(err)
	}
	m = again
	flush()
	f("after a restart", 2, 1, 0, 4)
	w.add(wire.Close{Slice: 5}.Message())
	flush()
	f("in the next slice", 2+4+2, 1+1, 0, 0)
}

// Every cut and every change of a saved state is an error or reads as some
// state, with which the machine goes on; it never panics.
func FuzzRestore(f *testing.F) {
	log := simulate(rand.New(rand.NewPCG(3, 3)), 50)
	m := New(flow.AllShards(), Config{Ahead: 1000, Slack: 1000}, &recorded{})
	for _, e := range log[:len(log)/2] {
		_ = m.Step(e)
	}
	state := m.Save()
	f.Add(state)
	f.Add(state[:len(state)/2])
	f.Fuzz(func(_ *testing.T, b []byte) {
		m := New(flow.AllShards(), Config{Ahead: 1000, Slack: 1000}, &recorded{})
		if m.Restore(b) != nil {
			return
		}
		for _, e := range log {
			e.Seq += m.At
			_ = m.Step(e)
		}
	})
}

// A damaged pack is counted and costs nothing else, and neither does a damaged batch in a pack.
func TestUnreadablePack(t *testing.T) {
	contact := flow.Contact{Local: flow.Host{Shard: 7}, Remote: flow.Host{Shard: 8}, Slice: 5}
	batch := wire.Message{Key: wire.BatchKey(7), Payload: wire.AppendBatch(nil, 7, []flow.Contact{contact})}
	noise := wire.Message{Key: wire.BatchKey(6), Payload: []byte("noise")}
	commit := wire.Commit{Collector: "a", Batches: 2, Ended: 4}.Message()
	packs := wire.Entry{Message: wire.Close{Packs: true}.Message()}
	pack := wire.ForReaders(packs, []wire.Message{noise, batch, commit})[0]
	f := func(first wire.Message, batches uint64, want string) {
		t.Helper()
		m := New(flow.AllShards(), Config{Ahead: 100, Slack: 100}, &recorded{})
		var err error
		for _, message := range []wire.Message{first, batch, commit} {
			err = m.Step(wire.Entry{Seq: m.At + 1, Message: message})
		}
		if s := m.Stats(); s.Unreadable != 1 || s.Batches != batches || fmt.Sprint(err) != want {
			t.Errorf("got %+v, %v, want %d batches and the error %q", s, err, batches, want)
		}
	}
	f(pack, 2, "batch: truncated")
	pack.Payload = pack.Payload[:16]
	f(pack, 1, "pack: batch 2 of 2: truncated")
}
