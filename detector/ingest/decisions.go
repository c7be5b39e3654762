package ingest

import (
	"cmp"
	"slices"
	"sort"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Each type of decision has a list and a bound of its own, so that a portal's cleanups cannot displace a verdict.
const (
	// maxVerdicts bounds those that are remembered here. The cases have their own
	// memory, which is seldom more than one slice behind: in that time each of the
	// 4,096 cases can be judged, and the verdict taken back.
	maxVerdicts = 1 << 13
	// maxDismissals lets the cases get as many in one slice as they have room for.
	maxDismissals = 1 << 14
	// maxCleanups also bounds their undos. A portal records far fewer in one slice.
	maxCleanups = 1 << 14
	// maxGardens bounds the changes to the garden, of which each poll makes one at most, and maxGardenHosts the
	// customers in all of them. If the cases miss a change, the next poll repeats it.
	maxGardens     = 1 << 10
	maxGardenHosts = 2 * wire.MaxWalled
)

// hearDecision remembers a decision that came after a slice was closed.
func (t *Told) hearDecision(at uint64, c wire.Control, closed flow.Slice) {
	switch c := c.(type) {
	case wire.Verdict:
		t.Verdicts = appendBounded(t.Verdicts, Verdict{at, c}, maxVerdicts)
	case wire.Dismissal:
		t.Dismissals = appendBounded(t.Dismissals, wire.LoggedDismissal{At: at, Since: closed, Dismissal: c}, maxDismissals)
	case wire.Cleanup:
		t.Cleanups = appendBounded(t.Cleanups, wire.LoggedCleanup{At: at, Since: closed, Cleanup: c}, maxCleanups)
	case wire.CleanupUndo:
		t.CleanupUndos = appendBounded(t.CleanupUndos, wire.Logged[wire.CleanupUndo]{At: at, Since: closed, What: c}, maxCleanups)
	case wire.Garden:
		t.Gardens = appendBounded(t.Gardens, wire.Logged[wire.Garden]{At: at, Since: closed, What: c}, maxGardens)
		t.trimGardens()
	}
}

// appendBounded appends an element, and drops the oldest ones beyond a bound.
func appendBounded[T any](list []T, newest T, bound int) []T {
	list = append(list, newest)
	return list[max(0, len(list)-bound):]
}

func (t *Told) trimGardens() {
	hosts := 0
	for i, g := range slices.Backward(t.Gardens) {
		hosts += g.What.Len()
		if hosts > maxGardenHosts {
			t.Gardens = slices.Clone(t.Gardens[i+1:]) // frees the others
			return
		}
	}
}

// DecisionsAfter returns the remembered decisions behind a place of the log, in the log's order. On a copy of t, it
// may run while the machine goes on.
func (t *Told) DecisionsAfter(place uint64) []wire.Decision {
	all := slices.Concat(
		after(place, t.Verdicts, ofVerdict),
		after(place, t.Dismissals, ofDismissal),
		after(place, t.Cleanups, ofCleanup),
		after(place, t.CleanupUndos, ofLogged),
		after(place, t.Gardens, ofLogged),
	)
	slices.SortFunc(all, func(a, b wire.Decision) int { return cmp.Compare(a.At, b.At) })
	return all
}

// ForgetDecisionsAfter prepares for reading the log again from behind a place.
func (t *Told) ForgetDecisionsAfter(place uint64) {
	all := t.DecisionsAfter(0)
	t.Verdicts, t.Dismissals, t.Cleanups, t.CleanupUndos, t.Gardens = nil, nil, nil, nil, nil
	for _, d := range all {
		if d.At <= place {
			t.hearDecision(d.At, d.What, d.Since)
		}
	}
}

// after returns the decisions of one list that are behind a place.
func after[T any](place uint64, list []T, decision func(T) wire.Decision) (later []wire.Decision) {
	first := sort.Search(len(list), func(i int) bool { return decision(list[i]).At > place })
	for _, logged := range list[first:] {
		later = append(later, decision(logged))
	}
	return later
}

func ofVerdict(v Verdict) wire.Decision { return wire.Decision{At: v.At, What: v.Verdict} }

func ofDismissal(d wire.LoggedDismissal) wire.Decision {
	return wire.Decision{At: d.At, Since: d.Since, What: d.Dismissal}
}

func ofCleanup(c wire.LoggedCleanup) wire.Decision {
	return wire.Decision{At: c.At, Since: c.Since, What: c.Cleanup}
}

func ofLogged[T wire.Control](l wire.Logged[T]) wire.Decision {
	return wire.Decision{At: l.At, Since: l.Since, What: l.What}
}
