package contact

import (
	"math/bits"
	"math/rand/v2"
	"net/netip"
	"testing"
	"unsafe"

	"github.com/flowhound/flowhound/internal/flow"
)

// opened is the twin's [flow.Contact.Opened], of a contact that is filled until there.
func (c *twinContact) opened(f *flow.Contact) bool {
	client := 1 - c.server
	if !c.took[client] {
		return false
	}
	if c.proto == 1 {
		kind := c.port >> 8
		if c.port < 256 && c.other < 256 {
			kind = c.other
		}
		return kind == 8 || kind == 128
	}
	packets := [2]uint64{f.Out.Packets, f.In.Packets}
	mayReply := c.proto == 6 && (c.flags&0x1b == 0x12 || c.flags == 0 && packets[client] <= 3)
	byPorts := c.port < 1024 && c.other >= 1024 || c.port < 32768 && c.other >= 32768 && !listens(c.other)
	return c.told || byPorts && !mayReply
}

// burst is the same for [flow.Burst].
func (c *twinContact) burst(f *flow.Contact) (b flow.Burst) {
	for ports := range c.sockets {
		b.Sockets |= 1 << (uint32(ports) * 0x9e3779b1 >> 27)
	}
	sides, sender := [2]flow.Counters{f.Out, f.In}, 0
	isDNS := f.Opened && c.proto == 17 && c.port == 53
	if f.Opened && c.proto == 6 || isDNS {
		sender = 1 - c.server
	} else if f.In.Packets > f.Out.Packets {
		sender = 1
	}
	sent, back := sides[sender].Packets, sides[1-sender].Packets
	samples, many := sent/f.Rate.N(), bits.OnesCount32(b.Sockets) >= manySockets
	some, data := sent >= burstPackets && samples >= 2, c.flags&0x09 != 0
	logins := c.proto == 6 && c.flags&0x10 != 0 && f.Opened && c.syns >= 2 && flow.RemoteLogin(c.port)
	mixed := c.flags&0x02 != 0 && !many && min(c.syns, 255) < min(sides[sender].Flows, 255)
	bare := c.proto == 6 && !data && !mixed && some && c.flags != 0 && (many || c.flags&0x10 == 0 || c.told && min(c.syns, 255) >= sides[sender].Flows && back > 0 && 2*back < sent)
	stream := c.proto != 6 && c.proto != 1 && !data && 10*back < sent && (sent >= streamPackets && samples >= 4 || sent >= burstPackets && many)
	replies := sender == c.server && c.port < 1024 || c.proto == 17 && sender != c.server && !many && c.other > 0 && c.other < 1024
	if b.Syns = min(c.syns, 255); b.Syns == 255 && (f.Rate == 0 || !data) {
		b.Syns = max(255, sides[sender].Flows)
	}
	opened, bytes := uint64(b.Syns)*f.Rate.N(), sides[sender].Bytes
	connections := f.Opened && c.syns >= 2 && (opened >= 50 || opened >= 20 && bytes >= 400*sent) && sent >= 3*opened
	sprayed := sent >= 100 && many && c.flags&0x02 == 0
	upload := sent >= 10_000 && sent > 3*f.Rate.N() && bytes >= 400*sent
	withData := c.proto == 6 && data && (connections || 100*back < sent && (sprayed || upload))
	queries := isDNS && !data && sent >= 500 && bits.OnesCount32(b.Sockets) >= 2
	repeats := c.proto == 17 && !data && sent >= 2000 && sent > 3*f.Rate.N() && bytes > 0 && bytes < 400*sent && 2*back < sent
	if (replies || !logins && !bare && !stream && !withData && !queries && !repeats) && (c.proto != 1 || !some || data) {
		return flow.Burst{}
	}
	return b
}

func TestSlotLiesInTwoCacheLines(t *testing.T) {
	if got := unsafe.Sizeof(slot[uint64]{}); got != 80 {
		t.Errorf("an IPv4 slot has %d bytes, want 80", got)
	}
}

const (
	tcp, udp, icmp = 6, 17, 1
	syn, ack       = flow.TCPSyn, flow.TCPAck
	whole          = syn | ack | flow.TCPPsh | flow.TCPFin
)

