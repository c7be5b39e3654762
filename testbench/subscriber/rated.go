package subscriber

// Flood is a kind of flood that can be played at any rate. Each of its attacks lasts two minutes.
type Flood struct {
	Name     string
	Together int // as in [Kind]
	attacks  int // an hour apart, each at a new victim; 0 means one
	play     func(d *day, perSecond float64)
}

// Floods has the common kinds. Their rates count packets, but those of HTTPS connections.
var Floods = []Flood{
	{Name: "TCP SYN", play: sprayed(tcp, 443, packets{size: synBytes, flags: syn})},
	{Name: "TCP SYN from one socket", play: fromSockets(1, packets{size: synBytes, flags: syn})},
	{Name: "TCP SYN from 16 sockets", play: fromSockets(16, packets{size: synBytes, flags: syn})},
	{Name: "TCP ACK, 552 bytes", play: sprayed(tcp, 443, packets{size: 552, flags: ack})},
	{Name: "TCP ACK from 16 sockets", play: fromSockets(16, packets{size: 552, flags: ack})},
	{Name: "HTTPS connections", play: briefConnections},
	{Name: "ICMP, 1,052 bytes", play: pings},
	{Name: "UDP from random ports, 540 bytes", play: sprayed(udp, 7777, packets{size: 540})},
	{Name: "UDP from one socket to port 443", play: fromOneSocket(udp, 443, 1428)},
	{Name: "UDP from one socket to another port", play: fromOneSocket(udp, 7777, 1428)},
	{Name: "the same, by three customers", Together: 3, play: fromOneSocket(udp, 7777, 1428)},
	{Name: "UDP from one socket, at five victims", attacks: 5, play: atNewVictim(udp, 1428)},
	{Name: "UDP from one socket, 540 bytes, at three victims", attacks: 3, play: atNewVictim(udp, 540)},
	{Name: "GRE, 578 bytes", play: fromOneSocket(gre, 0, 578)},
	{Name: "GRE, 578 bytes, at three victims", attacks: 3, play: atNewVictim(gre, 578)},
	{Name: "UDP carpet bombing of a /24", play: carpetAt},
}

// At returns the flood at a rate per second. It needs the time of [Span], and all of a group have one victim.
func (f Flood) At(perSecond float64) Kind {
	play := func(d *day) {
		for i := range max(1, f.attacks) {
			f.play(d.part(float64(1+i)*hour, 2*minute), perSecond)
		}
	}
	return Kind{Name: f.Name, Right: Infected, Finding: "flood", Together: f.Together, play: play}
}

// target returns the victim of the day's group.
func (d *day) target(port uint16) socket {
	first := d.group[0].As4()
	victim := victims.host(int(first[2])<<8 | int(first[3]))
	return socket{d.self, victim, uint16(40_000 + d.rng.IntN(20_000)), port}
}

func sprayed(proto uint8, port uint16, each packets) func(*day, float64) {
	return func(d *day, perSecond float64) {
		d.spray(int64(perSecond*d.seconds()), proto, each, func() socket { return d.target(port) })
	}
}

func fromOneSocket(proto uint8, port uint16, size int64) func(*day, float64) {
	return func(d *day, perSecond float64) {
		ends := d.target(port)
		if port == 0 {
			ends.port = 0
		}
		d.hold(datagrams(proto, int64(perSecond*d.seconds()), size, 0, 0, 0), ends)
	}
}

func fromSockets(sockets int, each packets) func(*day, float64) {
	return func(d *day, perSecond float64) {
		all := each
		all.n = int64(perSecond*d.seconds()) / int64(sockets)
		for range sockets {
			d.hold(shape{proto: tcp, out: half{data: all}}, d.target(443))
		}
	}
}

func atNewVictim(proto uint8, size int64) func(*day, float64) {
	return func(d *day, perSecond float64) {
		ends := socket{self: d.self, peer: d.anybody()}
		if proto == udp {
			ends = d.to(ends.peer, d.ephemeral())
		}
		d.hold(datagrams(proto, int64(perSecond*d.seconds()), size, 0, 0, 0), ends)
	}
}

func briefConnections(d *day, perSecond float64) {
	d.repeat(perSecond, session(1100, 5500, 3, .3), func() socket { return d.target(443) })
}

func pings(d *day, perSecond float64) {
	d.hold(datagrams(icmp, int64(perSecond*d.seconds()), 1052, 0, 0, 0), socket{d.self, d.target(0).peer, echoReply, echoRequest})
}

func carpetAt(d *day, perSecond float64) {
	network := d.anybody()
	for i := range 256 {
		d.stream(perSecond/256, 650, 0, 0, d.to(neighbour(network, 256, i), d.ephemeral()))
	}
}
