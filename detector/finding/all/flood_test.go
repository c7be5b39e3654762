package all

import (
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

const gre, esp = 47, 50

const doubt = "; a benign program may do the same"

func of(options ...option) []option { return options }

// ragged gives one packet of a contact another size.
func ragged(c *flow.Contact) { c.Out.Bytes -= 7 }

// repliedWith adds so many packets in the other direction.
func repliedWith(packets uint64) option {
	return func(c *flow.Contact) {
		replied(c)
		c.In.Packets = packets
	}
}

// inFlows spreads the packets of a contact over so many flow records.
func inFlows(flows uint32) option { return func(c *flow.Contact) { c.Out.Flows = flows } }

// from sets the port that the customer sends from.
func from(port uint16) option {
	return func(c *flow.Contact) {
		c.OutFlow = flow.LastFlow{Second: uint32(c.LastMS / 1000), SrcPort: port, DstPort: c.Port, Proto: c.Proto}
	}
}

// floodOfOne returns a test of what the subject sends to one address, at a sampling rate.
func floodOfOne(t *testing.T, rate uint32) func(name string, twoWay bool, proto uint8, port uint16, options []option, want ...string) {
	return func(name string, twoWay bool, proto uint8, port uint16, options []option, want ...string) {
		t.Helper()
		expect(t, name, func(n *network) {
			if twoWay {
				n.seeReplies()
			}
			n.rate = rate
			n.spread(1, proto, port, options...)
		}, want...)
	}
}

func TestFlood(t *testing.T) {
	f := floodOfOne(t, 1)
	acks := func(c *flow.Contact) { c.Flags = ack }
	f("SYN", false, tcp, 80, of(bursts(60_000, 44, 60, 32)), "flood: sent 60,000 TCP SYN packets (2.6 MB) to port 80 of one address in 60 s")
	f("a download's ACKs under the flags of its SYN", false, tcp, 80, of(bursts(16_764, 40, 30, 1), func(c *flow.Contact) { c.Out.Bytes += 8 }))
	const oneRecord = "flood: sent 600,000 TCP SYN packets (24 MB) to port 80 of one address in 60 s"
	f("one record of SYNs", false, tcp, 80, of(bursts(600_000, 40, 60, 1)), oneRecord)
	f("the same with the flags of the first packet", false, tcp, 80, of(bursts(600_000, 40, 60, 1), func(c *flow.Contact) { c.Flags |= flow.TCPUnseen }))
	f("SYNs from one socket", false, tcp, 80, of(inFlows(3), bursts(600_000, 60, 180, 1)), "flood: sent 600,000 TCP SYN packets (36 MB) to port 80 of one address in 3.0 min")
	f("retries", false, tcp, 80, of(bursts(60_000, 44, 3600, 32)))
	f("ACK", false, tcp, 80, of(acks, bursts(600_000, 40, 60, 32)), "flood: sent 600,000 TCP ACK packets (24 MB) to port 80 of one address in 60 s")
	f("a download's ACKs", false, tcp, 443, of(acks, bursts(9_000_000, 52, 300, 12)))
	f("UDP", true, udp, 443, of(bursts(16_500_000, 1428, 420, 1)), "flood: sent 16.5 million UDP packets (24 GB) to port 443 of one address in 7.0 min")
	f("an upload", true, udp, 443, of(bursts(16_500_000, 1428, 420, 1), replied))
	f("an upload, one way", false, udp, 53, of(bursts(16_500_000, 1428, 420, 1), ragged))
	f("full packets, one way", false, udp, 51000, of(bursts(600_000, 1428, 60, 1)))
	f("a tunnel's ACKs, one way", false, udp, 53, of(bursts(16_500_000, 108, 420, 1)))
	f("Mirai's size, one way", false, udp, 51000, of(bursts(600_000, 540, 60, 1)),
		"hint flood: sent 600,000 UDP packets (324 MB) to port 51000 of one address in 60 s"+doubt)
	f("a VPN with small packets, one way", false, udp, 1194, of(bursts(600_000, 1128, 60, 1), ragged))
	f("MPEG-TS", true, udp, 9000, of(bursts(1_200_000, 1356, 300, 1)),
		"hint flood: sent 1.2 million UDP packets (1.6 GB) to port 9000 of one address in 5.0 min"+doubt)
	f("NetFlow", true, udp, 2055, of(bursts(600_000, 1492, 300, 1)), "hint flood: sent 600,000 UDP packets (895 MB) to port 2055 of one address in 5.0 min"+doubt)
	f("telephone calls, one way", false, udp, 20_000, of(bursts(5_000_000, 200, 600, 32)))
	f("a retry loop", false, tcp, 9000, of(func(c *flow.Contact) { c.Out.Flows = 15_000 }, bursts(15_000, 60, 75, 32)),
		"hint flood: sent 15,000 TCP SYN packets (900 kB) to port 9000 of one address in 75 s"+doubt,
		"hint dead-server: tried 15,000 times to reach an unresponsive server on TCP 9000")
	f("a reflector", false, udp, 80, of(bursts(600_000, 468, 60, 1), func(c *flow.Contact) { c.Traits.Amplifier = 123 }),
		"hint reflector: sent 600,000 amplified NTP packets (281 MB) to one address in 60 s; close UDP 123 to the Internet")
	f("ICMP", true, icmp, 0, of(bursts(20_000, 1052, 100, 1)), "flood: sent 20,000 ICMP packets (21 MB) to one address in 100 s")
	f("a trace of a route that is down", true, icmp, 0, of(bursts(360_000, 64, 1200, 1)),
		"hint flood: sent 360,000 ICMP packets (23 MB) to one address in 20 min"+doubt)
	f("echo replies", true, icmp, 0, of(bursts(900_000, 1052, 100, 1), func(c *flow.Contact) { c.Opened = false }))

	expect(t, "four sampled SYNs", func(n *network) { n.rate = 4096; n.spread(1, tcp, 80, bursts(4*4096, 44, 10, 4)) })
	expect(t, "a hundred", func(n *network) { n.rate = 4096; n.spread(1, tcp, 80, bursts(100*4096, 44, 60, 32)) },
		"flood: sent about 409,600 TCP SYN packets (18 MB) to port 80 of one address in 60 s")
}

// No exact size decides, but whether a call, a stream or a speed test could send the packets.
func TestFloodOfDatagrams(t *testing.T) {
	f, sampled := floodOfOne(t, 1), floodOfOne(t, 1000)
	const tooFast = "flood: sent 600,000 UDP packets (806 MB) to port 30121 of one address in 60 s"
	f("faster than a stream", true, udp, 30_121, of(bursts(600_000, 1344, 60, 1)), tooFast)
	f("with one shorter packet", true, udp, 30_121, of(bursts(600_000, 1344, 60, 1), ragged), tooFast)
	f("a speed test with its final report", true, udp, 30_121, of(bursts(600_000, 1344, 60, 1), repliedWith(1)))
	f("as fast as a stream", true, udp, 30_121, of(bursts(600_000, 1344, 200, 1)),
		"hint flood: sent 600,000 UDP packets (806 MB) to port 30121 of one address in 3.3 min"+doubt)
	f("logs", true, udp, 514, of(bursts(600_000, 540, 200, 1)), "hint flood: sent 600,000 UDP packets (324 MB) to port 514 of one address in 3.3 min"+doubt)
	sampled("a speed test whose control connection was not sampled", true, udp, 5201, of(bursts(900_000, 1428, 60, 4)),
		"hint flood: sent about 900,000 UDP packets (1.3 GB) to port 5201 of one address in 60 s"+doubt)
	sampled("a game server", true, udp, 30_120, of(bursts(900_000, 1337, 300, 1)),
		"flood: sent about 900,000 UDP packets (1.2 GB) to port 30120 of one address in 5.0 min")
	f("a game server that replies to a few", true, udp, 27_015, of(bursts(600_000, 540, 200, 1), repliedWith(200), from(40_000)),
		"flood: sent 600,000 UDP packets (324 MB) to port 27015 of one address in 3.3 min")
	f("a stream in a tunnel with keep-alives", true, udp, 443, of(bursts(600_000, 1400, 200, 1), repliedWith(20), from(40_000)))
	sampled("an upload with one sampled ACK", true, udp, 443, of(bursts(600_000, 540, 200, 1), repliedWith(1000), from(40_000)))
	f("a strong amplifier", true, udp, 443, of(bursts(600_000, 540, 200, 1), repliedWith(200), from(10_074)))
	f("calls without return audio", true, udp, 20_000, of(bursts(600_000, 200, 300, 32)),
		"hint flood: sent 600,000 UDP packets (120 MB) to port 20000 of one address in 5.0 min"+doubt)
	f("those of a call centre, on the port of a relay", true, udp, 443, of(bursts(600_000, 200, 60, 32)),
		"hint flood: sent 600,000 UDP packets (120 MB) to port 443 of one address in 60 s"+doubt)
	sampled("the same, with a flow for each sample", true, udp, 0, of(bursts(600_000, 200, 60, 32), inFlows(600), from(40_000)),
		"hint flood: sent about 600,000 UDP packets (120 MB) to one address in 60 s"+doubt)
	f("small packets to random ports", true, udp, 0, of(bursts(600_000, 200, 60, 32), inFlows(60_000)),
		"flood: sent 600,000 UDP packets (120 MB) to one address in 60 s")
	f("the same may be answered", false, udp, 0, of(bursts(600_000, 200, 60, 32), inFlows(60_000), from(40_000)))
	f("from random ports to a game server", true, udp, 27_015, of(bursts(600_000, 200, 60, 32), inFlows(60_000)),
		"flood: sent 600,000 UDP packets (120 MB) to port 27015 of one address in 60 s")
	f("a dozen video feeds", true, udp, 5000, of(bursts(600_000, 1356, 60, 10)),
		"hint flood: sent 600,000 UDP packets (814 MB) to port 5000 of one address in 60 s"+doubt)
	const oneWay = "flood: sent 600,000 UDP packets (540 MB) to port 443 of one address in 60 s"
	f("random ports, one way", false, udp, 443, of(bursts(600_000, 900, 60, 32), inFlows(60_000)), oneWay)
	f("a school's video calls, one way", false, udp, 443, of(bursts(600_000, 900, 60, 32), inFlows(100)), "hint "+oneWay+doubt)
	const anyPort = "flood: sent 600,000 UDP packets (540 MB) to one address in 60 s"
	f("to random ports, one way", false, udp, 0, of(bursts(600_000, 900, 60, 32), inFlows(60_000), from(40_000)), anyPort)
	f("a reflector to random ports, one way", false, udp, 0, of(bursts(600_000, 900, 60, 32), inFlows(60_000), from(3702)), "hint "+anyPort+doubt)
	sampled("a stream with reports", true, udp, 47_998, of(bursts(1_000_000, 1068, 300, 1), repliedWith(6000)))
	f("random sizes from random ports", true, udp, 443, of(bursts(600_000, 650, 60, 32), ragged),
		"flood: sent 600,000 UDP packets (390 MB) to port 443 of one address in 60 s")
	f("metrics with a socket for each", true, udp, 8125, of(bursts(600_000, 90, 300, 32), inFlows(600_000)),
		"hint flood: sent 600,000 UDP packets (54 MB) to port 8125 of one address in 5.0 min"+doubt)
	f("the size of MPEG-TS to random ports", true, udp, 443, of(bursts(600_000, 1344, 60, 32)),
		"flood: sent 600,000 UDP packets (806 MB) to port 443 of one address in 60 s")
	f("a pulse", true, udp, 443, of(bursts(60_000, 540, 10, 1)), "hint flood: sent 60,000 UDP packets (32 MB) to port 443 of one address in 10 s"+doubt)
	f("a query that is repeated", true, udp, 27_015, of(bursts(600_000, 53, 120, 12), repliedWith(240_000)),
		"hint flood: sent 600,000 UDP packets (32 MB) to port 27015 of one address in 2.0 min"+doubt)
	f("telephone calls", true, udp, 20_000, of(bursts(600_000, 200, 120, 32), replied))

	f("GRE", true, gre, 0, of(bursts(600_000, 578, 60, 1)), "flood: sent 600,000 GRE packets (347 MB) to one address in 60 s")
	f("a protocol without a name", true, 253, 0, of(bursts(600_000, 578, 60, 1)),
		"flood: sent 600,000 IP protocol 253 packets (347 MB) to one address in 60 s")
	f("slow", true, gre, 0, of(bursts(600_000, 578, 600, 1)), "hint flood: sent 600,000 GRE packets (347 MB) to one address in 10 min"+doubt)
	f("a port mirror", true, gre, 0, of(bursts(600_000, 900, 60, 1)), "hint flood: sent 600,000 GRE packets (540 MB) to one address in 60 s"+doubt)
	f("a tunnel", true, gre, 0, of(bursts(600_000, 578, 60, 1), repliedWith(200_000)))
	f("a tunnel, one way", false, gre, 0, of(bursts(600_000, 578, 60, 1)), "hint flood: sent 600,000 GRE packets (347 MB) to one address in 60 s"+doubt)
	f("an export without protocols", true, 0, 0, of(bursts(600_000, 578, 60, 1)))
}

func TestFloodOfSegments(t *testing.T) {
	f := floodOfOne(t, 1)
	flags := func(flags uint8) option { return func(c *flow.Contact) { c.Flags = flags } }
	f("PSH and ACK", true, tcp, 80, of(flags(psh|ack), bursts(600_000, 1400, 60, 32), inFlows(60_000)),
		"flood: sent 600,000 TCP ACK packets (840 MB) to port 80 of one address in 60 s")
	const unacknowledged = "hint flood: sent 600,000 TCP ACK packets (840 MB) to port 80 of one address in 60 s" + doubt
	f("after a handshake", true, tcp, 80, of(flags(syn|psh|ack), bursts(600_000, 1400, 60, 32)), unacknowledged)
	f("uploads whose ACKs take another path", true, tcp, 80, of(flags(psh|ack), bursts(600_000, 1400, 60, 32), ragged), unacknowledged)
	f("random sizes and flags", true, tcp, 80, of(flags(psh|ack|fin), bursts(70_000, 650, 70, 32), ragged),
		"flood: sent 70,000 TCP ACK packets (45 MB) to port 80 of one address in 70 s")
	f("uploads, one way", false, tcp, 80, of(flags(psh|ack), bursts(600_000, 1400, 60, 32)))
	f("an upload with few ACKs", true, tcp, 80, of(flags(psh|ack), bursts(600_000, 1400, 60, 1), repliedWith(13_000)))
}

// requests makes a contact a burst of so many connections, in each of which the client sends some packets.
func requests(connections, packets, seconds int) option {
	return func(c *flow.Contact) {
		connected(connections, 0)(c)
		bursts(connections*packets, 120, seconds, 32)(c)
	}
}

func TestFloodOfConnections(t *testing.T) {
	const opened = "flood: opened 30,000 connections to port 443 of one address in 60 s"
	f := floodOfOne(t, 1)
	f("HTTPS", true, tcp, 443, of(requests(30_000, 12, 60), replied), opened)
	f("one way", false, tcp, 443, of(requests(30_000, 12, 60)), opened)
	f("a client that fetches content", true, tcp, 443, of(requests(30_000, 45, 60), replied), "hint "+opened+doubt)
	f("a slower client", true, tcp, 443, of(requests(30_000, 12, 240), replied),
		"hint flood: opened 30,000 connections to port 443 of one address in 4.0 min"+doubt)
	f("many requests in each", true, tcp, 443, of(requests(2000, 80, 240), func(c *flow.Contact) { c.Out.Bytes *= 7 }, replied),
		"hint flood: opened 2,000 connections to port 443 of one address in 4.0 min"+doubt)
	f("a mirror of a site", true, tcp, 443, of(requests(30_000, 45, 600), replied))

	const victim = 200_000
	flood := func(n *network) { n.send(subject, victim, tcp, 443, requests(30_000, 12, 60)) }
	visit := func(n *network) { n.send(subject, victim, tcp, 443, connected(1, 9000), replied) }
	serve := func(n *network) { n.spread(100, tcp, 443, connected(300, 1000), replied, inbound) }
	inOrder := func(steps ...func(*network)) func(*network) {
		return func(n *network) {
			for _, step := range steps {
				step(n)
				n.slice += 5
			}
		}
	}
	expect(t, "a server that the host has used before", inOrder(visit, visit, flood), "hint "+opened+doubt)
	expect(t, "one page view before", inOrder(visit, flood), opened)
	expect(t, "a visit afterwards", inOrder(flood, visit), opened)
	expect(t, "three floods", inOrder(flood, flood, flood), opened)
	expect(t, "the flood's first connections come earlier", func(n *network) { visit(n); n.slice++; flood(n) }, opened)
	expect(t, "a load balancer", func(n *network) { serve(n); flood(n) })
	expect(t, "a bot that serves at other times", inOrder(serve, flood, serve), opened)
}

func TestFloodOfQueries(t *testing.T) {
	f := floodOfOne(t, 1)
	const answered = "hint flood: sent 60,000 DNS packets (4.8 MB) to port 53 of one address in 2.0 min" + doubt
	f("through a resolver", true, udp, 53, of(bursts(60_000, 80, 120, 32), ragged, replied), answered)
	f("a forwarder whose resolver is down", true, udp, 53, of(bursts(60_000, 80, 120, 32), ragged), answered)
	f("a name server that gives in", true, udp, 53, of(bursts(600_000, 80, 120, 32), ragged, repliedWith(90_000)),
		"flood: sent 600,000 DNS packets (48 MB) to port 53 of one address in 2.0 min")
	f("from one socket", true, udp, 53, of(bursts(600_000, 80, 120, 1), ragged, repliedWith(90_000)),
		"hint flood: sent 600,000 UDP packets (48 MB) to port 53 of one address in 2.0 min"+doubt)
	f("unanswered, one way", false, udp, 53, of(bursts(600_000, 80, 120, 32), ragged),
		"hint flood: sent 600,000 DNS packets (48 MB) to port 53 of one address in 2.0 min"+doubt)
	expect(t, "a resolver with its clients", func(n *network) {
		n.spread(100, udp, 53, connected(600, 150), replied, inbound)
		n.spread(1, udp, 53, bursts(60_000, 80, 120, 32), replied)
	})
}

// A page view is no feedback to the datagrams that follow it.
func TestFloodAfterPageView(t *testing.T) {
	const victim = 200_000
	f := func(name string, port uint16, want string) {
		t.Helper()
		expect(t, name, func(n *network) {
			n.seeReplies()
			n.send(subject, victim, tcp, 443, connected(1, 2_000_000), replied)
			n.send(subject, victim, udp, port, bursts(600_000, 540, 60, 1))
		}, want)
	}
	f("a game server", 27_015, "flood: sent 600,000 UDP packets (324 MB) to port 27015 of one address in 60 s")
	f("a speed test after its control connection", 5201, "hint flood: sent 600,000 UDP packets (324 MB) to port 5201 of one address in 60 s"+doubt)
}

// sends makes a contact so many flows of one packet each.
func sends(flows, size int) option {
	return func(c *flow.Contact) {
		packets := c.Out.Packets * uint64(flows)
		c.Out = flow.Counters{Flows: uint32(flows), Packets: packets, Bytes: packets * uint64(size)}
	}
}

func TestCarpet(t *testing.T) {
	const carpet = "flood: sent at least 256,000 UDP packets to 256 addresses that did not answer"
	bomb := func(n *network, options ...option) {
		n.seeReplies()
		n.spread(256, udp, 443, append(options, sends(1000, 650))...)
	}
	expect(t, "a /24", func(n *network) { bomb(n) }, carpet)
	expect(t, "one way", func(n *network) { n.spread(256, udp, 443, sends(1000, 650)) })
	expect(t, "GRE", func(n *network) { n.seeReplies(); n.spread(256, gre, 0, sends(1000, 650)) },
		"flood: sent at least 256,000 GRE packets to 256 addresses that did not answer")
	expect(t, "GRE, one way", func(n *network) { n.spread(256, gre, 0, sends(1000, 650)) })
	expect(t, "sampled", func(n *network) { n.seeReplies(); n.rate = 1024; n.spread(700, udp, 30_000, sends(3, 650)) },
		"flood: sent at least 1.43 million UDP packets to 700 addresses that did not answer")
	expect(t, "thinned", func(n *network) {
		n.seeReplies()
		n.spread(299, udp, 443, sends(200, 90))
		n.spread(1, udp, 443, sends(200, 90), func(c *flow.Contact) { c.Skipped.Silent = 724 })
	}, "flood: sent at least 204,800 UDP packets to 1,024 addresses that did not answer")
	expect(t, "beside a scan", func(n *network) { bomb(n); n.spread(200, udp, 161) },
		"scan: tried 200 addresses on UDP 161 that did not answer", carpet)
	expect(t, "before a scan of its port", func(n *network) { bomb(n); n.slice += 9; n.spread(200, udp, 443) },
		"scan: tried 200 addresses on UDP 443 that did not answer", carpet)
	expect(t, "a wide scan of which some retries are sampled", func(n *network) {
		n.seeReplies()
		n.rate = 1024
		n.spread(150, udp, 161, sends(2, 90))
		n.spread(9000, udp, 161)
	}, "scan: tried 9,150 addresses on UDP 161 that did not answer, counting only sampled packets")
}

func TestCarpetOrProgram(t *testing.T) {
	f := func(name string, build func(*network), want ...string) {
		t.Helper()
		expect(t, name, func(n *network) { n.seeReplies(); build(n) }, want...)
	}
	const list = "hint scan: tried 200 addresses on UDP 8001 that did not answer; they may be a program's list of peers"
	blocks := sends(1000, 1256)
	f("streams to some receivers", func(n *network) { n.spread(60, udp, 5004, sends(5000, 360)) },
		"hint flood: sent at least 300,000 UDP packets to 60 addresses that did not answer"+doubt)
	f("a P2P program whose other peers answer", func(n *network) { n.spread(200, udp, 8001, blocks); n.spread(60, udp, 8001, blocks, replied) })
	f("a relay that is sent as much", func(n *network) {
		n.spread(200, udp, 8001, blocks)
		n.spread(200, udp, 8001, inbound, func(c *flow.Contact) {
			c.Bits ^= flow.BitOut | flow.BitIn
			c.In = flow.Counters{Flows: 5, Packets: 1000, Bytes: 1_256_000}
			c.Out = flow.Counters{}
		})
	}, list)
	f("video to many receivers", func(n *network) { n.spread(200, udp, 8001, bursts(60_000, 1356, 300, 1)) }, list)
	f("private addresses", func(n *network) { n.spread(200, udp, 8001, blocks, func(c *flow.Contact) { c.Traits.Private = true }) },
		"hint scan: tried 200 addresses on UDP 8001 that did not answer; they are private addresses, or other customers failed likewise")
	f("dead peers that are tried all day", func(n *network) {
		first := n.next
		n.spread(200, udp, 8001, sends(500, 176))
		n.slice += 280
		n.next = first
		n.spread(200, udp, 8001, sends(500, 176))
	}, list, "hint flood: sent at least 200,000 UDP packets to 200 addresses that did not answer"+doubt)
}

// In a small network at 1:1000, no link has enough samples to show by itself that replies are exported.
func TestRepliesInSparseSamples(t *testing.T) {
	f := func(name string, heard, unheard int, want ...string) {
		t.Helper()
		expect(t, name, func(n *network) {
			n.rate = 1024
			n.spread(heard, tcp, 443, connected(1, 52_000), replied)
			n.spread(unheard, tcp, 443, connected(1, 52_000))
			n.spread(1, udp, 30_120, bursts(900_000, 1337, 100, 1))
		}, want...)
	}
	f("all return paths", 140, 50, "flood: sent about 900,000 UDP packets (1.2 GB) to port 30120 of one address in 100 s")
	f("half of them", 70, 75)
	f("too few links", 14, 5)
}

// The few targets that a scanner retries say nothing about those that the collector only counted.
func TestCarpetAmongThinned(t *testing.T) {
	expect(t, "retried targets", func(n *network) {
		n.seeReplies()
		n.spread(120, udp, 161, sends(30, 90))
		n.spread(299, udp, 161)
		n.spread(1, udp, 161, func(c *flow.Contact) { c.Skipped.Silent = 9000 })
	}, "scan: tried 9,420 addresses on UDP 161 that did not answer")
}
