package snapshot

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/fill"
)

// Every field of what a graph gives out is in a snapshot, also one that is added later. Those of a
// pair depend on each other, so it is enough here that TestPairs has them all.
func TestEveryField(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	var window graph.Window
	fill.Random(rng, &window)
	window.Owned[7] = false
	if got, err := parseWindow(appendWindow(nil, window)); err != nil || got != window {
		t.Errorf("got %+v, %v; want %+v", got, err, window)
	}
	var hosts []graph.SavedHost
	fill.Random(rng, &hosts)
	if got, err := parseHosts(nil, appendHosts(nil, 7, hosts)); err != nil || !slices.Equal(got, hosts) {
		t.Errorf("got %+v, %v; want %+v", got, err, hosts)
	}
	pairs := randomPairs(rng, 100, 1000, 1<<16)
	for _, f := range reflect.VisibleFields(reflect.TypeFor[graph.SavedPair]()) {
		if !slices.ContainsFunc(pairs, func(p graph.SavedPair) bool { return !reflect.ValueOf(p).FieldByIndex(f.Index).IsZero() }) {
			t.Errorf("randomPairs never sets %s", f.Name)
		}
	}
}
