package wire

import (
	"bytes"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// Folded visits come last, so that a reader without them gets all the rest. A batch of an earlier release has none.
func TestFolded(t *testing.T) {
	without, cs := withFlows(), withFlows()
	cs[0].Folded = flow.Folded{Visits: flow.Visits{Servers: 65_535, InSlice: 200, TwoWay: 3000, OneWay: 1}, Clients: 40_000, Collector: 255, Answered: true}
	cs[2].Folded.Clients = 1
	b, former := AppendBatch(nil, 7, cs), AppendBatch(nil, 7, without)
	if !bytes.HasPrefix(b, former) {
		t.Errorf("got %x, want it to begin with %x", b, former)
	}
	got, err := ReadBatch(b, 7, nil)
	if err != nil || !slices.Equal(got, cs) {
		t.Errorf("got %+v, %v; want %+v", got, err, cs)
	}
	if got, err = ReadBatch(former, 7, got[:0]); err != nil || !slices.Equal(got, without) {
		t.Errorf("in used memory: got %+v, %v; want %+v", got, err, without)
	}
}

func TestFoldedLayout(t *testing.T) {
	cs := withFlows()
	former := AppendBatch(nil, 7, cs)
	with := func(payload ...byte) []byte { return appendSection(slices.Clone(former), foldedSection, payload) }
	f := &cs[1].Folded
	f.Answered, f.Collector, f.Clients = true, 9, 300
	f.Visits.Servers, f.Visits.InSlice, f.Visits.TwoWay, f.Visits.OneWay = 5, 4, 3, 2
	if got, want := AppendBatch(nil, 7, cs), with(1, 0, 1, 9, 0xac, 2, 5, 4, 3, 2); !bytes.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
	for what, b := range map[string][]byte{
		"cut in the head":    with(1, 0, 1),
		"cut in the numbers": with(1, 0, 1, 9, 1, 5, 4, 3),
		"of no contact":      with(200, 0, 1, 9, 1, 5, 4, 3, 2),
		"a number too large": with(1, 0, 1, 9, 0x80, 0x80, 4, 5, 4, 3, 2),
	} {
		if _, err := ReadBatch(b, 7, nil); err == nil {
			t.Errorf("%s: no error", what)
		}
	}
}
