package subscriber

// The situations of this file look like an attack at one subscriber, or like none. The others of the group tell.

// brokenPath has homes that browse the same 3,000 sites. The first one has lost its route to them, as
// happens with IPv6, and sends a SYN to each before it falls back.
func brokenPath(d *day) {
	site := func() socket { return d.to(d.popular(otherPathServers, 3000), 443) }
	if d.place == 0 {
		d.times(1500, ignored(1), site)
		return
	}
	d.times(200, session(1500, 40_000, 3, 2), site)
}

// vendorGone is a device that retries the 60 addresses of a cloud that was shut down, every 12 seconds.
func vendorGone(d *day) {
	d.part(hour, 5*hour).repeat(1.0/12, ignored(3), func() socket { return d.to(d.among(goneServers, 60), 443) })
}

// oneWayCalls has 40 calls at a time for half an hour. No audio returns from the media server.
func oneWayCalls(d *day) {
	d = d.during(30 * minute)
	media := d.anybody()
	for range 40 {
		for after := 0.0; after < d.seconds(); after += 3 * minute {
			d.part(after, 3*minute).stream(50, 200, 0, 0, socket{d.self, media, d.rtpPort(20_000), d.rtpPort(20_000)})
		}
	}
}

// contributionFeed sends 25 Mbit/s of MPEG-TS to a broadcaster for all the time. Nothing comes back.
func contributionFeed(d *day) {
	d.stream(2300, 1356, 0, 0, d.to(mediaServers.host(0), uint16(9000+2*d.place)))
}

// answeredStream sends 20 Mbit/s of video to a conference, which the members join one by one and leave together.
func answeredStream(d *day) {
	late := float64(d.place * minute)
	d.part(2*hour+late, 30*minute-late).stream(2500, 1000, 200, 90, d.to(mediaServers.host(1), 8801))
}

// vpnBackup sends 60 Mbit/s through WireGuard for 10 minutes. All of the group do so at the same time.
func vpnBackup(d *day) {
	d.part(3*hour, 10*minute).stream(5200, 1448, 2600, 124, d.to(mediaServers.host(2), 51_820))
}

// iperfParallel is iperf3 -u -P 4 -l 1400 -b 25M -t 60.
func iperfParallel(d *day) {
	d = d.during(minute)
	server := d.anybody()
	d.once(session(420, 420, 7, 1), d.to(server, 5201))
	for range 4 {
		test := d.to(server, 5201)
		d.stream(2230, 1428, 0, 0, test)
		d.once(datagrams(udp, 0, 0, 1, 32, 0), test)
	}
}

// retryStorm is a gateway that holds a connection to its cloud until the service stops. It then reconnects 160
// times a second for 70 seconds and is refused, as all of the group are.
func retryStorm(d *day) {
	cloud := func() socket { return d.to(brokers.host(1), 8883) }
	d.part(hour, hour).hold(session(60_000, 80_000, 240, 0), cloud())
	d.part(2*hour, 70).repeat(160, refused(), cloud)
}

// discoveryReflector answers 2,000 forged requests a second for 10 minutes. The group is abused against one
// victim, through WS-Discovery, Dahua's discovery and Apple Remote Desktop.
func discoveryReflector(d *day) {
	port := [...]uint16{3702, 37_810, 3283}[d.place%3]
	const requests = 2000 * 10 * minute
	d.part(4*hour, 10*minute).hold(datagrams(udp, requests, 60, requests, 900, 0).reversed(), socket{d.self, victims.host(0), port, 443})
}

// jointFlood attacks three victims for two minutes each, as all of the group do. Each bot has its own rate, and
// packets of random sizes from one socket.
func jointFlood(d *day) {
	perSecond := d.between(2500, 5000)
	for i := range 3 {
		attack := d.part(float64(1+i)*hour+3*d.rng.Float64(), 2*minute)
		s := datagrams(udp, int64(perSecond*minute), int64(d.between(100, 700)), 0, 0, 0)
		s.out.acks = packets{n: int64(perSecond * minute), size: int64(d.between(700, 1400))}
		attack.hold(s, d.to(victims.host(1+i), 7777))
	}
}
