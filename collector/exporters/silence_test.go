package exporters

import (
	"encoding/json"
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

const flushEvery = 10 * time.Second

// source is one sender, a registry, and a collector's flushes on a simulated clock.
type source struct {
	*Registry
	t        *testing.T
	sender   decode.Exporter
	customer bool // its flows are those of customers
	nowMS    int64
	sinceMS  int64 // of the last flush
}

func listOf(t *testing.T, prefixes ...string) *List {
	var all []Config
	for _, p := range prefixes {
		all = append(all, Config{Name: "edge", From: []config.Prefix{{Prefix: netip.MustParsePrefix(p)}}})
	}
	list, err := NewList(all)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func newSource(t *testing.T, configured ...string) *source {
	sender := decode.Exporter{Address: netip.MustParseAddr("192.0.2.1")}
	return &source{Registry: New(listOf(t, configured...)), t: t, sender: sender, customer: true, nowMS: 1_790_000_000_000}
}

// export lets the sender send some records before each flush, and returns how many flushes found it silent.
func (s *source) export(records int, d time.Duration) (silent int) {
	for range d / flushEvery {
		s.nowMS += flushEvery.Milliseconds()
		s.sender.LastSeenMS = s.nowMS - flushEvery.Milliseconds()/2 // if only by a template
		s.sender.Records += uint64(records)
		s.silences.learn(make([]flow.Record, records), s.sender.Address, func(*flow.Addr) bool { return s.customer }, s.sender.LastSeenMS)
		if s.sinceMS = s.SilentSince([]decode.Exporter{s.sender}, s.nowMS); s.sinceMS != 0 {
			silent++
		}
	}
	return silent
}

// wantAfter lets a time pass without records.
func (s *source) wantAfter(d time.Duration, sinceMS int64) {
	s.t.Helper()
	if s.export(0, d); s.sinceMS != sinceMS {
		s.t.Errorf("after %v more: got silent since %d, want %d", d, s.sinceMS, sinceMS)
	}
}

func (s *source) restart(takes time.Duration) {
	text, err := json.Marshal(s.Heard())
	var heard []Heard
	if err != nil || json.Unmarshal(text, &heard) != nil {
		s.t.Fatal(err, string(text))
	}
	s.nowMS += takes.Milliseconds()
	s.Registry, s.sender.Records = New(s.List()), 0
	s.Recall(heard, s.nowMS)
}

func TestSilentUntilBackOrRetired(t *testing.T) {
	s := newSource(t)
	if n := s.export(30, time.Hour); n > 0 {
		t.Errorf("silent at %d flushes while it exports", n)
	}
	last := s.nowMS
	s.wantAfter(30*time.Second, 0)
	s.wantAfter(10*time.Second, last)
	s.wantAfter(day, last)
	s.export(30, time.Minute)
	last = s.nowMS
	s.wantAfter(0, 0)
	s.wantAfter(2*time.Minute, last) // the outage has not made it patient for a day
	s.wantAfter(retiredAfter-time.Hour, last)
	s.wantAfter(time.Hour, 0)
	s.wantAfter(day, 0)
}

func TestBurstsAreNoSilence(t *testing.T) {
	for _, pause := range []time.Duration{time.Minute, 5 * time.Minute, 30 * time.Minute} {
		s := newSource(t)
		for burst := range 30 {
			s.export(200, flushEvery)
			if n := s.export(0, pause); n > 0 && burst >= 8 {
				t.Errorf("pauses of %v: silent at %d flushes after burst %d", pause, n, burst)
			}
		}
		last := s.nowMS - pause.Milliseconds()
		s.wantAfter(3*pause, last)
	}
}

func TestStrangersAreNotMissedForLong(t *testing.T) {
	for name, c := range map[string]struct {
		customer   bool
		records    int
		sends, max time.Duration
	}{
		"one record":     {true, 1, flushEvery, 10 * time.Minute},
		"no customers":   {false, 1000, time.Hour, 0},
		"one burst":      {true, 1000, flushEvery, 10 * time.Minute},
		"a minute's lab": {true, 1000, time.Minute, 100 * time.Minute},
	} {
		s := newSource(t)
		s.customer = c.customer
		s.export(c.records, c.sends)
		if missed := time.Duration(s.export(0, day)) * flushEvery; missed > c.max {
			t.Errorf("%s: missed for %v, want at most %v", name, missed, c.max)
		}
	}
}

func TestRarePacketsAreNoExport(t *testing.T) {
	s := newSource(t)
	for range 3 {
		s.export(30, flushEvery)
		s.export(0, 50*time.Minute)
	}
	s.wantAfter(0, 0)
}

// A few flows can make a finding, which must not become quiet at once.
func TestFewFlowsAreMissed(t *testing.T) {
	s := newSource(t)
	s.export(40, flushEvery)
	last := s.nowMS
	s.wantAfter(2*time.Minute, last)
}

func TestConfiguredExporterIsMissedUntilRemoved(t *testing.T) {
	s := newSource(t, "192.0.2.0/24")
	s.customer = false
	s.export(1, flushEvery)
	last := s.nowMS
	s.wantAfter(day, last)
	s.Use(listOf(t, "198.51.100.0/24"))
	s.wantAfter(flushEvery, 0)

	s = newSource(t, "192.0.2.0/24")
	s.export(1, flushEvery)
	s.wantAfter(retiredAfter+time.Minute, 0)
	if n := s.export(0, time.Hour); n > 0 {
		t.Errorf("retired, and still sends templates: silent at %d flushes", n)
	}
}

func TestNATLogIsMissed(t *testing.T) {
	s := newSource(t, "192.0.2.0/24")
	s.sender.NATEvents, s.sender.LastSeenMS = 1, s.nowMS
	s.SilentSince([]decode.Exporter{s.sender}, s.nowMS)
	last := s.nowMS
	s.wantAfter(time.Minute, last)
}

func TestSilenceOutlivesRestart(t *testing.T) {
	s := newSource(t)
	s.export(30, time.Hour)
	last := s.nowMS
	s.wantAfter(time.Minute, last)
	s.restart(time.Hour)
	s.wantAfter(flushEvery, last)
	s.export(30, time.Minute)
	s.wantAfter(0, 0)

	s.restart(time.Hour) // and the router stops meanwhile
	started := s.nowMS
	s.wantAfter(2*time.Minute, started)
}
