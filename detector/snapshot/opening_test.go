package snapshot

import (
	"bytes"
	flags "flag"
	"fmt"
	"os"
	"reflect"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

var update = flags.Bool("update", false, "write the snapshot of this version into testdata")

// addOpening derives from a contact's random port how it began, and gives some a burst or skipped targets.
func addOpening(c *flow.Contact) {
	c.Opened, c.Rate, c.LastMS = c.Port&1 != 0, flow.Rate(c.Port>>1&1*(c.Port%127)), c.FirstMS+int64(c.Port)
	if c.Port&4 != 0 { // with a SYN: that a service is a guess is not saved, and these slices go on
		c.Proto, c.Flags = 6, uint8(c.Port>>8)|flow.TCPSyn
	}
	c.Traits.Private = c.Port>>6&7 == 0
	switch c.Port >> 3 & 7 {
	case 0:
		c.Burst = flow.Burst{Syns: uint32(c.Port), Sockets: 1 << (c.Port % 32)}
	case 1:
		c.Skipped = flow.Skipped{Silent: uint32(c.Port), Answered: 1}
	}
}

func golden(t testing.TB, version int) []byte {
	t.Helper()
	b, err := os.ReadFile(fmt.Sprintf("testdata/version%d.snapshot", version))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// abuse are the contacts of the golden snapshots from version 4 on: a customer floods twice, and scans.
func abuse() []flow.Contact {
	flood := flow.Contact{
		Local: host(1), Remote: host(2), Slice: 1000, FirstMS: 300_000_000, LastMS: 300_060_000, Port: 80, Proto: 6, Flags: flow.TCPSyn,
		Bits: flow.BitOut | flow.BitCustomer, Out: flow.Counters{Flows: 900, Packets: 900_000, Bytes: 36_000_000},
		Rate: flow.RateOf(1000), Opened: true, Burst: flow.Burst{Syns: 900, Sockets: 0xfffffff7},
	}
	again := flood
	again.Slice, again.FirstMS, again.LastMS, again.Out.Packets = 1002, 300_600_000, 300_610_000, 50_000
	scan := flow.Contact{Local: host(1), Remote: host(3), Slice: 1001, Port: 23, Proto: 6, Bits: flow.BitOut | flow.BitCustomer, Skipped: flow.Skipped{Silent: 8048, Answered: 3}}
	login := flow.Contact{
		Local: host(1), Remote: host(4), Slice: 1001, Port: 22, Proto: 6, Flags: flow.TCPAck, Bits: flow.BitOut | flow.BitCustomer,
		Out: flow.Counters{Flows: 1, Packets: 9, Bytes: 1200},
	}
	flood.OutFlow = flow.LastFlow{Second: 300_060, SrcPort: 40_000, DstPort: 80, Proto: 6}
	scan.OutFlow, scan.Public = flow.LastFlow{Second: 300_400, SrcPort: 2049, DstPort: 23, Proto: 6, Translated: true}, flow.Pseudonym{9}
	login.OutFlow = flow.LastFlow{Second: 300_500, SrcPort: 50_000, DstPort: 22, Proto: 6}
	return []flow.Contact{flood, scan, login, again}
}

// readActivity returns the activity in a snapshot of abuse, whose customer is vertex 0.
func readActivity(t *testing.T, b []byte) *graph.Activity {
	t.Helper()
	_, g, err := Read(bytes.NewReader(b), graph.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	v, _, a := g.FreezeActivity(func(*graph.View) []graph.Vertex { return nil })
	if v.Len() != 4 || !v.Has(0, graph.Customer) {
		t.Fatalf("got %d hosts, want a customer and 3 others", v.Len())
	}
	return a
}

// A snapshot of stored format 5 has its links, and no evidence against their host.
func TestVersion4(t *testing.T) {
	a := readActivity(t, golden(t, 4))
	want := []graph.Outbound{
		{Peer: 2, Last: 1001, Span: 1, Port: 23, Proto: 6},
		{Peer: 3, Last: 1001, Span: 1, Flows: 1, Bytes: 1200, Port: 22, Proto: 6},
		{Peer: 1, Last: 1002, Span: 2, Flows: 1800, Bytes: 72_000_000, Port: 80, Proto: 6},
	}
	if got := a.Links(0); !reflect.DeepEqual(got, want) || len(a.Sent(0)) > 0 {
		t.Errorf("got %+v and %+v, want %+v and nothing sent", got, a.Sent(0), want)
	}
}

// A detail is stored field by field: whoever changes one needs a new version, and a reader of this one.
func TestVersions5To7(t *testing.T) {
	g := graph.New(graph.DefaultConfig())
	g.Expire(1000)
	g.Apply(1, append(abuse(), visits()))
	g.Expire(1000)
	b := write(t, []byte("positions"), g)
	if *update {
		if err := os.WriteFile(fmt.Sprintf("testdata/version%d.snapshot", Version), b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(b, golden(t, Version)) {
		t.Errorf("the encoding of version %d has changed: %x", Version, b)
	}
	rate, a := flow.RateOf(1000), readActivity(t, golden(t, 5))
	first := graph.Burst{
		FirstMS: 300_000_000, LastMS: 300_060_000, Packets: 900_000, Bytes: 36_000_000, Syns: 900, Sockets: 0xfffffff7,
		Slice: 1000, Port: 80, Proto: 6, Rate: rate, Opened: true, Flags: flow.TCPSyn, PairFlags: flow.TCPSyn,
	}
	second := first
	second.FirstMS, second.LastMS, second.Packets, second.Slice = 300_600_000, 300_610_000, 50_000, 1002
	want := []graph.Sent{{
		Outbound: graph.Outbound{Peer: 1, Last: 1002, Span: 2, Flows: 1800, Bytes: 72_000_000, Port: 80, Proto: 6, Rate: rate, Opened: true, Syn: true},
		Bursts:   []graph.Burst{first, second}, Packets: 950_000, Flags: flow.TCPSyn,
	}, {
		Outbound: graph.Outbound{Peer: 2, Last: 1001, Span: 1, Port: 23, Proto: 6}, Skipped: flow.Skipped{Silent: 8048, Answered: 3},
	}}
	if got := a.Sent(0); fmt.Sprint(got) != fmt.Sprint(want) || !a.Links(0)[1].Answered {
		t.Errorf("got %+v and links %+v, want %+v and an answered login", got, a.Links(0), want)
	}
	cs := abuse()
	want[0].Bursts[0].Flow, want[1].Flow = cs[0].Own(cs[0].OutFlow, 1), cs[1].Own(cs[1].OutFlow, 1)
	a = readActivity(t, golden(t, 6))
	if got, login := a.Sent(0), a.Flows().Between(host(1), host(4)); fmt.Sprint(got) != fmt.Sprint(want) || login.LastFlow != cs[2].OutFlow {
		t.Errorf("version 6: got %+v and %+v, want %+v and the login's flow", got, login, want)
	}
	want[1].Span = 0 // version 7 knows when a pair began
	if got := readActivity(t, golden(t, 7)).Sent(0); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("version 7: got %+v, want %+v", got, want)
	}
}

// Version 8 does not say who sent the bytes, which must not make the login's packets bare ACKs.
func TestVersion9(t *testing.T) {
	const login = 1
	want := readActivity(t, golden(t, 9)).Links(0)[login]
	if want.Balance != (graph.Balance{Percent: 40, IsOneWay: true}) {
		t.Errorf("version 9: got %+v, want 40 %% of payload, one way", want.Balance)
	}
	want.Balance = graph.Balance{}
	if got := readActivity(t, golden(t, 8)).Links(0)[login]; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// The bits of flows are refused in version 5, not taken for the next pair.
func TestOpeningBits(t *testing.T) {
	for _, bits := range []byte{1 << 6, 1 << 7} {
		if _, err := parseOpening(new(graph.SavedPair), []byte{bits, 0, 0}, 5); err == nil {
			t.Errorf("bits %#x: got no error", bits)
		}
	}
}
