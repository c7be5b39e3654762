package subscriber

import "github.com/flowhound/flowhound/internal/flow"

// The programs in this file are from public complaints about an abuse notice, a block or a false alarm. Each
// comment names the report. Counts, rates, sizes and ports are assumptions, unless the comment says that they
// are reported.

// teredo is a Windows server that tries to reach 600 Teredo peers in an hour. It sends bubbles to the server
// of each peer, and to the peer itself, which answers in one of five cases. It also tries 40 private addresses.
// The one source port, port 3544 at many addresses and the private TCP targets are reported.
// Report: https://community.hetzner.com/tutorials/solving-potential-netscan-on-windows
func teredo(d *day) {
	const own, serverPort, bubbleBytes = 59_300, 3544, 68
	d = d.during(hour)
	servers := d.own()
	qualification := socket{d.self, d.anybody(), own, serverPort}
	d.stream(1.0/30, 89, 1.0/30, 137, qualification)
	bubbles := datagrams(udp, 3, bubbleBytes, 0, 0, 4)
	for range 600 {
		attempt := d.during(10)
		attempt.once(bubbles, socket{d.self, d.among(servers, 250), own, serverPort})
		direct := bubbles
		if d.chance(.2) {
			direct = datagrams(udp, 12, 160, 10, 220, 8)
		}
		attempt.once(direct, socket{d.self, d.anybody(), own, d.ephemeral()})
	}
	d.times(40, ignored(3), func() socket { return d.to(d.privateHost(), d.ephemeral()) })
}

// cdnSpeedTest is CloudflareSpeedTest. It connects 4 times to one address in each of 1,200 consecutive /24s of
// a CDN, and sends no data. One address in ten is silent. It then downloads from 10 addresses. The port, the 4
// connections and the 10 downloads are reported. A reported run has 4,931 addresses, at about the same rate.
// Report: https://github.com/XIU2/CloudflareSpeedTest/issues/285
// Output of a run: https://github.com/XIU2/CloudflareSpeedTest/issues/239
func cdnSpeedTest(d *day) {
	const networks, perSecond = 1200, 90.0
	d = d.during(2 * minute)
	var alive []flow.Addr
	for i := range networks {
		edge := nthAfter("104.16.0.0", i<<8+d.rng.IntN(256))
		probe, seconds := ignored(1), 4.0
		if d.chance(.9) {
			probe, seconds = session(0, 0, 0, .15), .8
			alive = append(alive, edge)
		}
		turn := d.part(float64(i)/perSecond, seconds)
		turn.series(4, probe, func(int) socket { return d.to(edge, 443) })
	}
	downloads := d.part(20, 100)
	downloads.series(10, session(900, 100_000_000, 3, 10), func(int) socket { return d.to(oneOf(d, alive...), 443) })
}

// electrumX is a wallet server that checks its 100 peers and serves 200 wallets. Somebody has announced 300
// peers that do not exist, and it tries each twice. The port and the 7 SYNs of an attempt are reported.
// Report: https://github.com/kyuupichan/electrumx/issues/154
func electrumX(d *day) {
	const plain, encrypted = 50_001, 50_002
	peers, forged := d.own(), d.own()
	check := session(1200, 14_000, 7, 2)
	d.series(100, check, func(i int) socket { return d.to(peers.host(i), encrypted) })
	d.times(100, check.reversed(), func() socket { return d.from(d.among(peers, 100), encrypted) })
	wallet := session(15_000, 120_000, 60, 3*minute)
	d.times(200, wallet.reversed(), func() socket { return d.from(d.anybody(), encrypted) })
	d = d.during(hour)
	for _, after := range []float64{0, 30 * minute} {
		round := d.part(after, 15*minute)
		round.series(300, ignored(7), func(i int) socket { return d.to(forged.host(i), plain) })
	}
}

// holePunching is EasyTier, which reaches two peers behind symmetric NATs only through a relay. It tries 700
// random ports of each peer every 20 seconds, 6 times and without success. The two targets, the relay on port
// 443 and the 56 bytes are reported. The second report counts 5,000 to 6,000 flows in a router.
// Report: https://github.com/EasyTier/EasyTier/issues/2165
// Report: https://github.com/EasyTier/EasyTier/issues/289
func holePunching(d *day) {
	d = d.during(10 * minute)
	d.hold(session(200_000, 200_000, 600, 0), d.to(d.anybody(), 443))
	punch := datagrams(udp, 3, 56, 0, 0, 0)
	for range 2 {
		peer, own := d.anybody(), d.ephemeral()
		guess := func(int) socket { return socket{d.self, peer, own, uint16(1 + d.rng.IntN(65_535))} }
		for round := range 6 {
			d.part(float64(20*round), 2).series(700, punch, guess)
		}
	}
}

