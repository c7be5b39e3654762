package score_test

import (
	"net/netip"
	"os"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/collector/quality"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/degrade"
)

// exports returns the ways in which routers export the benign programs.
func exports() []degrade.Export {
	all := []degrade.Export{
		{}, {Paths: degrade.Outbound}, {Paths: degrade.HalfReturn}, {Flags: quality.NoFlags},
		{Sampling: 10}, {Sampling: 100}, {Sampling: 100, Paths: degrade.Outbound},
	}
	return all[:peer.Size(len(all), 1)]
}

// pool returns 20 users that each test so many of 300 servers. One server in deadEach is down.
func pool(s finding.Service, tested, deadEach int, each load) func(*traffic) {
	return func(n *traffic) {
		servers := n.outside(300)
		for _, user := range n.customers(20) {
			at := n.when()
			for _, i := range n.Perm(len(servers))[:tested] {
				at += 0.1
				if i%deadEach == 0 {
					n.try(at, user, servers[i], s)
				} else {
					n.talk(at, user, servers[i], s, each, each)
				}
			}
			n.talk(at+1, user, servers[1], s, load{120, 90}, load{120, 90})
		}
	}
}

// discovery returns hosts that search a LAN by multicast. Six devices reply to each search from a UDP port,
// and most are then asked for a description. With eachAsks the devices search too.
func discovery(port uint16, description finding.Service, eachAsks bool) func(*traffic) {
	return func(n *traffic) {
		hosts := n.customers(18)
		askers := hosts[:7]
		devices := hosts[7:]
		if eachAsks {
			askers = hosts
			devices = hosts
		}
		group := flow.AddrFrom(netip.MustParseAddr("239.255.255.250"))
		for _, asker := range slices.Concat(askers, askers)[:max(14, len(askers))] {
			at := n.when()
			socket := on(udp, n.ephemeral())
			n.send(at, asker, group, socket.Port, on(udp, port), 0, load{3, 161})
			for _, device := range n.some(6, devices) {
				n.send(at+1, device, asker, port, socket, 0, load{3, 490})
				if n.IntN(5) < 3 {
					n.chat(at+2, asker, device, description)
				}
			}
		}
	}
}

// announce lets hosts send a datagram to a broadcast address every so many seconds.
func (n *traffic) announce(hosts []flow.Addr, address string, port uint16, interval float64) {
	to := flow.AddrFrom(netip.MustParseAddr(address))
	for _, h := range hosts {
		first := n.Float64() * interval
		for i := range 30 {
			n.send(first+float64(i)*interval, h, to, port, on(udp, port), 0, load{1, 229})
		}
	}
}

// mesh lets each host connect to so many of the others.
func (n *traffic) mesh(hosts []flow.Addr, peers int, s finding.Service) {
	for _, h := range hosts {
		for _, other := range n.some(peers, hosts) {
			n.chat(n.when(), h, other, s)
		}
	}
}

// blockchain adds 20 nodes that each greet 60 of 300 peers, in both roles, and load blocks from two of them.
func blockchain(n *traffic) {
	s := on(tcp, 30_303)
	peers := n.outside(300)
	for _, node := range n.customers(20) {
		known := n.some(60, peers)
		for i, other := range known {
			if i%2 == 0 {
				n.chat(n.when(), node, other, s)
			} else {
				n.chat(n.when(), other, node, s)
			}
		}
		for _, other := range known[:2] {
			n.talk(n.when(), node, other, s, load{2000, 60}, load{4000, 1400})
		}
	}
}

// retries returns a server that delivers to 130 others, and takes deliveries itself. Five servers refuse
// it, and it tries these every 10 minutes.
func retries(s finding.Service) func(*traffic) {
	return func(n *traffic) {
		server := n.customers(1)[0]
		for _, other := range n.outside(130) {
			n.talk(n.when(), server, other, s, load{60, 1300}, load{40, 60})
		}
		for _, other := range n.outside(8) {
			for range 10 {
				n.talk(n.when(), other, server, s, load{30, 1000}, load{25, 60})
			}
		}
		n.retry(server, s)
	}
}

