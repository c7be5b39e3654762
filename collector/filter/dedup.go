package filter

import (
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// Dedup marks the duplicates among the records of one worker. Looking up a flow in [FirstCome] costs a cache
// miss, and most networks meter each packet once. So Dedup looks up all flows only at its start and while
// duplicates turn up. Otherwise it looks up the large flows and a fixed share of the others, which is the
// same for all exporters. It is not safe for concurrent use. A nil Dedup marks nothing.
type Dedup struct {
	table   *FirstCome
	records int // until startRecords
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

// Mark marks the records of an exporter as duplicates whose packets are counted already.
func (d *Dedup) Mark(records []flow.Record, from netip.Addr, nowMS int64) {
	if d == nil {
		return
	}
	if d.records < startRecords {
		d.records += len(records)
		d.table.Mark(records, from, nowMS)
		return
	}
	if nowMS-d.table.duplicateMS.Load() < overlapMS {
		d.table.Mark(records, from, nowMS)
		return
	}
	for i := range records {
		r := &records[i]
		// The flow alone decides, so that all exporters choose alike.
		chosen := (r.SrcPort^r.DstPort^uint16(r.Src[15]^r.Dst[15]))%watchedOneIn == 0
		if chosen || r.Packets >= watchedPackets {
			d.table.Mark(records[i:i+1], from, nowMS)
		}
	}
}
