package collector

import (
	"cmp"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/federation/wire"
)

// Diagnosis is what a collector knows about the causes of its problems. The address of a sender that
// is not configured may be a subscriber's.
type Diagnosis struct {
	Status
	Started   time.Time
	Listening []string // for flows, as host:port
	SocketErr error    // why it lacks a further one
	Senders   []exporters.Sender
	Refusals  []exporters.Refusal
	Feeds     []wire.Feed
	Notice    string // [Collector.Notice], without what the other fields say

	AccountingPort uint16 // 0 without RADIUS
	Mistakes       []radius.Mistake
	LastRecord     time.Time                // of accounting, zero before the first
	LastRecordOf   map[netip.Addr]time.Time // by sender
	// Silence says that accounting has stopped, and TableProblem what else is wrong with the subscribers.
	Silence, TableProblem string
}

// Diagnose may be called once the collector has started.
func (c *Collector) Diagnose() Diagnosis {
	now, h := c.deps.Now(), c.holders
	nowMS := now.UnixMilli()
	d := Diagnosis{
		Status:    c.Status(),
		Started:   h.started,
		Listening: c.Listening(),
		SocketErr: c.Ready(),
		Senders:   c.exporters.Senders(known(c.workers()), c.limited(nowMS), nowMS),
		Refusals:  c.exporters.Refusals(nowMS),
		Feeds:     c.feeds.Load().States,
		Notice:    cmp.Or(c.stepNotice(), c.softwireNotice(), c.exemptNotice()),

		AccountingPort: c.AccountingAddress().Port(),
		Mistakes:       h.mistakes(),
		LastRecord:     h.read().records.last,
		Silence:        h.silence(),
		TableProblem:   cmp.Or(h.failure(), h.flaw()),
	}
	if h.radius != nil {
		d.LastRecordOf = h.radius.Heard()
	}
	return d
}
