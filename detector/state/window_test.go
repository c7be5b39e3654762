package state

import (
	"testing"

	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// windowTest is a state with a window of 8 slices, and the log that it follows.
type windowTest struct {
	*follower
	log   []wire.Entry
	slice flow.Slice
	hosts uint32
}

// newWindowTest returns a state with room for some links that saves everything in each slice.
func newWindowTest(t *testing.T, room uint64) *windowTest {
	w := &windowTest{follower: newFollower(t, memlog.New(), every(1, 0)), slice: 1000}
	w.cfg.Every = 1
	w.restart(room)
	return w
}

// restart starts anew from the newest snapshot, with room for some links.
func (w *windowTest) restart(room uint64) {
	w.t.Helper()
	cfg := w.cfg
	cfg.Graph.MaxLinks = room
	w.State = New(cfg, w.logger, w.closed)
	if err := w.Recover(uint64(len(w.log)), every(1, 0)); err != nil {
		w.t.Fatal(err)
	}
}

// pass closes n slices with some new links each.
func (w *windowTest) pass(n, links int) {
	for range n {
		contacts := make([]flow.Contact, links)
		for i := range contacts {
			w.hosts += 2
			contacts[i] = flow.Contact{Local: host(w.hosts, 1), Remote: host(w.hosts+1, 2), Slice: w.slice, Bits: flow.BitOut}
		}
		w.close(contacts)
	}
	w.follow(w.log)
}

// close writes a slice with some contacts into the log.
func (w *windowTest) close(contacts []flow.Contact) {
	for _, m := range append(flushOf(contacts, wire.Commit{Collector: "a", Ended: w.slice}), wire.Close{Slice: w.slice}.Message()) {
		w.log = append(w.log, wire.Entry{Seq: uint64(len(w.log)) + 1, Message: m})
	}
	w.slice++
}

func (w *windowTest) want(when string, held flow.Slice, limited bool) {
	w.t.Helper()
	if w.Held() != held || w.Limited() != limited || w.Incomplete() != limited {
		w.t.Errorf("%s: got %d slices, limited %v, incomplete %v, want %d, %v", when, w.Held(), w.Limited(), w.Incomplete(), held, limited)
	}
}

// A state that has not run for a window yet, or whose window was made longer, lacks nothing.
func TestYoungWindow(t *testing.T) {
	w := newWindowTest(t, 0)
	w.want("at the start", 0, false)
	w.pass(3, 10)
	w.want("after 3 slices", 3, false)
	w.restart(0)
	w.want("after a restart", 3, false)
	w.pass(7, 10)
	w.want("after 10 slices", 8, false)
	w.cfg.Window = 12
	w.restart(0)
	w.want("with a longer window", 8, false)
}

func TestEvictedSlices(t *testing.T) {
	w := newWindowTest(t, 55)
	w.pass(5, 10)
	w.want("while all fits", 5, false)
	w.pass(5, 10)
	w.want("when it is full", 5, true)
	w.restart(55)
	w.want("after a restart", 5, true)
	if err := w.TakeOver(t.Context(), every(1, 0)); err != nil {
		t.Fatal(err)
	}
	w.want("from checkpoints", 5, true)
	w.restart(0)
	w.pass(2, 10)
	w.want("2 slices after it got room", 7, true)
	w.pass(1, 10)
	w.want("3 slices after it got room", 8, false)
	w.restart(65)
	w.want("after a restart with less room", 6, true)
}

// Links that were refused are missed until their slice leaves the window.
func TestRefusedLinks(t *testing.T) {
	w := newWindowTest(t, 40)
	w.pass(1, 100)
	w.want("after a burst", 1, true)
	w.restart(0)
	w.pass(7, 1)
	w.want("while the burst is in the window", 8, true)
	w.pass(1, 1)
	w.want("after it has left", 8, false)
}

// A node asks for a shorter window before it is full, and after a flood for the one that it has left.
func TestOldestThatFits(t *testing.T) {
	w := newWindowTest(t, 100)
	f := func(when string, want flow.Slice) {
		t.Helper()
		if got := w.OldestThatFits(0); got != want {
			t.Errorf("%s: got slice %d, want %d", when, got, want)
		}
	}
	f("at the start", 0)
	w.pass(3, 20)
	f("with room for a fourth slice", 0)
	w.pass(1, 20)
	f("without room for a fifth", 1001)
	w.pass(1, 40)
	w.pass(1, 1)
	f("after it has evicted on its own", 1003)
}

// The node that searches holds the links of the others too, so they take of its memory.
func TestForeignLinksTakeRoom(t *testing.T) {
	w := newWindowTest(t, 0)
	w.cfg.Graph.MaxBytes = 100_000
	w.restart(0)
	w.pass(4, 20)
	if got := w.OldestThatFits(0); got != 0 {
		t.Errorf("alone: got slice %d, want the whole window", got)
	}
	if got := w.OldestThatFits(6000); got != 1002 {
		t.Errorf("with 6000 foreign links: got slice %d, want 1002", got)
	}
}
