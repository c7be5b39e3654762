package subscriber

import "github.com/flowhound/flowhound/internal/flow"

// Idle is a subscriber who does nothing but browse, with 100 connections a day.
var Idle = Kind{Name: "idle", play: func(d *day) { d.browse(100 * daily) }}

// browse opens web connections, from small requests to video, of which 2 % fail. A public resolver
// gets one query for five of them; the operator's own is not behind the router.
func (d *day) browse(perSecond float64) {
	server := func() socket {
		return d.to(d.popular(webServers, 100_000), oneOf[uint16](d, 443, 443, 443, 443, 443, 443, 443, 80))
	}
	quic := func() socket { return d.to(d.popular(webServers, 1000), 443) }
	d.repeat(.50*perSecond, session(1500, 6000, 3, 2), server)
	d.repeat(.25*perSecond, session(5000, 60_000, 8, 30), server)
	d.repeat(.06*perSecond, session(20_000, 800_000, 30, 50), server)
	d.repeat(.005*perSecond, session(100_000, 20_000_000, 100, 170), server)
	d.repeat(.165*perSecond, datagrams(udp, 20, 300, 60, 1200, 10), quic)
	d.repeat(.02*perSecond, ignored(4), func() socket { return d.to(d.popular(deadServers, 2000), 443) })
	resolver := d.among(resolvers, 4)
	d.repeat(.2*perSecond, datagrams(udp, 1, 70, 1, 150, 0), func() socket { return d.to(resolver, 53) })
}

// household browses with 3,000 to 30,000 connections a day, asks for the time, and gets push messages.
func household(d *day) {
	d.browse(d.between(3000, 30_000) * daily)
	clock := d.anybody()
	d.every(1024, datagrams(udp, 1, 76, 1, 76, 0), func() socket { return d.to(clock, 123) })
	d.hold(keepAlive(d, 240), d.to(d.popular(webServers, 100), oneOf[uint16](d, 5223, 5228, 8883)))
}

// mailRelay delivers 200 to 30,000 messages a day, and retries dead servers in 8 % of its connections.
// It receives between a tenth and twice as many.
func mailRelay(d *day) {
	rate := d.between(200, 30_000) * daily
	server := func() socket { return d.to(d.popular(mailServers, 50_000), 25) }
	small, large := session(12_000, 5000, 9, 2), session(400_000, 5000, 9, 5)
	d.repeat(.8*rate, small, server)
	d.repeat(.12*rate, large, server)
	d.repeat(.08*rate, ignored(5), func() socket { return d.to(d.popular(deadMailServers, 1000), 25) })
	rate *= d.between(.1, 2)
	client := func() socket { return d.from(d.popular(mailServers, 50_000), 25) }
	d.repeat(.5*rate, small.reversed(), client)
	d.repeat(.1*rate, large.reversed(), client)
	d.repeat(.4*rate, session(60, 300, 2, 2).reversed(), func() socket { return d.from(d.anybody(), 25) }) // spam
}

// resolver sends 10,000 to 500,000 queries a day to authoritative servers: 4 % to dead ones, 1 % by TCP.
func resolver(d *day) {
	rate := d.between(10_000, 500_000) * daily
	server := func() socket { return d.to(d.popular(nameServers, 200_000), 53) }
	d.repeat(.95*rate, datagrams(udp, 1, 80, 1, 300, 0), server)
	d.repeat(.01*rate, session(60, 2000, 1, .2), server)
	d.repeat(.04*rate, datagrams(udp, 1, 80, 0, 0, 0), func() socket { return d.to(d.popular(deadNameServers, 20_000), 53) })
}

