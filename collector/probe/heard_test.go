package probe

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// withHost returns the contact with an outside host, and whether there is one.
func withHost(contacts []flow.Contact, host flow.Addr) (flow.Contact, bool) {
	i := slices.IndexFunc(contacts, func(c flow.Contact) bool { return c.Local.Pseudonym == flow.Pseudonym(host) })
	if i < 0 {
		return flow.Contact{}, false
	}
	return contacts[i], true
}

// A packet from outside that was dropped in one flush still counts for the customer's packet in a later one.
func TestDirectionsArriveApart(t *testing.T) {
	const both = flow.BitOut | flow.BitIn
	in, out := customer(1), outside(1)
	there, back := browsing()
	f := func(name string, flushesApart int, wantBits uint8, inbound, outbound flow.Record) {
		t.Run(name, func(t *testing.T) {
			e := newEdge()
			if c, kept := withHost(e.flush(there, back, inbound), out); kept {
				t.Fatalf("the unsolicited contact stayed: %+v", c)
			}
			for i := range flushesApart - 1 {
				e.flush(there, back, record(outside(100+uint32(i)), in, udp, 0, 40000, 53, 1, 60))
			}
			c, _ := withHost(e.flush(there, back, outbound), out)
			if got := c.Bits & (both | flow.BitAnswered); got != wantBits {
				t.Errorf("got the bits %03b, want %03b", got, wantBits)
			}
		})
	}
	reply, ping := record(out, in, icmp, 0, 0, 0, 1, 84), record(in, out, icmp, 0, 0, 8<<8, 1, 84)
	f("a ping", 2, both|flow.BitAnswered, reply, ping)
	f("UDP", 2, both|flow.BitAnswered, record(out, in, udp, 0, 8888, 40000, 1, 40), record(in, out, udp, 0, 40000, 8888, 1, 40))
	f("a reset without flags", 2, both, record(out, in, tcp, 0, 443, 40000, 1, 44), record(in, out, tcp, 0, 40000, 443, 1, 40))
	f("a ping ten minutes later", 60, flow.BitIn, reply, ping) // the customer is Remote
}

func TestProbesWithoutFlags(t *testing.T) {
	in, out := customer(1), outside(1)
	e := newEdge()
	contacts := e.flush(record(in, out, tcp, 0, 3389, 50000, 1, 40), record(out, in, tcp, 0, 50000, 3389, 1, 40))
	if len(contacts) > 0 || e.contacts.Counts().Dropped[Reset] != 2 {
		t.Errorf("a probe and its reset: got %+v and the counts %+v, want both dropped", contacts, e.contacts.Counts())
	}
}

// The requests for one router's replies may reach another collector, whatever the other routers show.
func TestSplit(t *testing.T) {
	there, back := browsing()
	e := newEdge()
	e.contacts.SetSplit(true)
	if _, kept := withHost(e.flush(there, back, record(outside(1), customer(1), icmp, 0, 0, 0, 1, 84)), outside(1)); !kept {
		t.Error("the reply to a ping was dropped")
	}
}
