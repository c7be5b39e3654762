package lists

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/testbench/subscriber"
)

// In sampled outbound flows, a lone sender may be an upload at any rate. Three in step are a flood, and so are
// many victims.
func TestLeastFlood(t *testing.T) {
	f := func(name string, want int) {
		t.Helper()
		i := slices.IndexFunc(subscriber.Floods, func(f subscriber.Flood) bool { return f.Name == name })
		got, err := LeastFlood(t.Context(), subscriber.Floods[i], subscriber.View{Sampling: 1000, Outbound: true})
		if err != nil || got != want {
			t.Errorf("%s: got %d per second, %v, want %d", name, got, err, want)
		}
	}
	f("UDP from one socket to another port", 0)
	f("the same, by three customers", 3000)
	f("TCP SYN from one socket", 3000)
	f("UDP from one socket, at five victims", 10_000)
	f("GRE, 578 bytes, at three victims", 3000)
	f("UDP carpet bombing of a /24", 3000)
}
