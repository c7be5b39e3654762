package snapshot

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/fill"
	"github.com/flowhound/flowhound/internal/flow"
)

// visits is the contact that the golden snapshots have beside abuse, from version 8 on.
func visits() flow.Contact {
	folded := flow.Folded{Visits: flow.Visits{Servers: 300, InSlice: 4, TwoWay: 280, OneWay: 2}, Clients: 20, Collector: 7}
	return flow.Contact{Local: host(1), Remote: host(3), Slice: 1001, Bits: flow.BitCustomer, Folded: folded}
}

func TestVersion8(t *testing.T) {
	a, former := readActivity(t, golden(t, 8)), readActivity(t, golden(t, 7))
	want := former.Counts(0)
	want.Folded, want.TwoWay, want.OneWay = 300, want.TwoWay+280, want.OneWay+2
	if got := a.Counts(0); got != want || a.Clients(2) != 20 {
		t.Errorf("got %+v and %d clients, want %+v and 20", got, a.Clients(2), want)
	}
	if !reflect.DeepEqual(a.Links(0), former.Links(0)) || !reflect.DeepEqual(a.Sent(0), former.Sent(0)) {
		t.Errorf("got %+v and %+v, want those of version 7", a.Links(0), a.Sent(0))
	}
}

func TestEveryFoldedField(t *testing.T) {
	var want graph.SavedFolded
	fill.Random(rand.New(rand.NewPCG(1, 0)), &want)
	b := appendFolded(nil, &want, 1000)
	if got, err := parseFolded(b, 1000); err != nil || !reflect.DeepEqual(got, []graph.SavedFolded{want}) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	for size := 1; size < len(b); size++ {
		if _, err := parseFolded(b[:size], 1000); err == nil {
			t.Errorf("%d of %d bytes: no error", size, len(b))
		}
	}
}

// The counts of one shard may need several blocks.
func TestManyFolded(t *testing.T) {
	g := graph.New(graph.DefaultConfig())
	g.Expire(1000)
	for x := range 30_000 {
		c := visits()
		c.Local = host(256 * x)
		g.Apply(1, []flow.Contact{c})
	}
	b := write(t, nil, g)
	_, again, err := Read(bytes.NewReader(b), graph.DefaultConfig())
	if err != nil || len(b) < 2*foldedPayload || again.Stats().FoldedBytes != g.Stats().FoldedBytes {
		t.Errorf("%d bytes: got %v, want the same counts from several blocks", len(b), err)
	}
}