// sends returns a record of the lower one of two addresses.
func sends(proto, flags uint8, from, to uint16, packets uint64) flow.Record {
	a, b := flow.AddrFrom(netip.MustParseAddr("10.0.0.1")), flow.AddrFrom(netip.MustParseAddr("10.0.0.2"))
	return flow.Record{Src: a, Dst: b, Proto: proto, TCPFlags: flags, SrcPort: from, DstPort: to, Packets: packets, Bytes: 50 * packets, Sampling: 1}
}

func reversed(r flow.Record) flow.Record {
	r.Src, r.Dst = r.Dst, r.Src
	return r
}

func sampled(r flow.Record, n uint32) flow.Record {
	r.Sampling, r.Packets, r.Bytes = n, r.Packets*uint64(n), r.Bytes*uint64(n)
	return r
}

// fromPorts returns a record so many times, from random source ports.
func fromPorts(n int, r flow.Record) (records []flow.Record) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range n {
		r.SrcPort = uint16(32768 + rng.IntN(28_000))
		records = append(records, r)
	}
	return records
}

// contactOf returns the contact of records. It must be the twin's, the same from the higher address,
// and keep nothing of the contact whose memory it takes.
func contactOf(t *testing.T, what string, records []flow.Record) flow.Contact {
	t.Helper()
	var both [2]flow.Contact
	for i := range both {
		table, want := New(Config{}), make(twin)
		for _, r := range records {
			if i == 1 {
				r = reversed(r)
			}
			table.Add([]flow.Record{r}, []flow.Slice{0})
			want.add(r, 0)
		}
		used := []flow.Contact{{Rate: 9, Opened: true, Burst: flow.Burst{Syns: 1, Sockets: 1}, Skipped: flow.Skipped{Silent: 1}}}
		got := table.Drain(used[:0], plainHosts{})
		if err := want.diff(got); err != nil {
			t.Errorf("%s: %v", what, err)
		}
		both[i] = got[0]
	}
	if a, b := both[0], both[1]; a.Opened != b.Opened || a.Burst != b.Burst || a.Rate != b.Rate {
		t.Errorf("%s: got %+v of the lower address, %+v of the higher one", what, a, b)
	}
	return both[0]
}

// A host that only replies never opened a connection, whichever port a scanner chooses.
func TestOpened(t *testing.T) {
	f := func(what string, want bool, records ...flow.Record) {
		t.Helper()
		if got := contactOf(t, what, records); got.Opened != want {
			t.Errorf("%s: got %+v, want opened %t", what, got, want)
		}
	}
	f("SYN", true, sends(tcp, syn, 80, 40000, 1))
	f("a whole connection", true, sends(tcp, whole, 40000, 443, 9))
	f("to a registered port", true, sends(tcp, whole, 40000, 8080, 9))
	f("a connection that is held", true, sends(tcp, ack|flow.TCPPsh, 40000, 23, 2))
	f("a DNS query", true, sends(udp, 0, 5353, 53, 1))
	f("ping", true, sends(icmp, 0, 0, 8<<8, 1))
	f("ping with its type in the source port", true, sends(icmp, 0, 8, 0, 1))
	f("echo reply", false, sends(icmp, 0, 0, 0, 1))
	f("port unreachable", false, sends(icmp, 0, 0, 3<<8|3, 1))
	f("the reply to a probe from port 80", false, sends(tcp, syn|ack, 40000, 80, 1))
	f("the same without flags", false, sends(tcp, 0, 40000, 80, 1))
	f("its refusal", false, sends(tcp, flow.TCPRst|ack, 40000, 80, 1))
	f("only the server is seen", false, sends(tcp, whole, 443, 40000, 9))
	f("two registered ports", false, sends(udp, 0, 6881, 6882, 9))
	f("two ephemeral ports", false, sends(tcp, whole, 40000, 50000, 9))
	f("a camera's reply to a scanner", false, sends(tcp, whole, 37777, 20000, 9))
	f("NTP between two servers", false, sends(udp, 0, 123, 123, 1))
}

