package seeds

import (
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// Subscribers carries what feeds and rules say of addresses over to the subscribers that replace them.
type Subscribers struct {
	Namer pseudonym.Namer
	// Table says who held an address. It is nil for a collector without a source of subscribers,
	// whose exemptions by name still count for the traffic of other collectors.
	Table *subscribers.Table
	// Window is for how long the detector keeps traffic.
	Window time.Duration
	Now    func() time.Time
}

// UseSubscribers says who the subscribers are. Call it before any other method.
func (k *Known) UseSubscribers(s Subscribers) {
	k.subscribers = s.Table
	k.allowlist.subscribers = s
}

// Holds notes that a subscriber has traffic on an address.
func (w *Watch) Holds(subscriber, address *flow.Addr) {
	if w.ruled == nil || !w.ruled.Contains(address.NetIP()) {
		return
	}
	prefix := w.ruled.LongestMatch(address.NetIP())
	w.tenants[tenant{*subscriber, prefix}] = true
	if w.exempt != nil {
		w.replaced = append(w.replaced, w.Cut(*address).NetIP())
	}
}

// exemptHosts returns the hosts of the large exempt prefixes that a flush had. An address that a subscriber
// replaced is named only as evidence, and must not take the subscriber's room.
func (w *Watch) exemptHosts() map[netip.Addr]bool {
	for _, a := range w.replaced {
		delete(w.exemptSeen, a)
	}
	return w.exemptSeen
}

// alone returns the prefix of one address.
func alone(a netip.Addr) netip.Prefix { return netip.PrefixFrom(a, a.BitLen()) }
