package inbox

import (
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
)

func listOf(times map[int]uint32, files int) *wire.Reports {
	r := &wire.Reports{Collector: "pop", Feeds: []wire.Rows{{Feed: "cert", Files: files}}}
	for host := range 10_000 {
		if at, isReported := times[host]; isReported {
			x := wire.Report{Label: wire.Label{Feed: "cert"}, Sighting: wire.Sighting{Time: at, Generation: 1}}
			x.Host.Pseudonym[0], x.Host.Pseudonym[1] = byte(host), byte(host>>8)
			r.Hosts = append(r.Hosts, x)
		}
	}
	return r
}

// detector follows the log.
type detector struct {
	wire.Reported
	read, bytes int
	isOld       bool // it knows no changes
}

func (d *detector) differsFrom(t *testing.T, log *memlog.Log, want *wire.Reports) bool {
	for _, e := range log.Entries()[d.read:] {
		d.read++
		d.bytes += len(e.Payload)
		control, err := wire.ReadControl(e.Message)
		if err != nil {
			t.Fatal(err)
		}
		switch c := control.(type) {
		case wire.Reports:
			d.Reported = wire.Reported{Feeds: c.Feeds, Hosts: c.Hosts}
		case wire.ReportChanges:
			if !d.isOld {
				d.Reported = d.With(c)
			}
		}
	}
	_, differs := want.ChangesSince(wire.Reports{Feeds: d.Feeds, Hosts: d.Hosts})
	return differs
}

// A file arrives every ten seconds for an hour, and changes one of 5,000 reported customers.
func TestLogGetsOnlyChanges(t *testing.T) {
	log, rng := memlog.New(), rand.New(rand.NewPCG(70, 0))
	teller, now := Teller{Log: log}, time.Unix(1e9, 0)
	times := map[int]uint32{}
	for host := range 5000 {
		times[host] = 1
	}
	var current, old detector
	old.isOld = true
	var want *wire.Reports
	const files = 360
	for i := range files {
		if host := rng.IntN(6000); i%3 == 0 {
			delete(times, host)
		} else {
			times[host] = uint32(i)
		}
		want, now = listOf(times, i), now.Add(10*time.Second)
		if err := teller.Tell(t.Context(), want, now); err != nil {
			t.Fatal(err)
		}
		if i%20 == 0 && current.differsFrom(t, log, want) {
			t.Fatalf("file %d: the log does not come to the reports", i)
		}
	}
	whole := len(want.Message().Payload)
	if current.differsFrom(t, log, want) || current.bytes > 2*whole {
		t.Errorf("got %d bytes for %d files, want the reports in less than two lists of %d", current.bytes, files, whole)
	}
	t.Logf("%d bytes for %d files; one list has %d", current.bytes, files, whole)
	for range 3 {
		now = now.Add(wholeEvery)
		if err := teller.Tell(t.Context(), want, now); err != nil {
			t.Fatal(err)
		}
	}
	if old.differsFrom(t, log, want) || old.read != files+1 {
		t.Errorf("got %d messages, want one more whole list, for a detector that knows no changes", old.read)
	}
}

// The list after a restart may equal the last whole one, although changes have followed that.
func TestRestartTakesChangesBack(t *testing.T) {
	log, times := memlog.New(), map[int]uint32{}
	for host := range 100 {
		times[host] = 1
	}
	more := maps.Clone(times)
	more[100] = 1
	tell := func(teller *Teller, times map[int]uint32) {
		if err := teller.Tell(t.Context(), listOf(times, 1), time.Unix(1e9, 0)); err != nil {
			t.Fatal(err)
		}
	}
	first := &Teller{Log: log}
	tell(first, times)
	tell(first, more)
	tell(&Teller{Log: log}, times)
	tell(&Teller{Log: log}, times)
	var d detector
	if d.differsFrom(t, log, listOf(times, 1)) || d.read != 3 {
		t.Errorf("got %d hosts in %d messages, want 100 in 3", len(d.Hosts), d.read)
	}
}
