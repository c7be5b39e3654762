package collector

import (
	"net/netip"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/flow"
)

// IsCustomer reports whether an address is in collector.customers or behind a known NAT. Without such
// prefixes known is false: any other address may be a customer's too.
func (c *Collector) IsCustomer(a netip.Addr) (is, known bool) {
	customers, host := c.flusher.pipeline.Customers.Load(), flow.AddrFrom(a)
	return customers.Has(&host), customers.Listed()
}

// Listings returns the entries of the feeds in force that have an address of a host. It reads all entries.
func (c *Collector) Listings(host netip.Prefix) seeds.Lists {
	found := seeds.Lists{}
	loaded := c.feeds.Load()
	if loaded == nil {
		return found
	}
	for feed, entries := range loaded.Lists {
		for _, e := range entries {
			if e.Prefix.Overlaps(host) {
				found[feed] = append(found[feed], e)
			}
		}
	}
	return found
}
