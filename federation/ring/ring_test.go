package ring

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The paper's cluster mixed machines of 2 and 4 GB (BotCloud §V). Each has its
// part of the shards, and as few as possible move when one comes or goes.
func TestPlace(t *testing.T) {
	var last wire.Close
	f := func(what, members string, wantMoves int, want string) {
		t.Helper()
		c, weights := wire.Close{}, []uint64(nil)
		for _, m := range strings.Fields(members) {
			name, weight, _ := strings.Cut(m, ":")
			c.Members = append(c.Members, wire.Member{Name: name})
			weights = append(weights, uint64(len(weight)))
		}
		c.Owners = place(last, c.Members, weights)
		counts := make([]int, len(weights))
		for _, i := range c.Owners {
			counts[i]++
		}
		if got := fmt.Sprint(counts); got != want || moves(last, c) != wantMoves {
			t.Errorf("%s: got %s shards after %d moves, want %s after %d", what, got, moves(last, c), want, wantMoves)
		}
		last = c
	}
	f("the first", "b:II", 256, "[256]")
	f("a larger one comes", "a:IIII b:II", 170, "[170 86]")
	f("a third comes", "a:IIII b:II c:II", 64, "[128 64 64]")
	f("the large one goes", "b:II c:II", 128, "[128 128]")
	f("nothing happens", "b:II c:II", 0, "[128 128]")
	f("a tiny one comes", "b:"+strings.Repeat("I", 999)+" c:"+strings.Repeat("I", 999)+" d:I", 0, "[128 128 0]")
}

// hall is where detectors greet each other each second, and hear all greetings.
type hall struct {
	t         *testing.T
	now       time.Time
	greetings []*wire.Greeting
	machines  []*Machine
	errs      []string        // the newest of each machine
	deaf      map[string]bool // "a b": a does not reach b
	closes    []wire.Close
}

// newHall returns a hall whose detectors, each with a name of one letter, are a ring.
func newHall(t *testing.T, names string) *hall {
	h := &hall{t: t, now: time.Unix(1_790_000_000, 0), deaf: map[string]bool{}}
	for _, name := range names {
		h.enter(string(name), string(name)+":1")
	}
	h.wait(2)
	h.close(1)
	return h
}

func (h *hall) enter(name, address string) *wire.Greeting {
	g := &wire.Greeting{Member: wire.Member{Name: name, Address: address}, Weight: 1, Release: Release, Shards: flow.Shards}
	m := New(g.Member, 3*time.Second, h.now)
	h.greetings, h.machines, h.errs = append(h.greetings, g), append(h.machines, m), append(h.errs, "")
	h.read(m)
	return g
}

func (h *hall) wait(seconds int) {
	for range seconds {
		h.now = h.now.Add(time.Second)
		for _, g := range h.greetings {
			g := *g
			g.AtMS = h.now.UnixMilli()
			for _, other := range h.greetings {
				if !h.deaf[g.Name+" "+other.Name] {
					g.Reaches = append(g.Reaches, other.Name)
				}
			}
			for i, m := range h.machines {
				if err := m.Step(Event{Greeting: &g}); err != nil {
					h.errs[i] = err.Error()
				}
			}
		}
	}
}

// next returns what those who would append a Close agree on.
func (h *hall) next() (r Ready, names string) {
	h.t.Helper()
	for _, m := range h.machines {
		mine := m.Ready(h.now)
		if mine.Members != nil && r.Members != nil && !reflect.DeepEqual(mine, r) {
			h.t.Errorf("%s wants members %v, another %v", m.self.Name, mine.Members, r.Members)
		}
		if mine.Members != nil {
			r = mine
		}
	}
	for _, m := range r.Members {
		names += m.Name
	}
	return r, names
}

// close appends a Close, if there is a detector, and lets all read it.
func (h *hall) close(s flow.Slice) {
	h.t.Helper()
	r, _ := h.next()
	h.closes = append(h.closes, wire.Close{Slice: s, Members: r.Members, Owners: r.Owners})
	for _, m := range h.machines {
		h.read(m)
	}
}

