package epoch

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/rank"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

func mustComputeAt(c Cadence, w Window) *Epoch {
	e, _, err := ComputeAt(c, w, DefaultConfig(), time.Now)
	if err != nil {
		panic(err)
	}
	return e
}

// largeNode takes an edge through the epochs of a large graph, as a detector does.
type largeNode struct {
	graph *graph.Graph
	kept  earlier
}

func newLargeNode(n *edge, owned flow.ShardSet) *largeNode {
	d := &largeNode{graph: storeOf(owned)}
	n.store(allPrefixes, d.graph)
	return d
}

// step computes the epoch so many slices after the edge's last one, which ends a period.
func (d *largeNode) step(later flow.Slice, r Ring, change func(*Window)) *Epoch {
	w := edgeWindow(d.graph, r)
	w.Slice += later
	searched := d.kept.Searched
	w.Earlier, w.LastDescribed = []*Searched{&searched}, d.kept.Described
	if change != nil {
		change(&w)
	}
	e, due, err := ComputeAt(everySixth, w, DefaultConfig(), time.Now)
	next := e.Searched
	if err == nil && due != nil {
		next, err = due.Run(time.Now)
	}
	if err != nil {
		panic(err)
	}
	d.kept = earlier{*next, e.Described}
	return e
}

// restart takes what the node keeps through the encoding of a checkpoint.
func (d *largeNode) restart(t *testing.T) {
	saved := encodeGob(d.kept)
	d.kept = earlier{}
	if err := gob.NewDecoder(bytes.NewReader(saved)).Decode(&d.kept); err != nil {
		t.Fatal(err)
	}
	if err := d.kept.Described.Check(); err != nil {
		t.Fatal(err)
	}
}

// grow adds a new customer with new peers, and new links of old customers to a new server and an old one.
func (d *largeNode) grow(later flow.Slice) {
	link := func(from, to int) {
		c := flow.Contact{
			Local: clockHost(from), Remote: clockHost(to), Slice: edgeBegin + edgeSlices - 1 + later, Proto: 6, Port: 5000,
			Bits: flow.BitOut | flow.BitIn | flow.BitAnswered | flow.BitCustomer, Out: flow.Counters{Flows: 1, Bytes: 400},
		}
		d.graph.Apply(1, []flow.Contact{c, c.Flip()})
	}
	for i := range 40 {
		link(newCustomer+int(later), 40_000+100*int(later)+i)
		link(i, 39_000+int(later))
		link(300+i, outsidePeers+5+int(later))
	}
}

const newCustomer = 900

// checkRanks compares the ranks of an epoch with the definition.
func checkRanks(t *testing.T, e *Epoch, tolerance float64) {
	t.Helper()
	p := rank.DefaultParams()
	p.Weights = []rank.Weight{{}, {Seeds: e.Seeds, Lambda: 1}}
	want := rank.Reference(e.View, p)
	for i, got := range []rank.Result{e.RanksOnly().Ranks, e.Seeded()} {
		if d := rank.Distance(got, want[i]); !(d <= tolerance) {
			t.Errorf("slice %d, weight %d: the ranks are off by %v, want at most %v", e.Slice, i, d, tolerance)
		}
	}
}

