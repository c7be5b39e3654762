package seeds

import (
	"bytes"
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// infrastructure stands for Harmless.Infrastructure among the kinds of exemptions. No finding has this name.
	infrastructure = ""
	// beyondWindow is how much longer than the window a tenant is kept: traffic leaves the window by
	// whole slices, and the detector may be behind.
	beyondWindow = time.Hour
)

// tenant is a subscriber with traffic on an exempt prefix, or on one of the infrastructure. The
// prefix's rules apply to the subscriber while the window has that traffic. Else a mail relay would
// become a spammer by reconnecting.
type tenant struct {
	subscriber flow.Addr
	prefix     netip.Prefix
}

// ruledPrefixes returns the prefixes of the rules, each with its kinds.
func (h Harmless) ruledPrefixes(ipv6Prefix int) *cidr.Table[[]string] {
	ruled := new(cidr.Table[[]string])
	add := func(kind string, prefixes []config.Prefix) {
		for _, p := range prefixes {
			network := Cut(p.Prefix, ipv6Prefix)
			kinds, _ := ruled.Get(network)
			ruled.Insert(network, append(kinds, kind))
		}
	}
	add(infrastructure, h.Infrastructure)
	for kind := range h.Exempt {
		add(kind, h.Exempt.Prefixes(kind))
	}
	return ruled
}

// tenantsOf returns who held an address of the prefixes within the window, and until when. It is asked
// at a start and a reload, when the traffic that the window has will not be seen again.
func (s Subscribers) tenantsOf(ruled *cidr.Table[[]string]) map[tenant]time.Time {
	tenants := map[tenant]time.Time{}
	if s.Table == nil || ruled.Size() == 0 {
		return tenants
	}
	now := s.Now()
	for l := range s.Table.Leases() {
		if l.Until.Before(s.oldest(now)) || !ruled.OverlapsPrefix(l.Prefix) {
			continue
		}
		last := now
		if l.Until.Before(now) {
			last = l.Until
		}
		for prefix := range overlapping(ruled, l.Prefix) {
			if t := (tenant{l.Subscriber, prefix}); last.After(tenants[t]) {
				tenants[t] = last
			}
		}
	}
	return tenants
}

// oldest returns the time before which a tenant's traffic no longer counts.
func (s Subscribers) oldest(now time.Time) time.Time { return now.Add(-s.Window - beyondWindow) }

// keepTenants makes tenants the known ones, with those from before whose prefix still has a rule.
// The caller holds the lock.
func (a *allowlist) keepTenants(tenants map[tenant]time.Time) {
	for t, last := range a.tenants {
		if len(kindsOver(a.ruled, t.prefix)) > 0 && last.After(tenants[t]) {
			tenants[t] = last
		}
	}
	a.tenants = tenants
}

// noteTenants adds the tenants that a flush had.
func (a *allowlist) noteTenants(seen map[tenant]bool) {
	if len(seen) == 0 {
		return
	}
	now := a.subscribers.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	for t := range seen {
		_, known := a.tenants[t]
		a.untold = a.untold || !known
		a.tenants[t] = now
	}
}

// expireTenants forgets those whose traffic has left the window. The caller holds the lock.
func (a *allowlist) expireTenants() {
	if len(a.tenants) == 0 {
		return
	}
	oldest := a.subscribers.oldest(a.subscribers.Now())
	before := len(a.tenants)
	maps.DeleteFunc(a.tenants, func(_ tenant, last time.Time) bool { return last.Before(oldest) })
	a.untold = a.untold || len(a.tenants) < before
}

// addTenants adds to rules the tenants that were seen last, as many as a message has room for. It
// forgets the others. The caller holds the lock.
func (a *allowlist) addTenants(rules *Harmless) {
	type entry struct {
		kind       string
		subscriber flow.Addr
	}
	ipv6Prefix := a.permuters[0].IPv6Prefix()
	ownRoom := wire.MaxSeeds - countHosts(rules.Infrastructure, ipv6Prefix)
	exemptRoom := maxExempt
	for _, prefixes := range rules.Exempt {
		exemptRoom -= countHosts(prefixes, ipv6Prefix)
	}
	added := map[entry]bool{}
	for _, t := range slices.SortedFunc(maps.Keys(a.tenants), a.lastSeenFirst) {
		host := alone(t.subscriber.NetIP())
		for _, kind := range kindsOver(a.ruled, t.prefix) {
			switch {
			case added[entry{kind, t.subscriber}]:
			case kind == infrastructure && ownRoom > 0:
				rules.Infrastructure = append(rules.Infrastructure, config.Prefix{Prefix: host})
				ownRoom--
			case kind != infrastructure && exemptRoom > 0:
				rules.Exempt.add(kind, host)
				exemptRoom--
			default:
				a.crowded = true
				delete(a.tenants, t)
			}
			added[entry{kind, t.subscriber}] = true
		}
	}
}

func (a *allowlist) lastSeenFirst(x, y tenant) int {
	return cmp.Or(a.tenants[y].Compare(a.tenants[x]), bytes.Compare(x.subscriber[:], y.subscriber[:]))
}

// countHosts returns how many hosts some prefixes have, none of which is too large for a message.
func countHosts(prefixes []config.Prefix, ipv6Prefix int) (hosts int) {
	for _, p := range prefixes {
		hosts += 1 << hostBits(p.Prefix, ipv6Prefix)
	}
	return hosts
}
