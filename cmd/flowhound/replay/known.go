package replay

import (
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// source stands for the collector's name in the seeds and the rules of a window.
const source = "files"

// listed returns the seeds of the hosts of a view that feeds list, by source.
func listed(v *graph.View, hosts plain) map[string][]wire.Seed {
	var all []wire.Seed
	for x := range graph.Vertex(v.Len()) {
		h := v.Host(x)
		a := Addr(h)
		for _, seed := range hosts.held[a] {
			seed.Host = h
			all = append(all, seed)
		}
		if !a.IsSubscriber() && hosts.feeds.Lists(&a) {
			all = append(all, hosts.feeds.Seeds(h, a)...)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return map[string][]wire.Seed{source: all}
}

// Within returns a test for the hosts in some prefixes, and for the subscribers with traffic there.
func (h *Holders) Within(prefixes []config.Prefix) func(flow.Addr) bool {
	var table cidr.Set
	for _, p := range prefixes {
		table.Insert(seeds.Cut(p.Prefix, HostBits))
	}
	holders := map[flow.Addr]bool{}
	for subscriber, address := range h.All {
		if table.Contains(address.NetIP()) {
			holders[subscriber] = true
		}
	}
	return func(host flow.Addr) bool {
		if host.IsSubscriber() {
			return holders[host]
		}
		return table.Contains(host.NetIP())
	}
}

// exemptions returns the rules that exempt hosts of a result, by source.
func exemptions(r *Result, exempt seeds.Exempt) map[string]wire.Rules {
	hosts := map[string][]wire.Host{}
	for kind := range exempt {
		isWithin := r.Holders.Within(exempt.Prefixes(kind))
		isNamed := map[flow.Addr]bool{}
		for _, subscriber := range exempt.Subscribers(kind, pseudonym.Namer{}) {
			isNamed[subscriber] = true
		}
		for x := range graph.Vertex(r.View.Len()) {
			if h := r.View.Host(x); isWithin(Addr(h)) || isNamed[Addr(h)] {
				hosts[kind] = append(hosts[kind], wire.Host{Host: h})
			}
		}
	}
	if len(hosts) == 0 {
		return nil
	}
	return map[string]wire.Rules{source: {Collector: source, Exempt: hosts}}
}
