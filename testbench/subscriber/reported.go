package subscriber

import "github.com/flowhound/flowhound/internal/flow"

// The programs in this file got their users an abuse notice, a block or a false alarm. Each comment names
// the public report. Counts, rates and sizes are assumptions, unless the comment says that they are reported.

// privateHost returns a random address of the ranges that home networks and carrier-grade NATs use.
func (d *day) privateHost() flow.Addr {
	return nthAfter(oneOf(d, "10.0.0.0", "100.72.0.0", "172.17.0.0", "192.168.0.0"), d.rng.IntN(1<<16))
}

// tailscale has 12 peers. One of them has 200 private addresses, each in another /24, and tailscale tries all
// of them every 8 minutes as direct paths.
// Report: https://github.com/tailscale/tailscale/issues/7002
func tailscale(d *day) {
	const port = 41_641
	for range 12 {
		d.during(hour).stream(2, 300, 2, 500, socket{d.self, d.anybody(), port, port})
	}
	path := func(i int) socket { return socket{d.self, nthAfter("10.2.1.2", i<<8), port, port} }
	for after := 0.0; after < d.seconds(); after += 8 * minute {
		d.part(after, 1).series(200, datagrams(udp, 1, 152, 0, 0, 0), path)
	}
}

// zeroTier greets 300 members of a network 6 times each, at a public address that answers in two of three
// cases, and at a private one that never does. Half of the members use the default port.
// Report: https://github.com/zerotier/ZeroTierOne/issues/562
func zeroTier(d *day) {
	const own = 9993
	for range 300 {
		port := oneOf(d, own, d.ephemeral())
		public := socket{d.self, d.anybody(), own, port}
		private := socket{d.self, d.privateHost(), own, port}
		replies := oneOf[int64](d, 0, 2, 2)
		d.times(6, datagrams(udp, 2, 165, replies, 110, 5), func() socket { return public })
		d.times(6, datagrams(udp, 2, 165, 0, 0, 5), func() socket { return private })
	}
}

// overlayPolling polls the Zabbix agents of 120 hosts in a NetBird network each minute. For half an hour
// the connections miss the tunnel, and follow the default route.
// Report: https://github.com/netbirdio/netbird/issues/3878
func overlayPolling(d *day) {
	d = d.during(30 * minute)
	d.hold(keepAlive(d, 20), d.to(d.anybody(), 443))
	for range 120 {
		agent := nthAfter("100.114.0.0", d.rng.IntN(1<<16))
		d.every(minute, ignored(3), func() socket { return d.to(agent, 10_050) })
	}
}

// dhtCrawler is bitmagnet. For 20 minutes it asks 8 DHT nodes a second, of which half answer. It also asks 3
// peers a second for a torrent's metadata, of which one in ten delivers. One address in 50 is private.
// Report: https://github.com/bitmagnet-io/bitmagnet/issues/84
func dhtCrawler(d *day) {
	d = d.during(20 * minute)
	port := func() uint16 { return oneOf(d, 6881, 51_413, d.ephemeral(), d.ephemeral(), d.ephemeral()) }
	node := func() socket { return socket{d.self, d.anybody(), 3334, port()} }
	peer := func() socket { return d.to(d.anybody(), port()) }
	d.repeat(4, datagrams(udp, 1, 135, 1, 450, 0), node)
	d.repeat(3.84, datagrams(udp, 1, 135, 0, 0, 0), node)
	d.repeat(.16, datagrams(udp, 1, 135, 0, 0, 0), func() socket { return socket{d.self, d.privateHost(), 3334, port()} })
	d.repeat(.3, session(400, 30_000, 4, 2), peer)
	d.repeat(2.2, ignored(2), peer)
	d.repeat(.44, refused(), peer)
	d.repeat(.06, ignored(2), func() socket { return d.to(d.privateHost(), port()) })
}

// turnServer is coturn, which relays 200 calls of 4 minutes. Before each call it forwards the client's
// connectivity checks to 3 private addresses of the other party.
// Report: https://github.com/coturn/coturn/issues/932
func turnServer(d *day) {
	for range 200 {
		call := d.during(4 * minute)
		relayPort := uint16(49_152 + d.rng.IntN(16_384))
		candidate := func() socket { return socket{d.self, d.privateHost(), relayPort, d.ephemeral()} }
		call.part(0, 15).times(3, datagrams(udp, 30, 128, 0, 0, 14), candidate)
		call.hold(datagrams(udp, 40_000, 904, 40_000, 904, 0).reversed(), d.from(d.anybody(), 3478))
		call.hold(datagrams(udp, 40_000, 900, 40_000, 900, 0), socket{d.self, d.anybody(), relayPort, d.ephemeral()})
	}
}

// vpnServer is a WireGuard server whose owner downloads through it for 5 minutes, at the reported 43,000
// packets a second. One packet in 8 is acknowledged.
// Report: https://github.com/trailofbits/algo/issues/14615
func vpnServer(d *day) {
	const seconds, n = 5 * minute, 43_000 * 5 * minute
	d = d.during(seconds)
	tunnel := datagrams(udp, n/8, 124, n, 1480, 0).reversed()
	tunnel.out.acks = packets{n: n / 200, size: 124}
	d.hold(tunnel, d.from(d.anybody(), 51_820))
	d.hold(session(3000, n*1368, 3, 0), d.to(d.popular(webServers, 1000), 443))
}

