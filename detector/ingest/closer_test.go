package ingest

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The closer ends a slice when all live collectors did, when patience is over,
// and never a slice of the future; of several it ends the newest.
func TestCloser(t *testing.T) {
	at := func(s flow.Slice, offset time.Duration) time.Time {
		return time.UnixMilli(int64(s) * 1000).Add(offset)
	}
	m := New(flow.AllShards(), Config{Ahead: 100, Slack: 60}, &recorded{})
	c := NewCloser(5*time.Second, time.Second)
	seq := uint64(0)
	commit := func(name string, ended flow.Slice) {
		seq++
		_ = m.Step(wire.Entry{Seq: seq, Message: wire.Commit{Collector: name, Ended: ended}.Message()})
	}
	f := func(now time.Time, want flow.Slice, without ...string) {
		t.Helper()
		got, ok := c.Decide(m, flow.SliceOf(now.UnixMilli(), 1000), now)
		if ok != (want > 0) || got.Slice != want || !slices.Equal(got.Without, without) {
			t.Errorf("at %v: got %+v %v, want slice %d without %q", now.UnixMilli(), got, ok, want, without)
		}
	}
	apply := func(s flow.Slice, without ...string) {
		seq++
		_ = m.Step(wire.Entry{Seq: seq, Message: wire.Close{Slice: s, Without: without}.Message()})
	}
	f(at(100, 0), 0) // nobody is there
	commit("a", 0)
	f(at(100, 0), 0) // a has ended nothing yet
	commit("a", 99)
	f(at(100, 0), 99)
	apply(99)
	f(at(100, 0), 0)
	commit("b", 99)
	commit("a", 103)
	f(at(104, 0), 0) // b is waited for
	f(at(104, 4999*time.Millisecond), 0)
	f(at(104, 5*time.Second), 103, "b")
	commit("b", 102)
	f(at(104, 1*time.Second), 102) // both ended it
	apply(103, "b")
	commit("a", 104)
	f(at(105, 0), 104) // b has not caught up
	commit("b", 103)
	f(at(105, 0), 0) // b is back
	commit("b", 105)
	f(at(106, 0), 104)
	apply(104)
	commit("a", 5000) // a's clock is broken
	f(at(106, 0), 105)
	apply(105)
	commit("b", 6000)
	f(at(106, 0), 0) // no clock fits
}

// A Close that reaches the log after commits that end later slices does not make a right
// clock look wrong, nor a wrong one right.
func TestLateClose(t *testing.T) {
	commit := func(ended flow.Slice) wire.Message { return wire.Commit{Collector: "a", Ended: ended}.Message() }
	closed := func(s flow.Slice) wire.Message { return wire.Close{Slice: s}.Message() }
	f := func(what string, want flow.Slice, log ...wire.Message) {
		t.Helper()
		m := New(flow.AllShards(), Config{Ahead: 100}, &recorded{})
		for i, message := range log {
			if err := m.Step(wire.Entry{Seq: uint64(i + 1), Message: message}); err != nil {
				t.Fatal(err)
			}
		}
		got, _ := NewCloser(time.Minute, 5*time.Minute).Decide(m, 1000, time.Now())
		if got.Slice != want {
			t.Errorf("%s: closes slice %d next, want %d", what, got.Slice, want)
		}
	}
	f("the first Close", 99, commit(0), commit(98), commit(99), closed(98))
	f("a later Close", 101, commit(98), closed(98), commit(99), commit(100), commit(101), closed(99))
	f("the slice after it", 101, commit(98), closed(98), commit(99), commit(100), closed(99), closed(100), commit(101))
	f("a step before the Close", 0, commit(98), closed(98), commit(99), commit(101), closed(99))
	f("a step after the Close", 0, commit(98), closed(98), commit(99), commit(100), closed(99), commit(102))
	f("a clock that is ahead from the start", 0, commit(107), commit(108), commit(109), commit(110), closed(107))
}

// A collector that was left out counts while the window holds its contacts, and
// not for ever: it was switched off for good.
func TestGone(t *testing.T) {
	m, seq := New(flow.AllShards(), Config{Ahead: 100, Slack: 60}, &recorded{}), uint64(0)
	step := func(c wire.Control) {
		seq++
		_ = m.Step(wire.Entry{Seq: seq, Message: c.Message()})
	}
	step(wire.Commit{Collector: "b", Ended: 1000})
	f := func(closed flow.Slice, want bool) {
		t.Helper()
		step(wire.Close{Slice: closed, Without: []string{"b"}})
		if got := m.Gone(m.Collectors["b"]); got != want {
			t.Errorf("slice %d: gone %t, want %t", closed, got, want)
		}
	}
	f(1001, false)
	f(1099, false)
	f(1100, true)
}
