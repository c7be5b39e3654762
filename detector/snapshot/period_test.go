package snapshot

import (
	"bytes"
	"os"
	"testing"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// addBeacon lets a host call another in each of 20 slices, and returns their link.
func addBeacon(g *graph.Graph, first flow.Slice) graph.Link {
	for s := first; s < first+20; s++ {
		ms := 300_000 * int64(s)
		g.Apply(1, []flow.Contact{{
			Local: host(1), Remote: host(2), Slice: s, FirstMS: ms, LastMS: ms, Port: 443, Proto: 6, Flags: flow.TCPSyn | flow.TCPAck,
			Bits: flow.BitOut | flow.BitCustomer, Out: flow.Counters{Flows: 1, Packets: 8, Bytes: 900},
		}})
		g.Expire(1000)
	}
	l, _ := g.Link(host(1), host(2))
	return l
}

// A snapshot keeps the period of a chain. A chain of version 9 is read whole, and its next calls show the period.
func TestPeriod(t *testing.T) {
	read := func(b []byte) (*graph.Graph, graph.Link) {
		_, g, err := Read(bytes.NewReader(b), graph.DefaultConfig())
		if err != nil {
			t.Fatal(err)
		}
		l, _ := g.Link(host(1), host(2))
		return g, l
	}
	g := graph.New(graph.DefaultConfig())
	g.Expire(1000)
	want := addBeacon(g, 1000)
	if _, got := read(write(t, nil, g)); got != want || !got.Period.IsClear() {
		t.Errorf("got %+v, want %+v with a clear period", got, want)
	}
	former, err := os.ReadFile("testdata/version9-beacon.snapshot")
	if err != nil {
		t.Fatal(err)
	}
	g, got := read(former)
	if want.Period = (chain.Period{}); got != want {
		t.Errorf("version 9: got %+v, want %+v", got, want)
	}
	if got = addBeacon(g, 1020); !got.Period.IsClear() {
		t.Errorf("version 9, 20 calls later: got %+v, want a clear period", got.Period)
	}
}
