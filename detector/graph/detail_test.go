package graph

import (
	"math"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// stream returns a minute of UDP from the least host to another one.
func stream(to int, s flow.Slice, packets uint64) flow.Contact {
	return flow.Contact{
		Remote: numbered(to), Slice: s, FirstMS: 300_000 * int64(s), LastMS: 300_000*int64(s) + 59_000, Port: 9000, Proto: udp,
		Bits: flow.BitOut | flow.BitCustomer, Out: flow.Counters{Flows: 1, Packets: packets}, Burst: flow.Burst{Sockets: 1},
	}
}

// sentTo returns what a host sent, by peer.
func sentTo(g *Graph, from flow.Host) map[flow.Host]Sent {
	v, _, a := g.FreezeActivity(watching(flow.Host{}))
	x, _ := v.Find(from)
	sent := map[flow.Host]Sent{}
	for _, s := range a.Sent(x) {
		sent[v.Host(s.Peer)] = s
	}
	return sent
}

// More one-way video calls than a shard has room for displace no flood and no scan, and leave room
// for those of the next slice.
func TestDetailsAreBounded(t *testing.T) {
	g := New(DefaultConfig())
	flood, syns, scan := stream(1, 100, 5_000_000), stream(2, 100, 200), stream(3, 100, 0)
	syns.Flags = flow.TCPSyn
	syns.Proto, scan.Burst, scan.Skipped.Silent = tcp, flow.Burst{}, 1
	g.Apply(1, []flow.Contact{flood, syns, scan})
	for i := range maxDetails + 100 {
		g.Apply(1, []flow.Contact{stream(10+i, 100, 3000+uint64(i))})
	}
	if got := len(sentTo(g, flow.Host{})); got != maxDetails {
		t.Errorf("got %d details, want %d", got, maxDetails)
	}
	g.Expire(100)
	g.Apply(1, []flow.Contact{stream(4, 101, 5_000_000)})
	sent := sentTo(g, flow.Host{})
	for i := 1; i <= 4; i++ {
		if _, ok := sent[numbered(i)]; !ok || len(sent) != keptDetails+1 {
			t.Errorf("host %d: got detail %t among %d, want it among %d", i, ok, len(sent), keptDetails+1)
		}
	}
	if g.Expire(102); g.pairs[0].details != nil {
		t.Errorf("%d details outlast their window", len(g.pairs[0].details))
	}
}

// Whatever the log says, sums saturate, a burst has a length, and the graph can be restored.
func TestDetailOfExtremes(t *testing.T) {
	g, c := New(DefaultConfig()), stream(1, 100, math.MaxUint64)
	c.Out.Bytes, c.Rate, c.Burst.Syns = math.MaxUint64, 255, math.MaxUint32
	c.Skipped = flow.Skipped{Silent: math.MaxUint32, Answered: math.MaxUint32}
	for _, ms := range [][2]int64{{math.MinInt64, math.MaxInt64}, {math.MaxInt64, math.MinInt64}, {math.MaxInt64, math.MaxInt64}} {
		c.FirstMS, c.LastMS = ms[0], ms[1]
		g.Apply(1, []flow.Contact{c})
	}
	s := sentTo(copyOf(t, NewSaver(g), g.cfg), flow.Host{})[c.Remote]
	if s.Packets != math.MaxUint64 || s.Skipped != c.Skipped || s.Rate != flow.UnknownRate || len(s.Bursts) != 1 {
		t.Fatalf("got %+v, want the largest numbers and one burst", s)
	}
	b := s.Bursts[0]
	if took := time.Duration(b.LastMS-b.FirstMS) * time.Millisecond; took <= 0 || b.Packets != math.MaxUint64 || b.Bytes != math.MaxUint64 || b.Syns != math.MaxUint32 {
		t.Errorf("got %+v, which took %v", b, took)
	}
}

// Skipped targets stay the scanner's and on its port when their stand-in connects to it.
func TestScanKeepsItsService(t *testing.T) {
	const customers = flow.BitCustomer | flow.BitRemoteCustomer
	g, skipped := New(DefaultConfig()), flow.Skipped{Silent: 8000}
	g.Apply(1, []flow.Contact{
		{Remote: numbered(1), Slice: 100, Bits: flow.BitOut | customers, Port: 23, Proto: tcp, Skipped: skipped},
		{Remote: numbered(1), Slice: 101, Bits: flow.BitIn | flow.BitServes | customers, Port: 80, Proto: tcp, Flags: flow.TCPSyn},
	})
	if s := sentTo(g, flow.Host{})[numbered(1)]; s.Skipped != skipped || s.Port != 23 {
		t.Errorf("the scanner: got %+v, want %+v on port 23", s, skipped)
	}
	if s := sentTo(g, numbered(1)); len(s) > 0 {
		t.Errorf("its target: got %+v", s)
	}
}

// A graph without a window makes room too.
func TestDetailsWithoutWindow(t *testing.T) {
	g := New(DefaultConfig())
	for i := range maxDetails {
		g.Apply(1, []flow.Contact{stream(10+i, 100, 3000+uint64(i))})
	}
	g.EndSlice()
	g.Apply(1, []flow.Contact{stream(4, 101, 5_000_000)})
	if _, ok := sentTo(g, flow.Host{})[numbered(4)]; !ok {
		t.Error("got no detail of a flood after many calls")
	}
}
