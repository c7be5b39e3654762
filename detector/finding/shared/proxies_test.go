package shared_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The first 60 customers are proxies, and the next 12 shop where these scrape.
const proxies, shoppers, shop, firstGateway = 60, 12, 99_999, 90_000

// Sizes of packets.
const ack, call, full = 60, 350, 1400

// transfer adds connections of a customer in five slices, with packets of some sizes.
func (e *edge) transfer(user, server int, port uint16, up, down uint64, bits uint8) {
	packets := uint64(max(50, e.rate))
	for i := range flow.Slice(5) {
		c := flow.Contact{Local: host(user), Remote: host(server), Proto: finding.TCP, Port: port, Flags: flow.TCPSyn | flow.TCPAck}
		c.Out = flow.Counters{Flows: 1, Packets: packets, Bytes: up * packets}
		c.Bits = bits | flow.BitAnswered
		if e.replies {
			c.In = flow.Counters{Flows: 1, Packets: packets, Bytes: down * packets}
			c.Bits |= flow.BitIn
		}
		e.add(c)
		e.contacts[len(e.contacts)-1].Slice -= 4 - i
	}
}

// newProxies returns an edge whose proxies have no gateway yet. A quarter of them are listed.
func newProxies(rate uint32, replies bool) *edge {
	e := newEdge(rate, replies)
	for user := range proxies + shoppers {
		e.transfer(user, shop, 443, ack, full, 0)
	}
	e.list(0, proxies/4, wire.Infected)
	return e
}

// wantProxies wants one case with all proxies and no shopper, which proposes so many gateways and nothing else.
func (e *edge) wantProxies(t *testing.T, gateways int) {
	t.Helper()
	epoch := e.compute(1)[0]
	found := slices.DeleteFunc(slices.Clone(epoch.Groups), func(g result.Group) bool { return g.Campaign == nil })
	if len(found) != 1 || found[0].Campaign.IsLead || found[0].Campaign.Clients != proxies {
		t.Fatalf("got %d campaigns, want one with the %d proxies", len(found), proxies)
	}
	proposed := map[flow.Host]bool{}
	for _, s := range found[0].Campaign.Proposed() {
		proposed[s.Host] = true
	}
	if proposed[host(shop)] || len(proposed) != gateways {
		t.Errorf("got %d servers proposed (the shop: %t), want %d gateways", len(proposed), proposed[host(shop)], gateways)
	}
	if shopper := score.Compute(epoch, nil).Of(host(proxies).Pseudonym); shopper.Has(found[0].Kind) {
		t.Errorf("got %+v, want a shopper on no list", shopper)
	}
}

// The flows are either complete, or outbound at 1:1000.
func TestScrapedSiteIsNotProposed(t *testing.T) {
	f := func(name string, gateways int, relay func(e *edge, bot int)) {
		for _, rate := range []uint32{1, 1000} {
			t.Run(fmt.Sprint(name, " at 1:", rate), func(t *testing.T) {
				e := newProxies(rate, rate == 1)
				for bot := range proxies {
					relay(e, bot)
				}
				e.wantProxies(t, gateways)
			})
		}
	}
	f("a gateway on TCP 443", 1, func(e *edge, bot int) { e.transfer(bot, firstGateway, 443, full, ack, 0) })
	if testing.Short() {
		return // the other cases take long
	}
	f("a gateway on TCP 53", 1, func(e *edge, bot int) { e.transfer(bot, firstGateway, 53, full, ack, 0) })
	f("a gateway on the port of IPFS", 1, func(e *edge, bot int) { e.transfer(bot, firstGateway, 4001, call, call, 0) })
	f("a gateway that calls", 1, func(e *edge, bot int) { e.transfer(bot, firstGateway, uint16(2000+bot), full, ack, flow.BitServes) })
	f("a gateway and a port for each", 0, func(e *edge, bot int) { e.transfer(bot, firstGateway+bot, uint16(2100+bot), full, ack, 0) })
	f("likewise, for API calls", 0, func(e *edge, bot int) { e.transfer(bot, firstGateway+bot, uint16(2100+bot), call, call, 0) })
	fleet := func(gateways int) func(*edge, int) {
		return func(e *edge, bot int) {
			for i := range 35 {
				e.transfer(bot, firstGateway+(35*bot+i)%gateways, 6000, full, ack, 0)
			}
		}
	}
	f("370 gateways", 370, fleet(370))
	f("2,000 gateways", 2000, fleet(2000))
}

// Without counters, nothing shows that the bots are proxies.
func TestUncountedSiteIsNotProposed(t *testing.T) {
	e := newProxies(1, true)
	for i := range e.contacts {
		e.contacts[i].Out = flow.Counters{Flows: 1}
		e.contacts[i].In = flow.Counters{Flows: 1}
	}
	if found := e.campaigns(); len(found) != 1 || len(found[0].Campaign.Proposed()) > 0 {
		t.Errorf("got %d campaigns, want one that proposes nothing", len(found))
	}
}

// Blocklists have Tor relays, and these share their peers.
func TestListedRelaysOfTor(t *testing.T) {
	e := newEdge(1000, false)
	for link := range 20 * 60 {
		e.transfer(link/60, firstGateway+link%60, 9001, call, call, 0)
	}
	e.list(0, 8, wire.Infected)
	if got := len(e.campaigns()); got > 0 {
		t.Errorf("got %d campaigns, want none", got)
	}
}

// Spam is an upload, and its receiver no gateway.
func TestMailServerOfProxiesIsNotProposed(t *testing.T) {
	e := newProxies(1, true)
	e.confirm(0, proxies/4)
	for bot := range proxies {
		e.transfer(bot, firstGateway, 6000, full, ack, 0)
		e.transfer(bot, firstGateway+1, 587, full, ack, 0)
	}
	e.wantProxies(t, 1)
}
