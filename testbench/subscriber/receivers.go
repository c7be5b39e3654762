package subscriber

// The situations of this file send as fast as a flood, to one receiver after another or to a whole network.

// hourly plays something for some seconds in each of five hours.
func hourly(seconds float64, play func(*day)) func(*day) {
	return func(d *day) {
		for i := range 5 {
			play(d.part(float64(i)*hour+20*minute, seconds))
		}
	}
}

// loneFlood sends 25,000 packets a second from one socket to a new victim.
func loneFlood(proto uint8, size int64) func(*day) {
	return func(d *day) { atNewVictim(proto, size)(d, 25_000) }
}

// cloudUpload sends 200 Mbit/s of QUIC to another address of a cloud.
func cloudUpload(d *day) { d.stream(20_000, 1278, 2000, 66, d.to(d.anybody(), 443)) }

// capacityTest measures a line as in RFC 9097, with a server that takes a new port for each test.
func capacityTest(d *day) { d.stream(50_000, 1250, 20, 230, d.to(d.anybody(), d.ephemeral())) }

// fileDelivery sends 400 Mbit/s to another client of a studio, with Aspera.
func fileDelivery(d *day) {
	client := d.anybody()
	d.once(session(3000, 3000, 10, 1), d.to(client, 33_001))
	d.stream(33_000, 1492, 500, 90, d.to(client, 33_001))
}

// vpnHop goes on with a backup through another server of a VPN, which listens on all ports.
func vpnHop(d *day) {
	n := int64(15_000 * d.seconds())
	s := datagrams(udp, n, 1480, n/2, 124, 0)
	s.out.acks = packets{n: n / 47, size: 140}
	d.hold(s, d.to(d.anybody(), d.ephemeral()))
}

// meshCopy sends files to another node of a mesh VPN, which is behind a NAT.
func meshCopy(d *day) {
	d.stream(20_000, 1340, 3000, 124, socket{d.self, d.anybody(), 41_641, d.ephemeral()})
}

// gatewayCalls has a call with each of 150 media gateways in a carrier's /24, for 20 minutes.
func gatewayCalls(d *day) {
	d = d.part(hour, 20*minute)
	carrier := d.anybody()
	for i := range 150 {
		d.stream(50, 200, 50, 200, socket{d.self, neighbour(carrier, 256, i), d.ephemeral(), d.rtpPort(60_000)})
	}
}

// carpetReflector answers requests that are forged from all addresses of a /24, through WS-Discovery.
func carpetReflector(d *day) {
	d = d.part(hour, 2*minute)
	network := d.anybody()
	for i := range 256 {
		d.hold(datagrams(udp, 4000, 60, 4000, 900, 0).reversed(), socket{d.self, neighbour(network, 256, i), 3702, 80})
	}
}
