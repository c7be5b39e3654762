package epoch

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
)

// With a member of the release before, which tells nothing of hosts and pairs, nobody uses that: all
// show the same, and groups stay in the order of their gain.
func TestNoFacts(t *testing.T) {
	v := graph.FromLinks(20, nil, nil)
	e := &Epoch{Window: Window{View: v}, Hosts: 20, Bulk: []int{0, 0, 0}}
	e.in.View = v
	for i, gain := range []float64{9, 5} {
		g := group.Group{Kind: "overlay", Gain: gain, Seeds: i}
		for x := range graph.Vertex(8) {
			g.Members = append(g.Members, group.Member{Host: v.Host(x + 8*graph.Vertex(i))})
		}
		e.Groups = append(e.Groups, g)
	}
	told := e.tellFacts(nil)
	f := func(told []int, first float64) {
		t.Helper()
		if e.takeFacts([][]int{told}) {
			e.sortGroups()
		}
		if got := e.Groups[0].Gain; got != first || e.Facts[0].Gain != first {
			t.Errorf("%d numbers: the first has a gain of %v, want %v", len(told), got, first)
		}
	}
	f(nil, 9)
	f(told[1:], 9)
	if l := all.Judge(e.Facts[0]).Level; l != finding.Unclear {
		t.Errorf("without facts a group is %s", l)
	}
	f(told, 5) // which has a known bot
}
