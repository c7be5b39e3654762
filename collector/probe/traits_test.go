package probe

import (
	"net/netip"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

func TestTraits(t *testing.T) {
	in, out := customer(1), outside(1)
	lan := flow.AddrFrom(netip.MustParseAddr("10.0.0.7"))
	requests := record(out, in, udp, 0, 80, 1900, 100, 100*120)
	type records = []flow.Record
	for _, test := range []struct {
		name    string
		records records
		want    flow.Traits
	}{
		{"a probe of a LAN", records{record(in, lan, tcp, syn, 40000, 631, 1, 60)}, flow.Traits{Private: true}},
		{"a connection to it", records{record(in, lan, tcp, whole, 40000, 631, 9, 900)}, flow.Traits{}},
		{"a probe of the Internet", records{record(in, out, tcp, syn, 40000, 631, 1, 60)}, flow.Traits{}},
		{"a probe of another subscriber behind the NAT", records{record(in, customer(2), tcp, syn, 40000, 631, 1, 60)}, flow.Traits{}},
		{"NTP replies without their requests", records{record(in, out, udp, 0, 123, 80, 5000, 5000*468)}, flow.Traits{Amplifier: 123}},
		{"SSDP replies from another port", records{record(in, out, udp, 0, 40000, 80, 1000, 1000*330), requests}, flow.Traits{Amplifier: 1900}},
		{"a busy time server", records{record(in, out, udp, 0, 123, 40000, 5000, 5000*76)}, flow.Traits{}},
		{"a busy name server", records{record(out, in, udp, 0, 40000, 53, 500, 500*80), record(in, out, udp, 0, 53, 40000, 500, 500*500)}, flow.Traits{}},
		{"a flood of a name server", records{record(in, out, udp, 0, 40000, 53, 5000, 5000*540)}, flow.Traits{}},
	} {
		t.Run(test.name, func(t *testing.T) {
			contacts := newEdge().flush(test.records...)
			if len(contacts) != 1 || contacts[0].Traits != test.want {
				t.Errorf("got %+v, want one contact with %+v", contacts, test.want)
			}
		})
	}
}
