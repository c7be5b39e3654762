package query

import (
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/finding"
)

// ManyWithoutCustomer is the share of traffic with no customer at either end from which the
// prefixes need a look. The console's routers.js has the same.
const ManyWithoutCustomer = 0.2

// customerStatus is what a collector's status says of collector.customers.
type customerStatus struct {
	Prefixes   *int    `json:"customer_prefixes"` // nil without a collector, or with an older one
	Probes     uint64  `json:"probes_dropped"`
	NoCustomer float64 `json:"no_customer_share"`
}

// paragraph says what is lost without prefixes, or how well they fit. It begins with an empty
// line, unless there is nothing to say.
func (s customerStatus) paragraph() string {
	switch {
	case s.Prefixes == nil:
		return ""
	case *s.Prefixes == 0:
		return `
collector.customers is empty: inbound probes fill the host graph and the contact log, which
shortens the window. Cases cannot distinguish customers from outside hosts.
Run flowhound customers (needs the key file) to propose prefixes from the traffic.
`
	}
	text := finding.English.Sprintf("\ncustomer prefixes: %d; probes dropped: %d; records with no customer at either end: %s %%\n", *s.Prefixes, s.Probes, words.Percent(s.NoCustomer))
	if s.NoCustomer >= ManyWithoutCustomer {
		text += `That share is high: collector.customers is wrong or incomplete, or the routers export
transit traffic. Compare it with the output of flowhound customers (needs the key file).
`
	}
	return text
}
