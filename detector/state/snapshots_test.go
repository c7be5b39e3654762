package state

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/fill"
)

// Every field of a header survives a snapshot, also one that is added later. The packages
// ingest and snapshot check the other two parts.
func TestHeaderRoundTrip(t *testing.T) {
	s := newWindowTest(t, 1000).State
	rng := rand.New(rand.NewPCG(1, 0))
	fill.Random(rng, &s.whole)
	fill.Random(rng, &s.extent)
	var b bytes.Buffer
	if err := s.write(&b, s.Log.Save(), graph.NewSaver(s.Graph)); err != nil {
		t.Fatal(err)
	}
	if p, err := s.read(&b); err != nil || p.whole != s.whole || p.extent != s.extent {
		t.Errorf("got %d, %+v, %v; want %d, %+v", p.whole, p.extent, err, s.whole, s.extent)
	}
}
