package field

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/testbench/botnet"
)

// Operators who share a campus find the botnets that are planted at its edge, each from the links
// of its own hosts, and nothing else.
func TestTogether(t *testing.T) {
	if testing.Short() {
		t.Skip("searches with several operators")
	}
	dir, rng := t.TempDir(), rand.New(rand.NewPCG(1, 1))
	var campus strings.Builder
	campus.WriteString(argusColumns)
	for i := range 2400 {
		for range 8 { // hosts that few others talk with
			campus.WriteString(argus(netip.AddrFrom4([4]byte{10, 1, byte(i >> 8), byte(i)}), fmt.Sprintf("20.%d.%d.%d", rng.IntN(250), rng.IntN(250), rng.IntN(250)), 20_000+rng.IntN(9000), "Background"))
		}
	}
	save(t, dir, "campus.binetflow", campus.String())
	save(t, dir, "campus.truth", "10.1.0.0/16 harmless\n")
	c := Config{Captures: dir, Temp: t.TempDir(), Overlays: []botnet.Family{botnet.Kademlia}, Draws: 1, Operators: 3}
	found := make(map[int]int)
	if err := Measure(t.Context(), c, func(r Result) {
		if r.Planted == nil || r.Planted.Operators != 3 || !r.Planted.Edge || r.False > 0 {
			t.Errorf("got %v: %+v", r, r)
			return
		}
		found[r.Bots] = r.Found
	}); err != nil {
		t.Fatal(err)
	}
	if found[42] < 38 {
		t.Errorf("found %v by the number of bots: want nearly all of 42", found)
	}
}
