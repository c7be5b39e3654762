package seeds

import (
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Servers are the C2 servers that feeds list with a port. Most records do not say which end is the
// server, and the lower port is taken for it; but a C2 server's port is often higher than its
// client's. They are safe for concurrent use; nil has none.
type Servers struct {
	ports   [1 << 16 / 64]uint64 // a bit for each port in sockets: spares most records the map
	sockets map[socket]bool
}

type socket struct {
	addr flow.Addr
	port uint16
}

// firstUserPort is the lowest that a client chooses (RFC 6335 §6).
const firstUserPort = 1024

// NewServers returns those of some lists, nil if they have none.
func NewServers(lists Lists) *Servers {
	s := &Servers{sockets: map[socket]bool{}}
	for _, list := range lists {
		for _, e := range list {
			if e.Role == wire.C2 && e.Doubt == "" && e.Port >= firstUserPort && e.Prefix.IsSingleIP() {
				s.sockets[socket{flow.AddrFrom(e.Prefix.Addr()), e.Port}] = true
				s.ports[e.Port/64] |= 1 << (e.Port % 64)
			}
		}
	}
	if len(s.sockets) == 0 {
		return nil
	}
	return s
}

// Orient says who called in the records of established TCP connections with the servers.
func (s *Servers) Orient(records []flow.Record) {
	if s == nil {
		return
	}
	for i := range records {
		switch r := &records[i]; {
		case s.has(&r.Dst, r.DstPort) && established(r):
			r.SetCaller(flow.FromCaller)
		case s.has(&r.Src, r.SrcPort) && established(r):
			r.SetCaller(flow.ToCaller)
		}
	}
}

func (s *Servers) has(a *flow.Addr, port uint16) bool {
	return s.ports[port/64]>>(port%64)&1 != 0 && s.sockets[socket{*a, port}]
}

// established reports whether a record that does not tell who called is of a TCP connection beyond its
// handshake. A host that is scanned from the server's port only sends a SYN-ACK or a reset.
func established(r *flow.Record) bool {
	const tcp = 6
	return r.Proto == tcp && !r.Tells() && min(r.SrcPort, r.DstPort) >= firstUserPort && r.TCPFlags&flow.TCPAck != 0 &&
		(r.TCPFlags&(flow.TCPPsh|flow.TCPFin) != 0 || r.TCPFlags&(flow.TCPSyn|flow.TCPRst) == 0)
}
