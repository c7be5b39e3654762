package detector

import (
	"bytes"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// epochOf returns an epoch of a ring of hosts, in which ranges of hosts are groups.
func epochOf(now flow.Slice, hosts int, groups ...[2]int) *epoch.Epoch {
	v := graph.FromLinks(hosts, nil, nil)
	e := &epoch.Epoch{Window: epoch.Window{Slice: now, View: v, End: func(flow.Slice) time.Time { return time.Time{} }}}
	e.At, e.EndOf = e.Slice, e.End
	for _, r := range groups {
		g := result.Group{Facts: finding.Facts{Group: finding.Group{Kind: "overlay", Gain: 1}}}
		for x := r[0]; x < r[1]; x++ {
			if n := uint32(len(g.Members)); n > 0 {
				g.Pairs = append(g.Pairs, group.Pair{Members: [2]uint32{n - 1, n}})
			}
			g.Members = append(g.Members, result.Member{Host: v.Host(graph.Vertex(x))})
		}
		e.Groups = append(e.Groups, g)
	}
	return e
}

// loadedHistory returns that of a detector that starts.
func loadedHistory(t *testing.T, store Log) *history {
	t.Helper()
	h := newHistory(288, 24*time.Hour, store, slog.New(slog.DiscardHandler))
	if err := h.load(t.Context()); err != nil {
		t.Fatal(err)
	}
	return h
}

func advance(t *testing.T, h *history, e *epoch.Epoch, verdicts ...ingest.Verdict) {
	t.Helper()
	if err := h.advance(t.Context(), e, decisionsOf(&ingest.Told{Verdicts: verdicts})); err != nil {
		t.Fatal(err)
	}
}

// A case keeps its number over restarts, an epoch that comes again changes
// nothing, and pairs are the links among the members.
func TestCasesAcrossRestarts(t *testing.T) {
	store := memlog.New()
	f := func(now flow.Slice, want string, groups ...[2]int) {
		t.Helper()
		h := loadedHistory(t, store)
		advance(t, h, epochOf(now, 9000, groups...))
		got := ""
		for _, x := range h.Cases.All() {
			got += fmt.Sprintf("%d: %d hosts, %d pairs, since %d; ", x.Number, x.Hosts, len(x.Pairs), x.Since)
		}
		if got != want {
			t.Errorf("slice %d: got %s, want %s", now, got, want)
		}
	}
	f(100, "1: 30 hosts, 29 pairs, since 100; ", [2]int{0, 30})
	f(100, "1: 30 hosts, 29 pairs, since 100; ", [2]int{60, 90})
	f(101, "1: 40 hosts, 39 pairs, since 100; 2: 8000 hosts, 4096 pairs, since 101; ", [2]int{1000, 9000}, [2]int{0, 40})
}

// Detectors of one log have the same cases after each epoch that they take: also
// those that missed some, or could not reach the store, whoever is first.
func TestOneSequence(t *testing.T) {
	store, rng := memlog.New(), rand.New(rand.NewPCG(1, 1))
	detectors := []*history{loadedHistory(t, store), loadedHistory(t, store), loadedHistory(t, store)}
	verdicts := []ingest.Verdict{
		{At: 5, Verdict: wire.Verdict{Case: 1, Is: cases.Botnet}},
		{At: 9, Verdict: wire.Verdict{Case: 1, Is: cases.Harmless, Reason: "mistake"}},
	}
	compared := 0
	for now := flow.Slice(100); now < 200; now++ {
		var first []byte
		for _, i := range rng.Perm(len(detectors)) {
			h, e := detectors[i], epochOf(now, 2000, [2]int{0, int(now)}, [2]int{int(now) * 7, int(now)*7 + 40})
			switch rng.IntN(5) {
			case 0: // it is away
			case 1:
				store.SetFault(func(int) memlog.Fault { return memlog.Refuses })
				if err := h.advance(t.Context(), e, decisions{}); err == nil || h.Cases.At != now {
					t.Fatalf("slice %d without a store: got %v and the cases of %d", now, err, h.Cases.At)
				}
				store.SetFault(nil)
			default:
				advance(t, h, e, verdicts[:min(2, int(now-100)/20)]...)
				if first == nil {
					first = h.Cases.Save()
				} else if compared++; !bytes.Equal(h.Cases.Save(), first) {
					t.Fatalf("slice %d: detector %d has other cases than the first:\n%s\n%s", now, i, h.Cases.Save(), first)
				}
			}
		}
	}
	x := detectors[0].Cases.Find(1)
	if compared < 50 || x == nil || len(x.History) != 3 {
		t.Errorf("%d comparisons, case 1 is %+v", compared, x)
	}
}

// A checkpoint that cannot be read stops the start, for its numbers would be given
// to others. Who begins without it replaces it.
func TestUnreadableCases(t *testing.T) {
	store := memlog.New()
	last := uint64(0)
	for _, content := range []string{"", "{", `{"Known": [{}]}`} {
		var err error
		if last, err = store.Save(t.Context(), casesCheckpoint, last, []byte(content)); err != nil {
			t.Fatal(err)
		}
		h := newHistory(288, 24*time.Hour, store, slog.New(slog.DiscardHandler))
		if err := h.load(t.Context()); err == nil {
			t.Errorf("%q: got no error", content)
		}
		advance(t, h, epochOf(100, 100, [2]int{0, 30}))
		if got := loadedHistory(t, store).Cases; len(got.All()) != 1 {
			t.Errorf("%q: replaced by %d cases, want 1", content, len(got.All()))
		}
		last++
	}
}
