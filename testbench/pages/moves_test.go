package pages

import (
	"strings"
	"testing"
)

// The figures of a day do not count, and neither does the first verdict.
func TestMovesRow(t *testing.T) {
	const rest = `bot-days with an open ticket: 87 of 101 (86 %)
bots notified: 100 of 204
bot-days with an open ticket: 1500 of 2000 (75 %)
innocents notified: 2
tickets closed while infected: 105 of 112
the operator's decisions: 4
PASS
`
	var runs []movesRun
	for _, verdict := range []string{"case 2 proposes 46.0.0.1 (C2)", "no case proposes 46.0.0.1"} {
		run, err := parseMovesRun("# the verdict\n" + verdict + "\n" + rest)
		if err != nil {
			t.Fatal(err)
		}
		runs = append(runs, run)
	}
	const want = "1:1000|1 of 2|3,000 of 4,000 (75 %)|4|3.5|4"
	if got := strings.Join(movesRow("1:1000", runs), "|"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, err := parseMovesRun("testing: warning: no tests to run\nPASS\n"); err == nil {
		t.Error("a run without figures: got no error")
	}
}
