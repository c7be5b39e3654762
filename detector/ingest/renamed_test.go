package ingest

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// New names are known until a window after the last flush with former keys, also
// over a restart.
func TestRenamed(t *testing.T) {
	const window = 10
	name := func(g flow.Generation) wire.Name { return wire.Name{Pseudonym: flow.Pseudonym{byte(g)}, Generation: g} }
	names := func(g flow.Generation) wire.Names {
		return wire.Names{Now: map[wire.Name]wire.Name{name(g): name(g + 1)}}
	}
	m := New(flow.AllShards(), Config{Ahead: window, Slack: 1}, new(recorded))
	f := func(c wire.Control, want int) {
		t.Helper()
		if err := m.Step(wire.Entry{Seq: m.At + 1, Message: c.Message()}); err != nil {
			t.Fatal(err)
		}
		again := New(flow.AllShards(), m.cfg, new(recorded))
		if err := again.Restore(m.Save()); err != nil || len(again.Renamed.Now) != len(m.Renamed.Now) {
			t.Errorf("restored: %d names, %v", len(again.Renamed.Now), err)
		}
		if m = again; len(m.Renamed.Now) != want {
			t.Errorf("%+v: got %d names, want %d", c, len(m.Renamed.Now), want)
		}
	}
	pop := func(g flow.Generation) wire.Commit { return wire.Commit{Collector: "pop", Generation: g, Ended: 100} }
	f(wire.Close{Slice: 100}, 0)
	f(names(1), 1)
	f(wire.Close{Slice: 105}, 1)
	f(pop(1), 1) // counts in slice 106
	f(pop(2), 1)
	f(names(2), 2)
	f(wire.Close{Slice: 110}, 2)
	f(pop(2), 2) // 111
	f(pop(3), 2)
	f(wire.Close{Slice: 121}, 2)
	f(wire.Close{Slice: 122}, 0)
}

// Known bots are known by each name that their hosts had within the window, whoever lists
// them and by whichever.
func TestKnownBots(t *testing.T) {
	name := func(host byte, g flow.Generation) wire.Name {
		return wire.Name{Pseudonym: flow.Pseudonym{host, byte(g)}, Generation: g}
	}
	seed := func(host byte, g flow.Generation) wire.Seed {
		return wire.Seed{Host: flow.Host{Pseudonym: name(host, g).Pseudonym, Shard: flow.Shard(host)}, Generation: g, Feed: "feodo"}
	}
	m := New(flow.AllShards(), Config{Ahead: 10, Slack: 1}, new(recorded))
	for _, c := range []wire.Control{
		wire.Seeds{Source: "api", Hosts: []wire.Seed{seed(1, 3), seed(2, 3)}}, // renamed twice; never
		wire.Seeds{Source: "pop-a", Hosts: []wire.Seed{seed(1, 2)}},           // not restarted since the last rotation
		wire.Names{Now: map[wire.Name]wire.Name{name(1, 1): name(1, 2), name(9, 1): name(9, 2)}},
		wire.Names{Now: map[wire.Name]wire.Name{name(1, 2): name(1, 3)}},
	} {
		if err := m.Step(wire.Entry{Seq: m.At + 1, Message: c.Message()}); err != nil {
			t.Fatal(err)
		}
	}
	known := m.KnownBots()
	f := func(source string, want ...wire.Seed) {
		t.Helper()
		got := known[source]
		same := len(got) == len(want)
		for _, s := range want {
			same = same && slices.Contains(got, s)
		}
		if !same {
			t.Errorf("%s: got %v, want %v", source, got, want)
		}
	}
	f("api", seed(1, 1), seed(1, 2), seed(1, 3), seed(2, 3))
	f("pop-a", seed(1, 1), seed(1, 2), seed(1, 3))
	if n := len(m.Seeds["api"]); n != 2 {
		t.Errorf("the API's seeds themselves are %d now", n)
	}
}
