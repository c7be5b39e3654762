package collector

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/transition"
)

// shareSubscribers gives the table to the feeds and the rules, and to the measurement of its coverage.
func (c *Collector) shareSubscribers(namer pseudonym.Namer) {
	if !c.cfg.Subscribers.Configured() {
		c.known.UseSubscribers(seeds.Subscribers{Namer: namer})
		return
	}
	window := cmp.Or(c.cfg.Window, 24*time.Hour)
	c.known.UseSubscribers(seeds.Subscribers{Namer: namer, Table: c.holders.Table, Window: window, Now: c.deps.Now})
	c.exporters.MeasureCoverage(exporters.Subscribers{
		Knows:       c.holders.Knows,
		HasPrefixes: func() bool { return c.flusher.pipeline.Customers.Load().Listed() },
		Transition:  transition.New(c.cfg.Transition),
	})
}

// coverages sets the lowest coverage among the addresses of each name.
func (m *metrics) coverages(r *reading, set setter) {
	nowMS := m.c.deps.Now().UnixMilli()
	for name, known := range r.exporters {
		var shares []float64
		for _, e := range known {
			if share, measured := m.c.exporters.Coverage(e.Address, nowMS); measured {
				shares = append(shares, share)
			}
		}
		if len(shares) > 0 {
			set(slices.Min(shares), name)
		}
	}
}
