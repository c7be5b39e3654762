package graph

import (
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// A burst keeps what the two hosts did before it and during it, in whichever order routers export that. Later
// traffic does not change it.
func TestBurstSurroundings(t *testing.T) {
	const start, page = 100 * 300, flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin // start is in seconds
	contact := func(proto, flags uint8, from, to int64, out, in uint64) flow.Contact {
		c := flow.Contact{
			Local: numbered(0), Remote: numbered(testCustomers), Port: 22, Proto: proto, Flags: flags, Opened: true,
			Slice: flow.Slice((start + to) / 300), FirstMS: 1000 * (start + from), LastMS: 1000 * (start + to),
			Bits: flow.BitOut | flow.BitCustomer, Out: flow.Counters{Flows: 1, Packets: out, Bytes: 100 * out},
		}
		if in > 0 {
			c.Bits |= flow.BitIn | flow.BitAnswered
			c.In = flow.Counters{Flows: 1, Packets: in, Bytes: 40 * in}
		}
		return c
	}
	stream := contact(udp, 0, 0, 60, 500_000, 0)
	stream.Burst.Sockets = 1
	logins := contact(tcp, page, 0, 60, 5000, 5000)
	logins.Burst = flow.Burst{Syns: 400, Sockets: 1}
	loggedIn := func(from int64) flow.Contact {
		c := contact(tcp, flow.TCPAck|flow.TCPPsh, from, from+60, 100, 0)
		c.Traits.LoggedIn = true
		return c
	}
	type contacts = []flow.Contact
	for _, test := range []struct {
		name      string
		contacts  contacts
		replies   uint64
		inSession bool
	}{
		{"alone", contacts{stream}, 0, false},
		{"a session just before", contacts{contact(tcp, page, -5, -4, 9, 0), stream}, 0, true},
		{"a session hours before", contacts{contact(tcp, page, -9000, -8999, 9, 9), stream}, 0, false},
		{"a session that is exported later", contacts{stream, contact(tcp, page, -1, 61, 9, 9)}, 0, true},
		{"a page view in the middle", contacts{stream, contact(tcp, page, 30, 31, 9, 9)}, 0, false},
		{"replies that are exported later", contacts{stream, contact(udp, 0, 0, 60, 1, 700)}, 700, false},
		{"replies hours later", contacts{stream, contact(udp, 0, 9000, 9060, 1, 700)}, 0, false},
		{"login attempts after others", contacts{contact(tcp, page, -5, -4, 9, 9), logins, contact(tcp, page, -1, 3, 9, 0)}, 5031, false},
		{"a login that works", contacts{logins, loggedIn(50)}, 5000, true},
		{"a password that is found at last", contacts{logins, loggedIn(170)}, 5000, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			g := New(DefaultConfig())
			for _, c := range test.contacts {
				g.Apply(1, contacts{lesser(c)})
			}
			v, _, a := g.FreezeActivity(func(*View) []Vertex { return nil })
			x, _ := v.Find(numbered(0))
			sent := a.Sent(x)
			if len(sent) != 1 || len(sent[0].Bursts) != 1 {
				t.Fatalf("got %+v, want one burst", sent)
			}
			if b := sent[0].Bursts[0]; b.Replies != test.replies || b.InSession != test.inSession {
				t.Errorf("got %d replies and session %v, want %d and %v", b.Replies, b.InSession, test.replies, test.inSession)
			}
		})
	}
}
