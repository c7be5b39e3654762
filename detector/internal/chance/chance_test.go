package chance

import (
	"math"
	"math/big"
	"testing"
)

// tail is the definition of the binomial distribution's upper tail.
func tail(found, all int, share float64) (sum float64) {
	for k := found; k <= all; k++ {
		ways, _ := new(big.Int).Binomial(int64(all), int64(k)).Float64()
		sum += ways * math.Pow(share, float64(k)) * math.Pow(1-share, float64(all-k))
	}
	return sum
}

func TestSurprise(t *testing.T) {
	for _, all := range []int{0, 1, 3, 30, 100} {
		for _, share := range []float64{.001, .1, .5, .99, 1, 1.5} {
			for found := range all + 1 {
				want := 0.
				if float64(found) > share*float64(all) {
					want = -math.Log(tail(found, all, share))
				}
				got, bound := Surprise(found, all, share), Bound(found, all, share)
				if !(math.Abs(got-want) < 1e-4) || !(bound <= want+1e-9) {
					t.Errorf("%d of %d in a share of %g: got %g and the bound %g, want %g", found, all, share, got, bound, want)
				}
			}
		}
	}
}
