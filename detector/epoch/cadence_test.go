package epoch

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

var everySixth = Cadence{Every: 6}

// computeAt returns the epoch of some contacts, and the result of the search that was due after it, if any.
func computeAt(c Cadence, s flow.Slice, contacts []flow.Contact, owned flow.ShardSet, r Ring, earlier ...*Searched) (*Epoch, *Searched) {
	g := storeOf(owned)
	g.Apply(1, contacts)
	w := Window{View: g.Freeze(), Slice: s, Ring: r, Earlier: earlier, End: func(flow.Slice) time.Time { return time.Time{} }}
	w.Ring.Seeds = map[string][]wire.Seed{"api": {{Host: edgeHost(0)}}}
	w.Seeds = FindSeeds(w.View, w.Ring.Seeds)
	e, due, err := ComputeAt(c, w, DefaultConfig(), time.Now)
	if err != nil {
		panic(err)
	}
	if due == nil {
		return e, nil
	}
	searched, err := due.Run(time.Now)
	if err != nil {
		panic(err)
	}
	return e, searched
}

func hasOverlay(groups []group.Group) bool {
	return slices.ContainsFunc(groups, func(g group.Group) bool { return g.Kind == group.Overlay })
}

// An epoch of a large graph has the findings of its own window, and the groups of the last search.
func TestCadence(t *testing.T) {
	withRules(t)
	contacts := slices.Concat(webEdge(true, 8), attacks(10_000, 3))
	for i := range contacts {
		contacts[i].Slice = 9
	}
	f := func(name string, c Cadence, last, now, wantSearched flow.Slice, wantDue bool) {
		t.Run(name, func(t *testing.T) {
			e, next := computeAt(c, now, contacts, flow.AllShards(), Ring{}, &Searched{At: last})
			if e.Searched.At != wantSearched || hasOverlay(e.Searched.Groups) != (wantSearched == now) {
				t.Errorf("got %d groups of slice %d, want those of slice %d", len(e.Searched.Groups), e.Searched.At, wantSearched)
			}
			if len(e.Subjects) == 0 {
				t.Error("the rules found nothing")
			}
			if (next != nil) != wantDue || wantDue && (next.At != now || !hasOverlay(next.Groups)) {
				t.Errorf("got the search %v after the epoch, want one with the botnet: %v", next, wantDue)
			}
		})
	}
	f("within a period", everySixth, 600, 605, 600, false)
	f("a period begins", everySixth, 600, 606, 600, true)
	f("its first slice was skipped", everySixth, 600, 608, 600, true)
	f("the last search is too old", everySixth, 600, 613, 613, false)
	f("the slice is ranked again", everySixth, 606, 606, 606, false)
	f("no search yet", everySixth, 0, 5, 5, false)
	f("a graph that has become small", Cadence{Every: 6, Large: 1 << 20}, 600, 605, 600, false)
	f("a small graph", Cadence{Every: 6, Large: 1 << 20}, 600, 606, 606, false)
}

// A ring searches after an epoch as a single node does, whichever node leads. A node that lacks the search
// gets it from another one.
func TestCadenceInRing(t *testing.T) {
	contacts := webEdge(true, 8)
	for _, now := range peer.Size([]flow.Slice{606, 612, 618}, []flow.Slice{606}) {
		last := &Searched{At: now - 6}
		_, want := computeAt(everySixth, now, contacts, flow.AllShards(), Ring{}, last)
		alone, _ := computeAt(everySixth, now+1, contacts, flow.AllShards(), Ring{}, want)
		_, wantTold := told(alone)
		if len(alone.Groups) == 0 {
			t.Fatal("a single node finds no group")
		}
		var searched [3]*Searched
		inRing(inTurn(3), func(owned flow.ShardSet, r Ring) (e *Epoch) {
			e, searched[r.Self] = computeAt(everySixth, now, contacts, owned, r, last)
			return e
		})
		searched[0] = last // it has restarted
		epochs := inRing(inTurn(3), func(owned flow.ShardSet, r Ring) *Epoch {
			e, _ := computeAt(everySixth, now+1, contacts, owned, r, searched[r.Self])
			return e
		})
		for _, e := range epochs {
			if _, got := told(e); got != wantTold {
				t.Errorf("slice %d, node %d: got\n%.300s\nwant\n%.300s", now+1, e.Ring.Self, got, wantTold)
			}
		}
	}
}
