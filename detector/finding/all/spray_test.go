package all

import (
	"cmp"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// sprayed is what a collector tells of some networks. By default it is one, and each gets 10,000 packets of UDP a
// second on random ports, for a minute.
type sprayed struct {
	networks, size     int
	perSecond, seconds int
	addresses, port    uint16
	proto              uint8
}

func (s sprayed) play(n *network) {
	seconds := cmp.Or(s.seconds, 60)
	packets := bursts(cmp.Or(s.perSecond, 10_000)*seconds, s.size, seconds, 0)
	n.spread(cmp.Or(s.networks, 1), cmp.Or(s.proto, udp), s.port, packets, func(c *flow.Contact) { c.Traits.Sprayed = s.addresses })
}

func TestSpray(t *testing.T) {
	expect(t, "a /22", sprayed{networks: 4, addresses: 256, size: 650}.play,
		"flood: sent at least 2.4 million UDP packets to 1,024 neighbouring addresses in 60 s")
	verdict := floodVerdict(t)
	f := func(name string, s sprayed, atOnce, afterwards bool) {
		t.Helper()
		verdict(name, atOnce, beginExport, s.play)
		verdict(name+", when it is over", afterwards, beginExport, s.play, func(n *network) { n.slice += 20 })
	}
	f("for an hour", sprayed{addresses: 256, size: 650, seconds: 3600}, true, true)
	f("GRE", sprayed{addresses: 256, size: 1400, proto: gre}, true, true)
	f("tiny packets", sprayed{addresses: 256, size: 29, port: 7777}, true, true)
	f("the port of web servers", sprayed{addresses: 256, size: 1428, port: 80}, true, true)
	f("another port", sprayed{addresses: 256, size: 1428, port: 7777}, false, true)
	f("a /26", sprayed{addresses: 64, size: 650}, false, true)
	f("a /20 with few samples", sprayed{networks: 16, addresses: 32, size: 650, perSecond: 600}, false, true)
	f("as much as video to each", sprayed{addresses: 256, size: 1428, perSecond: 50_000}, false, true)
	f("queries at game servers", sprayed{addresses: 256, size: 53, port: 27_015}, true, true)
	f("a list of them that is refreshed", sprayed{addresses: 256, size: 53, port: 27_015, perSecond: 2000}, false, false)
	f("calls", sprayed{addresses: 256, size: 200}, false, false)
	f("a lesson by video", sprayed{addresses: 128, size: 900, port: 8801, seconds: 2700}, false, false)
	f("a monitor", sprayed{addresses: 256, size: 90, port: 161}, false, false)
	f("a few relays", sprayed{addresses: 40, size: 650}, false, false)
	f("slow", sprayed{addresses: 256, size: 650, perSecond: 500}, false, false)
	f("an export without bytes", sprayed{addresses: 256, proto: gre}, false, false)
	f("IPsec to many sites", sprayed{addresses: 256, size: 650, proto: esp, seconds: 3600}, false, false)
	few, later := sprayed{addresses: 40, size: 650}.play, func(n *network) { n.slice++ }
	verdict("a few relays at a time", false, beginExport, few, later, few, later, few, later, later)
	flood := sprayed{addresses: 256, size: 650}.play
	verdict("answers through another collector", false, flood, func(n *network) { n.spread(100, udp, 9000, sends(2000, 650), replied) })
	verdict("the sender's own clients", false, flood, func(n *network) { n.spread(100, udp, 9000, sends(2000, 650), replied, inbound) })
	verdict("no flood of the first address", false, (*network).seeReplies, sprayed{addresses: 40, size: 650, port: 443}.play)
}
