package collector

import (
	"sync"

	"github.com/flowhound/flowhound/collector/probe"
)

// useCustomers puts the customers' prefixes of a configuration in force.
func (c *Collector) useCustomers(cfg Config) {
	var table probe.NAT
	if c.holders != nil {
		table = c.holders.Table
	}
	c.flusher.pipeline.Customers.Store(probe.NewCustomers(plainPrefixes(cfg.Customers), c.cfg.Keys.IPv6Prefix, table))
}

// probeCounts returns what the probe filters of the workers and of the flusher have counted.
func (c *Collector) probeCounts() probe.Counts {
	c.flusher.mu.Lock()
	all := c.flusher.probeCounts
	c.flusher.mu.Unlock()
	for _, w := range c.workers() {
		all.Add(w.read().probes)
	}
	return all
}

// recentShare tells the share of recent records with no customer at either end. It is safe for
// concurrent use.
type recentShare struct {
	mu          sync.Mutex   // guards all below
	older, last probe.Counts // the share is of the records since older
}

// recentRecords is how many records are recent at least.
const recentRecords = 100_000

// restart lets only the records from now on be recent.
func (s *recentShare) restart(count func() probe.Counts) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.older = count()
	s.last = s.older
}

// of returns the share by the counts of now.
func (s *recentShare) of(count func() probe.Counts) float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := count()
	if now.Checked-s.last.Checked >= recentRecords {
		s.older, s.last = s.last, now
	}
	return float64(now.NoCustomer-s.older.NoCustomer) / float64(max(1, now.Checked-s.older.Checked))
}
