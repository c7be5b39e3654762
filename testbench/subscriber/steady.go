package subscriber

import (
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// The kinds of this file have a given rate, and draw only times, ports and peers. So one subscriber can
// act them hour after hour, with a new seed for each.

// Scan probes random addresses on a TCP port from a raw socket.
func Scan(port uint16, perSecond float64) Kind {
	return Kind{Name: "scan", Daily: true, play: func(d *day) { d.scan(perSecond, port, 1, halfOpen()) }}
}

// Browse opens web connections, from small requests to video.
func Browse(perSecond float64) Kind {
	return Kind{Name: "browse", Daily: true, play: func(d *day) { d.browse(perSecond) }}
}

// Gossip exchanges small datagrams with the UDP port of outside peers, which are the same for all subscribers.
func Gossip(port uint16, peers int, perSecond float64) Kind {
	return Kind{Name: "gossip", Daily: true, play: func(d *day) {
		peer := func() socket { return d.to(d.among(botPeers, peers), port) }
		d.repeat(perSecond, datagrams(udp, 3, 70, 3, 70, .3), peer)
	}}
}

// Server is the other end of [Connect] and [Hold].
type Server struct {
	netip.AddrPort
	UDP  bool // else TCP
	Dead bool // it does not answer TCP
}

// Connect makes a short connection to a server at the start of its time, and again at each interval.
func Connect(to Server, interval time.Duration) Kind {
	s := session(500, 400, 2, .4)
	switch {
	case to.UDP:
		s = datagrams(udp, 3, 100, 3, 100, .3)
	case to.Dead:
		s = ignored(3)
	}
	return Kind{Name: "connect", Daily: true, play: func(d *day) {
		n := max(1, int(d.seconds()/interval.Seconds()))
		d.series(n, s, func(int) socket { return d.to(flow.AddrFrom(to.Addr()), to.Port()) })
	}}
}

// Hold keeps one TCP connection to a server alive at an interval. isOpen says that it was opened before.
func Hold(to Server, interval time.Duration, isOpen bool) Kind {
	return Kind{Name: "hold", Daily: true, play: func(d *day) {
		s := keepAlive(d, interval.Seconds())
		if isOpen {
			s.out.open = packets{}
			s.in.open = packets{}
		}
		own := 40_000 + to.Port()%20_000 // the same in each hour
		d.hold(s, socket{d.self, flow.AddrFrom(to.Addr()), own, to.Port()})
	}}
}
