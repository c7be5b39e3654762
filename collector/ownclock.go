package collector

import (
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/clock"
)

// sendingMS is how recently an exporter must have sent for its clock to be compared with ours.
const sendingMS = 5 * 60_000

// ownClock watches the collector's clock for the workers. It is safe for concurrent use.
type ownClock struct {
	// stepped returns the sum of the clock's steps from the collector's start until now.
	stepped func(now time.Time) time.Duration

	mu  sync.Mutex // guards own
	own clock.Own
}

func newOwnClock(start time.Time) *ownClock {
	return &ownClock{stepped: func(now time.Time) time.Duration {
		byWallClock := now.Round(0).Sub(start.Round(0)) // Round strips the monotonic reading
		return byWallClock - now.Sub(start)
	}}
}

// receipt returns the receipt for messages that are read now, and have waited for waitedMS at most.
func (c *ownClock) receipt(now time.Time, waitedMS int64) clock.Receipt {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.own.Receipt(now.UnixMilli(), c.stepped(now).Milliseconds(), waitedMS)
}

// compare compares the collector's clock with those of the exporters.
func (c *ownClock) compare(exporters []decode.Exporter, now time.Time) {
	var sending []clock.Status
	for _, e := range exporters {
		if now.UnixMilli()-e.LastSeenMS < sendingMS {
			sending = append(sending, e.Clock)
		}
	}
	c.receipt(now, 0) // dates a step that happens while no messages arrive
	c.mu.Lock()
	defer c.mu.Unlock()
	c.own.Compare(sending)
}

// untrustedTimes sets the number of records whose time was not trusted, for each name and fault.
func untrustedTimes(r *reading, set setter) {
	for name, known := range r.exporters {
		for fault := clock.None + 1; fault < clock.Faults; fault++ {
			set(sum(known, func(e *decode.Exporter) uint64 { return e.Clock.Untrusted[fault] }), name, fault.String())
		}
	}
}
