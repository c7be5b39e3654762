package epoch

import (
	"math/rand/v2"
	"sync/atomic"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const tcp, udp = 6, 17

// The size of a mixedNetwork. Its first links expire before its end.
const mixedCustomers, mixedSlices, mixedKept = 64, 11, 7

// Its outside hosts.
const (
	mixedC2, mixedSuccessor, mixedSite, mixedVendor = 1000, 1001, 1002, 1003
	mixedOthers                                     = 2000
)

// mixedBots is the number of the first customers, which use its C2 server.
const mixedBots = 5

// mixedNetwork has customers who do about what each rule needs, some a little less and some more.
type mixedNetwork struct {
	rng      *rand.Rand
	contacts map[flow.Slice][]flow.Contact // by the slice in which they arrive
	others   int                           // outside hosts that were used once
	rate     flow.Rate                     // of the next contacts

	listed, confirmed, named flow.Slice // from which a feed, a verdict and a family count; 0 for never
	spared                   atomic.Int64
}

func newMixedNetwork(rng *rand.Rand) *mixedNetwork {
	n := &mixedNetwork{rng: rng, contacts: map[flow.Slice][]flow.Contact{}}
	for _, from := range []*flow.Slice{&n.listed, &n.confirmed, &n.named} {
		if rng.IntN(2) == 0 {
			*from = n.anySlice()
		}
	}
	n.addEveryday()
	n.addBotnet()
	if rng.IntN(4) == 0 {
		n.addOutage()
	}
	acts := []func(int){n.scan, n.skip, n.spam, n.guess, n.flood, n.carpet, n.reflect, n.retry, n.beacon}
	for range 14 {
		n.rate = flow.Rate(rng.IntN(4) / 3 * 40)
		acts[rng.IntN(len(acts))](rng.IntN(mixedCustomers))
	}
	return n
}

func (n *mixedNetwork) anySlice() flow.Slice { return edgeBegin + flow.Slice(n.rng.IntN(mixedSlices)) }

// about returns a number from half of a threshold to twice as much.
func (n *mixedNetwork) about(threshold int) int { return threshold/2 + n.rng.IntN(3*threshold/2+1) }

func (n *mixedNetwork) stranger() int {
	n.others++
	return mixedOthers + n.others
}

// call adds an answered contact, which may arrive late. It is valid until the next one.
func (n *mixedNetwork) call(from, to int, s flow.Slice, proto uint8, port uint16) *flow.Contact {
	ms := int64(s)*300_000 + 1000*int64(from)
	arrives := s + flow.Slice(n.rng.IntN(20)/19*2)
	n.contacts[arrives] = append(n.contacts[arrives], flow.Contact{
		Local: clockHost(from), Remote: clockHost(to), Slice: s, FirstMS: ms, LastMS: ms, Proto: proto, Port: port, Rate: n.rate, Opened: true,
		Bits: flow.BitOut | flow.BitIn | flow.BitAnswered | flow.BitCustomer,
		Out:  flow.Counters{Flows: 1, Packets: 5, Bytes: 900}, In: flow.Counters{Flows: 1, Packets: 4, Bytes: 700},
		OutFlow: flow.LastFlow{Second: uint32(ms / 1000), Proto: proto, SrcPort: 40_000, DstPort: port},
	})
	c := &n.contacts[arrives][len(n.contacts[arrives])-1]
	if proto == tcp {
		c.Flags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh
	}
	return c
}

// fail is call for a contact of so many packets without an answer.
func (n *mixedNetwork) fail(from, to int, s flow.Slice, proto uint8, port uint16, packets uint64) *flow.Contact {
	c := n.call(from, to, s, proto, port)
	c.Bits, c.In, c.Flags = flow.BitOut|flow.BitCustomer, flow.Counters{}, c.Flags&flow.TCPSyn
	c.Out = flow.Counters{Flows: 1, Packets: packets, Bytes: 60 * packets}
	return c
}

// spread calls f so many times, each with one of a few slices in a row.
func (n *mixedNetwork) spread(times int, f func(flow.Slice)) {
	first, length := n.anySlice(), 1+n.rng.IntN(mixedKept+2)
	for range times {
		f(first + flow.Slice(n.rng.IntN(length)))
	}
}

func (n *mixedNetwork) addEveryday() {
	for customer := range mixedCustomers {
		n.call(customer, mixedSite, edgeBegin, tcp, 443).Listed = true
		n.call(customer, mixedSite, n.anySlice(), tcp, 443).Listed = true
		n.call(customer, n.stranger(), n.anySlice(), tcp, 443)
	}
}

// addBotnet lets the bots move to a server that some other customers use too.
func (n *mixedNetwork) addBotnet() {
	moved := n.anySlice()
	for s := edgeBegin; s < edgeBegin+mixedSlices; s++ {
		server := mixedC2
		if s >= moved {
			server = mixedSuccessor
		}
		for bot := range mixedBots {
			n.call(bot, server, s, tcp, 8443).Listed = server == mixedC2
		}
	}
	n.call(n.rng.IntN(mixedCustomers), mixedC2, n.anySlice(), tcp, 8443).Listed = true
	n.call(n.rng.IntN(mixedCustomers), mixedSuccessor, n.anySlice(), tcp, 8443)
	n.call(n.rng.IntN(mixedCustomers), mixedVendor, n.anySlice(), tcp, 443)
	for _, customer := range []int{0, 1, 2, n.rng.IntN(mixedCustomers)} {
		n.call(customer, n.stranger(), edgeBegin+3, tcp, 31_337)
	}
}

// addOutage lets many customers fail at once, and one of them so often that it would be a scan.
func (n *mixedNetwork) addOutage() {
	s := n.anySlice()
	for customer := range n.about(30) {
		targets := 5
		if customer == 0 {
			targets = 60
		}
		for range targets {
			n.fail(mixedCustomers-1-customer, n.stranger(), s, tcp, 993, 3)
		}
	}
}

func (n *mixedNetwork) scan(customer int) {
	n.spread(n.about(31), func(s flow.Slice) { n.fail(customer, n.stranger(), s, tcp, 23, 1) })
}

func (n *mixedNetwork) skip(customer int) {
	port := []uint16{23, 25}[n.rng.IntN(2)]
	n.fail(customer, n.stranger(), n.anySlice(), tcp, port, 1).Skipped.Silent = uint32(n.about(50))
}

func (n *mixedNetwork) spam(customer int) {
	n.spread(n.about(50), func(s flow.Slice) { n.call(customer, n.stranger(), s, tcp, 25) })
}

func (n *mixedNetwork) guess(customer int) {
	if n.rng.IntN(2) == 0 {
		n.spread(n.about(50), func(s flow.Slice) { n.call(customer, n.stranger(), s, tcp, 22) })
		return
	}
	c, logins := n.call(customer, n.stranger(), n.anySlice(), tcp, 22), uint64(n.about(300))
	c.Burst = flow.Burst{Syns: uint32(logins), Sockets: 1<<32 - 1}
	c.Out = flow.Counters{Flows: 1, Packets: 10 * logins, Bytes: 2000 * logins}
}

func (n *mixedNetwork) flood(customer int) {
	proto, packets := []uint8{tcp, udp}[n.rng.IntN(2)], uint64(n.about([]int{2000, 10_000, 100_000}[n.rng.IntN(3)]))
	c := n.fail(customer, n.stranger(), n.anySlice(), proto, 80, packets)
	c.LastMS += int64(n.about(20_000))
	c.Burst.Sockets = 1<<32 - 1
	if proto == tcp {
		c.Burst.Syns = uint32(packets / n.rate.N())
		c.Flags |= uint8(n.rng.IntN(2)) * (flow.TCPAck | flow.TCPPsh)
	}
}

func (n *mixedNetwork) carpet(customer int) {
	s, hasBursts := n.anySlice(), uint32(n.rng.IntN(2))
	for range n.about(16) {
		c := n.fail(customer, n.stranger(), s+flow.Slice(n.rng.IntN(2)), tcp, 80, 9000)
		c.Burst.Sockets = hasBursts
	}
}

func (n *mixedNetwork) reflect(customer int) {
	n.fail(customer, n.stranger(), n.anySlice(), udp, 50_000, uint64(n.about(1000))).Traits.Amplifier = 123
}

func (n *mixedNetwork) retry(customer int) {
	tries := []int{5, 30}[n.rng.IntN(2)]
	for range 1 + n.rng.IntN(4) {
		server := n.stranger()
		n.spread(n.about(tries), func(s flow.Slice) { n.fail(customer, server, s, tcp, 9555, 3) })
	}
}

func (n *mixedNetwork) beacon(customer int) {
	server := n.stranger()
	n.spread(n.about(8), func(s flow.Slice) { n.call(customer, server, s, tcp, 4444) })
}

// decide gives a window what feeds, reports and people have said until its end.
func (n *mixedNetwork) decide(w *Window) {
	counts := func(from flow.Slice) bool { return from > 0 && w.Slice >= from }
	server, seeds := clockHost(mixedC2), map[string][]wire.Seed{}
	var bots []flow.Host
	family := finding.Family{Name: "mirai", Servers: []flow.Host{server}}
	for bot := range mixedBots {
		bots = append(bots, clockHost(bot))
		family.Bots = append(family.Bots, finding.KnownBot{Host: clockHost(bot), Newest: clockHost(bot).Pseudonym})
	}
	if counts(n.listed) {
		seeds["feed"] = []wire.Seed{{Host: server, Role: wire.C2}, {Host: clockHost(mixedSite), Role: wire.C2}}
		seeds["report"] = []wire.Seed{{Host: clockHost(40), Role: wire.Infected}}
		w.Verdicts.Proposed = []finding.Socket{{Host: clockHost(mixedVendor), Port: 443}}
	}
	if counts(n.confirmed) {
		seeds["verdicts"] = []wire.Seed{{Host: server, Role: wire.C2, Port: 8443, Feed: "case 1"}}
		w.Verdicts.Bots, w.Verdicts.Botnets = bots, map[uint32][]flow.Host{1: bots}
	}
	if awaitsVerdict := w.Slice < n.confirmed; awaitsVerdict {
		w.Verdicts.Suspected = []finding.Socket{{Host: server, Port: 8443}}
		w.Verdicts.Watched = []flow.Host{server}
	}
	if counts(n.named) {
		w.Families = []finding.Family{family}
	}
	w.Ring.Seeds = seeds
}
