package campaigns

import (
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Style is how a client uses a server.
type Style struct {
	Name       string
	pause      time.Duration // from one flow to the next, on average
	isPeriodic bool          // else the pauses are random
	isHeld     bool          // the flows are of one connection
	packets    uint64        // of a flow
	replyBytes uint64        // of a packet from the server
}

// The styles.
var (
	Held      = Style{Name: "held", pause: 5 * time.Minute, isPeriodic: true, isHeld: true, packets: 10, replyBytes: 140}
	Periodic  = Style{Name: "periodic", pause: 5 * time.Minute, isPeriodic: true, packets: 8, replyBytes: 200}
	Irregular = Style{Name: "irregular", pause: 30 * time.Minute, packets: 12, replyBytes: 140}
	Busy      = Style{Name: "busy", pause: 15 * time.Minute, packets: 200, replyBytes: 140}
	browsing  = Style{pause: 24 * time.Hour, packets: 300, replyBytes: 1200}
)

// begin is when the traffic begins. Any date gives the same results.
var begin = time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)

// export emits the records of some time, as a router with a view exports them.
func (n *Network) export(v subscriber.View, length time.Duration, emit func(*flow.Record)) {
	router := subscriber.NewRouter(v, n.rng.Uint64(), emit)
	for _, l := range n.links {
		n.play(l, length, router)
	}
	for _, a := range n.acts {
		a.kind.Act(router, a.customer, begin, begin.Add(length), n.rng.Uint64())
	}
	// A bot scans thousands of addresses a minute. Each view gets as many of its probes as convict it.
	const probes = 300
	for _, l := range n.scanners {
		for range probes {
			at := time.Duration(n.rng.Int64N(int64(length)))
			r := newRecord(l.client, netip.AddrPortFrom(n.newHost(), l.server.Port()), 40_000, at)
			r.TCPFlags = flow.TCPSyn
			r.Sampling = v.Sampling
			r.Packets = uint64(v.Sampling)
			r.Bytes = 44 * r.Packets
			emit(&r)
		}
	}
}

// Plant emits the unsampled records of bots that hold a connection to one server. The first ones scan Telnet.
func Plant(bots []netip.Addr, scanners int, server netip.AddrPort, emit func(*flow.Record)) {
	n := &Network{rng: rand.New(rand.NewPCG(1, 1))}
	n.connect(bots, []netip.AddrPort{server}, 1, Held)
	for _, a := range bots[:scanners] {
		n.scan(a, 23)
	}
	n.export(subscriber.View{Sampling: 1}, Held.pause, emit)
}

func newRecord(client netip.Addr, server netip.AddrPort, port uint16, at time.Duration) flow.Record {
	const tcp = 6
	ms := begin.Add(at).UnixMilli()
	return flow.Record{
		Src: flow.AddrFrom(client), Dst: flow.AddrFrom(server.Addr()), SrcPort: port, DstPort: server.Port(),
		Proto: tcp, StartMS: ms, EndMS: ms, Version: 10,
	}
}

// play passes the flows of a link through a router.
func (n *Network) play(l link, length time.Duration, router *subscriber.Router) {
	const requestBytes = 110
	newPort := func() uint16 { return uint16(32_768 + n.rng.IntN(28_000)) }
	port := newPort()
	for at := time.Duration(n.rng.Int64N(int64(l.style.pause))); at < length; at += n.pause(l.style) {
		flags := uint8(flow.TCPAck | flow.TCPPsh)
		if !l.style.isHeld {
			flags |= flow.TCPSyn | flow.TCPFin
			port = newPort()
		}
		r := newRecord(l.client, l.server, port, at)
		r.EndMS += 1000
		r.TCPFlags = flags
		r.Packets = l.style.packets
		r.Bytes = r.Packets * requestBytes
		r.Direction = flow.FromCaller
		router.Forward(&r, true)

		r.Src, r.Dst = r.Dst, r.Src
		r.SrcPort, r.DstPort = r.DstPort, r.SrcPort
		r.Bytes = r.Packets * l.style.replyBytes
		r.Direction = flow.ToCaller
		router.Forward(&r, false)
	}
}

func (n *Network) pause(s Style) time.Duration {
	if s.isPeriodic {
		return s.pause
	}
	return time.Duration(n.rng.ExpFloat64() * float64(s.pause))
}