func TestBursts(t *testing.T) {
	const none = -1
	f := func(what string, syns int, records ...flow.Record) {
		t.Helper()
		got := contactOf(t, what, records)
		if got.HasCounts() != (syns != none) || syns != none && int(got.Burst.Syns) != syns {
			t.Errorf("%s: got %+v, want a burst with %d SYNs", what, got, syns)
		}
	}
	f("SYN flood", 200, fromPorts(200, sends(tcp, syn, 0, 80, 1))...)
	f("with more SYNs than a slot counts", 3000, fromPorts(3000, sends(tcp, syn, 0, 80, 1))...)
	f("from one port", 1, sends(tcp, syn, 40000, 80, 5000))
	f("and answered", 1, sends(tcp, syn, 40000, 80, 5000), reversed(sends(tcp, syn|ack, 80, 40000, 500)))
	f("ACK flood", 0, fromPorts(200, sends(tcp, ack, 0, 80, 1))...)
	f("UDP flood", 0, fromPorts(200, sends(udp, 0, 0, 80, 1))...)
	f("UDP from one port", 0, sends(udp, 0, 40000, 80, 50_000))
	f("ping flood", 0, sends(icmp, 0, 0, 8<<8, 5000))
	f("logins", 5, fromPorts(5, sends(tcp, whole, 0, 22, 12))...)
	f("HTTPS flood", 200, fromPorts(200, sends(tcp, whole, 0, 443, 12))...)
	f("sampled", 5, append(fromPorts(5, sampled(sends(tcp, syn, 0, 443, 1), 1000)), fromPorts(30, sampled(sends(tcp, ack|flow.TCPPsh, 0, 443, 1), 1000))...)...)
	f("with more sampled SYNs than a slot counts", 255, fromPorts(3000, sampled(sends(tcp, whole, 0, 443, 2), 10))...)
	f("refused connections beside a session", none, append(fromPorts(2000, sends(tcp, syn, 0, 9000, 1)), sends(tcp, whole, 40000, 9000, 50))...)
	f("segments with PSH", 0, fromPorts(200, sends(tcp, ack|flow.TCPPsh, 0, 80, 1))...)
	shorter := func(r flow.Record) flow.Record { r.Bytes--; return r }
	f("one of them shorter", 0, append(fromPorts(200, sends(tcp, ack|flow.TCPPsh, 0, 80, 1)), shorter(sends(tcp, ack, 40000, 80, 1)))...)
	f("requests of several sizes", 0, shorter(sends(udp, 0, 40000, 27015, 5000)), reversed(sends(udp, 0, 27015, 40000, 2000)))
	f("answered DNS queries", 0, append(fromPorts(600, sends(udp, 0, 0, 53, 1)), reversed(sends(udp, 0, 53, 40000, 700)))...)
	f("a tunnel on DNS's port", none, sends(udp, 0, 40000, 53, 5000), reversed(sends(udp, 0, 53, 40000, 9000)))
	f("a request that is repeated", 0, sends(udp, 0, 40000, 27015, 5000), reversed(sends(udp, 0, 27015, 40000, 2000)))
	f("GRE", 0, sends(47, 0, 0, 0, 50_000))
	f("one login", none, sends(tcp, whole, 40000, 22, 5000))
	f("a web page", none, fromPorts(30, sends(tcp, whole, 0, 443, 12))...)
	f("the ACKs of a download", none, sends(tcp, ack, 40000, 443, 50_000))
	f("a call", none, sends(udp, 0, 40000, 3478, 3000), reversed(sends(udp, 0, 3478, 40000, 2900)))
	f("an open resolver", none, sends(udp, 0, 53, 80, 50_000))
	f("a QUIC server", none, sends(udp, 0, 443, 40000, 50_000))
	f("a SYN beside a transfer by UDP", none, sends(tcp, syn, 40000, 995, 2), sends(udp, 0, 40001, 20000, 12_000))
	f("a datagram beside an upload", none, sends(udp, 0, 40000, 443, 2), sends(tcp, whole, 40001, 443, 500_000))
	f("one sampled SYN", none, sampled(sends(tcp, syn, 40000, 23, 1), 1000))
	f("one sampled datagram", none, sampled(sends(udp, 0, 40000, 443, 1), 4096))
	f("a sampled SYN flood", 20, fromPorts(20, sampled(sends(tcp, syn, 0, 80, 1), 1000))...)

	if got := contactOf(t, "sockets", fromPorts(300, sends(udp, 0, 0, 80, 1))); got.Burst.Sockets != 1<<32-1 {
		t.Errorf("300 source ports: got sockets %#x, want all", got.Burst.Sockets)
	}
}
