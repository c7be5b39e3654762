// Package replay turns flow records from files into the window that an appliance would have after
// receiving them. It runs the collector's steps and the detector's graph on the records' own time: a
// record arrives when its flow ends, whatever its place in the files.
//
// Four things differ from an appliance with the default configuration:
//
//   - What an exporter's records can prove is learnt from all of them, before the first is used.
//   - There is no learning period: the window's Usual is nil, so every star counts.
//   - The window is as long as the files: no link expires.
//   - Very short files get shorter slices, see [Config.Slice].
//
// Hosts keep their addresses, see [Host]. Memory follows hosts and links: records wait in an
// encrypted temporary file until all are read.
package replay

import (
	"errors"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Config are the settings of [RunExports]. The zero value is an appliance's default.
type Config struct {
	Customers  []netip.Prefix    // as collector.customers
	Feeds      seeds.Lists       // as read from collector.feeds and collector.seeds
	Exempt     seeds.Exempt      // as collector.harmless.exempt, but of any size
	Transition *transition.Rules // as collector.transition
	// Subscribers take the place of their addresses, unless it is nil. Its namer must be the zero value.
	Subscribers *subscribers.Table
	// Exporters is collector.exporters, nil for none. Unlike in an appliance, it refuses no exporter, and
	// its sampling rates are for the source to apply.
	Exporters    *exporters.List
	Dedup        collector.Dedup // as collector.dedup
	Ignore       []netip.Prefix  // as collector.ignore
	KeepLoopback bool            // as collector.keep_loopback
	KeepVisits   bool            // as collector.keep_visits
	RatesGiven   bool            // the source knows each record's sampling rate, also where it is 1
	// Late lets the records of some exporters arrive so long after their flows end, as where routers have
	// different timeouts.
	Late map[netip.Addr]time.Duration
	// Slice is the length of a slice, as in the appliance's configuration. A pair's access chain
	// starts in the third slice in which it calls, so records that cover less than three slices
	// would show no beacon. 0 therefore means the appliance's default, and for such records the
	// length of a flush.
	Slice time.Duration
	// Observe, if set, sees the records that enter contacts, in time order. They are valid during
	// the call only, which another goroutine makes.
	Observe func([]flow.Record)
	// Reports make their hosts known bots. They name them by [Host].
	Reports []wire.Report
	// Interim, if set, sees the window as it grows: each hour, or 24 times if the records cover more than a day.
	// It has only Window and Holders, which are valid during the call.
	Interim func(*Result)
	// Started, if set, is called when the source has ended and the replay begins. progress tells any goroutine
	// how many of the records have been replayed.
	Started func(progress func() (done, total int64))
}

// Result is what the records lead to.
type Result struct {
	epoch.Window
	From, To   time.Time    // of the first and the last flow, zero if no record has a time
	Probes     probe.Counts // all 0 without customers
	Unresolved int          // records that [transition.Unresolved] explains
	Spoofed    uint64       // records that entered on an uplink with a customer's source address
	Holders    Holders      // of the subscribers' addresses
	Ambiguous  uint64       // records of addresses that two holders fit
	// Weaknesses has those of each exporter that has any.
	Weaknesses map[netip.Addr][]exporters.Weakness
}

// Source calls add with flow records in any order, and returns the first error of add or one of
// its own. add does not keep the records, and overwrites their Domain.
type Source func(add func([]flow.Record) error) error

// Exports is a [Source] that names the exporter of its records, by the zero address if it knows none.
type Exports func(add func(exporter netip.Addr, records []flow.Record) error) error

// Emitted returns the records that traffic emits one by one as a source.
func Emitted(traffic func(emit func(*flow.Record))) Source {
	return func(add func([]flow.Record) error) (err error) {
		batch := make([]flow.Record, 0, 1024)
		traffic(func(r *flow.Record) {
			if batch = append(batch, *r); len(batch) < cap(batch) {
				return
			}
			if err == nil {
				err = add(batch)
			}
			batch = batch[:0]
		})
		if err != nil {
			return err
		}
		return add(batch)
	}
}

// Run is [RunExports] for the records of one exporter.
func Run(cfg Config, source Source) (Result, error) {
	return RunExports(cfg, func(add func(netip.Addr, []flow.Record) error) error {
		return source(func(records []flow.Record) error { return add(netip.Addr{}, records) })
	})
}

// RunExports replays all records of a source. The result depends neither on the order of an exporter's
// records nor on the number of processors.
func RunExports(cfg Config, source Exports) (Result, error) {
	recording, err := Record(cfg, source)
	if err != nil {
		return Result{}, err
	}
	r, err := recording.Replay(cfg.Interim)
	return r, errors.Join(err, recording.Close())
}

// slice returns the length of a slice for the records of a survey.
func (c Config) slice(covered survey) time.Duration {
	const chainStart = 3 // slices
	usual := collector.DefaultConfig()
	switch {
	case c.Slice > 0:
		return c.Slice
	case covered.toMS-covered.fromMS < chainStart*usual.Slice.Milliseconds():
		return usual.Flush
	}
	return usual.Slice
}

// survey is what only all records together show.
type survey struct {
	fromMS, toMS int64 // Unix milliseconds; 0 while no record has a time
	firstEndMS   int64 // of the flows that have a time
	flags        uint8 // of TCP, ORed
}

func (s *survey) add(records []flow.Record) {
	for i := range records {
		r := &records[i]
		if r.StartMS > 0 && (s.fromMS == 0 || r.StartMS < s.fromMS) {
			s.fromMS = r.StartMS
		}
		if r.EndMS > 0 && (s.firstEndMS == 0 || r.EndMS < s.firstEndMS) {
			s.firstEndMS = r.EndMS
		}
		s.toMS, s.flags = max(s.toMS, r.EndMS), s.flags|r.TCPFlags
	}
}

// correct takes TCP flags for unknown if no record at all has a SYN. Such a file does not show where
// connections begin, and every record would pass for the middle of one. A reset still refuses.
func (s *survey) correct(records []flow.Record) {
	if s.flags&flow.TCPSyn != 0 {
		return
	}
	for i := range records {
		if r := &records[i]; r.TCPFlags&flow.TCPRst == 0 {
			r.TCPFlags = 0
		}
	}
}
