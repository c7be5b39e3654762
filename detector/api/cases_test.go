package api

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A botnet falls silent: its case tells who is left, and who left when, the last first.
// When it is gone, so are all.
func TestSilentBotnet(t *testing.T) {
	const day = 24 // an hour is a slice
	c := cases.New(day)
	end := func(s flow.Slice) time.Time { return time.Unix(int64(s)*3600, 0).UTC() }
	e := &epoch.Epoch{Window: epoch.Window{End: end}}
	step := func(hosts int) {
		g := cases.Group{}
		g.Kind, g.Gain = "overlay", 1
		for i := range hosts {
			g.Members = append(g.Members, cases.Member{Host: flow.Host{Pseudonym: flow.Pseudonym{byte(i)}}, Generation: 1})
		}
		c.Step(c.At+1, []cases.Group{g}, nil)
	}
	for _, hosts := range []int{9, 9, 7, 4} {
		step(hosts)
	}
	d := details(e, newCustomers(new(score.Lists), cases.New(1)), c.Find(1), 100)
	if len(d.Members) != 4 || !d.Members[0].Until.IsZero() || len(d.Former) != 5 || d.Former[0].Until != end(3) || d.Former[4].Until != end(2) || d.Former[4].Since != end(1) {
		t.Errorf("got members %+v, former ones %+v", d.Members, d.Former)
	}
	c.Step(c.At+day, nil, nil)
	if d = details(e, newCustomers(new(score.Lists), cases.New(1)), c.Find(1), 2); d.Life != cases.Gone || len(d.Members) != 2 || d.Members[0].Until != end(4) || len(d.Former) != 2 {
		t.Errorf("gone: got members %+v, former ones %+v", d.Members, d.Former)
	}
}

// The hosts of a harmless case that fell apart are in its pieces: they count once.
func TestHarmlessHosts(t *testing.T) {
	c := cases.New(288)
	swarm := func(first, hosts int) (g cases.Group) {
		g.Kind, g.Gain, g.Hosts, g.Bulk = "overlay", 100, hosts, .9
		for i := range hosts {
			g.Members = append(g.Members, cases.Member{Host: flow.Host{Pseudonym: flow.Pseudonym{byte(first + i)}}, Generation: 1})
		}
		return g
	}
	c.Step(1, []cases.Group{swarm(0, 90)}, nil)
	c.Step(2, []cases.Group{swarm(0, 30), swarm(30, 30), swarm(60, 30)}, nil)
	if _, folded := bySigns(c.All(), c.At); len(folded.Cases) < 3 || folded.Hosts != 90 {
		t.Errorf("got %+v, want 90 hosts in three cases or more", folded)
	}
	// One that took in a botnet is not among those that are judged unseen.
	last := &c.Known[len(c.Known)-1]
	last.Alarm.Level = "likely a botnet"
	if _, folded := bySigns(c.All(), c.At); slices.Contains(folded.Cases, last.Number) || folded.Hosts != 60 {
		t.Errorf("got %+v, want it without case %d, which raises an alarm", folded, last.Number)
	}
}

// Bots move to another server: the first one stays marked, also in a checkpoint and under new
// keys.
func TestFormerServer(t *testing.T) {
	c := cases.New(24)
	e := &epoch.Epoch{Window: epoch.Window{End: func(s flow.Slice) time.Time { return time.Unix(int64(s)*3600, 0) }}}
	for _, server := range []byte{8, 8, 9, 9} {
		g := cases.Group{Centre: flow.Pseudonym{server}}
		g.Kind, g.Gain = "star", 1
		for _, name := range []byte{1, 2, 3, 4, server} {
			g.Members = append(g.Members, cases.Member{Host: flow.Host{Pseudonym: flow.Pseudonym{name}}, Generation: 1})
		}
		c.Step(c.At+1, []cases.Group{g}, nil)
	}
	c.Rename(map[wire.Name]wire.Name{{Pseudonym: flow.Pseudonym{8}, Generation: 1}: {Pseudonym: flow.Pseudonym{20}, Generation: 2}})
	if err := c.Restore(c.Save()); err != nil {
		t.Fatal(err)
	}
	d := details(e, newCustomers(new(score.Lists), cases.New(1)), c.Find(1), 100)
	if len(d.Former) != 1 || !d.Former[0].WasServer || slices.ContainsFunc(d.Members, func(m CaseMember) bool { return m.WasServer }) {
		t.Errorf("got members %+v, former ones %+v", d.Members, d.Former)
	}
}
