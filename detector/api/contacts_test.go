package api

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Each member of a case has its own partners, first and last contact: whom else it talks
// with says nothing, and what it receives dates nothing.
func TestContacts(t *testing.T) {
	host := func(i byte) flow.Host { return flow.Host{Pseudonym: flow.Pseudonym{i}, Shard: flow.Shard(i)} }
	g := graph.New(graph.DefaultConfig())
	call := func(from, to byte, s flow.Slice, port uint16) {
		c := flow.Contact{Local: host(from), Remote: host(to), Slice: s, Port: port, Proto: 17, Out: flow.Counters{Flows: 1, Bytes: 90}, Bits: flow.BitOut}
		g.Apply(1, []flow.Contact{c, c.Flip()})
	}
	call(2, 3, 3, 600)
	call(3, 1, 4, 500)
	call(1, 2, 5, 700)
	call(9, 3, 9, 900) // a stranger
	known := cases.New(24)
	group := cases.Group{}
	group.Kind, group.Gain = "overlay", 1
	for i := range byte(4) { // the last one is in the case, but has left the window
		group.Members = append(group.Members, cases.Member{Host: host(i + 1), Generation: 1})
	}
	known.Step(9, []cases.Group{group}, nil)
	end := func(s flow.Slice) time.Time { return time.Unix(int64(s)*300, 0).UTC() }
	e, x := &epoch.Epoch{Window: epoch.Window{Slice: 9, End: end, View: g.Freeze()}}, known.Find(1)
	d := details(e, newCustomers(new(score.Lists), cases.New(1)), x, 10)
	new(API).tellContacts(t.Context(), e, known, x, d.Members)
	for i, want := range []Contact{{end(5), 700, 17, 500, end(5), 2, nil}, {end(3), 600, 17, 700, end(3), 2, nil}, {end(4), 500, 17, 600, end(4), 2, nil}, {}} {
		if got := d.Members[i].Contact; got != want {
			t.Errorf("member %d: got %+v, want %+v", i+1, got, want)
		}
	}
	// For a day after the keys rotated the graph knows hosts by their former names.
	was, is := wire.Name{Pseudonym: host(2).Pseudonym, Generation: 1}, wire.Name{Pseudonym: flow.Pseudonym{77}, Generation: 2}
	known.Rename(map[wire.Name]wire.Name{was: is})
	renamed := details(e, newCustomers(new(score.Lists), cases.New(1)), known.Find(1), 10)
	new(API).tellContacts(t.Context(), e, known, known.Find(1), renamed.Members)
	want := CaseMember{Pseudonym: is.Pseudonym.Text(2), Since: end(9), Contact: Contact{end(3), 600, 17, 700, end(3), 2, nil}}
	if !slices.Contains(renamed.Members, want) {
		t.Errorf("after the keys rotated: got %+v, want %+v among them", renamed.Members, want)
	}
	known.Rename(nil)
	x = &cases.Case{Group: group}

	// In a star only contacts with its server count.
	x.Kind, x.Period, x.Centre = "star", 300, host(2).Pseudonym
	star := details(e, newCustomers(new(score.Lists), cases.New(1)), x, 10)
	new(API).tellContacts(t.Context(), e, known, x, star.Members)
	if got, want := star.Members[2].Contact, (Contact{OwnPort: 600, Partners: 1}); star.Members[0].Role != "server" || got != want {
		t.Errorf("star: got %+v, want %+v", got, want)
	}

	e.End = func(flow.Slice) time.Time { return time.Now().Add(time.Minute) }
	new(API).tellContacts(t.Context(), e, known, x, d.Members)
	if got := d.Members[0].LastContact; got.After(time.Now()) {
		t.Errorf("a slice that has not ended: the last contact is at %v", got)
	}
}
