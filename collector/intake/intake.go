// Package intake turns decoded flow records into contacts, see [Pipeline]. The collector, the replay
// of files and the testbench all run it, so that a record means the same in all of them.
package intake

import (
	"time"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/internal/flow"
)

// connectionTimeout is how long a TCP connection may be idle and still be the same one. Its ports
// are seldom reused within a day.
const connectionTimeout = 24 * time.Hour

// Config are the settings of [New].
type Config struct {
	// Exporters says how each exporter's records are read. With nil, all get the cautious reading.
	Exporters  *exporters.Registry
	FirstCome  *filter.FirstCome  // marks duplicates, unless it is nil
	NAT        *subscribers.Table // maps shared addresses to customers, unless it is nil
	Transition *transition.Rules
	// Orient, if set, says who called in the records of which it knows more than their ports tell.
	Orient      func([]flow.Record)
	Filter      filter.Config
	Connections int       // open TCP connections that are remembered, 8 bytes each
	Seed        [3]uint64 // keys the hashes
}

// Steps tell the hosts behind CGNAT and IPv6 transition mechanisms apart, and correct what an exporter cannot
// prove. They drop spoofed records, probes and records without two hosts. They correct times, and mark
// duplicates and the records that continue a connection. They are not safe for concurrent use.
type Steps struct {
	nat        *subscribers.Table
	realms     realms
	transition *transition.Rules
	unresolved Unresolved
	orient     func([]flow.Record)

	readings *exporters.Readings
	spoofed  uint64
	dedup    *filter.Dedup

	probes *probe.Records
	filter *filter.Filter
	open   *contact.Connections
	slices []flow.Slice
}

// New returns the steps of one worker.
func New(cfg Config) *Steps {
	if cfg.Exporters == nil {
		cfg.Exporters = exporters.New(new(exporters.List))
	}
	return &Steps{
		readings:   cfg.Exporters.NewReadings(),
		dedup:      filter.NewDedup(cfg.FirstCome),
		nat:        cfg.NAT,
		realms:     realms{table: cfg.NAT, exporters: cfg.Exporters},
		transition: cfg.Transition,
		orient:     cfg.Orient,
		probes:     probe.NewRecords(cfg.Seed[0]),
		filter:     filter.New(cfg.Filter),
		open:       contact.NewConnections(cfg.Connections, connectionTimeout, [2]uint64(cfg.Seed[1:])),
	}
}

// Apply moves the records that are kept to the front, and returns them with the slice of each. The
// slices are valid until the next call. It moves the ends of the spans accordingly.
func (s *Steps) Apply(customers *probe.Customers, records []flow.Record, spans []flow.Span, nowMS int64) ([]flow.Record, []flow.Slice) {
	if s.nat != nil {
		s.nat.Resolve(records)
	}
	s.unresolved.add(s.transition.Apply(records), len(records))
	records = s.read(customers, records, spans)
	if s.orient != nil {
		s.orient(records)
	}
	records = s.probes.Apply(customers, records, spans, nowMS)
	records, s.slices = s.filter.Apply(records, spans, s.slices[:0], nowMS)
	s.realms.resolve(records, spans, nowMS)
	s.dedup.Mark(records, spans, s.filter.SawEgress(), nowMS)
	s.open.Mark(records)
	return records, s.slices
}

// read applies each exporter's reading to its records, and returns those that are not spoofed. It moves the
// ends of the spans accordingly.
func (s *Steps) read(customers *probe.Customers, records []flow.Record, spans []flow.Span) []flow.Record {
	begin, kept := 0, 0
	for i := range spans {
		span := &spans[i]
		reading := s.readings.Of(span.Exporter)
		own := reading.DropSpoofed(records[begin:span.End], customers.Has)
		if dropped := span.End - begin - len(own); dropped > 0 {
			s.spoofed += uint64(dropped)
			s.readings.CountSpoofed(span.Exporter, dropped)
		}
		reading.Apply(own)
		if kept != begin {
			copy(records[kept:], own)
		}
		begin = span.End
		kept += len(own)
		span.End = kept
	}
	return records[:kept]
}

// Counts returns what was dropped and corrected until now.
func (s *Steps) Counts() (filter.Counts, probe.Counts) {
	filtered := s.filter.Counts()
	filtered.Dropped[filter.Spoofed] = s.spoofed
	return filtered, s.probes.Counts()
}

// Unresolved returns what is known until now of records that do not tell customers apart.
func (s *Steps) Unresolved() Unresolved { return s.unresolved }

// Unresolved counts the records that [transition.Unresolved] explains.
type Unresolved struct {
	Records    int // since the start
	recent, of int // both are halved now and then
}

func (u *Unresolved) add(n, of int) {
	const recentRecords = 1 << 16
	if u.of > recentRecords {
		u.recent, u.of = u.recent/2, u.of/2
	}
	u.Records, u.recent, u.of = u.Records+n, u.recent+n, u.of+of
}

// Often reports whether they are more than 1 % of the recent records. Fewer leak at any edge.
func (u Unresolved) Often() bool { return 100*u.recent > u.of }
