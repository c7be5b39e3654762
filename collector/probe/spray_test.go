package probe

import (
	"net/netip"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// datagrams returns 1,000 packets from a customer to the address with a number, from the first of a /24 on.
func datagrams(i uint32) flow.Record {
	return record(customer(7), outside(512+i), udp, 0, 40_000, 7777, 1000, 650_000)
}

// sprayOf returns the sum of the sprays that are reported when 20 addresses get records in each of ten flushes.
func sprayOf(e *edge, each func(i uint32) []flow.Record) (sum flow.Contact) {
	for flush := range uint32(10) {
		var records []flow.Record
		for i := range uint32(20) {
			records = append(records, each(20*flush+i)...)
		}
		for _, c := range e.flush(records...) {
			if c.Traits.Sprayed > 0 {
				c.Out.Packets += sum.Out.Packets
				sum = c
			}
		}
	}
	return sum
}

// changed returns the datagrams to each address with a change.
func changed(change func(r *flow.Record, i uint32)) func(uint32) []flow.Record {
	return func(i uint32) []flow.Record {
		r := datagrams(i)
		change(&r, i)
		return []flow.Record{r}
	}
}

var unchanged = changed(func(*flow.Record, uint32) {})

func TestSpray(t *testing.T) {
	f := func(name string, network flow.Addr, port uint16, each func(uint32) []flow.Record) {
		t.Helper()
		e := newEdge()
		got := sprayOf(e, each)
		isWhole := got.Traits.Sprayed == 200 && got.Out.Packets == 200_000
		if !isWhole || got.Remote.Pseudonym != flow.Pseudonym(network) || got.Port != port || !got.OutFlow.Known() {
			t.Errorf("%s: got %+v, want 200,000 packets to 200 addresses of %v, port %d, and a flow", name, got, network, port)
		}
	}
	f("one port", outside(512), 7777, unchanged)
	f("random ports", outside(512), 0, changed(func(r *flow.Record, i uint32) { r.DstPort += uint16(i) }))
	f("above the customer's address", addr(200<<24), 7777, changed(func(r *flow.Record, i uint32) { r.Dst = addr(200<<24 + i) }))
}

func TestNoSpray(t *testing.T) {
	f := func(name string, e *edge, each func(uint32) []flow.Record) {
		t.Helper()
		if got := sprayOf(e, each); got.Traits.Sprayed > 0 {
			t.Errorf("%s: got %+v", name, got)
		}
	}
	f("scattered peers", newEdge(), changed(func(r *flow.Record, i uint32) { r.Dst = outside(257 * i) }))
	f("many customers", newEdge(), changed(func(r *flow.Record, i uint32) { r.Src = customer(i) }))
	f("a scan", newEdge(), changed(func(r *flow.Record, _ uint32) { r.Packets = 2 }))
	f("a reflector", newEdge(), changed(func(r *flow.Record, _ uint32) { r.SrcPort = 3702 }))
	f("a LAN", newEdge(), changed(func(r *flow.Record, i uint32) { r.Dst = addr(10<<24 + i) }))
	f("pings", newEdge(), changed(func(r *flow.Record, _ uint32) { r.Proto, r.SrcPort, r.DstPort = icmp, 0, 8<<8 }))
	f("answers", newEdge(), func(i uint32) []flow.Record {
		return []flow.Record{datagrams(i), record(outside(512+i), customer(7), udp, 0, 7777, 40_000, 5, 400)}
	})
	f("a reflector that replies from another port", newEdge(), func(i uint32) []flow.Record {
		return []flow.Record{datagrams(i), record(outside(512+i), customer(7), udp, 0, 7777, 1900, 5, 400)}
	})
	listed := newEdge()
	listed.listed = outside(512)
	f("the first address is a C2 server", listed, unchanged)
	slow := newEdge()
	f("a few addresses at a time", slow, changed(func(*flow.Record, uint32) { slow.nowMS += sprayMS / 20 }))
}

// A collector has many more streams than its table has places.
func TestSprayAmongStreams(t *testing.T) {
	var ss sprays
	note := func(from, to flow.Addr) {
		c := flow.Contact{Proto: udp, Bits: flow.BitOut | flow.BitCustomer, LastMS: midnight, Out: flow.Counters{Packets: 1000}}
		c.OutFlow.SrcPort = 40_000
		ss.note(&from, &to, &c)
	}
	const streamsEach = 1 << (sprayBits - 2)
	for i := range uint32(256) {
		note(customer(7), outside(512+i))
		for j := range uint32(streamsEach) {
			note(customer(100+i), outside(j<<8))
		}
	}
	if len(ss.reports) != 1 || ss.reports[0].Traits.Sprayed < 240 {
		t.Errorf("got %+v, want one spray with nearly all of its 256 addresses", ss.reports)
	}
}

func TestNetworkOfIPv6(t *testing.T) {
	host, want := flow.AddrFrom(netip.MustParseAddr("2001:db8:7:1200::")), flow.AddrFrom(netip.MustParseAddr("2001:db8:7::"))
	if network, number := networkOf(&host); network != want || number != 0x12 {
		t.Errorf("got %v and %#x, want %v and 0x12", network, number, want)
	}
}
