package all

import (
	"math"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const tcp, udp, icmp = finding.TCP, finding.UDP, finding.ICMP

func TestScan(t *testing.T) {
	expect(t, "at the limit", func(n *network) { n.spread(31, tcp, 23) }, "scan: tried 31 addresses on TCP 23 that did not answer")
	expect(t, "below it", func(n *network) { n.spread(30, tcp, 23) })
	expect(t, "sampled", func(n *network) { n.rate = 1000; n.spread(40, tcp, 23) },
		"scan: tried 40 addresses on TCP 23 that did not answer, counting only sampled packets")
	expect(t, "thinned", func(n *network) {
		n.spread(299, tcp, 23)
		n.spread(1, tcp, 23, func(c *flow.Contact) { c.Skipped = flow.Skipped{Silent: 7758, Retried: 10} })
	}, "scan: tried 8,048 addresses on TCP 23 that did not answer")
	expect(t, "a short window, which has only the link that stands for the thinned targets", func(n *network) {
		n.spread(1, tcp, 23, func(c *flow.Contact) { c.Skipped = flow.Skipped{Silent: 1799} })
	}, "scan: tried 1,800 addresses on TCP 23 that did not answer")
	expect(t, "half answer, by the client's own ACKs", func(n *network) { n.spread(500, tcp, 7000); n.spread(500, tcp, 7000, connected(1, 900)) })
	expect(t, "an hour before a day of ordinary use", func(n *network) {
		n.spread(200, tcp, 80)
		n.slice += 12
		n.spread(500, tcp, 80, connected(1, 9000))
	}, "scan: tried 200 addresses on TCP 80 that did not answer")
	expect(t, "a household whose line is down", func(n *network) { n.spread(90, tcp, 443) })
	expect(t, "a bot that goes on for hours", func(n *network) { n.spread(48, tcp, 443, func(c *flow.Contact) { c.Out.Flows = 140 }) },
		"scan: tried 48 addresses on TCP 443 that did not answer", "hint dead-server: keeps retrying 48 unresponsive servers, one of them 140 times on TCP 443")
	expect(t, "a crawler whose line is down", func(n *network) { n.spread(5000, tcp, 443, connected(1, 9000)); n.slice++; n.spread(500, tcp, 443) })
	expect(t, "a shared address", func(n *network) { n.spread(2000, tcp, 443, connected(1, 9000)); n.spread(38, tcp, 5222, retransmitted) })
	expect(t, "an outage: the servers answer others", func(n *network) {
		for range 200 {
			server := n.outside()
			n.send(subject, server, tcp, 443)
			n.send(2, server, tcp, 443, connected(1, 9000))
		}
	})
	flagless := func(c *flow.Contact) { c.Flags = 0 }
	expect(t, "no flags", func(n *network) { n.seeReplies(); n.spread(500, tcp, 23, flagless) }, "scan: tried 500 addresses on TCP 23 that did not answer")
	expect(t, "no flags, one way", func(n *network) { n.spread(500, tcp, 23, flagless) })
	expect(t, "no flags, sampled", func(n *network) { n.seeReplies(); n.rate = 10; n.spread(500, tcp, 23, flagless) })
	expect(t, "no flags, resets to a reflection attack of which some records are lost", func(n *network) {
		n.seeReplies()
		n.spread(200, tcp, 443, flagless)
		n.spread(2000, tcp, 443, flagless, func(c *flow.Contact) { c.In, c.Bits = c.Out, c.Bits|flow.BitIn })
	})
}

// retransmitted makes a contact a SYN of the kernel with three retries.
func retransmitted(c *flow.Contact) { c.Out.Packets, c.Out.Bytes = 4, 240 }

func TestScanOrProgram(t *testing.T) {
	const list, elsewhere = "; they may be a program's list of peers", "; they are private addresses, or other customers failed likewise"
	sessions := func(n *network) { n.spread(30, tcp, 8444, connected(1, 900_000)) }
	private := func(c *flow.Contact) { c.Traits.Private = true }
	expect(t, "probes on BitTorrent's port", func(n *network) { n.spread(500, tcp, 6881) }, "scan: tried 500 addresses on TCP 6881 that did not answer")
	expect(t, "a few dead peers", func(n *network) { n.spread(40, tcp, 16881, retransmitted) })
	expect(t, "a list of peers", func(n *network) { n.spread(700, tcp, 8444, retransmitted) }, "hint scan: tried 700 addresses on TCP 8444 that did not answer"+list)
	expect(t, "more than a list", func(n *network) { n.spread(2000, tcp, 8444, retransmitted) }, "scan: tried 2,000 addresses on TCP 8444 that did not answer")
	expect(t, "stale peers beside sessions", func(n *network) { sessions(n); n.spread(2000, tcp, 8444, retransmitted) })
	expect(t, "peers that are found by UDP", func(n *network) { n.seeReplies(); sessions(n); n.spread(2000, udp, 8444) })
	expect(t, "sessions after a scan", func(n *network) { n.spread(2000, tcp, 8444, retransmitted); n.slice++; sessions(n) },
		"scan: tried 2,000 addresses on TCP 8444 that did not answer")
	expect(t, "sessions that last beyond the failures", func(n *network) {
		first := n.next
		sessions(n)
		n.spread(2000, tcp, 8444, retransmitted)
		n.slice += 100
		n.next = first
		sessions(n)
	})
	expect(t, "a search of a LAN", func(n *network) { n.spread(254, tcp, 631, private) }, "hint scan: tried 254 addresses on TCP 631 that did not answer"+elsewhere)
	expect(t, "a wide private sweep", func(n *network) { n.spread(4000, tcp, 631, private) }, "scan: tried 4,000 addresses on TCP 631 that did not answer")

	fail := func(n *network, customers int) {
		for customer := range customers {
			for range 150 {
				n.send(customer, n.outside(), tcp, 443, retransmitted)
			}
		}
	}
	const failed = "scan: tried 150 addresses on TCP 443 that did not answer"
	expect(t, "many customers fail at once", func(n *network) {
		fail(n, 30)
		n.slice += 20
		n.seeReplies()
	}, "hint "+failed+elsewhere)
	expect(t, "a few do", func(n *network) { fail(n, 10); n.slice += 20; n.seeReplies() }, failed)
	expect(t, "as many fail in every slice", func(n *network) { fail(n, 30) }, failed)
}

// Whoever guesses addresses hardly ever meets other customers at them.
func TestScanBesideOthers(t *testing.T) {
	// fails lets the subject fail at 400 addresses, of which another customer uses so many.
	fails := func(port uint16, known int, own option, others ...option) func(*network) {
		return func(n *network) {
			for i := range 400 {
				server := n.outside()
				n.send(subject, server, tcp, port, own)
				if i < known {
					n.send(2, server, tcp, port, others...)
				}
			}
		}
	}
	raw, answered := func(*flow.Contact) {}, connected(1, 9000)
	expect(t, "a broken path", fails(443, 80, retransmitted, answered))
	expect(t, "a scan that meets some servers", fails(443, 4, retransmitted, answered), "scan: tried 396 addresses on TCP 443 that did not answer")
	expect(t, "logins", fails(22, 80, retransmitted, answered), "scan: tried 320 addresses on TCP 22 that did not answer")
	expect(t, "raw probes", fails(443, 80, raw, answered), "scan: tried 320 addresses on TCP 443 that did not answer")

	const program = "hint scan: tried 400 addresses on TCP 443 that did not answer; they are private addresses, or other customers failed likewise"
	expect(t, "a dead vendor", fails(443, 400, retransmitted, retransmitted), program)
	expect(t, "of which the other home tries a part", fails(443, 80, retransmitted, retransmitted), program)
	expect(t, "two bots with one list of logins", fails(22, 400, retransmitted, retransmitted), "scan: tried 400 addresses on TCP 22 that did not answer")

	expect(t, "a worm among neighbours", func(n *network) {
		for i := range 400 {
			neighbour := 1000 + i
			n.send(neighbour, n.outside(), tcp, 443, answered)
			n.send(subject, neighbour, tcp, 80, retransmitted)
			if i < 80 {
				n.send(2, neighbour, tcp, 80, answered)
			}
		}
	}, "scan: tried 320 addresses on TCP 80 that did not answer")
}

// Without the way back every UDP target and every ping looks unanswered.
func TestScanNeedsReplies(t *testing.T) {
	expect(t, "UDP", func(n *network) { n.seeReplies(); n.spread(100, udp, 123) }, "scan: tried 100 addresses on UDP 123 that did not answer")
	expect(t, "UDP, a high port", func(n *network) { n.seeReplies(); n.spread(500, udp, 6892) }, "scan: tried 500 addresses on UDP 6892 that did not answer")
	expect(t, "UDP, one way", func(n *network) { n.spread(1, tcp, 443, connected(1, 900)); n.spread(5000, udp, 53) })
	expect(t, "ping", func(n *network) { n.seeReplies(); n.spread(100, icmp, 0) }, "scan: pinged 100 addresses that did not answer")
	expect(t, "a long sweep, of which only the answered addresses are all kept", func(n *network) {
		n.seeReplies()
		n.spread(5000, icmp, 0, replied)
		n.spread(300, icmp, 0, func(c *flow.Contact) { c.Skipped.Silent = 149 })
	}, "scan: pinged 45,000 addresses that did not answer")
	expect(t, "ping, one way", func(n *network) { n.spread(3000, icmp, 0) }, "hint scan: pinged 3,000 addresses; replies are not exported")
	expect(t, "ICMP errors", func(n *network) { n.seeReplies(); n.spread(500, icmp, 0, func(c *flow.Contact) { c.Opened = false }) })
}

func TestSpam(t *testing.T) {
	const doubt = "; it may be legitimate mail"
	inbox := func(n *network) { n.spread(2, tcp, 25, connected(5, 90_000), replied, inbound) }
	expect(t, "at the limit", func(n *network) { n.spread(25, tcp, 25, connected(1, 3000)); n.spread(25, tcp, 587) }, "spam: tried to send mail to 50 servers")
	expect(t, "over two days", func(n *network) { n.spread(40, tcp, 25); n.slice += 288; n.spread(40, tcp, 25) })
	expect(t, "a mail server behind a filter", func(n *network) { inbox(n); n.spread(500, tcp, 25, connected(1, 3000)) })
	expect(t, "mail arrives after the spam", func(n *network) { n.spread(500, tcp, 25, connected(1, 3000)); n.slice++; inbox(n) },
		"spam: tried to send mail to 500 servers")
	expect(t, "far more spam than mail", func(n *network) { inbox(n); n.spread(4000, tcp, 25, connected(1, 3000)) }, "spam: tried to send mail to 4,000 servers")
	expect(t, "an office", func(n *network) { n.spread(130, tcp, 25, connected(3, 20_000)) }, "hint spam: tried to send mail to 130 servers"+doubt)
	expect(t, "a newsletter", func(n *network) { n.spread(3000, tcp, 25, connected(3, 60_000)) }, "hint spam: tried to send mail to 3,000 servers"+doubt)
	expect(t, "many mails in a connection, and old addresses", func(n *network) {
		n.spread(1400, tcp, 25, connected(1, 200_000))
		n.spread(1, tcp, 25, func(c *flow.Contact) { c.Skipped.Silent = 599 })
	}, "spam: tried to send mail to 2,000 servers")
	expect(t, "a check of addresses", func(n *network) { n.spread(200, tcp, 25, connected(3, 900)) }, "hint spam: tried to send mail to 200 servers"+doubt)
	expect(t, "sampled", func(n *network) { n.rate = 1000; n.spread(60, tcp, 25, connected(1, 200_000)) },
		"spam: tried to send mail to 60 servers, counting only sampled packets")
	expect(t, "sampled deliveries", func(n *network) {
		n.rate = 1000
		n.spread(2, tcp, 25)
		n.spread(98, tcp, 25, connected(1, 1_500_000), func(c *flow.Contact) { c.Flags = ack })
	}, "hint spam: tried to send mail to 100 servers, counting only sampled packets"+doubt)
}

// bursts makes a contact a burst of so many packets of a size, from a number of sockets out of 32.
func bursts(packets, size, seconds int, sockets uint) option {
	return func(c *flow.Contact) {
		c.Out.Packets, c.Out.Bytes, c.LastMS = uint64(packets), uint64(packets*size), c.FirstMS+1000*int64(seconds)
		if c.Burst.Sockets = math.MaxUint32 >> (32 - sockets); c.Flags&syn != 0 {
			c.Burst.Syns = c.Out.Flows
		}
	}
}

func TestBruteForce(t *testing.T) {
	const many = "brute-force: opened brief connections to 60 login servers, mostly on TCP 22"
	expect(t, "many servers", func(n *network) { n.spread(60, tcp, 22, connected(100, 3000)) }, many)
	expect(t, "one command on a fleet", func(n *network) { n.spread(60, tcp, 22, answers(7000)) }, "hint "+many)
	expect(t, "configuration management", func(n *network) { n.spread(600, tcp, 22, connected(10, 60_000)) })
	expect(t, "a monitor of banners", func(n *network) { n.spread(600, tcp, 22, connected(100, 500)) })
	one := func(connections, bytes, seconds int) func(*network) {
		return func(n *network) {
			n.spread(1, tcp, 22, connected(connections, 0), bursts(10*connections, bytes/10, seconds, 32))
		}
	}
	expect(t, "one server", one(600, 3000, 600), "brute-force: opened 600 brief connections to one login server on TCP 22 in 10 min")
	expect(t, "a playbook", func(n *network) {
		n.spread(1, tcp, 22, connected(600, 0), bursts(6000, 300, 600, 32), func(c *flow.Contact) { c.Traits.LoggedIn = true })
	})
	expect(t, "a cron job", one(600, 3000, 36_000))
	expect(t, "file transfers", one(600, 300_000, 600))
}

func TestC2(t *testing.T) {
	f := func(name string, entry wire.Seed, proto uint8, port uint16, o option, want ...string) {
		t.Helper()
		expect(t, name, func(n *network) {
			server := n.outside()
			n.list(server, entry)
			n.send(subject, server, proto, port, o)
		}, want...)
	}
	c2, talks := wire.Seed{Role: wire.C2, Port: 447, Family: "trickbot"}, connected(3, 900)
	f("listed port", c2, tcp, 447, talks, "c2: connected to a C2 server on TCP 447, named by feodo for trickbot (3 flows)")
	f("it is down", c2, tcp, 447, func(*flow.Contact) {}, "c2: tried to connect to a C2 server on TCP 447, named by feodo for trickbot (1 flow)")
	f("another port", c2, tcp, 443, talks)
	f("it calls", c2, tcp, 447, func(c *flow.Contact) { talks(c); replied(c); inbound(c) })
	guessed := func(flags uint8) option { return func(c *flow.Contact) { c.Flags, c.Opened = flags, false } }
	f("a SYN-ACK to its scan", c2, tcp, 447, guessed(syn|ack))
	f("a reset", wire.Seed{Role: wire.C2}, tcp, 6667, guessed(flow.TCPRst))
	f("who calls is a guess", wire.Seed{Role: wire.C2}, tcp, 20_000, guessed(ack), "hint c2: connected to a C2 server on TCP 20000, named by feodo (1 flow)")
	f("but not with IRC", wire.Seed{Role: wire.C2}, tcp, 6667, guessed(ack), "c2: connected to a C2 server on TCP 6667, named by feodo (1 flow)")
	f("a ping", wire.Seed{Role: wire.C2}, icmp, 0, replied)
	f("a resolver", wire.Seed{Role: wire.C2}, udp, 53, replied, "hint c2: connected to a C2 server on UDP 53, named by feodo (1 flow)")
	f("no role", wire.Seed{}, tcp, 447, talks, "hint c2: connected to a host on TCP 447, named by feodo (3 flows)")
	f("an infected host", wire.Seed{Role: wire.Infected}, tcp, 447, talks)

	expect(t, "page views before and after", func(n *network) {
		server := n.outside()
		n.list(server, c2)
		for _, port := range []uint16{80, 447, 443, 80} {
			n.send(subject, server, tcp, port, talks, func(c *flow.Contact) { c.Listed = true })
			n.slice++
		}
	}, "c2: connected to a C2 server on TCP 447, named by feodo for trickbot (12 flows)")

	doubted := wire.Seed{Role: wire.C2, Port: 447, Since: 1_700_000_000}.Doubted(wire.Offline)
	f("a doubt", doubted, tcp, 447, talks, "hint c2: connected to a host on TCP 447, named by feodo since 2023-11-14, but marked as offline (3 flows)")
	f("a doubt, and another port", doubted, tcp, 443, talks)
	expect(t, "listed itself, with a doubt", func(n *network) {
		n.list(subject, wire.Seed{Role: wire.Infected, Doubt: wire.LowConfidence})
		n.spread(1, tcp, 443, talks)
	}, "hint listed: is named by feodo, but with low confidence")
	expect(t, "listed itself", func(n *network) { n.list(subject, wire.Seed{Role: wire.Infected}); n.spread(1, tcp, 443, talks) }, "listed: is infected, listed by feodo")
}

func TestHints(t *testing.T) {
	tries := func(n uint32) option { return func(c *flow.Contact) { c.Out.Flows = n } }
	expect(t, "one dead server", func(n *network) { n.spread(1, tcp, 1177, tries(30)) }, "hint dead-server: tried 30 times to reach an unresponsive server on TCP 1177")
	expect(t, "a list", func(n *network) { n.spread(3, tcp, 443, tries(5)) }, "hint dead-server: keeps retrying 3 unresponsive servers, one of them 5 times on TCP 443")
	expect(t, "dead links", func(n *network) { n.spread(3, tcp, 443, tries(20)); n.spread(1000, tcp, 443, connected(1, 9000)) })
	// returns lets the first customers each make 8 small connections to one server, at two times.
	returns := func(customers, server int, port uint16, slicesApart flow.Slice) func(*network) {
		return func(n *network) {
			for range 2 {
				for customer := range customers {
					n.send(subject+customer, server, tcp, port, connected(4, 900))
				}
				n.slice += slicesApart
			}
		}
	}
	const server, neighbour, oddPort = 200_000, 50, "hint odd-port: sent 8 small flows to a rare server on TCP 1337"
	expect(t, "odd port", returns(1, server, 1337, 2), oddPort)
	expect(t, "one burst", returns(1, server, 1337, 0))
	expect(t, "one burst to a system port", returns(1, server, 453, 0), "hint odd-port: sent 8 small flows to a rare server on TCP 453")
	expect(t, "more than a burst", func(n *network) { n.spread(1, tcp, 1337, connected(31, 900)) },
		"hint odd-port: sent 31 small flows to a rare server on TCP 1337")
	expect(t, "MQTT", returns(1, server, 8883, 2))
	expect(t, "a server of four customers", returns(4, server, 1337, 2), oddPort)
	expect(t, "a shared server", returns(5, server, 1337, 2))
	expect(t, "a popular server", returns(20, server, 1337, 2))
	expect(t, "a neighbour's proxy", func(n *network) {
		n.send(neighbour, n.outside(), tcp, 443, connected(1, 9000))
		returns(1, neighbour, 1337, 2)(n)
	})
	expect(t, "a dead private address", func(n *network) {
		n.spread(1, tcp, 1177, tries(30), func(c *flow.Contact) { c.Traits.Private = true })
	})
	expect(t, "a mail server's lookups", func(n *network) {
		n.spread(10, tcp, 25, connected(1, 9000), replied, inbound)
		n.spread(3, tcp, 2703, tries(5))
	})
}

// A DHT node asks 100 nodes in each slice, of which half answer. The collector thins only the others.
func TestThinnedBesideAnswers(t *testing.T) {
	expect(t, "an hour", func(n *network) {
		n.seeReplies()
		standIn := n.outside()
		for range 12 {
			n.spread(50, udp, 6881, replied)
			n.spread(2, udp, 6881)
			n.send(subject, standIn, udp, 6881, func(c *flow.Contact) { c.Skipped.Silent = 48 })
			n.slice++
		}
	})
}
