package subscriber

// stream holds a UDP exchange all the time: packets a second and their size in each direction.
func (d *day) stream(sent float64, sentSize int64, received float64, receivedSize int64, ends socket) {
	d.hold(datagrams(udp, int64(sent*d.seconds()), sentSize, int64(received*d.seconds()), receivedSize, 0), ends)
}

// rtpPort returns an even port from 10,000 on, below a limit.
func (d *day) rtpPort(limit int) uint16 { return uint16(10_000 + 2*d.rng.IntN((limit-10_000)/2)) }

// callCentre has 150 lines to one SIP trunk, which are busy for 12 minutes with calls of 1 to 5 minutes.
// G.711 sends 50 packets of 200 bytes a second.
func callCentre(d *day) {
	d = d.during(1000)
	trunk := d.anybody()
	d.stream(.7, 700, .7, 600, socket{d.self, trunk, 5060, 5060})
	for range 150 {
		for after := 30 * d.rng.Float64(); after < 700; {
			seconds := float64(60 + d.rng.IntN(240))
			d.part(after, seconds).stream(50, 200, 50, 200, socket{d.self, trunk, d.rtpPort(20_000), d.rtpPort(60_000)})
			after += seconds + 5
		}
	}
}

// camera sets up a stream with RTSP, and sends 12 Mbit/s of RTP for an hour. The receiver's reports come
// every 5 seconds, on the next port.
func camera(d *day) {
	d = d.during(hour)
	recorder := d.anybody()
	d.once(session(3000, 3000, 10, 1), d.to(recorder, 554))
	d.stream(1150, 1400, 0, 0, socket{d.self, recorder, 50_002, 40_002})
	d.stream(0, 0, .2, 80, socket{d.self, recorder, 50_003, 40_003})
}

// iperfUDP is iperf3 -u -b 100M -t 60. The server answers the first datagram only, and the control
// connection is silent during the test.
func iperfUDP(d *day) {
	d = d.during(minute)
	server := d.anybody()
	test := d.to(server, 5201)
	d.once(session(420, 420, 7, 1), d.to(server, 5201))
	d.hold(datagrams(udp, 520_000, 1476, 0, 0, 0), test)
	d.once(datagrams(udp, 0, 0, 1, 32, 0), test)
}

// gameStream sends a game from home to a player for an hour: 30 Mbit/s of video, audio and a control
// channel. The player opens all of them.
func gameStream(d *day) {
	d = d.during(hour)
	player := d.anybody()
	d.once(session(3000, 3000, 10, 1).reversed(), d.from(player, 48_010))
	d.hold(datagrams(udp, 2*hour, 60, 3500*hour, 1068, 0).reversed(), d.from(player, 47_998))
	d.hold(datagrams(udp, 2*hour, 60, 300*hour, 150, 0).reversed(), d.from(player, 48_000))
	d.hold(datagrams(udp, 20*hour, 60, 20*hour, 60, 0).reversed(), d.from(player, 47_999))
}

// gameServerFlood sends 10,000 datagrams a second from one socket to a game server, for 5 minutes.
func gameServerFlood(d *day) {
	d.during(5*minute).stream(10_000, 540, 0, 0, d.to(d.anybody(), 27_015))
}

// webServerFlood sends 100,000 SYNs from 200 ports to a web server, in 50 seconds.
func webServerFlood(d *day) {
	victim := d.anybody()
	syns := shape{proto: tcp, tookMS: 30_000, out: half{data: packets{500, 44, syn}}}
	d.during(50).series(200, syns, func(int) socket { return d.to(victim, 80) })
}
