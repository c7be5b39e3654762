package replay

import (
	"cmp"
	"net/netip"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/internal/flow"
)

// routers carries the exporters of the records through the sort. There a record's Domain is the number of
// its exporter, and its times are those of its arrival.
type routers struct {
	registry  *exporters.Registry
	readings  *exporters.Readings
	customers *probe.Customers
	late      map[netip.Addr]time.Duration
	spoofed   uint64

	mu      sync.Mutex // guards addrs while the source runs beside learn
	addrs   []netip.Addr
	numbers map[netip.Addr]uint32
}

// An exporter is judged some minutes after its first record. All records are learnt from at one time,
// and the exporters are judged at another.
const learntMS, judgedMS = 0, 5 * 60_000

func newRouters(cfg Config) *routers {
	registry := exporters.New(cmp.Or(cfg.Exporters, new(exporters.List)))
	if cfg.RatesGiven {
		registry.TrustRates()
	}
	return &routers{
		registry: registry, readings: registry.NewReadings(), late: cfg.Late,
		customers: probe.NewCustomers(cfg.Customers, HostBits, nil), numbers: map[netip.Addr]uint32{},
	}
}

// numbered returns the records of a source, each with the number of its exporter.
func (rs *routers) numbered(source Exports) Source {
	return func(add func([]flow.Record) error) error {
		return source(func(exporter netip.Addr, records []flow.Record) error {
			number := rs.number(exporter)
			for i := range records {
				records[i].Domain = number
			}
			return add(records)
		})
	}
}

func (rs *routers) number(exporter netip.Addr) uint32 {
	number, known := rs.numbers[exporter]
	if !known {
		rs.mu.Lock()
		defer rs.mu.Unlock()
		number = uint32(len(rs.addrs))
		rs.numbers[exporter] = number
		rs.addrs = append(rs.addrs, exporter)
	}
	return number
}

// spans appends a span for each run of numbered records of one exporter.
func (rs *routers) spans(records []flow.Record, spans []flow.Span) []flow.Span {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	for i := range records {
		if last := i == len(records)-1; last || records[i].Domain != records[i+1].Domain {
			spans = append(spans, flow.Span{Exporter: rs.addrs[records[i].Domain], End: i + 1})
		}
	}
	return spans
}

// learn learns from numbered records, and returns those that are to be sorted. Spoofed ones are dropped
// here, because the sort keeps no interfaces.
func (rs *routers) learn(records []flow.Record) []flow.Record {
	kept, begin := records[:0], 0
	for _, span := range rs.spans(records, nil) {
		all := records[begin:span.End]
		begin = span.End
		rs.registry.Learn(all, span.Exporter, rs.customers.Has, learntMS)
		own := rs.readings.Of(span.Exporter).DropSpoofed(all, rs.customers.Has)
		rs.spoofed += uint64(len(all) - len(own))
		shift(own, rs.late[span.Exporter])
		kept = append(kept, own...)
	}
	return kept
}

// arrive gives sorted records the times of their flows again, and appends their spans.
func (rs *routers) arrive(records []flow.Record, spans []flow.Span) []flow.Span {
	spans = rs.spans(records, spans)
	begin := 0
	for _, span := range spans {
		shift(records[begin:span.End], -rs.late[span.Exporter])
		begin = span.End
	}
	return spans
}

func shift(records []flow.Record, by time.Duration) {
	if by == 0 {
		return
	}
	for i := range records {
		records[i].StartMS += by.Milliseconds()
		records[i].EndMS += by.Milliseconds()
	}
}

// weaknesses returns those of each exporter that has any.
func (rs *routers) weaknesses() map[netip.Addr][]exporters.Weakness {
	all := map[netip.Addr][]exporters.Weakness{}
	for _, exporter := range rs.addrs {
		if found := rs.registry.Weaknesses(exporter, judgedMS); len(found) > 0 {
			all[exporter] = found
		}
	}
	return all
}