// The ranks that follow from the customers' are those of the definition. Until the next search they stay, and
// new hosts get theirs from their links.
func TestKeptRanks(t *testing.T) {
	d := newLargeNode(newEdge(1), flow.AllShards())
	first := d.step(0, Ring{}, nil)
	if first.Described.Ranks == nil {
		t.Fatal("all hosts were ranked, want only the customers")
	}
	checkRanks(t, first, 5*fiveDigits)

	d.grow(1)
	e := d.step(1, Ring{}, nil)
	if e.Described != first.Described {
		t.Fatalf("got the ranks of slice %d, want those of %d", e.Described.At, first.Slice)
	}
	checkRanks(t, e, .05)
	want := rank.Reference(e.View, rank.DefaultParams())[0]
	for _, h := range []int{newCustomer + 1, 39_001} {
		x, _ := e.View.Find(clockHost(h))
		got, _ := e.Multiples(x)
		want := want.Client[x] * float64(e.Hosts)
		if math.Abs(got-want) > .3*want {
			t.Errorf("new host %d: got the client rank %v, want about %v", h, got, want)
		}
	}
	streamed := e.RanksOnly()
	for x := range e.View.OwnedVertices() {
		if got, want := fmt.Sprint(streamed.Multiples(x)), fmt.Sprint(e.Multiples(x)); got != want {
			t.Fatalf("vertex %d: got %s in a stream, want %s", x, got, want)
		}
		if client, server := e.Shares(x); min(client, server) <= 0 || max(client, server) > 1 {
			t.Fatalf("vertex %d: got the shares %v and %v", x, client, server)
		}
	}
	checkRanks(t, d.step(2, Ring{}, nil), 5*fiveDigits) // a search came before it
}

// A graph that is mostly transit traffic would keep the ranks of all hosts. It ranks them in each epoch.
func TestTransitKeepsNoRanks(t *testing.T) {
	d := &largeNode{graph: storeOf(flow.AllShards())}
	newEdge(1).store(func(host int, _ *edgeContact, _ int) bool { return host < 10 }, d.graph)
	d.step(0, Ring{}, nil)
	d.grow(1)
	e := d.step(1, Ring{}, nil)
	if e.Described.Ranks != nil {
		t.Error("the ranks are kept")
	}
	checkRanks(t, e, 5*fiveDigits)
}

// Rings of three and six have the bits of one node, in each kind of epoch of a large graph. That holds if their
// nodes restart after each epoch, and one of them loses its checkpoints.
func TestDescribedInRing(t *testing.T) {
	const epochs = 4 // one searches, one is followed by a search, one describes it, one repeats that
	n := newEdge(1)
	alone := newLargeNode(n, flow.AllShards())
	var want []*Epoch
	for later := range flow.Slice(epochs) {
		alone.grow(later)
		want = append(want, alone.step(later, Ring{}, nil))
	}
	if got := column(want, func(e *Epoch) flow.Slice { return e.Slice - e.Described.At }); !slices.Equal(got, []flow.Slice{0, 1, 0, 1}) {
		t.Fatalf("got descriptions of the ages %v", got)
	}
	for _, size := range peer.Size([]int{1, 3, 6}, []int{3}) {
		owners := atRandom(n.rng, size)
		nodes := make([]*largeNode, size)
		for later := range flow.Slice(epochs) {
			sameAsAlone(t, inRing(owners, func(owned flow.ShardSet, r Ring) *Epoch {
				if later == 0 {
					nodes[r.Self] = newLargeNode(n, owned)
				}
				nodes[r.Self].grow(later)
				return nodes[r.Self].step(later, r, nil)
			}), want[later])
			for _, d := range nodes {
				d.restart(t)
			}
			if size > 1 {
				nodes[int(later)%size].kept = earlier{}
			}
		}
	}
}

// groupWith returns the first group of a search that has a host and for which ok holds.
func groupWith(t *testing.T, e *Epoch, h int, ok func(*result.Group) bool) *result.Group {
	t.Helper()
	isHost := func(m result.Member) bool { return m.Host == clockHost(h) }
	for i := range e.Groups {
		if g := &e.Groups[i]; !g.IsRule() && ok(g) && slices.ContainsFunc(g.Members, isHost) {
			return g
		}
	}
	t.Fatalf("host %d is in no such group", h)
	return nil
}

