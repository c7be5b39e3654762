package seeds

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/flow"
)

// allowlist writes a collector's [Harmless] rules into the log. Pseudonyms keep no prefixes, so the
// log must name each exempt host. The hosts of a prefix that is too large for that are named once
// they are seen. Its methods are safe for concurrent use.
type allowlist struct {
	log         publish.Log
	collector   string
	subscribers Subscribers

	telling sync.Mutex // held while a message is made and written; guards the use of permuters

	mu        sync.Mutex // guards all below
	rules     Harmless   // with only those exempt prefixes that are named whole
	permuters []*pseudonym.Permuter
	watched   *cidr.Table[[]string] // the other exempt prefixes, with their kinds; never changed, only replaced
	room      int                   // for hosts of these, one for each kind
	seen      map[netip.Addr]uint64 // these hosts, with the last flush that had them
	flushes   uint64
	untold    bool // seen has changed since the last message
	crowded   bool // a host was forgotten for want of room

	shared []wire.Host // see [wire.Rules]; never changed, only replaced

	ruled   *cidr.Table[[]string] // all prefixes of the rules, if there are subscribers; never changed, only replaced
	tenants map[tenant]time.Time  // with when they last had traffic
}

func newAllowlist(log publish.Log, collector string) *allowlist {
	return &allowlist{log: log, collector: collector, watched: new(cidr.Table[[]string]), seen: map[netip.Addr]uint64{}, ruled: new(cidr.Table[[]string])}
}

// use puts rules into force. The first permuter is the one in use, and the others are former ones.
func (a *allowlist) use(ctx context.Context, h Harmless, permuters []*pseudonym.Permuter) error {
	before, shared, err := a.recall(ctx, permuters)
	if err != nil {
		return err
	}
	ruled := new(cidr.Table[[]string])
	if a.subscribers.Table != nil {
		ruled = h.ruledPrefixes(permuters[0].IPv6Prefix())
	}
	tenants := a.subscribers.tenantsOf(ruled)
	whole, watched, room := h.Exempt.split(permuters[0].IPv6Prefix(), a.subscribers)
	h.Exempt = whole
	a.mu.Lock()
	if a.permuters == nil { // until the first Close asks again
		a.shared = shared
	}
	a.rules = h
	a.permuters = permuters
	a.watched = watched
	a.room = room
	a.ruled = ruled
	a.keepTenants(tenants)
	a.untold = true
	a.crowded = false
	for _, host := range before {
		if _, known := a.seen[host]; !known {
			a.seen[host] = 0
		}
	}
	maps.DeleteFunc(a.seen, func(host netip.Addr, _ uint64) bool { return !watched.Contains(host) })
	a.forgetOldest()
	a.mu.Unlock()
	return a.tell(ctx)
}

// recall returns the exempt hosts in the log, so that those seen before a restart stay exempt, and the shared ones.
func (a *allowlist) recall(ctx context.Context, permuters []*pseudonym.Permuter) (hosts []netip.Addr, shared []wire.Host, err error) {
	last, err := a.log.Last(ctx, wire.RulesKey(a.collector))
	if err != nil {
		return nil, nil, fmt.Errorf("read rules: %w", err)
	}
	told, _ := wire.ReadControl(last.Message)
	rules, _ := told.(wire.Rules) // empty if the log has none
	for _, h := range slices.Concat(slices.Collect(maps.Values(rules.Exempt))...) {
		for _, p := range permuters {
			host, err := p.Reveal(h.Host.Pseudonym)
			revealed := flow.AddrFrom(host)
			if err == nil && h.Generation == p.Generation() && !revealed.IsSubscriber() {
				hosts = append(hosts, host)
			}
		}
	}
	return hosts, rules.Shared, nil
}

// useShared replaces the shared servers.
func (a *allowlist) useShared(shared []wire.Host) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.permuters != nil && !slices.Equal(shared, a.shared) {
		a.shared = shared
		a.untold = true
	}
}

// prefixes returns the exempt prefixes whose hosts must be noted.
func (a *allowlist) prefixes() *cidr.Table[[]string] {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.watched
}

