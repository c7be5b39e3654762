package subscriber

// scan probes random addresses: 1 % have the port open, and 5 % refuse.
func (d *day) scan(perSecond float64, port uint16, syns int64, open shape) {
	target := func() socket { return d.to(d.anybody(), port) }
	d.repeat(.94*perSecond, ignored(syns), target)
	d.repeat(.05*perSecond, refused(), target)
	d.repeat(.01*perSecond, open, target)
}

// scanner probes 3 addresses a second on one port, all day: from a raw socket, or with connect.
func scanner(d *day) {
	port := oneOf[uint16](d, 22, 23, 80, 445, 2323, 3389, 5555, 7547, 8080, 37215, 52869)
	if d.rng.IntN(2) == 0 {
		d.scan(3, port, 1, halfOpen())
	} else {
		d.scan(3, port, 2, session(200, 500, 1, 2))
	}
}

// mirai scans for 10 minutes as Mirai's source does: 160 SYNs a second, every tenth to port 2323.
// It tries passwords where telnet answers, and holds a connection to a C2 server that no feed lists.
func mirai(d *day) {
	d = d.during(600)
	d.scan(144, 23, 1, halfOpen())
	d.scan(16, 2323, 1, halfOpen())
	open := d.own()
	d.repeat(1.6, session(60, 200, 5, 8), func() socket { return d.to(d.among(open, 1000), 23) })
	d.hold(keepAlive(d, 60), d.to(d.anybody(), 23))
}

// pingSweep pings 3 random addresses a second, all day, of which 10 % answer.
func pingSweep(d *day) {
	target := func() socket { return socket{d.self, d.anybody(), echoReply, echoRequest} }
	d.repeat(2.7, datagrams(icmp, 1, 60, 0, 0, 0), target)
	d.repeat(.3, datagrams(icmp, 1, 60, 1, 60, 0), target)
}

// spammer opens 0.2 to 2 SMTP connections a second to 1,500 to 50,000 servers, all day. Of these
// 30 % get no answer, 45 % are turned away after the greeting, and 25 % deliver.
func spammer(d *day) {
	rate, servers := d.between(.2, 2), int(d.between(1500, 50_000))
	live := func() socket { return d.to(d.among(mailServers, servers*7/10), 25) }
	d.repeat(.3*rate, ignored(3), func() socket { return d.to(d.among(deadMailServers, servers*3/10), 25) })
	d.repeat(.45*rate, session(60, 300, 2, 2), live)
	d.repeat(.25*rate, session(int64(d.between(2000, 60_000)), 600, 6, 5), live)
}

// login returns the port of a remote login, and a connection in which it fails.
func login(d *day) (uint16, shape) {
	switch d.rng.IntN(4) {
	case 0:
		return 23, session(60, 200, 5, 8)
	case 1:
		return 3389, session(1500, 2000, 5, 2)
	}
	return 22, session(1400, 2400, 8, 5)
}

// guessMany tries 0.2 to 2 passwords a second at 200 to 5,000 servers, all day. A tenth of the
// connections are blocked.
func guessMany(d *day) {
	port, attempt := login(d)
	rate, servers, n := d.between(.2, 2), d.own(), int(d.between(200, 5000))
	target := func() socket { return d.to(d.among(servers, n), port) }
	d.repeat(.9*rate, attempt, target)
	d.repeat(.1*rate, ignored(3), target)
}

// guessOne tries 0.5 to 5 passwords a second at one server, for 2 to 24 hours.
func guessOne(d *day) {
	port, attempt := login(d)
	server := d.anybody()
	d.during(d.between(2, 24)*3600).repeat(d.between(.5, 5), attempt, func() socket { return d.to(server, port) })
}

// attack returns the time of a flood, 1 to 5 minutes, and its packets, 3,000 to 30,000 a second.
func attack(d *day) (*day, int64) {
	d = d.during(d.between(60, 300))
	return d, int64(d.between(3000, 30_000) * d.seconds())
}

// spray sends packets from or to random ports. Those with the same port in one minute are one flow.
func (d *day) spray(n int64, proto uint8, each packets, ends func() socket) {
	const ports = 64_512
	perFlow := max(1, float64(n)/d.seconds()*60/ports)
	each.n = int64(perFlow + .5)
	s := shape{proto: proto, tookMS: min((d.toMS-d.fromMS)/2, 60_000*(each.n-1)/(each.n+1)), out: half{data: each}}
	d.repeat(float64(n/each.n)/d.seconds(), s, ends)
}

