package epoch

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// withRules lists two rules for the time of a test: one with a key alone, and one with a target.
func withRules(t testing.TB) {
	before := all.Rules
	t.Cleanup(func() { all.Rules = before })
	all.Rules = []finding.Rule{{
		Name: "test-sweep", Is: "hosts that reach 5 targets on system ports", Does: "sweeping", Level: finding.Likely,
		Check: func(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
			if len(targets(w, x, graph.System)) >= 5 {
				hit.Key = "system ports"
			}
			return hit
		},
	}, {
		Name: "test-flood", Is: "hosts that ping one target", Does: "flooding", Target: finding.Victim,
		Check: func(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
			if found := targets(w, x, graph.Ping); len(found) == 1 {
				hit = finding.Hit{Key: "one victim", Target: found[0]}
			}
			return hit
		},
	}}
}

// targets returns the peers in a layer that do not answer a host.
func targets(w *finding.Window, x graph.Vertex, layer graph.Layer) (found []graph.Vertex) {
	for _, p := range w.View.Of(x) {
		if p.Layer() == layer && !p.Has(graph.In) {
			found = append(found, p.Vertex())
		}
	}
	return found
}

// victim is the first of two hosts that attacks floods.
const victim = 60_000

// attacks returns the contacts of n scanners, and of 5 and 2 hosts that flood a victim each.
func attacks(first, n int) (contacts []flow.Contact) {
	add := func(from, to int, proto uint8, port uint16) {
		c := flow.Contact{Local: clockHost(from), Remote: clockHost(to), Slice: 6_000_287, Proto: proto, Port: port, Bits: flow.BitOut, Out: flow.Counters{Flows: 1, Bytes: 40}}
		contacts = append(contacts, c, c.Flip())
	}
	for i := range 5 * n {
		add(first+i/5, 20_000+i, 6, 23)
	}
	for i := range 7 {
		add(50_000+i, victim+i/5, 1, 0)
	}
	return contacts
}

func epochOf(s flow.Slice, contacts []flow.Contact, owned flow.ShardSet, r Ring) *Epoch {
	g := storeOf(owned)
	g.Apply(1, contacts)
	w := Window{View: g.Freeze(), Slice: s, Ring: r, End: func(flow.Slice) time.Time { return time.Time{} }}
	w.Ring.Seeds = map[string][]wire.Seed{"api": {{Host: clockHost(50_000)}}}
	w.Seeds = FindSeeds(w.View, w.Ring.Seeds)
	return mustCompute(w, DefaultConfig())
}

// 3,000 scanners are one open case, which continues with other scanners. Each victim has a case,
// and is no suspect.
func TestRuleCases(t *testing.T) {
	withRules(t)
	c := cases.New(288)
	f := func(contacts []flow.Contact, want ...string) {
		t.Helper()
		e := epochOf(c.At+1, contacts, flow.AllShards(), Ring{})
		c.Advance(&e.Result)
		c.Rule(nil)
		suspects := c.Annotate(&e.Result, e.Suspects...)
		var got []string
		for _, x := range c.All() {
			roles := map[finding.Role]int{}
			for _, m := range x.Members {
				roles[x.ActsAs(m)]++
			}
			got = append(got, fmt.Sprint(x.Number, " ", x.State(), ", ", x.Judge().Says, ", ", roles))
		}
		if !slices.Equal(got, want) {
			t.Errorf("got cases\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		if err := cases.New(288).Restore(c.Save()); err != nil {
			t.Error(err)
		}
		if len(suspects) == 0 || slices.ContainsFunc(suspects, func(s result.Suspect) bool { return s.Case == 0 || s.Host == clockHost(victim) }) {
			t.Error("there is no suspect, or one has no case or is a victim")
		}
	}
	five := "2 open, 5 hosts flooding one victim, map[bot:5 victim:1]"
	two := "3 open, 2 hosts flooding one victim, map[bot:2 victim:1]"
	f(attacks(0, 3000), "1 open, 3,000 hosts sweeping system ports, map[bot:3000]", five, two)
	f(attacks(5000, 1), "1 open, 1 host sweeping system ports, map[bot:1]", five, two)
}

// One, two and three members come to the same groups of rules.
func TestRulesOfRing(t *testing.T) {
	withRules(t)
	contacts, rng := attacks(0, 20), rand.New(rand.NewPCG(2, 9))
	_, want := told(epochOf(1, contacts, flow.AllShards(), Ring{}))
	if !strings.Contains(want, "flooding one victim") {
		t.Fatalf("alone: got %s", want)
	}
	for nodes := 2; nodes < 4; nodes++ {
		for self, e := range inRing(atRandom(rng, nodes), func(owned flow.ShardSet, r Ring) *Epoch { return epochOf(1, contacts, owned, r) }) {
			if _, got := told(e); got != want {
				t.Errorf("member %d of %d: got %.900s, want %.900s", self, nodes, got, want)
			}
		}
	}
}

// A faulty rule costs the epoch, with an error that names it.
func TestFaultyRule(t *testing.T) {
	withRules(t)
	f := func(target finding.Role, key, want string) {
		t.Helper()
		all.Rules = []finding.Rule{{Name: "faulty", Target: target, Check: func(_ *finding.Window, x graph.Vertex) finding.Hit { return finding.Hit{Key: key, Target: x} }}}
		if _, err := Compute(Window{View: network()}, DefaultConfig(), time.Now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	f("", strings.Repeat("x", 65), "rule faulty: key")
	f(finding.Server, "TCP 23", "rule faulty: the target is no peer")
}
