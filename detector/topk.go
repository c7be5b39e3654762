package detector

import (
	"cmp"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
)

// topK chooses which suspects become metric labels. A suspect that is shown
// stays until it falls below place 1.5·k, so that two of equal strength do not
// take turns and leave a new series behind each time.
type topK struct {
	k int

	mu    sync.Mutex // guards what follows
	close uint64     // of the epoch that shown belongs to
	shown map[string]bool
}

// near returns how many of the first suspects choose looks at.
func (t *topK) near() int { return t.k + t.k/2 }

// choose returns which of an epoch's suspects to show, at most k of those that come first.
func (t *topK) choose(e *epoch.Epoch, suspects []result.Suspect) []result.Suspect {
	t.mu.Lock()
	defer t.mu.Unlock()
	near := suspects[:min(t.near(), len(suspects))]
	var chosen []result.Suspect
	for _, again := range []bool{true, false} { // those that are shown come first
		for _, s := range near {
			if t.shown[s.Pseudonym] == again && len(chosen) < t.k {
				chosen = append(chosen, s)
			}
		}
	}
	if e.Close != t.close {
		t.close, t.shown = e.Close, make(map[string]bool, len(chosen))
		for _, s := range chosen {
			t.shown[s.Pseudonym] = true
		}
	}
	return chosen
}

// called returns the suspects of an epoch to whose cases a person is called, those of the
// surest botnet first, then those with the most partners in it. The hosts of a rule's case have none.
func called(e *epoch.Epoch, c *cases.Cases) (suspects []result.Suspect) {
	levels := map[uint32]int{}
	for i := range c.All() {
		x := &c.All()[i]
		if level, _ := c.Calls(x); level != finding.Harmless && x.Key == "" {
			levels[x.Number] = slices.Index(finding.Levels, level)
		}
	}
	for _, s := range c.Annotate(&e.Result, e.Suspects...) {
		if _, ok := levels[s.Case]; ok {
			suspects = append(suspects, s)
		}
	}
	slices.SortStableFunc(suspects, func(a, b result.Suspect) int {
		return cmp.Or(cmp.Compare(levels[a.Case], levels[b.Case]), cmp.Compare(b.Partners, a.Partners))
	})
	return suspects
}
