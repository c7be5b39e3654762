package ingest

import (
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

// One command can judge 4,096 cases, and another one can take that back within the same slice.
// The cases get every verdict. Beyond that the oldest ones go.
func TestManyVerdicts(t *testing.T) {
	var told Told
	f := func(more int, want int, first uint64) {
		t.Helper()
		for range more {
			told.hear(told.Said+1, wire.Verdict{Case: 1, Is: "botnet"}, 1)
		}
		if got := told.Verdicts; len(got) != want || got[0].At != first {
			t.Errorf("after %d verdicts: got %d from place %d on, want %d from %d on", told.Said, len(got), got[0].At, want, first)
		}
	}
	f(2*4096, 2*4096, 1)
	f(1, 2*4096, 2)
}
