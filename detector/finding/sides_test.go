package finding

import "testing"

// sampledGroup is the part of a group that its facts are made from. Places below firstOutside are customers.
type sampledGroup struct {
	hosts map[uint32]Host
	pairs []Pair
}

const firstOutside = 100

func (g *sampledGroup) link(caller, called uint32, port uint16) {
	g.pairs = append(g.pairs, Pair{Caller: caller, Called: called, Service: Service{TCP, port}, Flows: 1})
	for _, place := range []uint32{caller, called} {
		g.hosts[place] = Host{Partners: g.hosts[place].Partners + 1, Customer: place < firstOutside}
	}
}

// facts returns the facts of a group with so many links in all.
func (g *sampledGroup) facts(links int) Facts {
	f := Facts{Group: Group{Links: links}}
	f.Add(g.hosts, g.pairs)
	return f
}

// sampledPool returns 20 customers with 5 of 10 servers each. port gives the port of each of the 100 links.
func sampledPool(port func(link uint16) uint16) *sampledGroup {
	g := &sampledGroup{hosts: map[uint32]Host{}}
	for link := range uint32(100) {
		g.link(link/5, firstOutside+link%10, port(uint16(link)))
	}
	return g
}

func TestSides(t *testing.T) {
	f := func(name string, links int, want Sides, change func(*sampledGroup)) {
		t.Helper()
		g := sampledPool(func(uint16) uint16 { return 8883 })
		change(g)
		if got := g.facts(links).Sides; got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
	whole := Sides{Clients: 20, Servers: 10, Partners: 5}
	unchanged := func(*sampledGroup) {}
	f("all links", 100, whole, unchanged)
	f("a tenth of the links", 1000, Sides{Clients: 200, Servers: 100, Partners: 5}, unchanged)
	f("no fewer hosts than were seen", 50, whole, unchanged)
	f("a host in none of the pairs", 100, whole, func(g *sampledGroup) { g.hosts[50] = Host{Partners: 5} })
	f("servers with unknown partners", 100, Sides{}, func(g *sampledGroup) {
		for server := range uint32(10) {
			g.hosts[firstOutside+server] = Host{}
		}
	})
	f("a visitor takes a server's place", 120, Sides{Clients: 20, Servers: 11, Partners: 6}, func(g *sampledGroup) {
		for customer := range uint32(20) {
			g.link(999, customer, 3389)
		}
	})
}

func TestFixedPorts(t *testing.T) {
	f := func(name string, want bool, g *sampledGroup) {
		t.Helper()
		if got := g.facts(len(g.pairs)).FixedPorts; got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
	// onOnePort gives so many links one port. The others each have their own, as has a reply that passed for a call.
	onOnePort := func(links uint16) *sampledGroup {
		return sampledPool(func(link uint16) uint16 { return 50_000 + max(link, links-1) })
	}
	f("three services", true, sampledPool(func(link uint16) uint16 { return 8000 + link%3 }))
	f("a port for each server", false, sampledPool(func(link uint16) uint16 { return 8000 + link%10 }))
	f("most pairs turned around", true, onOnePort(40))
	f("few peers on a default port", false, onOnePort(10))

	mostlyUnknown := onOnePort(100)
	mostlyUnknown.pairs = append(mostlyUnknown.pairs, make([]Pair, 400)...)
	f("most pairs without flows", true, mostlyUnknown)
}

// Peers are an overlay, however many links to servers they also have.
func TestPeersBesideServers(t *testing.T) {
	g := sampledPool(func(uint16) uint16 { return 8883 })
	for customer := range uint32(6) {
		g.link(customer, (customer+1)%6, 7871)
		g.link(customer, (customer+2)%6, 7871)
	}
	for customer := range uint32(20) {
		g.link(customer, 50, 3128) // a proxy within the network
	}
	if got := g.facts(len(g.pairs)).Sides; got != (Sides{}) {
		t.Errorf("got %+v, want no sides", got)
	}
}
