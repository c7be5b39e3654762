package epoch

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding/joint"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// What operators found together is a group like others, with the links that the graph has.
// Hosts that left the graph are not in it, and without a customer there is no group.
func TestLeague(t *testing.T) {
	v := network()
	group := func(customers int, hosts ...graph.Vertex) wire.LeagueGroup {
		g := wire.LeagueGroup{Customers: customers, Operators: 3, All: 412, Links: 2904, Expected: 61, Gain: 100}
		for _, x := range hosts {
			h := flow.Host{Pseudonym: flow.Pseudonym{9}} // nobody in the graph
			if int(x) < v.Len() {
				h = v.Host(x)
			}
			g.Hosts = append(g.Hosts, wire.Host{Host: h})
		}
		return g
	}
	found := group(3, 300, 200, 1000, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9)
	found.Words = []wire.Word{{Operator: "isp-b", There: true}, {Operator: "isp-c", There: true, Alone: 1}, {Operator: "isp-d"}}
	w := Window{View: v, Seeds: []graph.Vertex{200}, League: wire.League{AtMS: 1, Groups: []wire.LeagueGroup{found, group(1, 1000, 20, 21)}}}
	e, err := Compute(w, DefaultConfig(), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	if len(e.Groups) != 2 || e.Groups[0].Kind != joint.League && e.Groups[1].Kind != joint.League {
		t.Fatalf("got %d groups, want the botnet and one of the league", len(e.Groups))
	}
	i := 0
	if e.Groups[1].Kind == joint.League {
		i = 1
	}
	g := e.Groups[i]
	links, in := 0, func(x graph.Vertex) bool { return x < 10 || x == 200 || x == 300 }
	for x := range graph.Vertex(v.Len()) {
		for _, p := range v.Of(x) {
			if in(x) && in(p.Vertex()) && p.Vertex() > x {
				links++
			}
		}
	}
	if len(g.Members) != 12 || len(e.Vertices(&g)) != 12 || g.Links != links || len(g.Pairs) != links || g.Seeds != 1 || g.Yours != 2 {
		t.Errorf("got %+v, want 12 hosts with %d links", g, links)
	}
	said := strings.Join(e.Groups[i].Facts.Evidence, "; ")
	want := "3 operators see this group: 412 hosts have 2,904 links to each other, against 61 expected by chance; " +
		"the group links 2 hosts of yours with 10 outside hosts; " +
		"the group is still found without isp-b's data, and without isp-c's data; the group is not found without isp-d's data; " +
		"1 host of yours would not be in the group without isp-c's data; the probability that such a group forms by chance is at most e^-100"
	if said != want {
		t.Errorf("got %s\nwant %s", said, want)
	}
	if says := e.Group(i + 1).Says; !strings.HasPrefix(says, "a group that 3 operators see, 412 hosts, 2 of them yours") {
		t.Errorf("it says %q", says)
	}
}
