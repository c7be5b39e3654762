package beacon

import (
	"testing"

	"github.com/flowhound/flowhound/detector/chain"
)

func TestSteadyBeacon(t *testing.T) {
	f := func(rounds int, jitter float64, want bool) {
		t.Helper()
		b := beacon{interval: interval{200, jitter}}
		for i := range rounds + 1 {
			b.Add(chain.Call{At: uint32(1000 + 200*i), Size: 80, Answered: true})
		}
		if got := b.isSteady(); got != want {
			t.Errorf("%d rounds with jitter %v: got %t, want %t", rounds, jitter, got, want)
		}
	}
	f(10, .1, true)
	f(9, .1, false)
	f(50, .2, false)
}