// An exemption does not wait for the next search: the host's scan stops counting against its group.
func TestExemptionOutdatesDescription(t *testing.T) {
	const bot = 20
	n := newEdge(1)
	for target := range 300 {
		probe := n.call(bot, 21_000+target, n.anyTime(), 6, 23)
		probe.Bits, probe.Flags, probe.In = flow.BitOut, flow.TCPSyn, flow.Counters{}
	}
	isStar := func(g *result.Group) bool { return g.Centre == clockHost(starServer).Pseudonym }
	d := newLargeNode(n, flow.AllShards())
	if got := groupWith(t, d.step(0, Ring{}, nil), bot, isStar).Scanners; got != 1 {
		t.Fatalf("got %d scanners, want 1", got)
	}
	e := d.step(1, Ring{}, func(w *Window) {
		w.Rules = map[string]wire.Rules{"pop": {Exempt: map[string][]wire.Host{"scan": {{Host: clockHost(bot)}}}}}
	})
	if got := groupWith(t, e, bot, isStar).Scanners; got != 0 {
		t.Errorf("got %d scanners after the exemption, want none", got)
	}
}

// A verdict does not wait either: a group that was probably harmless gets its evidence flows.
func TestVerdictOutdatesDescription(t *testing.T) {
	n := newEdge(1)
	for i := range 40 * 15 { // file sharing
		n.call(340+i%40, 5000+n.rng.IntN(60), n.anyTime(), 6, 6881).Out.Bytes = 5e7
	}
	d := newLargeNode(n, flow.AllShards())
	first := d.step(0, Ring{}, nil)
	hasEvidence := func(g *result.Group) bool {
		return slices.ContainsFunc(g.Members, func(m result.Member) bool { return m.LastSent > 0 })
	}
	i := slices.IndexFunc(first.Groups, func(g result.Group) bool { return !g.IsRule() && !hasEvidence(&g) })
	if i < 0 {
		t.Fatal("no group is harmless")
	}
	e := d.step(1, Ring{}, func(w *Window) {
		w.Verdicts = finding.Verdicts{Bots: []flow.Host{first.Groups[i].Members[0].Host}}
	})
	if !hasEvidence(&e.Groups[i]) {
		t.Errorf("the %s has no evidence after the verdict", e.Groups[i].Kind)
	}
}

// The ranks from known bots are there as soon as a host is listed, and no longer than that.
func TestKeptRanksFollowListing(t *testing.T) {
	unlisted := func(w *Window) { w.Seeds, w.Ring.Seeds = nil, nil }
	d := newLargeNode(newEdge(1), flow.AllShards())
	d.step(2, Ring{}, unlisted)
	checkRanks(t, d.step(3, Ring{}, nil), 5*fiveDigits)
	if _, _, ok := d.step(4, Ring{}, unlisted).SeededMultiples(0); ok {
		t.Error("got ranks from known bots without any")
	}
}

// A search runs while the next slice is read, so the ports that it finds depend on timing. No epoch shows them.
func TestPortsOfSearchAreReadAgain(t *testing.T) {
	n := newEdge(1)
	for i := range 30 * 10 {
		from, step := 340+i%30, 1+n.rng.IntN(29)
		n.call(from, 340+(i+step)%30, n.anyTime(), 17, 4672)
	}
	d := newLargeNode(n, flow.AllShards())
	d.step(2, Ring{}, nil)
	searched := d.kept.Searched
	d.kept.Described = nil
	_, want := told(d.step(3, Ring{}, nil))

	i := slices.IndexFunc(searched.Groups, func(g group.Group) bool { return g.Kind == group.Overlay })
	if i < 0 {
		t.Fatal("no overlay")
	}
	searched.Groups = slices.Clone(searched.Groups)
	pairs := slices.Clone(searched.Groups[i].Pairs)
	pairs[0].Port++
	searched.Groups[i].Pairs = pairs
	d.kept = earlier{Searched: searched}
	for _, later := range []flow.Slice{3, 4} {
		if _, got := told(d.step(later, Ring{}, nil)); got != want {
			t.Errorf("%d slices later: the result depends on a port of the search", later)
		}
	}
}
