package api

import (
	"math"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
)

// A case clears with the first number of links that has no gain any more. Its gain
// is L·ln(L/μ) − (L − μ) less what the choice of its hosts costs.
func TestClears(t *testing.T) {
	f := func(links int, expected, choices float64, want string) {
		t.Helper()
		l := float64(links)
		x := new(cases.Case)
		x.Kind, x.Links, x.Expected = "overlay", links, expected
		x.Gain = l*math.Log(l/expected) - (l - expected) - choices
		if got := clears(x); got != want {
			t.Errorf("%d links, %v expected: got %q, want %q", links, expected, got, want)
		}
	}
	// 10·ln 10 − 9 = 14.03, 9·ln 9 − 8 = 11.78
	f(100, 1, 14, "The case has 100 links. It clears after an hour with fewer than 10.")
	f(100, 1, 14.1, "The case has 100 links. It clears after an hour with fewer than 11.")
	f(100, 1, -3, "The case clears when its hosts are removed from the feeds.")
	if got := clears(&cases.Case{Life: cases.Gone}); got != "" {
		t.Errorf("a case that is gone: got %q", got)
	}
}
