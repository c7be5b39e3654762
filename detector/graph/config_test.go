package graph

import (
	"math"
	"testing"
)

// However much memory a node has, its graph refuses new pairs before a view cannot number them.
func TestBoundsOfAView(t *testing.T) {
	cfg := Config{MaxBytes: 1 << 50}
	if got := cfg.taken(maxVertices-2, 0, 0, 0); got < roomWithinSlice {
		t.Errorf("with room for two more hosts: got a share of %v, want at least %v", got, roomWithinSlice)
	}
	if got := cfg.taken(0, math.MaxUint32/2-1, 0, 0); got < roomWithinSlice {
		t.Errorf("with room for one more pair: got a share of %v, want at least %v", got, roomWithinSlice)
	}
}
