package epoch

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

var thinSeeds = flag.Int("seeds", 0, "the number of networks in TestThinEpochs")

// follower takes one node through the epochs of a large graph.
type follower struct {
	graph  *graph.Graph
	isFull bool // it freezes and judges all customers, from nothing
	last   *Epoch
	kept   earlier
}

// step takes the contacts of a slice, and returns its epoch.
func (d *follower) step(n *mixedNetwork, s flow.Slice, r Ring, change func(*Window)) *Epoch {
	for _, c := range n.contacts[s] {
		d.graph.Apply(1, []flow.Contact{c, c.Flip()})
	}
	d.graph.Expire(s + 1 - mixedKept)
	searched := d.kept.Searched
	w := Window{Slice: s, End: edgeEnd, Ring: r, Earlier: []*Searched{&searched}, LastDescribed: d.kept.Described}
	n.decide(&w)
	if change != nil {
		change(&w)
	}
	d.freeze(&w)
	isThin := w.repeated != nil
	for x := range w.View.OwnedVertices() {
		if isThin && w.Activity.Has(x) && !w.Activity.IsFlagged(x) {
			n.spared.Add(1)
		}
	}
	e, due, err := ComputeAt(everySixth, w, DefaultConfig(), time.Now)
	if err != nil {
		panic(err)
	}
	d.last, d.kept = e, earlier{*e.Searched, e.Described}
	if due != nil {
		next, err := due.Run(time.Now)
		if err != nil {
			panic(err)
		}
		d.kept.Searched = *next
	}
	return e
}

func (d *follower) freeze(w *Window) {
	if d.isFull {
		w.View, w.Chains, w.Activity = d.graph.FreezeActivity(func(v *graph.View) []graph.Vertex {
			w.Seeds = FindSeeds(v, w.Ring.Seeds)
			return w.choose(v).Watched
		})
		return
	}
	if d.last != nil {
		w.Follow(d.last, everySixth)
	}
	w.Freeze(d.graph, nil)
}

// followers are the nodes of a ring.
type followers struct {
	owners []byte
	nodes  []follower
}

func newFollowers(nodes int) *followers { return &followers{inTurn(nodes), make([]follower, nodes)} }

func (f *followers) step(n *mixedNetwork, s flow.Slice, change func(*Window)) []*Epoch {
	return inRing(f.owners, func(owned flow.ShardSet, r Ring) *Epoch {
		d := &f.nodes[r.Self]
		if d.graph == nil {
			d.graph = storeOf(owned)
		}
		return d.step(n, s, r, change)
	})
}

// difference names the first part in which the results of two epochs differ. Cases, lists and tickets read nothing else.
func difference(got, want *Epoch) string {
	a, b := reflect.ValueOf(got.Result), reflect.ValueOf(want.Result)
	for i := range a.NumField() {
		field := a.Type().Field(i)
		isData := field.IsExported() && field.Type.Kind() != reflect.Func
		if isData && !reflect.DeepEqual(a.Field(i).Interface(), b.Field(i).Interface()) {
			return fmt.Sprintf("%s: got %.1500s, want %.1500s", field.Name, fmt.Sprint(a.Field(i)), fmt.Sprint(b.Field(i)))
		}
	}
	return ""
}

