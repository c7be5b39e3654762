package traffic

import (
	"math"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// A sparse edge has as many records of each sort as one that draws every packet, and as many web
// connections with both directions.
func TestSparseHasSameDistribution(t *testing.T) {
	c, err := ISP(2000)
	if err != nil {
		t.Fatal(err)
	}
	n, err := Generate(c, 1)
	if err != nil {
		t.Fatal(err)
	}
	n.Calls = nil
	count := func(sparse bool) map[string]float64 {
		e := Edge{Probes: usualProbes, Web: 4000, Sampling: 50, Sparse: sparse}
		counts := map[string]float64{}
		var before flow.Record
		for r := range e.Records(n, Span{0, DayMS / 12}) {
			switch {
			case OutsideScanner(r.Src.NetIP()):
				counts["probes"]++
			case OutsideScanner(r.Dst.NetIP()):
				counts["replies to probes"]++
			case r.DstPort == 443:
				counts["requests"]++
			case r.Dst == before.Src && r.DstPort == before.SrcPort:
				counts["responses to sampled requests"]++
			default:
				counts["other responses"]++
			}
			before = r
		}
		return counts
	}
	got := count(true)
	for sort, want := range count(false) {
		deviation := math.Sqrt(2 * want) // of the difference of two Poisson counts
		if math.Abs(got[sort]-want) > 4*deviation {
			t.Errorf("%s: got %.0f, want about %.0f", sort, got[sort], want)
		}
	}
}

func TestISPBeyondTheAddressPlan(t *testing.T) {
	c, err := ISP(1_000_000)
	if got := int(c.internal * float64(c.Hosts)); err != nil || got != 1_000_000 {
		t.Errorf("got %d subscribers, %v, want 1000000", got, err)
	}
}