// ruledPrefixes returns the prefixes whose tenants must be noted.
func (a *allowlist) ruledPrefixes() *cidr.Table[[]string] {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.ruled
}

// note adds the hosts that a flush had.
func (a *allowlist) note(hosts map[netip.Addr]bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.flushes++
	added := false
	for host := range hosts {
		_, known := a.seen[host]
		added = added || !known
		a.seen[host] = a.flushes
	}
	if added {
		a.untold = true
		a.forgetOldest()
	}
}

// forgetOldest leaves the hosts that were seen last, as many as there is room for.
func (a *allowlist) forgetOldest() {
	needed := 0
	for host := range a.seen {
		needed += len(a.kindsOf(host))
	}
	if needed <= a.room {
		return
	}
	a.crowded = true
	oldestFirst := func(x, y netip.Addr) int { return cmp.Or(cmp.Compare(a.seen[x], a.seen[y]), x.Compare(y)) }
	for _, host := range slices.SortedFunc(maps.Keys(a.seen), oldestFirst) {
		if needed <= a.room {
			return
		}
		needed -= len(a.kindsOf(host))
		delete(a.seen, host)
	}
}

// kindsOf returns the kinds of findings from which the watched prefixes exempt a host.
func (a *allowlist) kindsOf(host netip.Addr) []string { return kindsOver(a.watched, alone(host)) }

// kindsOver returns the kinds of all prefixes that contain p, each once.
func kindsOver(prefixes *cidr.Table[[]string], p netip.Prefix) (kinds []string) {
	for _, more := range prefixes.Supernets(p) {
		kinds = append(kinds, more...)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// tell writes the rules into the log if they may have changed.
func (a *allowlist) tell(ctx context.Context) error {
	a.telling.Lock()
	defer a.telling.Unlock()
	rules, permuters, untold := a.take()
	if !untold {
		return nil
	}
	a.mu.Lock()
	shared := a.shared
	a.mu.Unlock()
	err := rules.publish(ctx, a.log, a.collector, shared, permuters[0], permuters[1:])
	if err != nil {
		a.mu.Lock()
		a.untold = true
		a.mu.Unlock()
	}
	return err
}

// take returns the rules with the hosts that were seen, unless they were taken already.
func (a *allowlist) take() (rules Harmless, permuters []*pseudonym.Permuter, untold bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.expireTenants()
	if !a.untold {
		return Harmless{}, nil, false
	}
	a.untold = false
	rules = a.rules
	rules.Exempt = Exempt{}
	for kind, prefixes := range a.rules.Exempt {
		rules.Exempt[kind] = slices.Clone(prefixes)
	}
	for host := range a.seen {
		for _, kind := range a.kindsOf(host) {
			rules.Exempt.add(kind, netip.PrefixFrom(host, host.BitLen()))
		}
	}
	rules.Infrastructure = slices.Clone(rules.Infrastructure)
	a.addTenants(&rules)
	return rules, a.permuters, true
}

// UseRules makes h the rules of the collector, named by p. Exempt hosts are named by the former
// permuters too. It keeps the permuters.
func (k *Known) UseRules(ctx context.Context, h Harmless, p *pseudonym.Permuter, former ...*pseudonym.Permuter) error {
	return k.allowlist.use(ctx, h, append([]*pseudonym.Permuter{p}, former...))
}

// TooManyExempt reports whether exempt prefixes have had more active hosts than the log has room for.
func (k *Known) TooManyExempt() bool {
	k.allowlist.mu.Lock()
	defer k.allowlist.mu.Unlock()
	return k.allowlist.crowded
}

// noteExempt notes a host if it is in one of the large exempt prefixes.
func (w *Watch) noteExempt(a *flow.Addr) {
	ip := a.NetIP()
	if len(w.exemptSeen) <= maxExempt && w.exempt.Contains(ip) {
		w.exemptSeen[Cut(netip.PrefixFrom(ip, ip.BitLen()), w.IPv6Prefix()).Addr()] = true
	}
}
