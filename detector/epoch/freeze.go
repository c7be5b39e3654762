package epoch

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/likeness"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Only a search reads the links of all customers. An epoch that no search follows is thin: it has the links of those
// that a rule may accuse, and of those that a feed, a report or a verdict concerns. Its result is the same.

// Freeze sets View, Chains, Activity and Seeds from a graph as it is now. known returns the known bots
// by source; it gets the new view, and must not use the graph.
func (w *Window) Freeze(g *graph.Graph, known func(*graph.View) map[string][]wire.Seed) {
	screen := finding.ScreenOf(all.Rules, w.Families)
	w.View, w.Chains, w.Activity = g.FreezeScreened(screen, w.repeated != nil, func(v *graph.View) graph.Choice {
		if known != nil {
			w.Ring.Seeds = known(v)
		}
		w.Seeds = FindSeeds(v, w.Ring.Seeds)
		return w.choose(v)
	})
}

// Follow lets [Window.Freeze] make a thin window, if one of the Earlier searches is of its period. last is the epoch
// before it, of the same nodes.
func (w *Window) Follow(last *Epoch, c Cadence) {
	if last.seedsDiffered { // this node may not know whose links the others need
		return
	}
	for _, s := range w.Earlier {
		if c.isOfPeriod(s.At, w.Slice) {
			w.repeated = s
		}
	}
}

// choose returns the hosts of a view that feeds, reports and verdicts concern.
func (w *Window) choose(v *graph.View) (c graph.Choice) {
	c.Watched = slices.Concat(w.Seeds, likeness.Servers(v, w.Families), located(v, w.Verdicts.Watched))
	for _, f := range w.Families {
		bots := column(f.Bots, func(b finding.KnownBot) flow.Host { return b.Host })
		c.Flagged = append(c.Flagged, located(v, bots)...)
	}
	proposed := column(w.Verdicts.Proposed, func(s finding.Socket) flow.Host { return s.Host })
	others, areAll := succession.Candidates(v, w.Verdicts.Botnets)
	c.Servers = append(located(v, proposed), others...)
	c.FlagsAll = !areAll
	c.Dated = w.Verdicts.Treated
	c.Walled = w.Verdicts.Walled
	return c
}

// located returns the vertices of those hosts that a view has.
func located(v *graph.View, hosts []flow.Host) (vertices []graph.Vertex) {
	for _, h := range hosts {
		if x, isInView := v.Find(h); isInView {
			vertices = append(vertices, x)
		}
	}
	return vertices
}