// bitTorrent runs for 1 to 24 hours. It asks 0.1 to 2 DHT nodes a second, of which half answer, and
// tries a fifth as many peers, of which a quarter answer. A third of all use a client's default port.
func bitTorrent(d *day) {
	d = d.during(d.between(1, 24) * 3600)
	rate, own := d.between(.1, 2), oneOf(d, 6881, 51413, d.ephemeral(), d.ephemeral())
	port := func() uint16 {
		if d.rng.IntN(3) == 0 {
			return oneOf[uint16](d, 6881, 6881, 6881, 6881, 51413, 51413, 6882, 6889, 8999, 16881, 49001, 50321)
		}
		return d.ephemeral()
	}
	node := func() socket { return socket{d.self, d.anybody(), own, port()} }
	peer := func() socket { return d.to(d.anybody(), port()) }
	d.repeat(.5*rate, datagrams(udp, 1, 130, 1, 320, 0), node)
	d.repeat(.5*rate, datagrams(udp, 1, 130, 0, 0, 0), node)
	d.repeat(.3*rate, datagrams(udp, 1, 130, 1, 320, 0).reversed(), node)
	d.repeat(.12*rate, ignored(3), peer)
	d.repeat(.03*rate, refused(), peer)
	d.repeat(.045*rate, session(600, 600, 3, 10), peer)
	d.repeat(.003*rate, session(2_000_000, 10_000_000, 500, 200), peer)
	d.repeat(.002*rate, datagrams(udp, 20_000, 1438, 10_000, 48, 200), node) // an upload by uTP
}

// bulk returns the time of a transfer, 5 minutes to 2 hours, and its bytes at a rate in Mbit/s.
func bulk(d *day, slowest, fastest float64) (*day, int64) {
	d = d.during(d.between(300, 7200))
	return d, int64(d.between(slowest, fastest) * 1e6 / 8 * d.seconds())
}

// vpnUpload sends 5 to 500 Mbit/s through a tunnel. One packet comes back for 2 to 20. Between
// one in 20 and one in 20,000 is small: a handshake, or whatever else goes through the tunnel.
func vpnUpload(d *day) {
	d, bytes := bulk(d, 5, 500)
	n, x := bytes/1420, d.to(d.anybody(), oneOf[uint16](d, 51820, 1194, 4500, 443, 53, 0))
	s := datagrams(udp, n, 1420, int64(float64(n)/d.between(2, 20)), 110, 0)
	s.out.acks = packets{n: n / int64(d.between(20, 20_000)), size: 110}
	if x.peerPort == 0 {
		s.proto, x.port = esp, 0
	}
	d.hold(s, x)
}

// videoUpload sends a live stream of 2 to 20 Mbit/s by UDP: with SRT, which acknowledges 100 times a
// second, or with RTP, whose receiver reports once a second.
func videoUpload(d *day) {
	d, bytes := bulk(d, 2, 20)
	reports := oneOf(d, 1.0, 100) * d.seconds()
	d.hold(datagrams(udp, bytes/1356, 1356, int64(reports), 80, 0), d.to(d.anybody(), oneOf(d, 5004, 9000, 3478, d.ephemeral())))
}

// download fetches 20 to 1,000 Mbit/s from one server, by QUIC or in 1 to 8 TCP connections. What
// the subscriber sends is a stream of acknowledgements.
func download(d *day) {
	d, bytes := bulk(d, 20, 1000)
	server := d.popular(webServers, 100_000)
	if d.rng.IntN(4) == 0 {
		d.hold(datagrams(udp, bytes/1280/int64(d.between(2, 10)), 65, bytes/1280, 1280, 0), d.to(server, 443))
		return
	}
	n, port := int64(d.between(1, 9)), oneOf[uint16](d, 443, 443, 80, 563, 22)
	for range n {
		d.hold(session(2000, bytes/n, 3, 0), d.to(server, port))
	}
}

// crawler fetches 5,000 to 200,000 pages a day from a third as many sites. 3 to 15 % are dead.
func crawler(d *day) {
	pages, dead := d.between(5000, 200_000), d.between(.03, .15)
	sites, gone := d.own(), d.own()
	port := func() uint16 { return oneOf[uint16](d, 443, 443, 443, 80) }
	d.repeat((1-dead)*pages*daily, session(900, 40_000, 3, 2), func() socket { return d.to(d.among(sites, int(pages/3)), port()) })
	lost := func() socket { return d.to(d.among(gone, int(dead*pages)), port()) }
	d.repeat(.8*dead*pages*daily, ignored(4), lost)
	d.repeat(.2*dead*pages*daily, refused(), lost)
}

