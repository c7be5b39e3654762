package epoch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// familyOf returns a family of n hosts, and of the server that they beacon to.
func familyOf(name string, n, first, server int) finding.Family {
	f := finding.Family{Name: name, Servers: []flow.Host{clockHost(server)}}
	for x := first; x < first+n; x++ {
		f.Bots = append(f.Bots, finding.KnownBot{Host: clockHost(x), Newest: clockHost(x).Pseudonym})
	}
	return f
}

// Rings of 1 and 3 give the same hosts a family's name, also where the bots are more than its sample.
func TestFamiliesOfRing(t *testing.T) {
	calls := slices.Concat(star(40, 0, 2001, 1200, .03), star(2, 50, 2002, 3000, .03), // confirmed
		star(1, 100, 2003, 1200, .03), star(2, 101, 2004, 1250, .03), star(1, 110, 2005, 3000, .03), star(1, 120, 2006, 1900, .03))
	for x := range 100 { // with a rare server each
		calls = append(calls, star(1, 200+x, 3000+x, 40_000, .3)...)
	}
	named := func(nodes int) []string {
		epochs := inRing(inTurn(nodes), func(owned flow.ShardSet, r Ring) *Epoch {
			g := storeOf(owned)
			aDay(g, calls)
			w := Window{Ring: r, Families: []finding.Family{familyOf("emotet", 2, 50, 2002), familyOf("trickbot", 40, 0, 2001)}}
			w.Freeze(g, nil)
			return mustCompute(w, DefaultConfig())
		})
		texts := make([]string, nodes)
		for self, e := range epochs {
			for _, s := range e.Subjects {
				if i := slices.IndexFunc(s.Findings, func(f finding.Finding) bool { return f.Kind == "family" }); i >= 0 {
					texts[self] += fmt.Sprintln(s.Pseudonym[0], s.Findings[i])
				}
			}
		}
		return texts
	}
	want := named(1)[0]
	if strings.Count(want, "like trickbot") != 3 || strings.Count(want, "like emotet") != 1 {
		t.Fatalf("alone: got\n%swant 3 hosts like trickbot and 1 like emotet", want)
	}
	for self, got := range named(3) {
		if got != want {
			t.Errorf("member %d of 3: got\n%swant\n%s", self, got, want)
		}
	}
}
