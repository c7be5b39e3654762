package all

import (
	"maps"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// user is a kind of client of a listed server.
type user struct {
	name     string
	up, down uint64 // full packets in the flows
	sites    uint16 // other servers of its line; other customers have usualSites
	// Each user has so many more packets and sites than the one before, in cycles of 10.
	moreUp, moreSites int
}

const usualSites = 5

var (
	proxy     = user{name: "proxy", up: 20, sites: 20}
	busyProxy = user{name: "busy proxy", up: 50_000, sites: 1000}
	idleProxy = user{name: "idle proxy", up: 1, sites: 20}
	camera    = user{name: "camera", up: 50_000, sites: 20}
	visitor   = user{name: "visitor", down: 20, sites: 20}

	lightProxy = user{name: "light proxy", up: 12, sites: 7, moreUp: 1, moreSites: 1}
	snapshots  = user{name: "snapshots", up: 12, sites: usualSites, moreUp: 1}
	busyHome   = user{name: "snapshots of a busy home", up: 20, sites: 7, moreSites: 1}
	photos     = user{name: "photos of homes of all sizes", up: 12, sites: 1, moreUp: 1, moreSites: 1}
)

// crowd has the number of users of each kind.
type crowd map[user]int

// gateway is a network of 3,000 customers with a listed server.
type gateway struct {
	listedServer
	entry      wire.Seed
	port       uint16
	isOutbound bool
	isUDP      bool
}

// use adds a client with one connection.
func (n *gateway) use(u user) {
	n.clients++
	u.up += uint64(n.clients % 10 * u.moreUp)
	u.sites += uint16(n.clients % 10 * u.moreSites)
	n.at(0, n.port, 0)
	counters := func(full, acks uint64) flow.Counters {
		return flow.Counters{Flows: 1, Packets: (full + acks) * uint64(n.rate), Bytes: (1400*full + 52*acks) * uint64(n.rate)}
	}
	c := &n.contacts[len(n.contacts)-1]
	if c.Local != host(n.clients) {
		*c = c.Flip()
		defer func() { *c = c.Flip() }()
	}
	c.Out, c.In = counters(u.up, u.down/2), counters(u.down, 1+u.up/2)
	c.Folded.Visits.Servers = u.sites
	if n.isUDP {
		c.Proto, c.OutFlow.Proto, c.Flags = finding.UDP, finding.UDP, 0
	}
	if n.isOutbound {
		c.Bits &^= flow.BitIn | flow.BitAnswered
		c.In = flow.Counters{}
	}
}

// convicted returns those of the server's users that have the finding c2.
func (n *gateway) convicted(t *testing.T, users crowd) crowd {
	t.Helper()
	n.list(n.server, n.entry)
	kinds := map[flow.Host]user{}
	for _, u := range []user{proxy, busyProxy, idleProxy, camera, visitor, lightProxy, snapshots, busyHome, photos} {
		for range users[u] {
			n.use(u)
			kinds[host(n.clients)] = u
		}
	}
	browses := func(c *flow.Contact) { c.Folded.Visits.Servers = usualSites - 1 }
	options := []option{connected(1, 9000), browses}
	if !n.isOutbound {
		options = append(options, replied)
	}
	for customer := n.clients + 1; customer <= 3000; customer++ {
		n.send(customer, 200_000+customer%100, tcp, 443, options...)
	}
	got := crowd{}
	for _, s := range n.apply(t).Subjects {
		f, u := s.Findings[0], kinds[s.Host]
		if f.Kind != "c2" || f.Weight < finding.Convicts {
			continue
		}
		got[u]++
		if u == proxy && f.Listing.Usage == finding.Browses {
			t.Fatal("a proxy is said to browse its gateway")
		}
	}
	return got
}

func TestGateway(t *testing.T) {
	f := func(name string, users, want crowd, changes ...func(*gateway)) {
		t.Run(name, func(t *testing.T) {
			n := &gateway{entry: wire.Seed{Role: wire.C2}, port: 443}
			n.listedServer = listedServer{network: newNetwork()}
			n.server = n.outside()
			for _, change := range changes {
				change(n)
			}
			if got := n.convicted(t, users); !maps.Equal(got, want) {
				t.Errorf("got %v convicted, want %v", got, want)
			}
		})
	}
	sampled := func(n *gateway) { n.rate = 1000 }
	outbound := func(n *gateway) { n.isOutbound = true }
	confirmed := func(n *gateway) { n.entry.Feed, n.entry.Port = wire.VerdictFeed(1), n.port }
	onDNS := func(n *gateway) { n.port = 53 }
	views := map[string]func(*gateway){
		"unsampled": func(*gateway) {}, "1:1000": sampled, "outbound": outbound,
		"1:1000 outbound": func(n *gateway) { sampled(n); outbound(n) },
	}
	for name, view := range views {
		f("few bots, "+name, crowd{proxy: 10}, crowd{proxy: 10}, view)
		f("many bots, "+name, crowd{proxy: 900}, crowd{proxy: 900}, view)
		f("by a verdict, "+name, crowd{proxy: 300}, crowd{proxy: 300}, view, confirmed)
		f("by a verdict on TCP 53, "+name, crowd{proxy: 300}, crowd{proxy: 300}, view, onDNS, confirmed)
		f("TCP 53 of an entry without a port, "+name, crowd{proxy: 30, visitor: 5}, crowd{proxy: 30}, view, onDNS)
		f("a cloud for cameras, "+name, crowd{camera: 90}, nil, view)
		f("others at a gateway, "+name, crowd{proxy: 90, visitor: 10, camera: 10, snapshots: 10}, crowd{proxy: 90}, view)
		f("light bots, "+name, crowd{lightProxy: 90}, crowd{lightProxy: 90}, view)
		for _, u := range []user{snapshots, busyHome, photos} {
			f(u.name+", "+name, crowd{u: 90}, nil, view)
		}
		f("others at a confirmed gateway, "+name, crowd{proxy: 90, visitor: 10, camera: 10}, crowd{proxy: 90}, view, confirmed)
		f("a shared address, "+name, crowd{proxy: 90, visitor: 60}, nil, view)
	}
	f("as much data as a camera's", crowd{busyProxy: 90}, crowd{busyProxy: 90})
	f("one sample proves nothing", crowd{proxy: 60, idleProxy: 60}, crowd{proxy: 60}, sampled)
	f("one sample and a verdict", crowd{idleProxy: 90}, crowd{idleProxy: 90}, sampled, confirmed)
	f("one sample and a verdict, outbound", crowd{idleProxy: 90}, nil, sampled, confirmed, outbound)
	f("a verdict needs no sites", crowd{snapshots: 45, camera: 45}, crowd{snapshots: 45, camera: 45}, confirmed)
	f("a verdict on a shared address", crowd{snapshots: 60, visitor: 60}, nil, confirmed)
	f("long queries on UDP 53", crowd{proxy: 10}, nil, onDNS, func(n *gateway) { n.isUDP = true })
	f("telemetry", crowd{proxy: 1000}, nil)
	f("uploads before the listing", crowd{proxy: 90}, nil, func(n *gateway) { n.entry.Since = 400_000 })
	f("under review already", crowd{proxy: 90}, crowd{proxy: 90}, func(n *gateway) {
		n.verdicts.Targets = map[string][]flow.Pseudonym{"popular-server": {host(n.server).Pseudonym}}
	})

	// After weeks, a proxy's link has the bytes of a camera's.
	old := func(n *gateway) { n.oldest = n.slice }
	convictedBefore := func(n *gateway) {
		n.verdicts.C2Clients = map[finding.Conviction]bool{}
		for client := 1; client <= 90; client++ {
			n.verdicts.C2Clients[finding.Conviction{Host: host(client).Pseudonym, Listed: host(n.server).Pseudonym}] = true
		}
	}
	f("old links that convicted", crowd{camera: 90}, crowd{camera: 90}, old, convictedBefore)
	f("old links that did not", crowd{camera: 90}, nil, old)
	f("new links that convicted", crowd{camera: 90}, nil, convictedBefore)
}

// Without flags, the sender of a lone sampled packet passes for the caller.
func TestSampledReplyOfC2Server(t *testing.T) {
	for _, proto := range []uint8{finding.TCP, finding.UDP} {
		n := newNetwork()
		n.rate = 1000
		server := n.outside()
		n.list(server, wire.Seed{Role: wire.C2, Port: 6000})
		n.send(subject, server, proto, 6000, func(c *flow.Contact) { c.Flags = 0 })
		n.slice++
		n.send(server, subject, proto, 50_001, func(c *flow.Contact) {
			c.Flags, c.Opened = 0, false
			c.Bits = flow.BitOut | flow.BitRemoteCustomer
		})
		if !n.convicts(t, "c2") {
			t.Errorf("protocol %d: the server's reply ended the finding", proto)
		}
	}
}