// solanaValidator gossips with 300 validators for 10 minutes. It passes block data to 200 of them and gets
// block data from 100, in streams that nobody acknowledges. It also keeps sending to 10 validators that were
// shut down. That behaviour and the gossip port are reported.
// Report: https://github.com/solana-labs/solana/issues/12409
func solanaValidator(d *day) {
	const gossip, blocks, sender, blockBytes = 8000, 8001, 8005, 1256
	d = d.during(10 * minute)
	for i := range 300 {
		peer := d.anybody()
		d.stream(15, 900, 15, 900, socket{d.self, peer, gossip, gossip})
		if i < 200 {
			d.stream(60, blockBytes, 0, 0, socket{d.self, peer, sender, blocks})
		} else {
			d.stream(0, 0, 120, blockBytes, socket{d.self, peer, blocks, sender})
		}
	}
	for range 10 {
		d.stream(75, 1200, 0, 0, socket{d.self, d.anybody(), gossip, gossip})
	}
}

// kcpProxy is a V2Ray server with the mKCP transport, which its owner browses through. For 15 minutes it sends
// the reported 750,000 packets a second and receives the reported 450. That all go to the one client is an
// assumption. So is the size, which reads the reported 110 "mb" as megabytes a second.
// Report: https://github.com/v2ray/v2ray-core/issues/344
func kcpProxy(d *day) {
	const burst = 15 * minute
	d = d.during(10*minute + burst)
	client := d.from(d.anybody(), 33_360)
	before := d.part(0, 10*minute)
	before.browse(.3)
	before.hold(datagrams(udp, 30_000, 110, 120_000, 1300, 0).reversed(), client)
	runaway := datagrams(udp, 450*burst, 70, 750_000*burst, 147, 0)
	d.part(10*minute, burst).hold(runaway.reversed(), client)
}

// tlsAudit is testssl.sh, which tests STARTTLS at 12 mail servers in turn. It opens 250 connections to each
// in 5 minutes, and delivers no message. Every fourth server turns it away after 20, and it gives up.
// Report: https://github.com/testssl/testssl.sh/issues/1930
func tlsAudit(d *day) {
	d = d.during(hour)
	accepted, declined := session(550, 4800, 4, .5), session(450, 350, 4, .4)
	for i := range 12 {
		server := d.anybody()
		ends := func() socket { return d.to(server, 25) }
		start := float64(i) * 5 * minute
		if i%4 == 3 {
			d.part(start, 24).times(20, accepted, ends)
			d.part(start+24, 5).times(3, session(0, 80, 1, .2), ends)
			continue
		}
		test := d.part(start, 5*minute)
		test.times(150, accepted, ends)
		test.times(100, declined, ends)
	}
}

// mailingList is the discussion list of a software project. It receives 6 posts of 9 kB, and delivers each to
// the 700 servers of its members in 3 minutes. Of these, 20 are dead and 35 defer the post. It also receives 40
// bounces.
// Report: https://github.com/mail-in-a-box/mailinabox/issues/1638
func mailingList(d *day) {
	const posts, dead, deferring, all = 6, 20, 35, 700
	members := d.own()
	incoming := func() socket { return d.from(d.among(members, all), 25) }
	startingAt := func(first int) func(int) socket {
		return func(i int) socket { return d.to(members.host(first+i), 25) }
	}
	for range posts {
		post := d.during(5 + 3*minute)
		post.once(message(8000).reversed(), incoming())
		delivery := post.part(5, 3*minute)
		delivery.series(dead, ignored(5), startingAt(0))
		delivery.series(deferring, session(150, 450, 4, 1), startingAt(dead))
		delivery.series(all-dead-deferring, message(9000), startingAt(dead+deferring))
	}
	d.times(40, message(12_000).reversed(), incoming)
}

// newsletter is a mail gateway that sends a customer's newsletter of 45 kB to 3,000 readers at 900 servers, in
// 40 minutes. The list is out of date: 150 more addresses are rejected, 60 more servers are dead, and 90
// bounces come back.
// Report: http://webbanshee.blogspot.com/2009/11/backscatterer-blacklist.html
func newsletter(d *day) {
	d = d.during(hour)
	servers := d.own()
	reader := func() socket { return d.to(d.popular(servers, 900), 25) }
	run := d.part(0, 40*minute)
	run.series(900, message(45_000), func(i int) socket { return d.to(servers.host(i), 25) })
	run.times(2100, message(45_000), reader)
	run.times(150, session(150, 450, 4, 1), reader)
	run.times(60, ignored(5), func() socket { return d.to(d.anybody(), 25) })
	bounces := d.part(minute, 59*minute)
	bounces.times(90, message(8000).reversed(), func() socket { return d.from(d.popular(servers, 900), 25) })
}