// Thin epochs have the results of full ones: with expiry, late contacts, feeds and verdicts, in a ring, and after a restart.
func TestThinEpochs(t *testing.T) {
	seeds := max(*thinSeeds, peer.Size(48, 12))
	found, spared := map[string]bool{}, int64(0)
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(uint64(seed), 76))
		n := newMixedNetwork(rng)
		full, thin := follower{graph: storeOf(flow.AllShards()), isFull: true}, newFollowers([]int{1, 1, 1, 3}[seed%4])
		for s := edgeBegin; s < edgeBegin+mixedSlices; s++ {
			if restarts := rng.IntN(12) == 0; restarts {
				thin.nodes[0].last = nil
			}
			want := full.step(n, s, Ring{}, nil)
			for node, got := range thin.step(n, s, nil) {
				if d := difference(got, want); d != "" {
					t.Fatalf("seed %d, slice %d, node %d of %d: %s", seed, s-edgeBegin, node, len(thin.nodes), d)
				}
			}
			noteKinds(found, want)
		}
		spared += n.spared.Load()
	}
	for _, r := range all.Rules {
		if !found[r.Name] && !testing.Short() {
			t.Errorf("no network has a finding of the kind %s", r.Name)
		}
	}
	if !found[suspectedServer] {
		t.Error("no suspected server had a client")
	}
	if !found[otherServer] || spared < int64(seeds*mixedCustomers) {
		t.Errorf("a botnet had another server: %v; customers were spared %d times", found[otherServer], spared)
	}
}

const otherServer, suspectedServer = "another server of a botnet", "a suspected server"

func noteKinds(found map[string]bool, e *Epoch) {
	for _, s := range e.Subjects {
		for _, f := range s.Findings {
			found[f.Kind] = true
		}
	}
	for _, s := range e.Suspected {
		found[suspectedServer] = found[suspectedServer] || len(s.Uses) > 0
	}
	for _, b := range e.Botnets {
		found[otherServer] = found[otherServer] || len(b.Others) > 0
	}
}

// A node that has missed a feed cannot tell whose links it needs, and freezes all.
func TestThinEpochsWithMissedFeed(t *testing.T) {
	n := &mixedNetwork{rng: rand.New(rand.NewPCG(1, 76)), contacts: map[flow.Slice][]flow.Contact{}}
	for customer := range 6 {
		n.call(customer, mixedC2, edgeBegin, tcp, 7000)
	}
	onFirstNode := func(w *Window) {
		if w.Ring.Self == 0 {
			w.Ring.Seeds = map[string][]wire.Seed{"feed": {{Host: clockHost(mixedC2), Role: wire.C2}}}
		}
	}
	ring := newFollowers(2)
	for s := edgeBegin; s < edgeBegin+3; s++ {
		if e := ring.step(n, s, onFirstNode)[0]; len(e.Subjects) != 6 {
			t.Errorf("slice %d: %d customers have a finding, want 6", s-edgeBegin, len(e.Subjects))
		}
	}
}

// One rule that names no needs has all customers frozen.
func TestRuleWithoutNeeds(t *testing.T) {
	before := all.Rules
	t.Cleanup(func() { all.Rules = before })
	all.Rules = slices.Clone(before)
	all.Rules[0].Needs = nil
	n, node := newMixedNetwork(rand.New(rand.NewPCG(1, 76))), newFollowers(1)
	for s := edgeBegin; s < edgeBegin+3; s++ {
		node.step(n, s, nil)
	}
	if spared := n.spared.Load(); spared > 0 {
		t.Errorf("%d customers were spared, want none", spared)
	}
}

// A window of files gets its families after its freeze, when the screen has not flagged the customers with a trait.
func TestFamilyAfterFreeze(t *testing.T) {
	n := &mixedNetwork{rng: rand.New(rand.NewPCG(1, 76)), contacts: map[flow.Slice][]flow.Contact{}, named: edgeBegin}
	n.addEveryday()
	for _, customer := range []int{0, 1, 2, 30} {
		n.call(customer, n.stranger(), edgeBegin, tcp, 31_337)
	}
	g := storeOf(flow.AllShards())
	for s := edgeBegin; s < edgeBegin+mixedSlices+2; s++ {
		for _, c := range n.contacts[s] {
			g.Apply(1, []flow.Contact{c, c.Flip()})
		}
	}
	w := Window{Slice: edgeBegin + mixedSlices, End: edgeEnd}
	w.Freeze(g, nil)
	n.decide(&w)
	if _, isFound := mustCompute(w, DefaultConfig()).Finding("family", clockHost(30)); !isFound {
		t.Error("the customer with the family's port has no finding")
	}
}
