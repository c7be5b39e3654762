package detector

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/wire"
)

// What operators found together is a case from the next epoch on, also after a restart, until
// their next round does not find it.
func TestLeague(t *testing.T) { synctest.Test(t, testLeague) }

func testLeague(t *testing.T) {
	l, dir := scenario(6), t.TempDir()
	d := bootClosing(t, l, dir, testConfig())
	settled(t, d)
	if code, part := ask(d, "GET", "/api/v1/league", ""); code != 200 {
		t.Errorf("got %d %s", code, part)
	} else if _, err := league.NewOperator(league.Round{}, league.Usual, strings.NewReader(part), func(league.Host) league.Kind { return league.Customer }, [32]byte{}); err != nil {
		t.Error(err)
	}
	c := newFakeCollector(l, "pop-c")
	slice := firstSlice + 6
	next := func(d *Detector) *cases.Case {
		t.Helper()
		c.flush(slice, [][2]uint32{{5, 6}}, slice)
		wait(t, "the next epoch", func() bool { e := d.newest.Load(); return e != nil && e.Slice >= slice })
		slice++
		for i, x := range d.Cases().All() {
			if x.Kind == "league" {
				return &d.Cases().All()[i]
			}
		}
		return nil
	}
	e := d.newest.Load()
	found := wire.League{AtMS: 1, Groups: []wire.LeagueGroup{{Customers: 2, Operators: 3, All: 412, Links: 2904, Expected: 61, Gain: 900}}}
	for _, i := range []uint32{1, 2, 3, 4, 5, 6} {
		x, ok := e.View.Find(host(i))
		if !ok {
			t.Fatalf("host %d is not in the graph", i)
		}
		found.Groups[0].Hosts = append(found.Groups[0].Hosts, wire.Host{Host: e.View.Host(x), Generation: e.View.Generation(x)})
	}
	post := func(found wire.League) {
		t.Helper()
		body, err := json.Marshal(found)
		if err != nil {
			t.Fatal(err)
		}
		if code, said := ask(d, "POST", "/api/v1/league", string(body)); code != 200 {
			t.Fatalf("got %d %s", code, said)
		}
	}
	post(found)
	x := next(d)
	if x == nil || x.Hosts != 6 || !strings.HasPrefix(x.Judge().Says, "a group that 3 operators see, 412 hosts, 2 of them yours") {
		t.Fatalf("got %+v", x)
	}
	stop(t, d)
	d = bootClosing(t, l, dir, testConfig())
	settled(t, d)
	if y := next(d); y == nil || y.Number != x.Number || y.Seen != slice-1 {
		t.Errorf("after a restart: got %+v", y)
	}
	post(wire.League{AtMS: 2})
	if y := next(d); y == nil || y.Seen >= slice-1 {
		t.Errorf("after a round without it: got %+v", y)
	}
}