// ntpPoolServer answers 200 clients a second for a minute, each with one packet as large as the request.
// One client in ten sends from port 123. The reported load is several hundred times higher.
// Report: https://community.ntppool.org/t/help-pool-server-ddos-has-my-ip-got-hardcoded/161
func ntpPoolServer(d *day) {
	d = d.during(minute)
	query := datagrams(udp, 1, 76, 1, 76, 0).reversed()
	d.repeat(180, query, func() socket { return d.from(d.anybody(), 123) })
	d.repeat(20, query, func() socket { return socket{d.self, d.anybody(), 123, 123} })
}

// ntpBehindNAT is a NAT whose many hosts ask one time server at the reported 7 queries a second, for half an
// hour. The server's firewall lets one query through in 30 seconds.
// Report: http://lists.ntp.org/pipermail/pool/2015-April/007345.html
func ntpBehindNAT(d *day) {
	d = d.during(30 * minute)
	server := d.anybody()
	ends := func() socket { return d.to(server, 123) }
	d.repeat(7, datagrams(udp, 1, 76, 0, 0, 0), ends)
	d.every(30, datagrams(udp, 1, 76, 1, 76, 0), ends)
}

// siteMirror is a recursive wget that fetches 12,000 files from one web server in 2 minutes, each with a
// connection of its own.
// Report: https://github.com/ntop/ntopng/issues/8631
func siteMirror(d *day) {
	server := d.anybody()
	d.during(2*minute).series(12_000, session(180, 4000, 1, .03), func(int) socket { return d.to(server, 80) })
}

// addressVerifier checks 900 addresses of a sign-up form at 250 mail servers. It ends each dialogue before
// the message. A fifth of the servers turn it away, and 20 more are dead.
// Report: https://github.com/reacherhq/check-if-email-exists/issues/1065
func addressVerifier(d *day) {
	servers := d.own()
	d.times(700, session(130, 450, 4, 1), func() socket { return d.to(d.popular(servers, 200), 25) })
	d.times(170, session(30, 250, 2, 1), func() socket { return d.to(servers.host(200+d.rng.IntN(50)), 25) })
	d.times(30, ignored(3), func() socket { return d.to(servers.host(250+d.rng.IntN(20)), 25) })
}

// dmarcReports is a small mail server that receives 300 messages from 150 servers. In one run it sends a
// report of 4 kB to 140 domains, of which 15 have no working server and are retried.
// Report: https://github.com/mail-in-a-box/mailinabox/pull/2299
func dmarcReports(d *day) {
	senders, dead := d.own(), d.own()
	d.times(300, message(40_000).reversed(), func() socket { return d.from(d.among(senders, 150), 25) })
	d.times(20, message(60_000), func() socket { return d.to(d.popular(mailServers, 100), 25) })
	d = d.during(2 * hour)
	d.part(0, 2*minute).times(125, message(4000), func() socket { return d.to(d.anybody(), 25) })
	for _, after := range []float64{0, 400, 1200, 2800, 6000} {
		d.part(after, 2*minute).series(15, ignored(5), func(i int) socket { return d.to(dead.host(i), 25) })
	}
}

// mailForwarder receives 2,000 messages from 600 servers, and forwards each to one of 120. Ten servers of a
// large provider turn away another 600 attempts after the greeting.
// Report: https://github.com/forwardemail/free-email-forwarding/issues/218
func mailForwarder(d *day) {
	senders, provider := d.own(), d.own()
	d.times(2000, message(35_000).reversed(), func() socket { return d.from(d.popular(senders, 600), 25) })
	d.times(2000, message(36_000), func() socket { return d.to(d.popular(mailServers, 120), 25) })
	d.times(600, session(60, 400, 2, 1), func() socket { return d.to(d.among(provider, 10), 25) })
}

// sftpClient is FileZilla, which copies 40 folders to one server in 20 minutes. For each it logs in with the
// reported 10 connections at once, and most of them carry only a few small files.
// Report: https://github.com/ossec/ossec-hids/issues/1028
func sftpClient(d *day) {
	d = d.during(20 * minute)
	server := d.anybody()
	d.hold(session(20_000, 90_000, 120, 0), d.to(server, 22))
	for range 40 {
		folder := d.during(10)
		for range 10 {
			folder.once(session(3000+int64(d.between(500, 300_000)), 4000, 18, 8), d.to(server, 22))
		}
	}
}

// keyScan is ssh-keyscan, which collects the host keys of an operator's 150 servers each hour. It opens a
// connection for each of 5 key types, and never logs in. 5 more servers are down.
// Report: https://github.com/fail2ban/fail2ban/issues/3259
func keyScan(d *day) {
	const up, down, types = 150, 5, 5
	servers := d.own()
	for after := 0.0; after < d.seconds(); after += hour {
		run := d.part(after, 20)
		run.series(up*types, session(1300, 1700, 3, .3), func(i int) socket { return d.to(servers.host(i/types), 22) })
		run.series(down*types, ignored(3), func(i int) socket { return d.to(servers.host(up+i/types), 22) })
	}
}

// mailChecks monitors one mail server. Every 30 seconds it reads the greeting of each of 6 services, and
// does not log in.
// Report: https://github.com/mailcow/mailcow-dockerized/issues/478
func mailChecks(d *day) {
	server := d.anybody()
	plain, encrypted := session(20, 150, 2, .2), session(600, 4500, 3, .3)
	for _, port := range []uint16{25, 110, 143, 587} {
		d.every(30, plain, func() socket { return d.to(server, port) })
	}
	for _, port := range []uint16{993, 995} {
		d.every(30, encrypted, func() socket { return d.to(server, port) })
	}
}