// retry lets a host try five servers every 10 minutes, which refuse it.
func (n *traffic) retry(host flow.Addr, s finding.Service) {
	for _, other := range n.outside(5) {
		for at := n.Float64() * 600; at < span; at += 600 {
			n.try(at+10*n.Float64(), host, other, s)
			n.reply(flow.TCPRst|flow.TCPAck, load{2, 40})
		}
	}
}

// visits returns 20 people who each visit a popular site so often, at random.
func visits(count int) func(*traffic) {
	return func(n *traffic) {
		for _, person := range n.customers(20) {
			for range count {
				n.visit(n.when(), person, n.sites[0])
			}
		}
	}
}

// Benign programs that form groups put nobody on the infected list, whatever the export. Each has a check
// for unsampled flows, and one for sampled flows.
func TestBenignGroups(t *testing.T) {
	type checks struct{ unsampled, sampled func(outcome, *testing.T) }
	clean := checks{outcome.wantClean, outcome.wantClean}
	hint := checks{outcome.wantCalm, outcome.wantCalm}
	hintUnlessSampled := checks{outcome.wantCalm, outcome.wantNobodyInfected}
	mayAlert := checks{outcome.wantNobodyInfected, outcome.wantNobodyInfected}
	f := func(name string, want checks, program func(*traffic)) {
		t.Run(name, func(t *testing.T) {
			n := newTraffic()
			program(n)
			for _, e := range exports() {
				check := want.unsampled
				if e.Sampling > 0 {
					check = want.sampled
				}
				t.Run(e.String(), func(t *testing.T) { check(n.judge(t, e), t) })
			}
		})
	}
	f("relay pool", hintUnlessSampled, pool(on(tcp, 22_067), 300, 20, load{3, 54}))
	f("test of some relays", hintUnlessSampled, pool(on(tcp, 22_067), 60, 20, load{4, 54}))
	f("latency test over UDP", hintUnlessSampled, pool(on(udp, 8_888), 300, 20, load{1, 60}))
	f("sessions with some relays", hint, pool(on(tcp, 9_443), 60, 20, load{400, 900}))

	f("UPnP", clean, discovery(1900, on(tcp, 2869), false))
	f("WS-Discovery", clean, discovery(3702, on(tcp, 5357), false))
	f("mDNS among equals", hintUnlessSampled, discovery(5353, on(tcp, 7000), true))
	f("full mesh", hintUnlessSampled, func(n *traffic) { n.mesh(n.customers(15), 15, on(udp, 41_641)) })

	f("blockchain nodes", mayAlert, blockchain)

	f("NetBIOS broadcasts", clean, func(n *traffic) { n.announce(n.customers(60), "100.64.255.255", 138, 720) })
	f("broadcasts in a small subnet", clean, func(n *traffic) { n.announce(n.customers(12), "100.64.0.31", 57_621, 300) })
	f("IPv6 multicast", clean, func(n *traffic) { n.announce(n.customers(30), "ff02::fb", 5353, 300) })

	f("mail queue", clean, retries(on(tcp, 25)))
	f("federation queue", hint, retries(on(tcp, 443)))

	f("random visits", clean, visits(50))
	f("many random visits", clean, visits(150))
}

