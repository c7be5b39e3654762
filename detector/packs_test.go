package detector

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/ring"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A log with packs gives the scores and links of one without, and so does one with both forms.
func TestPackedLog(t *testing.T) {
	plain := scenario(6)
	want := boot(t, plain, t.TempDir(), testConfig())
	settled(t, want)
	packs := wire.Entry{Message: wire.Close{Packs: true}.Message()}
	for _, forms := range [][]wire.Entry{{packs}, {packs, {}}} {
		l := newMemLog()
		var transaction []wire.Message
		for _, e := range plain.Entries() {
			transaction = append(transaction, e.Message)
			if _, batch := e.Shard(); batch {
				continue
			}
			var entries []wire.Entry
			for _, m := range wire.ForReaders(forms[int(e.Seq)%len(forms)], transaction) {
				entries = append(entries, wire.Entry{Message: m})
			}
			replay(t, l, entries)
			transaction = nil
		}
		if len(l.Entries()) >= len(plain.Entries()) {
			t.Fatalf("%d forms: nothing was packed", len(forms))
		}
		got := boot(t, l, t.TempDir(), testConfig())
		settled(t, got)
		for _, path := range []string{"/api/v1/scores", "/api/v1/links"} {
			if got, want := streamed(t, got, path), streamed(t, want, path); got != want {
				t.Errorf("%d forms: %s has\n%.300s\nwant\n%.300s", len(forms), path, got, want)
			}
		}
	}
}

// A detector asks for packs once it has a result, unless it hears an older one.
func TestAsksForPacks(t *testing.T) {
	f := func(what string, hasResult bool, releases []uint16, want bool) {
		t.Helper()
		d := boot(t, newMemLog(), t.TempDir(), testConfig())
		stop(t, d)
		if hasResult {
			d.newest.Store(&published{Epoch: &epoch.Epoch{}})
		}
		now := time.Now()
		for i, release := range releases { // the first is its own
			member := wire.Member{Name: string(rune('a' + i))}
			if i == 0 {
				d.members.cfg.Listen = "127.0.0.1:0"
				d.members.self = member
				d.members.machine = ring.New(member, time.Hour, now)
			}
			// That of another release is refused, and remembered.
			_ = d.members.greeted(wire.Greeting{Member: member, Weight: 1, Release: release, Shards: flow.Shards, AtMS: now.UnixMilli()})
		}
		if c, _ := d.due(now); c.Packs != want {
			t.Errorf("%s: got packs %v, want %v", what, c.Packs, want)
		}
	}
	f("alone, without a result", false, nil, false)
	f("alone", true, nil, true)
	f("a ring without a result", false, []uint16{ring.Release, ring.Release}, false)
	f("a ring", true, []uint16{ring.Release, ring.Release}, true)
	f("an older detector waits", true, []uint16{ring.Release, ring.Release - 1}, false)
}