// cgnat is an address that 8 to 64 subscribers share. Each browses, a third submit mail, one in 16
// has a tunnel, one in 32 runs BitTorrent, and as many administer servers.
func cgnat(d *day) {
	for range int(d.between(8, 64)) {
		d.browse(d.between(300, 10_000) * daily)
		if provider := d.popular(mailServers, 500); d.rng.IntN(3) == 0 {
			port := oneOf[uint16](d, 587, 465)
			d.repeat(d.between(1, 30)*daily, session(60_000, 5000, 9, 3), func() socket { return d.to(provider, port) })
		}
		switch d.rng.IntN(32) {
		case 0, 1:
			vpnUpload(d)
		case 2:
			bitTorrent(d)
		case 3:
			adminSSH(d)
		}
	}
}

// backscatter is a subscriber who answers an attack of 5,000 to 200,000 packets in 1 to 10 minutes.
func backscatter(d *day) {
	d = d.during(d.between(60, 600))
	n, port := d.between(5000, 200_000), oneOf[uint16](d, 22, 23, 25, 80, 443, 3389, 25565, 50000)
	rate, attacker := n/d.seconds(), d.anybody()
	forged := func() socket { return d.from(d.anybody(), port) }
	switch d.rng.IntN(6) {
	case 0: // a SYN flood on an open port
		s := ignored(1)
		s.in.data, s.tookMS = packets{3, synBytes, syn | ack}, 3000
		d.repeat(rate, s.reversed(), forged)
	case 1: // on a closed port
		d.repeat(rate, refused().reversed(), forged)
	case 2: // a UDP flood on a closed port
		d.repeat(rate, datagrams(udp, 0, 0, 1, 540, 0), forged)
		d.repeat(min(rate, 1000), datagrams(icmp, 1, 568, 0, 0, 0), func() socket { return socket{d.self, d.anybody(), 0, portUnreachable} })
	case 3: // a ping flood
		d.hold(datagrams(icmp, int64(n), 1052, int64(n), 1052, 0).reversed(), socket{d.self, attacker, echoRequest, echoReply})
	case 4: // a SYN flood from one address
		d.repeat(rate, halfOpen().reversed(), func() socket { return d.from(attacker, port) })
	case 5: // SYN-ACKs that servers reflect, which it resets
		s := halfOpen()
		s.out.open = packets{}
		d.repeat(rate, s, func() socket { return d.to(d.anybody(), port) })
	}
}

// scannedByC2 is probed by a listed server every 30 seconds to 6 hours. A third of the raw probes
// come from the listed port.
func scannedByC2(d *day) {
	server, listedPort := c2Server(d.rng.IntN(listed))
	port := oneOf[uint16](d, 22, 23, 80, 443, 5555, 7547, 8080, 37215, 49152, 52869)
	probe, raw := session(200, 1500, 3, 2), false
	switch n := d.rng.IntN(7); n {
	case 0, 1, 2:
		probe, raw = [...]shape{ignored(1), refused(), halfOpen()}[n], true
	case 3:
		probe, port = datagrams(udp, 1, 120, 1, 400, 0), oneOf[uint16](d, 53, 123, 1900, 5060, 53413)
	case 4:
		probe = datagrams(icmp, 1, 84, 1, 84, 0)
	}
	fixed := raw && d.rng.IntN(3) == 0
	d.every(d.between(30, 6*3600), probe.reversed(), func() socket {
		switch {
		case probe.proto == icmp:
			return socket{d.self, server, echoRequest, echoReply}
		case fixed:
			return socket{d.self, server, port, listedPort}
		}
		return d.from(server, port)
	})
}

// monitoring checks 5 to 150 hosts every 1 to 5 minutes, each by ping, SNMP or a TCP connection.
// One host in twenty is down.
func monitoring(d *day) {
	interval := oneOf(d, 60.0, 300, 300)
	for range int(d.between(5, 150)) {
		host, port, up := d.anybody(), oneOf[uint16](d, 0, 0, 0, 161, 22, 25, 443, 3306), min(1, d.rng.Int64N(20))
		check, ends := session(30, 100, 1, .2), func() socket { return d.to(host, port) }
		switch {
		case port == 0:
			check, ends = datagrams(icmp, 3, 84, 3*up, 84, 2), func() socket { return socket{d.self, host, echoReply, echoRequest} }
		case port == 161:
			check = datagrams(udp, 4, 90, 4*up, 400, 1)
		case up == 0:
			check = ignored(4)
		}
		d.every(interval, check, ends)
	}
}

