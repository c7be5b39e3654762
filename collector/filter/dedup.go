package filter

import (
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// Dedup marks the duplicates among the records of one worker. Looking up a flow in [FirstCome] costs a cache
// miss, and most networks meter each packet once. So Dedup looks up
//
//   - all flows at its start, and while duplicates turn up,
//   - no flow while the collector has one exporter, which meters on ingress only,
//   - else the large flows and a fixed share of the others, which is the same for all exporters.
//
// It is not safe for concurrent use. A nil Dedup marks nothing.
type Dedup struct {
	table   *FirstCome
	records int // until startRecords
	watched []watchedFlow
}

// watchedFlow is a record that is looked up.
type watchedFlow struct {
	record   *flow.Record
	key      uint64
	exporter *netip.Addr
}

const (
	startRecords = 1 << 16
	// One flow in watchedOneIn is always looked up, and each with watchedPackets or more.
	watchedOneIn   = 64
	watchedPackets = 1000
	// overlapMS is how long after a duplicate all flows are looked up.
	overlapMS = 3600_000
)

// NewDedup returns a worker's Dedup for a table that all workers share, nil without a table.
func NewDedup(table *FirstCome) *Dedup {
	if table == nil {
		return nil
	}
	return &Dedup{table: table}
}

// Mark marks the records as duplicates whose packets are counted already. egress says that the worker has
// seen a record that was metered on egress.
func (d *Dedup) Mark(records []flow.Record, spans []flow.Span, egress bool, nowMS int64) {
	if d == nil {
		return
	}
	several := d.table.hasSeveral(spans, egress)
	starting := d.records < startRecords
	switch {
	case starting:
		d.records += len(records)
		d.markAll(records, spans, nowMS)
	case nowMS-d.table.duplicateMS.Load() < overlapMS:
		d.markAll(records, spans, nowMS)
	case several:
		d.markWatched(records, spans, nowMS)
	}
}

func (d *Dedup) markAll(records []flow.Record, spans []flow.Span, nowMS int64) {
	begin := 0
	for _, span := range spans {
		d.table.Mark(records[begin:span.End], span.Exporter, nowMS)
		begin = span.End
	}
}

// markWatched chooses all flows before it looks up the first, so that their cache misses overlap.
func (d *Dedup) markWatched(records []flow.Record, spans []flow.Span, nowMS int64) {
	watched, begin := d.watched[:0], 0
	for s := range spans {
		own := records[begin:spans[s].End]
		begin = spans[s].End
		for i := range own {
			// The flow alone decides, so that all exporters choose alike.
			r := &own[i]
			chosen := (r.SrcPort^r.DstPort^uint16(r.Src[15]^r.Dst[15]))%watchedOneIn == 0
			if chosen || r.Packets >= watchedPackets {
				watched = append(watched, watchedFlow{r, d.table.fingerprint(r), &spans[s].Exporter})
			}
		}
	}
	for i := range watched {
		d.table.fetch(watched[i].key)
	}
	for _, w := range watched {
		d.table.mark(w.record, w.key, d.table.exporter(*w.exporter), nowMS)
	}
	d.watched = watched
}
