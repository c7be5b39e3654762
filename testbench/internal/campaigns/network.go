// Package campaigns measures the search from known bots to their C2 servers. It generates botnets whose
// servers no feed lists, and of whose bots only a few scan or are in a sinkhole's report. The rest of the
// network has what makes this hard: rare services, the clouds of the infected devices' vendors, and known
// bots of no campaign. All rates are assumptions.
package campaigns

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Campaign describes a botnet.
type Campaign struct {
	Name          string
	Bots, Servers int
	Each          int      // servers that one bot uses
	Ports         []uint16 // each server has one of them
	Style         Style
	Known         int  // bots
	Scans         bool // the known bots scan Telnet; else a sinkhole reports them
	// Models is the number of device models that it infects, at most a fifth of each.
	Models int
}

// Standard are the campaigns of the accuracy page.
var Standard = []Campaign{
	{Name: "one server, held connection", Bots: 120, Servers: 1, Each: 1, Ports: []uint16{5976}, Style: Held, Known: 36, Scans: true, Models: 2},
	{Name: "4 web servers", Bots: 80, Servers: 4, Each: 2, Ports: []uint16{443}, Style: Busy, Known: 12},
	{Name: "12 servers on 4 ports", Bots: 150, Servers: 12, Each: 3, Ports: []uint16{443, 4143, 7080, 8081}, Style: Irregular, Known: 15},
	{Name: "40 proxy relays", Bots: 200, Servers: 40, Each: 2, Ports: []uint16{2023}, Style: Busy, Known: 12, Models: 1},
}

// link is a customer's use of a server.
type link struct {
	client netip.Addr
	server netip.AddrPort
	style  Style
}

// botnet is a campaign in a network.
type botnet struct {
	bots, servers []netip.Addr
}

// Network is a generated network. It is not safe for concurrent use.
type Network struct {
	rng       *rand.Rand
	customers int
	outside   uint32           // hosts until now
	sites     []netip.AddrPort // of the web, the most popular first
	links     []link
	acts      []act
	botnets   []botnet
	scanners  []link                // each with the port that it scans
	reported  map[netip.Addr]string // by a sinkhole, with the family
}

// New returns a network with some campaigns.
func New(seed uint64, customers int, campaigns []Campaign) *Network {
	n := &Network{rng: rand.New(rand.NewPCG(seed, 1)), customers: customers, reported: map[netip.Addr]string{}}
	n.browse()
	n.useRareServices()
	models := n.sellDevices()
	for _, c := range campaigns {
		n.infect(c, models)
	}
	const sshScanners, otherReported = 30, 40
	for _, a := range n.draw(sshScanners, nil) {
		n.scan(a, 22)
	}
	for _, a := range n.draw(otherReported, nil) {
		if n.reported[a] == "" {
			n.reported[a] = "andromeda"
		}
	}
	return n
}

// newHost returns an outside address that no other host has.
func (n *Network) newHost() netip.Addr {
	n.outside++
	return netip.AddrFrom4([4]byte{61, byte(n.outside >> 16), byte(n.outside >> 8), byte(n.outside)})
}

func (n *Network) newServers(count int, ports ...uint16) []netip.AddrPort {
	servers := make([]netip.AddrPort, count)
	for i := range servers {
		servers[i] = netip.AddrPortFrom(n.newHost(), oneOf(n.rng, ports...))
	}
	return servers
}

func oneOf[T any](rng *rand.Rand, all ...T) T { return all[rng.IntN(len(all))] }

// some returns different elements of a list, all if it has too few.
func some[T any](rng *rand.Rand, count int, all []T) (chosen []T) {
	for _, i := range rng.Perm(len(all))[:min(count, len(all))] {
		chosen = append(chosen, all[i])
	}
	return chosen
}

// draw adds customers at random to some, until they are so many.
func (n *Network) draw(count int, customers []netip.Addr) []netip.Addr {
	for len(customers) < count {
		if a := subscriber.Address(n.rng.IntN(n.customers)); !slices.Contains(customers, a) {
			customers = append(customers, a)
		}
	}
	return customers
}

// connect lets each client use some of the servers.
func (n *Network) connect(clients []netip.Addr, servers []netip.AddrPort, each int, style Style) {
	for _, client := range clients {
		for _, server := range some(n.rng, each, servers) {
			n.links = append(n.links, link{client, server, style})
		}
	}
}

func (n *Network) highPort() uint16 { return uint16(1024 + n.rng.IntN(29_000)) }

// browse gives each customer 20 web sites, by Zipf's law.
func (n *Network) browse() {
	const favourites = 20
	n.sites = n.newServers(20_000, 443)
	for i := range n.customers {
		for range favourites {
			rank := int(math.Pow(float64(len(n.sites)), n.rng.Float64()))
			n.links = append(n.links, link{subscriber.Address(i), n.sites[rank-1], browsing})
		}
	}
}

// useRareServices adds games, VPNs, brokers and small sites, each with 2 to 100 customers.
func (n *Network) useRareServices() {
	for range n.customers / 8 {
		clients := n.draw(int(2*math.Pow(50, math.Pow(n.rng.Float64(), 1.5))), nil)
		server := n.newServers(1, 443, 443, 1194, 1883, 8883, n.highPort())
		n.connect(clients, server, 1, oneOf(n.rng, Held, Busy, Irregular))
	}
}

// sellDevices adds 25 device models, each with 0.5 to 10 % of the customers and a cloud of up to 14 servers.
// It returns the owners of the most common ones.
func (n *Network) sellDevices() (models [][]netip.Addr) {
	const all, common = 25, 6
	for range all {
		owners := n.draw(int(float64(n.customers)*.005*math.Pow(20, n.rng.Float64())), nil)
		cloud := n.newServers(1+n.rng.IntN(14), oneOf(n.rng, 443, 8443, 8883, n.highPort()))
		n.connect(owners, cloud, 1+n.rng.IntN(3), oneOf(n.rng, Held, Irregular))
		models = append(models, owners)
	}
	slices.SortStableFunc(models, func(a, b []netip.Addr) int { return len(b) - len(a) })
	return models[:common]
}

func (n *Network) infect(c Campaign, models [][]netip.Addr) {
	var prone []netip.Addr
	for _, owners := range some(n.rng, c.Models, models) {
		prone = append(prone, some(n.rng, len(owners)/5, owners)...)
	}
	slices.SortFunc(prone, netip.Addr.Compare)
	b := botnet{bots: n.draw(c.Bots, some(n.rng, c.Bots, slices.Compact(prone)))}
	servers := n.newServers(c.Servers, c.Ports...)
	n.connect(b.bots, servers, c.Each, c.Style)
	for _, s := range servers {
		b.servers = append(b.servers, s.Addr())
	}
	for _, a := range some(n.rng, c.Known, b.bots) {
		if c.Scans {
			n.scan(a, 23)
		} else {
			n.reported[a] = fmt.Sprint("family", len(n.botnets))
		}
	}
	n.botnets = append(n.botnets, b)
}

func (n *Network) scan(customer netip.Addr, port uint16) {
	n.scanners = append(n.scanners, link{client: customer, server: netip.AddrPortFrom(netip.Addr{}, port)})
}

// isKnown reports whether a customer scans or is reported.
func (n *Network) isKnown(a netip.Addr) bool {
	return n.reported[a] != "" || slices.ContainsFunc(n.scanners, func(l link) bool { return l.client == a })
}