// adminSSH configures 3 to 150 servers 1 to 24 times a day, one in thirty of them down, holds a
// shell open, and polls a Git server every 1 to 15 minutes.
func adminSSH(d *day) {
	servers, n, runs := d.own(), int(d.between(3, 150)), d.between(1, 24)
	d.repeat(runs*float64(n)*daily, session(60_000, 15_000, 40, 40), func() socket { return d.to(d.among(servers, n), 22) })
	d.repeat(runs*float64(n/30)*daily, ignored(4), func() socket { return d.to(servers.host(n+d.rng.IntN(n/30)), 22) })
	d.during(d.between(600, 8*3600)).hold(session(100_000, 900_000, 2500, 0), d.to(servers.host(0), oneOf[uint16](d, 22, 22, 3389)))
	git := d.popular(webServers, 100)
	d.every(d.between(60, 900), session(3500, 4500, 9, 1.5), func() socket { return d.to(git, 22) })
}

// gameBrowser asks 500 to 5,000 game servers for their state, 1 to 5 times a day. 15 % are gone.
func gameBrowser(d *day) {
	n, port := int(d.between(500, 5000)), oneOf[uint16](d, 27015, 2303, 7778, 28015)
	ask := func(host flow.Addr) socket { return d.to(host, port+uint16(host[15]%8/6)) }
	for range int(d.between(1, 6)) {
		d := d.during(60)
		d.repeat(.85*float64(n)/60, datagrams(udp, 2, 55, 2, 150, .1), func() socket { return ask(d.among(gameServers, n)) })
		d.repeat(.15*float64(n)/60, datagrams(udp, 2, 55, 0, 0, 1), func() socket { return ask(gameServers.host(10_000 + d.rng.IntN(n/6))) })
	}
}

// upload sends 10 MB to 1 GB to one server, at 10 to 100 Mbit/s in 1 to 4 TCP connections, 1 to 10 times a day.
func upload(d *day) {
	for range int(d.between(1, 10)) {
		bytes, n := d.between(10e6, 1e9), int64(d.between(1, 5))
		part := d.during(8 * bytes / d.between(10e6, 100e6))
		server, port := d.anybody(), oneOf[uint16](d, 443, 443, 22, 8080)
		for range n {
			part.hold(session(int64(bytes)/n, 4000, 3, 0), d.to(server, port))
		}
	}
}

// scanned has no firewall, and resets the 1,000 to 6,600 probes that it gets in a day. 300 scanners probe
// all subscribers, each on one port. A third of them send from one of a few fixed ports.
func scanned(d *day) {
	ports := [...]uint16{22, 23, 445, 1433, 3389, 5900, 5901, 8080, 27017, 37215}
	fixed := [...]uint16{80, 443, 6000, 61000}
	d.repeat(d.between(1000, 6600)*daily, refused().reversed(), func() socket {
		n := d.rng.IntN(300)
		x := d.from(scanners.host(n), ports[n%len(ports)])
		if n%3 == 0 {
			x.peerPort = fixed[n%len(fixed)]
		}
		return x
	})
}

// latencyTest is a VPN client that measures the delay to 200 to 1,000 servers, 1 to 24 times a day, by ping
// or by UDP. All of them answer.
func latencyTest(d *day) {
	servers, n, pings := d.own(), int(d.between(200, 1000)), d.rng.IntN(2) == 0
	probe, ends := datagrams(udp, 1, 40, 1, 40, 0), func() socket { return d.to(d.among(servers, n), 8888) }
	if pings {
		probe, ends = datagrams(icmp, 1, 84, 1, 84, 0), func() socket { return socket{d.self, d.among(servers, n), echoReply, echoRequest} }
	}
	for range int(d.between(1, 24)) {
		d.during(5).repeat(float64(n)/5, probe, ends)
	}
}

// sshScript runs a command on its own server every 6 to 10 seconds, for one or two hours.
func sshScript(d *day) {
	server := d.anybody()
	d.during(d.between(3600, 7200)).every(d.between(6, 10), session(1500, 1800, 9, 1), func() socket { return d.to(server, 22) })
}
