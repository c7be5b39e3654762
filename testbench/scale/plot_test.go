package scale

import (
	"math"
	"testing"
)

// Whole decades around the values, and equal factors at equal distances.
func TestAxis(t *testing.T) {
	a := axisOver([]float64{0, 3, 0.02, 500}, 100, 50)
	if a.from != -2 || a.to != 3 {
		t.Errorf("from 1e%v to 1e%v, want from 1e-2 to 1e3", a.from, a.to)
	}
	if got := a.at(10) - a.at(1); math.Abs(got-10) > 1e-9 {
		t.Errorf("a decade takes %v of 50 pixels for 5 decades", got)
	}
	if one := axisOver([]float64{10}, 0, 1); one.at(10) != 0 {
		t.Errorf("a single value is at %v, want 0", one.at(10))
	}
}
