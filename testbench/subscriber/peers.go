package subscriber

// stalePeers is a blockchain node that tries an address of its peer table every 30 seconds. 85 % are
// gone, and with the others it has sessions of ten minutes.
func stalePeers(d *day) {
	for after := 0.0; after+10*minute <= d.seconds(); after += 30 {
		attempt := ignored(5)
		switch {
		case d.chance(.15):
			attempt = session(370_000, 1_700_000, 900, 10*minute)
		case d.chance(.3):
			attempt = refused()
		}
		d.part(after, 10*minute).once(attempt, d.to(d.anybody(), 8444))
	}
}

// deadFederation is a Matrix server that exchanges events with 300 servers, which also connect to it.
// It tries 150 dead servers four times, with back-off.
func deadFederation(d *day) {
	event := session(3500, 4800, 7, 1)
	for range 300 {
		server := d.anybody()
		port := oneOf[uint16](d, 443, 443, 8448)
		d.times(4, event, func() socket { return d.to(server, port) })
		d.times(2, event.reversed(), func() socket { return d.from(server, 8448) })
	}
	dead := d.own()
	for _, after := range []float64{900, 1500, 4500, 18_900} {
		d.part(after, minute).series(150, ignored(4), func(i int) socket { return d.to(dead.host(i), 8448) })
	}
}

// torRelay connects to 600 other relays, of which two in three answer.
func torRelay(d *day) {
	relay := func() socket { return d.to(d.anybody(), 9001) }
	d.times(400, session(165_000, 165_000, 200, 50), relay)
	d.times(200, ignored(3), relay)
}

// relayPool is Syncthing. At its start it measures the delay to 700 relays with connections that carry
// no data, and then stays with one relay for an hour. One relay in 20 is down.
func relayPool(d *day) {
	const up, down, port = 665, 35, 22067
	d = d.during(80 + hour)
	start := d.part(0, 70)
	start.series(up, session(0, 0, 0, .1), func(i int) socket { return d.to(relays.host(i), port) })
	start.series(down, ignored(2), func(i int) socket { return d.to(relays.host(up+i), port) })
	d.part(80, hour).hold(session(4500, 4500, 80, 0), d.to(d.among(relays, up), port))
}

// vpnPings is a VPN client that pings its 500 servers within 5 seconds. All of them answer.
func vpnPings(d *day) {
	server := func() socket { return socket{d.self, d.anybody(), echoReply, echoRequest} }
	d.during(5).times(500, datagrams(icmp, 1, 84, 1, 84, 0), server)
}

// swarm returns a P2P or federated program that connects to some peers on one port. A share of them is
// offline, and a third of those is tried three times.
func swarm(port uint16, peers int, offline float64) func(*day) {
	return func(d *day) {
		for range peers {
			host := d.anybody()
			peer := func() socket { return d.to(host, port) }
			if d.chance(offline) {
				d.times(oneOf(d, 1, 1, 3), ignored(4), peer)
			} else {
				d.times(1, session(1_400_000, 1_400_000, 1000, 10), peer)
			}
		}
	}
}

// fastScan returns a bot that sends one SYN to each of some random addresses. One in 20 refuses.
func fastScan(port uint16, addresses int, perSecond float64) func(*day) {
	return func(d *day) {
		d = d.during(float64(addresses) / perSecond)
		target := func() socket { return d.to(d.anybody(), port) }
		d.repeat(.95*perSecond, ignored(1), target)
		d.repeat(.05*perSecond, refused(), target)
	}
}

// slowWorm tries the SMB port of 200 random addresses, one every 10 seconds.
func slowWorm(d *day) {
	d.during(2000).series(200, ignored(2), func(int) socket { return d.to(d.anybody(), 445) })
}
