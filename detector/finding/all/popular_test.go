package all

import (
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// listedServer is a network in which a feed lists one server as C2.
type listedServer struct {
	*network
	server, clients int
	rng             *rand.Rand
}

// at sends a connection of the newest client at a second, whose flow the graph keeps.
func (n *listedServer) at(second int, port uint16, bytes int) {
	n.slice = flow.Slice(1000 + second/300)
	n.send(n.clients, n.server, tcp, port, connected(1, bytes*int(n.rate)), replied, func(c *flow.Contact) {
		c.FirstMS = 300_000_000 + 1000*int64(second)
		c.LastMS = c.FirstMS
		c.Listed = true
		c.OutFlow = flow.LastFlow{Second: uint32(c.LastMS / 1000), Proto: tcp, SrcPort: 50_000, DstPort: port}
	})
}

// visitors adds clients that each connect some times at random.
func (n *listedServer) visitors(clients, times int, port uint16, bytes int) {
	for range clients {
		n.clients++
		second := 0
		for range times {
			second += int(900 * n.rng.ExpFloat64())
			n.at(second, port, bytes)
		}
	}
}

// bots adds clients that beacon every five minutes.
func (n *listedServer) bots(clients, bytes int) {
	for range clients {
		n.clients++
		for beat := range 12 {
			n.at(300*beat+n.rng.IntN(30), 443, bytes)
		}
	}
}

func TestPopularServer(t *testing.T) {
	f := func(name string, customers int, entry wire.Seed, build func(*listedServer), wantConvicted, wantReviewed int) {
		t.Run(name, func(t *testing.T) {
			n := &listedServer{network: newNetwork(), rng: rand.New(rand.NewPCG(42, 0))}
			n.server = n.outside()
			entry.Role = wire.C2
			n.list(n.server, entry)
			build(n)
			for customer := n.clients + 1; customer <= customers; customer++ {
				n.send(customer, 200_000+customer%100, tcp, 443, connected(1, 9000))
			}
			applied, convicted, reviewed := n.apply(t), 0, 0
			for _, s := range applied.Subjects {
				if s.Findings[0].Weight >= finding.Convicts {
					convicted++
				} else if s.Findings[0].Kind == "popular-server" {
					reviewed++
				}
			}
			wantCases := min(wantConvicted, 1) + min(wantReviewed, 1)
			if convicted != wantConvicted || reviewed != wantReviewed || len(applied.Groups) != wantCases {
				t.Errorf("got %d convicted, %d to review and %d cases, want %d, %d and %d",
					convicted, reviewed, len(applied.Groups), wantConvicted, wantReviewed, wantCases)
			}
		})
	}
	const page, ping = 200_000, 900 // bytes
	undated, listedLater := wire.Seed{}, wire.Seed{Since: 400_000}
	f("a web site in a small network", 300, undated, func(n *listedServer) { n.visitors(30, 2, 443, page) }, 0, 30)
	f("a web site in a large network", 50_000, undated, func(n *listedServer) { n.visitors(60, 1, 443, page) }, 0, 60)
	f("small requests at random", 300, undated, func(n *listedServer) { n.visitors(40, 30, 443, ping) }, 0, 40)
	f("a web site at 1:1000", 50_000, undated, func(n *listedServer) { n.rate = 1000; n.visitors(60, 1, 443, 1400) }, 0, 60)
	f("a web site that some programs poll", 300, undated, func(n *listedServer) { n.visitors(100, 2, 443, page); n.bots(5, ping) }, 0, 105)
	f("a few clients", 300, undated, func(n *listedServer) { n.visitors(5, 1, 443, page) }, 5, 0)
	f("most of a small network beacons", 300, undated, func(n *listedServer) { n.bots(250, ping) }, 250, 0)
	f("large beacons", 300, undated, func(n *listedServer) { n.bots(250, page) }, 250, 0)
	f("beacons at 1:1000", 300, undated, func(n *listedServer) { n.rate = 1000; n.bots(250, 100) }, 250, 0)
	f("bots on a web site", 1000, undated, func(n *listedServer) { n.visitors(60, 1, 443, page); n.bots(200, ping) }, 200, 60)
	f("telemetry", 5000, undated, func(n *listedServer) { n.bots(1000, ping) }, 0, 1000)
	f("no web site", 300, undated, func(n *listedServer) { n.visitors(100, 1, 4444, ping) }, 100, 0)
	f("in use before it was listed", 5000, listedLater, func(n *listedServer) { n.visitors(25, 2, 4444, ping) }, 0, 25)
	f("bots before it was listed", 5000, listedLater, func(n *listedServer) { n.bots(200, ping) }, 200, 0)
	f("visited before the collector had it", 5000, undated, func(n *listedServer) {
		n.visitors(25, 1, 443, page)
		for i := range n.contacts {
			n.contacts[i].Listed = false
		}
	}, 0, 25)
	f("under review already", 300, undated, func(n *listedServer) {
		n.verdicts.Targets = map[string][]flow.Pseudonym{"popular-server": {host(n.server).Pseudonym}}
		n.visitors(5, 1, 443, page)
	}, 0, 5)
}