// read lets a detector read the newest Close.
func (h *hall) read(m *Machine) {
	if n := len(h.closes); n > 0 {
		_ = m.Step(Event{Close: &h.closes[n-1], At: uint64(n)}) // only greetings can be wrong
	}
}

// leave lets a detector die.
func (h *hall) leave(i int) {
	h.greetings, h.machines, h.errs = slices.Delete(h.greetings, i, i+1), slices.Delete(h.machines, i, i+1), slices.Delete(h.errs, i, i+1)
}

func (h *hall) want(names string, again bool) {
	h.t.Helper()
	if r, got := h.next(); got != names || r.Again != again {
		h.t.Errorf("got members %s, again %t, want %s, %t", got, r.Again, names, again)
	}
}

// Of two that do not reach each other all leave out the same one, after patience:
// the one that others miss too, or else a newcomer, or the last by name.
func TestLeavesOut(t *testing.T) {
	f := func(ring, newcomers, deaf, want string) {
		t.Helper()
		h := newHall(t, ring)
		for _, name := range newcomers {
			h.enter(string(name), string(name)+":1")
		}
		for pair := range strings.SplitSeq(deaf, ", ") {
			h.deaf[pair] = true
		}
		if h.wait(2); newcomers == "" {
			h.want(ring, false)
		}
		h.wait(2)
		h.want(want, len(want) < len(ring))
		for _, m := range h.machines {
			if got := m.Together(h.closes[0].Members); got == (len(want) < len(ring)) {
				t.Errorf("%s of ring %s, newcomers %q, deaf %s: members together %t", m.self.Name, ring, newcomers, deaf, got)
			}
		}
	}
	f("abcd", "", "a b", "acd")
	f("abcd", "", "b a", "acd")
	f("abcd", "", "b a, b c", "acd")
	f("abcd", "", "a b, a c", "bcd")
	f("abc", "", "a b, a c, b c", "a")
	f("bc", "a", "a b", "bc")
	f("b", "acd", "b a, b c, b d", "b")
	f("", "abc", "c a, c b", "ab")

	h := newHall(t, "ab")
	h.greetings[1].Weight = 3
	h.wait(1)
	h.close(2)
	h.deaf["a b"] = true
	h.wait(4)
	h.want("b", true) // fewer shards move
}

// Two that are stopped at once miss nobody, and all others miss both. Yet they are
// the ones to leave.
func TestStoppedTogether(t *testing.T) {
	h := newHall(t, "abcd")
	for _, pair := range []string{"c a", "c b", "d a", "d b"} {
		h.deaf[pair] = true
	}
	h.wait(2)
	h.leave(1)
	h.leave(0)
	for range 4 {
		h.wait(1)
		if _, got := h.next(); !strings.HasSuffix(got, "cd") {
			t.Errorf("got members %s, want c and d among them", got)
		}
	}
	h.want("cd", true)
}

// Another Close of a slice is due when it has no result and an owner is gone.
func TestAgain(t *testing.T) {
	h := newHall(t, "abc")
	h.leave(2)
	h.wait(2)
	h.want("abc", false)
	h.wait(2)
	h.want("ab", true)
	h.greetings[1].Ranked = 1
	h.wait(1)
	h.want("ab", false)
}

// A member that comes back before the next Close keeps its shards: the others get
// the time to reach it.
func TestComesBack(t *testing.T) {
	h := newHall(t, "ab")
	h.leave(1)
	h.wait(4)
	h.want("a", true)
	h.enter("b", "b:1")
	h.deaf["a b"], h.deaf["b a"] = true, true
	h.wait(2)
	h.want("ab", false)
}

