package detector

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A suspect that is shown stays while it is within 1.5·k, and never are more
// than k shown.
func TestTopKHysteresis(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 4))
	const k, hosts = 10, 40
	top := topK{k: k}
	shown, before := map[string]bool{}, map[string]bool{} // with hysteresis, and without
	changes, plain := 0, 0
	strength := make([]float64, hosts)
	for i := range strength {
		strength[i] = float64(hosts - i)
	}
	for seq := range uint64(200) {
		noisy := make([]float64, hosts)
		for i := range noisy {
			noisy[i] = strength[i] + 4*rng.Float64()
		}
		e := &epoch.Epoch{Window: epoch.Window{Close: seq + 1}}
		for i, score := range noisy {
			e.Suspects = append(e.Suspects, result.Suspect{Pseudonym: strconv.Itoa(i), Score: score})
		}
		slices.SortFunc(e.Suspects, func(a, b result.Suspect) int { return cmp.Compare(b.Score, a.Score) })
		chosen := top.choose(e, e.Suspects)
		if again := top.choose(e, e.Suspects); fmt.Sprint(again) != fmt.Sprint(chosen) {
			t.Fatalf("epoch %d: two scrapes differ: %v and %v", seq, chosen, again)
		}
		if len(chosen) != k {
			t.Fatalf("epoch %d: %d shown, want %d", seq, len(chosen), k)
		}
		now, best := map[string]bool{}, map[string]bool{}
		for _, s := range chosen {
			now[s.Pseudonym] = true
		}
		for i, s := range e.Suspects {
			if now[s.Pseudonym] && i >= k+k/2 {
				t.Fatalf("epoch %d: place %d is shown", seq, i)
			}
			if shown[s.Pseudonym] && i < k+k/2 && !now[s.Pseudonym] {
				t.Fatalf("epoch %d: %s was shown, is in place %d, and is gone", seq, s.Pseudonym, i)
			}
			if i < k {
				best[s.Pseudonym] = true
			}
		}
		changes, plain = changes+missing(shown, now), plain+missing(before, best)
		shown, before = now, best
	}
	if changes*4 > plain {
		t.Errorf("%d changes, %d without hysteresis: want fewer than a quarter", changes, plain)
	}
}

// Hosts of the surest botnet come first, then who has the most partners in it. A case that is
// harmless, or judged, calls nobody.
func TestCalled(t *testing.T) {
	c := cases.New(24)
	e := &epoch.Epoch{Result: result.Result{EndOf: func(flow.Slice) time.Time { return time.Time{} }}}
	for i, f := range []finding.Facts{{Pairs: 10, Flow: 1e6}, {Pairs: 10, Flow: 1e6, Bulk: 1}, {Pairs: 10, Flow: 100, Main: 9, Service: finding.Service{Proto: 6, Port: 7999}}, {Pairs: 10, Flow: 1e6}} {
		g := result.Group{Facts: f}
		g.Kind, g.Gain, g.Hosts = "overlay", 100, 3
		for j := range 3 {
			h := flow.Host{Shard: flow.Shard(10*i + j)}
			g.Members = append(g.Members, result.Member{Host: h})
			e.Suspects = append(e.Suspects, result.Suspect{Pseudonym: fmt.Sprint(i, j), Host: h, Group: i + 1, Observed: result.Observed{Partners: j}})
		}
		e.Groups = append(e.Groups, g)
	}
	for e.At = 1; e.At <= 2; e.At++ {
		c.Advance(&e.Result)
	}
	if err := c.Judge(1, wire.Verdict{Case: 4, Is: cases.Botnet}); err != nil {
		t.Fatal(err)
	}
	got := ""
	for _, s := range called(e, c) {
		got += s.Pseudonym + ", "
	}
	if want := "2 2, 2 1, 2 0, 0 2, 0 1, 0 0, "; got != want {
		t.Errorf("got %s want %s", got, want)
	}
}

// missing counts the members of a that are not in b.
func missing(a, b map[string]bool) (n int) {
	for x := range a {
		if !b[x] {
			n++
		}
	}
	return n
}
