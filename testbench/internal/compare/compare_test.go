package compare

import "testing"

// The script compare.txtar of cmd/testbench tests the package with real binaries.

func TestJudge(t *testing.T) {
	f := func(before, after Level, ofBot, ofBenign Change) {
		t.Helper()
		for isBot, want := range map[bool]Change{true: ofBot, false: ofBenign} {
			d := Difference{IsBot: isBot, Old: Result{Level: before}, New: Result{Level: after}}
			if got := d.judge(); got != want {
				t.Errorf("%s: got %q, want %q", d, got, want)
			}
		}
	}
	f(Infected, Infected, Neutral, Neutral)
	f(Infected, Alerting, Lost, Better)
	f(Alerting, Watched, Lost, Better)
	f(Watched, Nothing, Lost, Neutral)
	f(Nothing, Watched, Better, Neutral)
	f(Watched, Alerting, Better, Accused)
	f(Alerting, Infected, Better, Accused)
}

// The first releases print groups, but no lists.
func TestOutputWithoutLists(t *testing.T) {
	if got, err := parseResults([]byte(`{"groups":[],"hosts":[]}`)); err == nil {
		t.Errorf("got %v, want an error", got)
	}
}