// synFlood sends SYNs from random ports. The victim answers up to 5 % of them.
func synFlood(d *day) {
	d, n := attack(d)
	victim, port := d.anybody(), oneOf[uint16](d, 80, 443, 22, 25565)
	ends := func() socket { return d.to(victim, port) }
	d.spray(n, tcp, packets{size: synBytes, flags: syn}, ends)
	d.repeat(.05*d.rng.Float64()*float64(n)/d.seconds(), halfOpen(), ends)
}

// ackFlood sends ACKs from random ports: empty ones, or with 512 bytes as Mirai does.
func ackFlood(d *day) {
	d, n := attack(d)
	victim, port := d.anybody(), oneOf[uint16](d, 80, 443, 25565)
	d.spray(n, tcp, packets{size: oneOf[int64](d, 40, 552), flags: ack}, func() socket { return d.to(victim, port) })
}

// udpFlood sends from one socket, to a service or to any port.
func udpFlood(d *day) {
	d, n := attack(d)
	port := oneOf(d, 53, 80, 443, 3074, 27015, d.ephemeral())
	d.hold(datagrams(udp, n, oneOf[int64](d, 29, 540, 1052, 1428), 0, 0, 0), d.to(d.anybody(), port))
}

// udpFloodPorts sends from random ports, or to random ports.
func udpFloodPorts(d *day) {
	d, n := attack(d)
	x, toRandom := d.to(d.anybody(), oneOf[uint16](d, 53, 80, 443, 3074, 27015)), d.rng.IntN(2) == 0
	d.spray(n, udp, packets{size: oneOf[int64](d, 29, 540, 1052, 1428)}, func() socket {
		if toRandom {
			x.peerPort = uint16(1 + d.rng.IntN(65535))
		} else {
			x.port = d.ephemeral()
		}
		return x
	})
}

// icmpFlood sends echo requests. The victim answers up to 20 % of them.
func icmpFlood(d *day) {
	d, n := attack(d)
	size := oneOf[int64](d, 84, 1052, 1500)
	d.hold(datagrams(icmp, n, size, int64(.2*d.rng.Float64()*float64(n)), size, 0), socket{d.self, d.anybody(), echoReply, echoRequest})
}

// c2Interval returns the seconds between two contacts with a C2 server, 10 to 60. A bot that is much
// slower has no sampled packet in a day at 1:1000.
func c2Interval(d *day) float64 { return d.between(10, 60) }

// c2Beacon opens a connection to a listed server at each interval, and sends 6 packets in it.
func c2Beacon(d *day) {
	server, port := c2Server(d.rng.IntN(listed))
	d.every(c2Interval(d), session(500, 400, 2, .4), func() socket { return d.to(server, port) })
}

// c2Dead tries a listed server that is down at each interval, with 3 SYNs.
func c2Dead(d *day) {
	server, port := c2Server(d.rng.IntN(listed))
	d.every(c2Interval(d), ignored(3), func() socket { return d.to(server, port) })
}

// c2Held holds one connection to a listed server, and sends 2 packets at each interval. Half of the
// bots opened it before the day began.
func c2Held(d *day) {
	s := keepAlive(d, c2Interval(d))
	if d.rng.IntN(2) == 0 {
		s.out.open, s.in.open = packets{}, packets{}
	}
	d.hold(s, d.to(c2Server(d.rng.IntN(listed))))
}

// keepAlive returns a connection that stays open, in which the server echoes 2 bytes at an interval.
func keepAlive(d *day, seconds float64) shape {
	n := int64(d.seconds()/seconds) + 1
	echo := packets{n, ackBytes + 2, psh | ack}
	return shape{
		proto: tcp,
		out:   half{open: packets{1, synBytes, syn}, data: echo, acks: packets{n, ackBytes, ack}},
		in:    half{open: packets{1, synBytes, syn | ack}, data: echo},
	}
}

// p2pBot exchanges a few small datagrams with 60 of 600 outside bots, 5 times with each. Every bot has a
// port of its own, and the outside bot begins 40 % of the exchanges.
func p2pBot(d *day) {
	own, exchange := uint16(10_000+d.rng.IntN(50_000)), datagrams(udp, 2, 130, 2, 300, .1)
	for _, n := range d.rng.Perm(600)[:60] {
		peer := func() socket { return socket{d.self, botPeers.host(n), own, uint16(10_000 + 83*n)} }
		d.repeat(3/d.seconds(), exchange, peer)
		d.repeat(2/d.seconds(), exchange.reversed(), peer)
	}
}