// sshfsReconnect is a mount that loses its connection after an hour. sshfs cannot ask for the password again,
// and fails to log in every 8 seconds. The 225 failures are reported.
// Report: https://github.com/macfuse/macfuse/issues/381
func sshfsReconnect(d *day) {
	const failures, interval = 225, 8
	d = d.during(hour + failures*interval)
	server := d.anybody()
	d.part(0, hour).hold(session(2_000_000, 30_000_000, 4000, 0), d.to(server, 22))
	retries := d.part(hour, failures*interval)
	retries.series(failures, session(2300, 2400, 8, 3), func(int) socket { return d.to(server, 22) })
}

// imapPolling is K-9 Mail, which logs in once for each of 8 folders every 5 minutes. One login in 30 finds a
// new message. The report has more than 5 logins every few minutes.
// Report: https://github.com/thunderbird/thunderbird-android/issues/1372
func imapPolling(d *day) {
	server := d.anybody()
	for after := 0.0; after < d.seconds(); after += 5 * minute {
		for folder := range 8 {
			login := session(1100, 6500, 8, 1.5)
			if d.chance(1.0 / 30) {
				login = session(1400, 45_000, 11, 2)
			}
			d.part(after+float64(2*folder), 2).once(login, d.to(server, 993))
		}
	}
}

// censorshipProbe tests whether its provider blocks web sites, with 3,000 requests of which 8 % get no
// answer. One site of its list is a former C2 domain that now points to a sinkhole, and it tests that site
// twice. That a feed lists the sinkhole is an assumption.
// Report: https://github.com/openrightsgroup/blocked-org-uk/issues/345
func censorshipProbe(d *day) {
	site := func() socket { return d.to(d.anybody(), oneOf[uint16](d, 80, 80, 443)) }
	d.times(2760, session(600, 20_000, 2, 1), site)
	d.times(240, ignored(3), site)
	d.hold(session(1_500_000, 600_000, 3000, 0), d.to(d.anybody(), 5672))
	sinkhole, port := c2Server(1)
	d.times(2, session(200, 250, 1, .3), func() socket { return d.to(sinkhole, port) })
}

// listedTimeServer is a Raspberry Pi that polls 4 servers of the NTP pool, every 64 seconds in the first hour
// and then every 1,024. As reported, the address of one of them is on a malware block list.
// Report: https://github.com/chriso0710/pikiosk/issues/12
func listedTimeServer(d *day) {
	accused, _ := c2Server(2)
	query := datagrams(udp, 1, 76, 1, 76, 0)
	for _, server := range []flow.Addr{accused, d.anybody(), d.anybody(), d.anybody()} {
		ends := func() socket { return socket{d.self, server, 123, 123} }
		d.part(0, hour).every(64, query, ends)
		d.part(hour, d.seconds()-hour).every(1024, query, ends)
	}
}

// metricsAgent is Elastic Agent on the computer of an employee at home. It sends its metrics each minute, in
// a new connection. All of the group send to their company's one server, which nobody else uses.
// Report: https://github.com/elastic/detection-rules/pull/3771
func metricsAgent(d *day) {
	server := portals.host(1)
	report := session(int64(d.between(3000, 9000)), 4200, 4, 3)
	d.every(minute, report, func() socket { return d.to(server, 9200) })
}

// honeypot is a DShield sensor. It lets 400 bots log in by Telnet and SSH, and answers 300 web probes. Ten of
// the logins come from listed servers. It uploads its logs twice an hour.
// Report: https://github.com/DShield-ISC/dshield/issues/96
func honeypot(d *day) {
	bots := d.own()
	telnet, ssh := session(250, 700, 12, 15), session(1300, 2100, 7, 4)
	d.times(1500, telnet.reversed(), func() socket { return d.from(d.popular(bots, 400), oneOf[uint16](d, 23, 23, 2323)) })
	d.times(1500, ssh.reversed(), func() socket { return d.from(d.popular(bots, 400), 22) })
	d.times(300, session(250, 1500, 1, 1).reversed(), func() socket { return d.from(d.anybody(), 80) })
	d.times(10, telnet.reversed(), func() socket { return d.from(d.among(listedServers, listed), 23) })
	collector := d.anybody()
	d.every(30*minute, session(60_000, 5000, 4, 2), func() socket { return d.to(collector, 443) })
}
