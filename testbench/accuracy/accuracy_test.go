package accuracy

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/roc"
	"github.com/flowhound/flowhound/testbench/botnet"
)

// small is a cell that takes some milliseconds.
func small() Cell {
	return Cell{Background: "isp", Hosts: 5000, Overlay: botnet.Kademlia, Bots: .01, Sampling: 1, Draw: 1, Ranks: true, Quiet: true}
}

func measure(t *testing.T, c Cell) Result {
	t.Helper()
	r, err := Measure(c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// A botnet is found where there is one, the same from the same draw; a clean network
// and a random graph have none.
func TestMeasure(t *testing.T) {
	r := measure(t, small())
	if r.Bots.Found < .95 || r.Bots.Pure < .95 || r.Bots.Place != 1 {
		t.Errorf("%v: got %+v, want 95 %% in the first group", r.Cell, r.Bots)
	}
	if again := measure(t, small()); !reflect.DeepEqual(r, again) {
		t.Errorf("two measurements of one cell differ:\n%+v\n%+v", r, again)
	}
	last := len(FalsePositives) - 1
	if c := r.Curves; c.Detector[0] < .95 || c.Client[0] > .1 || c.Server[0] > .1 || c.Client[last] != 1 || c.Server[last] != 1 {
		t.Errorf("ROC curves: got %+v, want groups before both ranks, and all bots in the end", c)
	}
	c := small()
	c.Overlay, c.Random, c.Ranks = "", true, false
	if r := measure(t, c); r.Bots != (roc.Match{}) || r.OtherGroups > 0 || r.Curves != nil {
		t.Errorf("%v: got %+v, want nothing", c, r)
	}
}

// Web traffic and background scanning are most of the graph, and neither hide a botnet nor make
// a group.
func TestMeasureAtAnEdge(t *testing.T) {
	if testing.Short() {
		t.Skip("plays a day of 256 subscribers, about 3 s")
	}
	c := small()
	c.Quiet, c.Ranks = false, false
	if r := measure(t, c); r.Bots.Found < .95 || r.Bots.Pure < .95 || r.Bots.Place != 1 {
		t.Errorf("%v: got %+v, want 95 %% in the first group", c, r.Bots)
	}
	n, err := draw(c)
	if err != nil {
		t.Fatal(err)
	}
	v, err := n.withResidue(n.seen())
	if err != nil {
		t.Fatal(err)
	}
	web := 0
	for _, p := range v.Of(graph.Vertex(n.subscribers[10])) {
		if p.Layer() == graph.Web {
			web++
		}
	}
	if web < 300 || web > 500 {
		t.Errorf("got %d web servers of a subscriber, want some 400", web)
	}
	c.Overlay, c.Random = "", true
	if r := measure(t, c); r.OtherGroups > 0 {
		t.Errorf("%v: got %d groups, want none", c, r.OtherGroups)
	}
}

// One bot in 20 is a subscriber, with some 400 web servers. These are found with the others.
func TestBusySubscribers(t *testing.T) {
	if testing.Short() {
		t.Skip("plays a day of 256 subscribers, about 3 s")
	}
	for draw := range uint64(8) {
		c := Cell{Background: "nop2p", Hosts: 5000, Overlay: botnet.Chord, Bots: 300, Sampling: 1, Draw: draw + 1}
		if r := measure(t, c); r.Bots.Found < .97 || r.Bots.Pure < .99 {
			t.Errorf("%v, draw %d: got %+v, want 97 %% found and 99 %% pure", c, c.Draw, r.Bots)
		}
	}
}

// Victims and a harmless DHT are no part of the botnet, and known bots are not found.
func TestMeasureOthers(t *testing.T) {
	c := small()
	c.Hosts, c.Bots, c.Swarm, c.Victims, c.Seeds = 20_000, 50, 200, 30, 5
	r := measure(t, c)
	if r.Bots.Found < .9 || r.Bots.Pure < .9 || r.Swarm.Found < .9 || r.Swarm.Pure < .9 || r.Bots.Place == r.Swarm.Place || r.OtherGroups < 1 {
		t.Errorf("got bots %+v, DHT %+v, %d other groups; want a group each", r.Bots, r.Swarm, r.OtherGroups)
	}
	if r.Victims > 1 {
		t.Errorf("got %d of 30 victims in groups", r.Victims)
	}
	c.Seeds = 50
	if r := measure(t, c); r.Listed != 0 || r.Bots != (roc.Match{}) {
		t.Errorf("all bots are known: got %+v, %v of the others in groups", r.Bots, r.Listed)
	}
	c.Seeds = 60
	if _, err := Measure(c); err == nil || !strings.Contains(err.Error(), "50 bots with 60 seeds") {
		t.Errorf("more seeds than bots: got %v", err)
	}
}

// The best group is that with most of the wanted hosts, whatever else it has.
func TestMatch(t *testing.T) {
	groups := []group.Group{{Hosts: []graph.Vertex{0, 1}}, {Hosts: []graph.Vertex{2, 3, 4, 9}}, {Hosts: []graph.Vertex{5}}}
	bots := roc.NewHosts(10, []uint32{1, 2, 3, 4, 5})
	if got, want := roc.BestMatch(groups, bots, []uint32{1, 2, 3, 5}), (roc.Match{Found: .5, Pure: .75, Place: 2}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := roc.BestMatch(groups, bots, []uint32{8}); got != (roc.Match{}) {
		t.Errorf("nobody found: got %+v", got)
	}
}

// One of four POPs sees the links of its subscribers, all of them, and no other;
// sampling leaves its share.
func TestSeen(t *testing.T) {
	c := small()
	all, err := draw(c)
	if err != nil {
		t.Fatal(err)
	}
	c.POPs = 4
	pop, _ := draw(c)
	c.POPs, c.Sampling = 0, 5
	sampled, _ := draw(c)
	want, got := all.seen(), pop.seen()
	for x := range graph.Vertex(want.Len()) {
		for y := range want.Out(x) {
			atPOP := x%4 == 0 && all.subscriber(uint32(x)) || y%4 == 0 && all.subscriber(uint32(y))
			if p, _ := got.Peer(x, y); p.Has(graph.Out) != atPOP {
				t.Fatalf("link %d → %d: seen %v, want %v", x, y, p.Has(graph.Out), atPOP)
			}
		}
	}
	if share := float64(sampled.seen().Links()) / float64(want.Links()); share < .19 || share > .21 {
		t.Errorf("sampled 1:5: %.3f of the links are seen", share)
	}
}

// What was measured before an interruption is not measured again.
func TestResume(t *testing.T) {
	rows := []Row{{Cell: Cell{Hosts: 3000, Bots: 40, Quiet: true}, Overlays: []botnet.Family{botnet.Chord, botnet.Kademlia}, Backgrounds: isp}}
	ctx, cancel := context.WithCancel(context.Background())
	var file bytes.Buffer
	err := Results{}.Measure(ctx, rows, &file, func(done int) {
		if done == 4 {
			cancel()
		}
	})
	if !errors.Is(err, context.Canceled) || strings.Count(file.String(), "\n") != 4 {
		t.Fatalf("interrupted after 4 cells: got %v and\n%s", err, file.String())
	}
	results, err := ReadResults(bytes.NewReader(file.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	last := 0
	if err := results.Measure(context.Background(), rows, &file, func(done int) { last = done }); err != nil {
		t.Fatal(err)
	}
	lines := strings.Count(file.String(), "\n")
	again, err := ReadResults(&file)
	if err != nil || last != 6 || lines != 6 || !reflect.DeepEqual(again, results) {
		t.Errorf("got %d cells, %d results in the file, %v; want 6", last, lines, err)
	}
	if _, err := ReadResults(strings.NewReader(`{"cell":{}}` + "\n{")); err == nil || !strings.Contains(err.Error(), "result 2") {
		t.Errorf("half a line: got %v", err)
	}
}

// A row shows the worst of each figure, and no group is worse than the last.
func TestSummary(t *testing.T) {
	row := Row{Overlays: chord, Backgrounds: isp}
	results := Results{}
	for i, m := range []roc.Match{{Found: .9, Pure: 1, Place: 1}, {Found: .5, Pure: .8, Place: 7}, {Found: .7, Pure: .9, Place: 2}} {
		results[row.Cells()[i]] = Result{Bots: m, OtherGroups: i}
	}
	if s := results.Summary(row); s.Bots != (roc.Match{Found: .5, Pure: .8, Place: 7}) || s.Median != .7 || s.OtherGroups != 2 {
		t.Errorf("got %+v", s)
	}
	results[row.Cells()[1]] = Result{}
	if s := results.Summary(row); s.Bots != (roc.Match{}) {
		t.Errorf("nothing found once: got %+v", s.Bots)
	}
}

// A botnet is found in a real peer-to-peer network as well, if the graph is here.
func TestEdgeList(t *testing.T) {
	dir := os.Getenv("FLOWHOUND_SHARED")
	if dir == "" {
		dir = filepath.Join("..", "..", "..", "shared")
	}
	c := Cell{Edges: filepath.Join(dir, "data/libgrape-lite/dataset/p2p-31.e"), Overlay: botnet.Chord, Bots: .01, Sampling: 1, Draw: 1}
	if _, err := os.Stat(c.Edges); err != nil {
		t.Skipf("the Gnutella graph is not here: %v", err)
	}
	if r := measure(t, c); r.Bots.Found < .95 || r.Bots.Pure < .9 {
		t.Errorf("got %+v, want 95 %% in one group", r.Bots)
	}
}
