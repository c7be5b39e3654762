package collector

import (
	"cmp"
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
