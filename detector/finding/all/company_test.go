package all

import (
	"fmt"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

const crowdVictim = 200_000

// delayed moves the beginning and the end of a contact by some seconds.
func delayed(first, last int) option {
	return func(c *flow.Contact) {
		c.FirstMS += 1000 * int64(first)
		c.LastMS += 1000 * int64(last)
	}
}

// together lets so many customers send to one victim, the subject first. The export has begun earlier, and goes on.
func together(customers int, proto uint8, port uint16, each func(i int) []option) func(*network) {
	return func(n *network) {
		n.send(98, n.outside(), udp, 123)
		n.slice++
		for i := range customers {
			n.send(subject+i, crowdVictim, proto, port, each(i)...)
		}
		n.slice += 3
	}
}

func inTurn(steps ...func(*network)) func(*network) {
	return func(n *network) {
		for _, step := range steps {
			step(n)
		}
	}
}

// datagrams returns two minutes of UDP of a size, from a port of each customer's own.
func datagrams(size int, more ...option) func(int) []option {
	return func(i int) []option {
		return append(of(bursts(360_000, size, 120, 1), from(uint16(40_000+i))), more...)
	}
}

func TestCrowd(t *testing.T) {
	const sent = "flood: sent 360,000 UDP packets (%s) to port 7777 of one address in 2.0 min, in step with 2 other customers"
	for size, volume := range map[int]string{100: "36 MB", 800: "288 MB", 1400: "504 MB"} {
		flood, want := together(3, udp, 7777, datagrams(size)), fmt.Sprintf(sent, volume)
		expect(t, "one way", flood, want)
		expect(t, "both ways", inTurn((*network).seeReplies, flood), want)
		expect(t, "twice", inTurn(flood, flood), want)
	}
	expect(t, "later clients of the victim", inTurn(together(3, udp, 7777, datagrams(1400)), clients(5)), fmt.Sprintf(sent, "504 MB"))
	expect(t, "segments without handshakes", together(3, tcp, 80, func(int) []option {
		return of(func(c *flow.Contact) { c.Flags = psh | ack }, bursts(360_000, 1400, 120, 1))
	}), "flood: sent 360,000 TCP ACK packets (504 MB) to port 80 of one address in 2.0 min, in step with 2 other customers")
	expect(t, "many requests in each connection", together(3, tcp, 443, largeRequests),
		"flood: opened 2,400 connections to port 443 of one address in 2.0 min, in step with 2 other customers")
}

func largeRequests(int) []option { return of(connected(2400, 0), bursts(240_000, 470, 120, 32)) }

// clients lets so many other customers upload to the victim, one after the other.
func clients(customers int) func(*network) {
	return func(n *network) {
		for i := range customers {
			n.send(50+i, crowdVictim, udp, 7777, datagrams(1400)(50+i)...)
			n.slice++
		}
	}
}

// Without the way back, each of these is an upload like any other.
func TestCrowdOrProgram(t *testing.T) {
	f := func(name string, build func(*network)) { t.Helper(); expect(t, name, build) }
	flood := together(3, udp, 7777, datagrams(1400))
	f("two", together(2, udp, 7777, datagrams(1400)))
	f("they join one by one", together(3, udp, 7777, func(i int) []option { return datagrams(1400, delayed(40*i, 0))(i) }))
	f("they end one by one", together(3, udp, 7777, func(i int) []option { return datagrams(1400, delayed(0, 40*i))(i) }))
	f("they go on", inTurn(flood, func(n *network) { n.slice -= 3 }))
	f("they began with the export", inTurn(flood, func(n *network) { n.contacts = n.contacts[1:] }))
	f("video feeds", together(3, udp, 5000, func(i int) []option {
		return datagrams(1356, func(c *flow.Contact) { c.OutFlow.DstPort += uint16(10 * i) })(i)
	}))
	f("for some seconds", together(3, udp, 7777, datagrams(1400, delayed(0, -100))))
	f("at the rate of a camera", together(3, udp, 7777, datagrams(1400, delayed(0, 400))))
	f("a busy server", inTurn(clients(3), flood))
	f("the receiver gives feedback", inTurn((*network).seeReplies, together(3, udp, 7777, datagrams(1400, repliedWith(20_000)))))
	f("a VPN", together(3, udp, 51_820, datagrams(1400)))
	f("they were clients before", inTurn(together(3, udp, 7777, func(int) []option { return nil }), flood))
	f("after a control connection", inTurn(func(n *network) {
		for i := range 3 {
			n.send(subject+i, crowdVictim, tcp, 7777, connected(1, 900))
		}
	}, flood))
	f("calls", together(3, udp, 7777, func(i int) []option { return datagrams(200, bursts(360_000, 200, 120, 20))(i) }))
	fromPorts := func(ports ...uint16) func(*network) {
		return together(len(ports), udp, 7777, func(i int) []option { return datagrams(1400, from(ports[i]))(i) })
	}
	f("reflectors of one service", fromPorts(40_000, 40_000, 40_000))
	f("reflectors of three", fromPorts(3702, 3283, 5683))
	f("reflectors on high ports", fromPorts(37_810, 33_848, 32_414))
	replies := func(flags uint8) func(int) []option {
		return func(int) []option {
			return of(bursts(360_000, 60, 120, 12), func(c *flow.Contact) { c.Flags, c.Opened = flags, false })
		}
	}
	f("resets to forged SYNs", together(3, tcp, 443, replies(flow.TCPRst)))
	f("replies to forged pings", together(3, icmp, 0, replies(0)))
	f("a client beside reflectors", fromPorts(50_000, 40_000, 40_000))
	f("reflectors that have another victim", inTurn(flood, func(n *network) {
		n.send(subject, n.outside(), udp, 7777, datagrams(1400)(0)...)
	}))
	f("uploads on TCP", together(3, tcp, 443, func(int) []option { return of(connected(1, 0), bursts(360_000, 1400, 120, 1)) }))
	f("the same, sampled", inTurn(func(n *network) { n.rate = 1000 }, together(3, tcp, 443, func(int) []option {
		return of(func(c *flow.Contact) { c.Flags = psh | ack }, bursts(600_000, 1400, 120, 1))
	})))
	expect(t, "firewalls that log more for a while", inTurn((*network).seeReplies, together(3, udp, 514, func(int) []option { return nil }),
		together(3, udp, 514, datagrams(600))), "hint flood: sent 360,000 UDP packets (216 MB) to port 514 of one address in 2.0 min"+doubt)
	expect(t, "schools that begin an exam", together(3, tcp, 443, func(int) []option { return of(requests(2400, 12, 120)) }),
		"hint flood: opened 2,400 connections to port 443 of one address in 2.0 min"+doubt)
}

func TestRetryStorm(t *testing.T) {
	syns := func(packets int, more ...option) func(int) []option {
		return func(int) []option { return append(of(inFlows(uint32(packets)), bursts(packets, 60, 120, 32)), more...) }
	}
	refused := func(c *flow.Contact) {
		c.Bits |= flow.BitIn
		c.In = flow.Counters{Flows: c.Out.Flows, Packets: c.Out.Packets, Bytes: 40 * c.Out.Packets}
	}
	uses := func(customer int) func(*network) {
		return func(n *network) {
			for range 2 {
				n.send(customer, crowdVictim, tcp, 443, connected(1, 9000), replied)
				n.slice += 3
			}
		}
	}
	sampled := func(n *network) { n.rate = 100 }
	f := func(name string, want bool, steps ...func(*network)) {
		t.Helper()
		n := newNetwork()
		n.seeReplies()
		inTurn(steps...)(n)
		if got := n.convicts(t, "flood"); got != want {
			t.Errorf("%s: got convicted %v, want %v", name, got, want)
		}
	}
	slow, fast := together(3, tcp, 443, syns(60_000)), together(3, tcp, 443, syns(600_000))
	f("slow SYNs in step", true, slow)
	f("each is refused", false, together(3, tcp, 443, syns(60_000, refused)))
	f("at their own server", false, uses(1), uses(2), uses(3), slow)
	f("sampled, which hides whose server it is", false, sampled, slow)
	f("fast", true, fast)
	f("fast, at its own server", false, uses(subject), fast)
	f("a kernel does not repeat a socket so often", true, uses(subject), together(1, tcp, 443, func(int) []option {
		return of(inFlows(300), bursts(600_000, 60, 120, 32))
	}))
	f("fast, at the server of another", true, uses(2), fast)
	f("the same, sampled", false, sampled, uses(2), fast)
}

// Two gaps of an export leave a part of each stream between them, and these parts are in step.
func TestStreamsBetweenGaps(t *testing.T) {
	part := func(minutes, gapSlices int) func(*network) {
		return func(n *network) {
			for i := range 3 {
				n.send(subject+i, crowdVictim, udp, 5004, bursts(180_000*minutes, 1316, 60*minutes, 1), from(uint16(40_000+i)))
			}
			n.slice += flow.Slice(minutes/5 + gapSlices)
		}
	}
	f := floodVerdict(t)
	f("short gaps", false, beginExport, part(20, 4), part(60, 4), part(50, 4))
	f("long gaps", false, part(20, 50), part(60, 50), part(50, 4))
	f("three long attacks", true, beginExport, part(20, 50), part(25, 50), part(20, 4))
	f("three short ones in a row", true, beginExport, part(5, 1), part(10, 1), part(5, 4))
}
