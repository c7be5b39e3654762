package ring

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/testbench/namespace"
)

// Whatever happens to its members, a ring has the answers of a detector that is alone.
func TestFaults(t *testing.T) {
	if !namespace.Inside(t, "strace") {
		return
	}
	c, _ := measured(t)
	c.Patience, c.Longest = 3*time.Second, 5*time.Second // one that is left out comes back
	err := Faults(t.Context(), c, 20, func(r Round) error {
		t.Logf("result after %.1f s: %q", r.Seconds, r.Faults)
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// Two members that do not reach each other, and never will, do not keep the ring from
// ranking.
func TestPartition(t *testing.T) {
	if !namespace.Inside(t, "strace") {
		return
	}
	c, n := measured(t)
	var wires namespace.Network
	defer wires.Stop()
	r, err := start(t.Context(), c, t.TempDir(), 3, &wires)
	if err != nil {
		t.Fatal(err)
	}
	defer r.stop()
	if _, err := kinds[len(kinds)-1].begin(r, fault{on: 1, other: 2}); err != nil {
		t.Fatal(err)
	}
	for slice := fedSlice; slice < fedSlice+2; slice++ {
		if err := r.rank(t.Context(), n, slice); err != nil {
			t.Fatal(err)
		}
	}
}