// The bots that these programs resemble are still found.
func TestBotsBesideBenignGroups(t *testing.T) {
	t.Run("overlay of customers who also broadcast", func(t *testing.T) {
		n := newTraffic()
		bots := n.customers(60)
		n.mesh(bots, 6, on(udp, 44_551))
		n.announce(bots, "100.64.255.255", 138, 720)
		if o := n.judge(t, degrade.Export{}); len(o.Infected) != len(bots) {
			t.Errorf("got %d infected customers, want %d", len(o.Infected), len(bots))
		}
	})
	t.Run("bots behind NAT", func(t *testing.T) {
		n := newTraffic()
		pool(on(udp, 16_464), 60, 4, load{2, 200})(n)
		if o := n.judge(t, degrade.Export{}); len(o.alerts) != 1 || len(o.Watch) != 20 {
			t.Errorf("got %d alerts and %d customers on the watch list, want 1 and 20", len(o.alerts), len(o.Watch))
		}
	})
	t.Run("datagrams to a dead C2 server", func(t *testing.T) {
		n := newTraffic()
		n.announce(n.customers(12), "203.0.113.255", 4444, 300)
		if o := n.judge(t, degrade.Export{}); len(o.Watch) != 12 {
			t.Errorf("got %d customers on the watch list, want 12", len(o.Watch))
		}
	})
	t.Run("spam bot that retries its servers", func(t *testing.T) {
		n := newTraffic()
		bot := n.customers(1)[0]
		for _, server := range n.outside(600) {
			n.talk(n.when(), bot, server, on(tcp, 25), load{14, 300}, load{12, 90})
		}
		n.retry(bot, on(tcp, 8080))
		o := n.judge(t, degrade.Export{})
		if !slices.ContainsFunc(o.alerts, func(s finding.Summary) bool { return s.Kind == "fan" && s.Has("clients-spam") }) {
			t.Errorf("got alerts %+v, want a fan whose client sends spam", o.alerts)
		}
	})
	t.Run("beacon at 1:100", func(t *testing.T) {
		n := newTraffic()
		server := n.outside(1)[0]
		for _, bot := range n.customers(30) {
			for at := n.Float64() * 300; at < 24*hour; at += 300 {
				n.talk(at, bot, server, on(tcp, 443), load{7, 130}, load{6, 400})
			}
		}
		if o := n.judge(t, degrade.Export{Sampling: 100}); !o.has("star") || len(o.Watch) < 20 {
			t.Errorf("got %d customers on the watch list and groups %+v, want a star with 20 or more of 30", len(o.Watch), o.groups)
		}
	})
}

// judgeFile returns the outcome of a real network.
func judgeFile(t *testing.T, name string, prefixes ...string) outcome {
	t.Helper()
	if testing.Short() {
		t.Skip("replays a day of flows")
	}
	in, err := os.Open(peer.Data(t, "data/networks", name))
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	file, err := flowfile.New(in, name)
	if err != nil {
		t.Fatal(err)
	}
	var cfg replay.Config
	for _, p := range prefixes {
		cfg.Customers = append(cfg.Customers, netip.MustParsePrefix(p))
	}
	return judge(t, cfg, func(add func(netip.Addr, []flow.Record) error) error {
		return file.Read(func(records []flow.Record) error { return add(netip.Addr{}, records) })
	})
}

// A university's LAN has UPnP discovery and NetBIOS broadcasts, and no known infection.
func TestRealLAN(t *testing.T) {
	o := judgeFile(t, "residence-lan-2009-12-11.csv.xz", "10.0.0.0/8", "192.168.0.0/16")
	o.wantCalm(t)
	if len(o.Watch) > 10 {
		t.Errorf("got %d customers on the watch list, want at most 10", len(o.Watch))
	}
}

// An ISP of UGR'16 has a worm, an office that sends mail, and a mail server that retries its queue. All are
// model-labelled.
func TestRealISP(t *testing.T) {
	o := judgeFile(t, "ugr16-isp-open.csv.xz", "42.219.144.0/20")
	if mailServer := netip.MustParseAddr("42.219.157.11"); o.alerted[mailServer] {
		t.Errorf("the mail server %s is in a case that alerts", mailServer)
	}
	if worm := netip.MustParseAddr("42.219.159.95"); !o.alerted[worm] {
		t.Errorf("the worm on %s is in no case that alerts", worm)
	}
	if len(o.Infected) != 1 || len(o.alerts) != 1 {
		t.Errorf("got %d infected customers and %d alerts, want only the worm", len(o.Infected), len(o.alerts))
	}
}
