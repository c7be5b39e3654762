package checklist

import (
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/internal/config"
)

// checkIgnored finds a list that leaves nobody to analyse. A part of the customers, such as a NAT's pool,
// may well be ignored.
func (l *list) checkIgnored() {
	c := l.Settings.Collector
	isAnalysed := func(customers config.Prefix) bool {
		covers := func(p config.Prefix) bool { return p.Bits() <= customers.Bits() && p.Overlaps(customers.Prefix) }
		return !slices.ContainsFunc(c.Ignore, covers)
	}
	if len(c.Customers) > 0 && !slices.ContainsFunc(c.Customers, isAnalysed) {
		l.fault(customersTopic, entry{
			title: "Stop ignoring your customers",
			text:  "collector.ignore covers all of collector.customers, so no bot is found. Take the customers' prefixes out of it, and restart.",
		})
	}
}

// checkUplinks compares a router's listed uplinks with its traffic.
func (l *list) checkUplinks(s exporters.Sender) {
	const manySpoofed = 0.2 // of the records; about half of all are the customers' own
	isSeen := func(index uint32) bool { return slices.Contains(s.SeenUplinks, index) }
	doubtful := slices.DeleteFunc(slices.Clone(s.Uplinks), isSeen)
	e := entry{title: "Correct the uplinks of " + s.Name, command: l.Node.Command("setup uplinks")}
	switch {
	case len(doubtful) == 0:
	case float64(s.Spoofed) > manySpoofed*float64(s.Records):
		e.text = fmt.Sprintf("%d %% of its flows are dropped as spoofed. Unless that is an attack, customers are behind an interface of %v.", 100*s.Spoofed/s.Records, doubtful)
		l.fault("uplinks", e)
	case len(doubtful) == len(s.Uplinks) && len(s.SeenUplinks) > 0:
		e.text = fmt.Sprintf("Its uplinks are %v, but traffic from the Internet enters on %v. Spoofed packets there could frame a customer.", s.Uplinks, s.SeenUplinks)
		l.setup("uplinks", e)
	}
}
