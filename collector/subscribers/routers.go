package subscribers

import (
	"net/netip"
	"slices"
	"strings"
)

// Exporter is what is known of a sender of flows.
type Exporter struct {
	Address netip.Addr
	// Name and From are those of its entry in the configuration, if it has one.
	Name string
	From []netip.Prefix
}

// Router is a NAS that exports flows. The zero Router stands for any other exporter.
type Router struct{ ref nasRef }

// exportsFor is how long a NAS counts as an exporter after [Table.RouterOf] has found it.
const exportsFor = hour

// NASes returns how many sources of leases the table knows. [Table.RouterOf] may answer differently when that changes.
func (t *Table) NASes() int { return int(t.nasCount.Load()) }

// RouterOf returns the NAS whose flows an exporter sends. That is the only one that has the exporter's name
// or one of its addresses, or else the only one within its prefixes. Ask again every few minutes while it sends.
func (t *Table) RouterOf(e Exporter, nowMS int64) Router {
	isOwnAddress := func(a netip.Addr) bool {
		return a == e.Address.Unmap() || slices.Contains(e.From, netip.PrefixFrom(a, a.BitLen()))
	}
	isWithin := func(a netip.Addr) bool {
		return slices.ContainsFunc(e.From, func(p netip.Prefix) bool { return p.Contains(a) })
	}
	if t.NASes() < 2 { // it has all pools alone
		return Router{}
	}
	t.mu.RLock()
	found := t.routersAt(e.Name, isOwnAddress)
	if len(found) == 0 {
		found = t.routersAt("", isWithin)
	}
	t.mu.RUnlock()
	if len(found) != 1 {
		return Router{}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.exported[t.nases[found[0]].name] = secondOfMS(nowMS)
	return Router{found[0]}
}

// routersAt returns up to two routers that have a name, or an address that is accepted.
func (ls *leases) routersAt(name string, accepts func(netip.Addr) bool) (found []nasRef) {
	for i := 1; i < len(ls.nases) && len(found) < 2; i++ {
		n := &ls.nases[i]
		hasName := name != "" && strings.EqualFold(n.name, name)
		hasAddress := n.address.IsValid() && accepts(n.address)
		sendsFromThere := n.source.IsValid() && accepts(n.source) && !ls.isProxy(n)
		isKnown := len(found) > 0 && ls.isOneRouter(found[0], nasRef(i))
		if (hasName || hasAddress || sendsFromThere) && !isKnown {
			found = append(found, nasRef(i))
		}
	}
	return found
}

// isProxy reports whether the source of a NAS's records sends those of another too.
func (ls *leases) isProxy(n *nas) bool {
	return slices.ContainsFunc(ls.nases, func(other nas) bool { return other.source == n.source && other.name != n.name })
}

// exports reports whether a NAS sends flows to this collector.
func (t *Table) exports(ref nasRef, now second) bool {
	last, known := t.exported[t.nases[ref].name]
	return known && now <= last+exportsFor
}