// A detector that starts, or was stopped, does not count the others as silent
// before it could hear them.
func TestHearsFirst(t *testing.T) {
	h := newHall(t, "abc")
	late := New(h.machines[0].self, 3*time.Second, h.now)
	h.read(late)
	older := wire.Close{Members: []wire.Member{{Name: "gone"}}, Owners: make([]byte, flow.Shards)}
	if err := late.Step(Event{Close: &older}); err != nil { // from the log that it replays
		t.Error(err)
	}
	f := func(what string, pause time.Duration, hears string, want int) {
		t.Helper()
		h.now = h.now.Add(pause)
		for _, i := range hears {
			g := *h.greetings[i-'a']
			g.AtMS, g.Reaches = h.now.UnixMilli(), []string{"a", "b", "c"}
			if err := late.Step(Event{Greeting: &g}); err != nil {
				t.Error(err)
			}
		}
		if got := late.Ready(h.now).Members; len(got) != want {
			t.Errorf("%s: wants members %v, want %d", what, got, want)
		}
	}
	f("started", time.Second, "a", 0)
	f("heard all", time.Second, "abc", 3)
	f("stopped for an hour", time.Hour, "", 0)
	f("hears itself again", time.Second, "a", 0)
	f("hears one more", time.Second, "ab", 0)
	f("hears all again", time.Second, "ac", 3)
	f("its clock was set back", -time.Hour, "", 0)
	f("hears all by the new clock", time.Second, "abc", 3)
}

// Who cannot be in the ring is told so in one line, and the ring stays as it is
// however many they are.
func TestRefuses(t *testing.T) {
	f := func(want string, spoil func(*wire.Greeting)) {
		t.Helper()
		h := newHall(t, "ab")
		for _, name := range "cdef" {
			spoil(h.enter(string(name), string(name)+":1"))
		}
		h.wait(5)
		h.want("ab", false)
		for i, got := range h.errs {
			if !strings.Contains(got, want) {
				t.Errorf("detector %d: got error %q, want one with %q", i, got, want)
			}
		}
	}
	f("upgrade a ring one release at a time", func(g *wire.Greeting) { g.Release += 2 })
	f("and all its detectors together", func(g *wire.Greeting) { g.Release-- })
	f("they cannot share a ring", func(g *wire.Greeting) { g.Shards *= 2 })
}

// A name belongs to the detector that the ring knows by it, until that is silent.
func TestNameIsTaken(t *testing.T) {
	h := newHall(t, "ab")
	h.enter("b", "elsewhere:1")
	h.close(2)
	h.wait(5)
	h.want("ab", false)
	for i, got := range h.errs {
		if want := `the name "b" is in use by the detector at b:1`; !strings.Contains(got, want) {
			t.Errorf("detector %d: got error %q, want %q", i, got, want)
		}
	}
	h.leave(1)
	h.wait(5)
	if r, _ := h.next(); r.Members[1].Address != "elsewhere:1" {
		t.Errorf("the first is gone: got %v", r.Members)
	}
}

// One that leaves is out from the next slice on, without haste: it still ranks the one at
// hand. It is in again if nobody else is there, and when it no longer leaves.
func TestLeaves(t *testing.T) {
	h := newHall(t, "abc")
	h.greetings[1].Leaves = true
	h.wait(1)
	h.want("ac", false)
	h.close(2)
	h.greetings[0].Leaves, h.greetings[2].Leaves = true, true
	h.wait(1)
	h.want("abc", false)
	h.greetings[1].Leaves = false
	h.wait(1)
	h.want("b", false)
}

// The window begins where the fullest owner needs it to. A newcomer's own graph does not shorten it.
func TestOldestThatFits(t *testing.T) {
	h := newHall(t, "ab")
	f := func(when string, want flow.Slice) {
		t.Helper()
		h.wait(4)
		if r, _ := h.next(); r.Oldest != want {
			t.Errorf("%s: got slice %d, want %d", when, r.Oldest, want)
		}
	}
	f("with room", 0)
	h.greetings[0].Oldest = 7
	h.greetings[1].Oldest = 9
	f("with two full nodes", 9)
	h.enter("c", "c:1").Oldest = 20
	f("with a full newcomer", 9)
	h.close(21)
	f("when it has shards", 20)
}
