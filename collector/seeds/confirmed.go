package seeds

import (
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/flow"
)

// confirmed are the C2 servers that verdicts list. The detectors have their entries already, so the collector
// only treats their traffic as that of listed hosts. They do not change.
type confirmed struct {
	hosts   *cidr.Set
	servers *Servers
}

// UseConfirmed replaces the C2 servers that verdicts list, or may list soon. It leaves out those that neither p nor one
// of the former permuters named. The next [Known.Tell] tells which ones are shared.
func (k *Known) UseConfirmed(servers []wire.Seed, p *pseudonym.Permuter, former ...*pseudonym.Permuter) {
	hosts := new(cidr.Set)
	var entries []Entry
	var shared []wire.Host
	for _, s := range servers {
		a, isNamed := reveal(s, append([]*pseudonym.Permuter{p}, former...))
		if !isNamed || a.IsSubscriber() {
			continue
		}
		ip := a.NetIP()
		host := Cut(netip.PrefixFrom(ip, ip.BitLen()), p.IPv6Prefix())
		if k.isShared(host) {
			shared = append(shared, wire.Host{Host: s.Host, Generation: s.Generation})
			continue
		}
		hosts.Insert(host)
		entries = append(entries, Entry{Prefix: host, Role: wire.C2, Port: s.Port})
	}
	shared = slices.Compact(shared)
	k.allowlist.useShared(shared[:min(len(shared), wire.MaxShared)]) // the listed ones come first
	if len(entries) == 0 {
		k.confirmed.Store(nil)
		return
	}
	k.confirmed.Store(&confirmed{hosts: hosts, servers: NewServers(Lists{"": entries})})
}

// reveal returns the address of a server, if one of the keys has named it.
func reveal(s wire.Seed, keys []*pseudonym.Permuter) (flow.Addr, bool) {
	for _, key := range keys {
		if a, err := key.Reveal(s.Host.Pseudonym); err == nil && s.Generation == key.Generation() {
			return flow.AddrFrom(a), true
		}
	}
	return flow.Addr{}, false
}

// isShared reports whether an entry for a host in a C2 feed would be refused or doubted.
func (k *Known) isShared(host netip.Prefix) bool {
	_, isRefused := objection(host)
	feeds := k.shared.Load()
	return isRefused || builtinShared(host) || feeds != nil && feeds.OverlapsPrefix(host)
}
