package epoch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The server that the hosts from firstBot on beacon to, on TCP 8080.
const firstBot, c2Server = 50, 2000

// desk takes one day of traffic through epochs whose feeds change.
type desk struct {
	t       *testing.T
	graph   *graph.Graph
	known   *cases.Cases
	epoch   *Epoch
	cadence Cadence
	earlier []*Searched
}

func newDesk(t *testing.T, g *graph.Graph) *desk {
	return &desk{t: t, graph: g, known: cases.New(288)}
}

func beaconingDay(clocks ...[][4]float64) *graph.Graph {
	g := graph.New(graph.DefaultConfig())
	aDay(g, slices.Concat(clocks...))
	return g
}

func qakbot(host int, port uint16) wire.Seed {
	return wire.Seed{Host: clockHost(host), Role: wire.C2, Port: port, Feed: "feodo", Family: "qakbot", Since: 1_700_000_000}
}

// step computes the next epoch, and takes the cases through a checkpoint.
func (d *desk) step(entries ...wire.Seed) {
	d.t.Helper()
	w := Window{Slice: max(d.known.At, 6_000_287) + 1, Earlier: d.earlier}
	if d.epoch != nil {
		w.LastDescribed = d.epoch.Described
	}
	w.Freeze(d.graph, func(*graph.View) map[string][]wire.Seed { return map[string][]wire.Seed{"feeds": entries} })
	e, _, err := ComputeAt(d.cadence, w, DefaultConfig(), time.Now)
	if err != nil {
		d.t.Fatal(err)
	}
	d.epoch = e
	d.earlier = []*Searched{e.Searched}
	d.known.Advance(&e.Result)
	if err := d.known.Restore(d.known.Save()); err != nil {
		d.t.Fatal(err)
	}
}

func (d *desk) judge(number uint32, is string) {
	d.t.Helper()
	v := wire.Verdict{Case: number, Is: is}
	if is == cases.Harmless {
		v.Reason = "mistake"
	}
	if err := d.known.Judge(d.known.Judged+1, v); err != nil {
		d.t.Fatal(err)
	}
}

// want checks all cases, and the parts of the first bot's score with their cases. A "!" marks a case
// that alerts, and a part that convicts.
func (d *desk) want(wantCases, wantParts string) {
	d.t.Helper()
	mark := map[bool]string{true: "!"}
	var all, parts []string
	for _, x := range d.known.All() {
		level, _ := d.known.Calls(&x)
		all = append(all, fmt.Sprintf("%d %s %s%s", x.Number, x.Kind, x.State(), mark[level != finding.Harmless]))
	}
	for _, p := range score.Compute(d.epoch, d.known).Of(clockHost(firstBot).Pseudonym).Parts {
		if p.Case > 0 {
			parts = append(parts, fmt.Sprintf("%s %d%s", p.Kind, p.Case, mark[p.Convicts()]))
		}
	}
	gotCases, gotParts := strings.Join(all, ", "), strings.Join(parts, ", ")
	if gotCases != wantCases || gotParts != wantParts {
		d.t.Errorf("got the cases %q and the parts %q, want %q and %q", gotCases, gotParts, wantCases, wantParts)
	}
}

func TestOneCasePerServer(t *testing.T) {
	g, entry := beaconingDay(star(30, firstBot, c2Server, 1200, .03)), qakbot(c2Server, 8080)
	f := func(name string, story func(*desk)) {
		t.Run(name, func(t *testing.T) { story(newDesk(t, g)) })
	}
	f("one verdict covers the connection and the beacon", func(d *desk) {
		d.step(entry)
		d.want("1 c2 open!", "c2 1!, star 1")
		x := d.known.Find(1)
		const title = "30 hosts connecting to C2 server p1.1.2adqaa on TCP 8080, named by feodo for qakbot"
		if got := x.Judge().Says; got != title || x.Period == 0 || x.Entry.Beaconing != 30 || x.Entry.Since != "2023-11-14" {
			d.t.Errorf("got %q with the interval %g and the entry %+v, want %q with both", got, x.Period, x.Entry, title)
		}
		d.judge(1, cases.Botnet)
		d.want("1 c2 botnet", "c2 1!, star 1!")
		d.judge(1, cases.Harmless)
		d.want("1 c2 harmless", "")
	})
	f("a confirmed beacon gets listed, and unlisted", func(d *desk) {
		d.step()
		d.judge(1, cases.Botnet)
		d.want("1 star botnet", "star 1!")
		d.step(entry)
		d.want("1 star botnet, 2 c2 botnet", "c2 2!, star 2!")
		star, server := d.known.Find(1), d.known.Find(2)
		if star.Into != 2 || d.known.Confirmed(star) || d.known.JoinedConfirmed(server) > 0 {
			d.t.Errorf("got the star %+v and %d new hosts, want it merged and none", star.History, d.known.JoinedConfirmed(server))
		}
		d.step()
		d.want("1 star botnet, 2 c2 botnet", "star 1!")
	})
	f("a confirmed beacon is cleared while it is listed", func(d *desk) {
		d.step()
		d.judge(1, cases.Botnet)
		d.step(entry)
		d.judge(2, cases.Harmless)
		d.step()
		d.want("1 star harmless, 2 c2 harmless", "")
	})
	f("a harmless beacon gets listed", func(d *desk) {
		d.step()
		d.judge(1, cases.Harmless)
		d.step(entry)
		d.want("1 star harmless, 2 c2 open!", "c2 2!, star 2")
	})
	f("a wrong entry is judged, then removed", func(d *desk) {
		d.step(entry)
		d.judge(1, cases.Harmless)
		d.step()
		d.want("1 c2 harmless, 2 star harmless", "")
	})
	f("a wrong entry is confirmed, then removed", func(d *desk) {
		d.step(entry)
		d.judge(1, cases.Botnet)
		d.step()
		d.want("1 c2 botnet, 2 star open", "star 2")
		if bots := d.known.Verdicts().Bots; len(bots) > 0 {
			d.t.Errorf("got %d known bots, want none", len(bots))
		}
	})
	f("the feed lists another port", func(d *desk) {
		d.step(qakbot(c2Server, 443))
		d.want("1 star open", "star 1")
	})
	f("a large graph keeps the star of an earlier search", func(d *desk) {
		d.cadence = Cadence{Every: 6}
		d.step(entry)
		d.step()
		d.step()
		d.want("1 c2 gone, 2 star open", "star 2")
	})
}

// An earlier release kept a case for the star beside that of the server.
func TestTwoStoredCasesOfOneServer(t *testing.T) {
	g, entry := beaconingDay(star(30, firstBot, c2Server, 1200, .03)), qakbot(c2Server, 8080)
	f := func(ofStar, ofServer, wantCases, wantParts string) {
		t.Run(ofStar+" and "+ofServer, func(t *testing.T) {
			d := newDesk(t, g)
			d.step(entry)
			r := &d.epoch.Result
			d.known = cases.New(288)
			d.known.Step(r.At, []cases.Group{cases.NewGroup(r, &r.Groups[0]), cases.NewGroup(r, &r.Groups[1])}, []flow.Host{entry.Host})
			for i, is := range []string{ofStar, ofServer} {
				if is != cases.Open {
					d.judge(uint32(i+1), is)
				}
			}
			d.step(entry)
			d.want(wantCases, wantParts)
		})
	}
	f(cases.Open, cases.Open, "1 star gone, 2 c2 open!", "c2 2!, star 2")
	f(cases.Open, cases.Harmless, "1 star gone, 2 c2 harmless", "")
	f(cases.Harmless, cases.Open, "1 star harmless, 2 c2 harmless", "")
	f(cases.Botnet, cases.Open, "1 star botnet, 2 c2 botnet", "c2 2!, star 2!")
	f(cases.Botnet, cases.Harmless, "1 star botnet, 2 c2 harmless", "")
}

func TestCaseEndsWithItsEntry(t *testing.T) {
	g, entry := beaconingDay(star(3, firstBot, c2Server, 1200, .03)), qakbot(c2Server, 8080) // too few for a star
	offline := entry
	offline.Doubt = wire.Offline
	f := func(name string, later ...wire.Seed) {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t, g)
			d.step(entry)
			d.want("1 c2 open!", "c2 1!")
			d.step(later...)
			d.want("1 c2 gone", "")
			x, left := d.known.Of(clockHost(firstBot).Pseudonym)
			_, endsAlert := d.known.Calls(x)
			if left == 0 || !endsAlert || x.History[len(x.History)-1].Reason != cases.EntryGone || x.Judge().Level == finding.Likely {
				t.Errorf("got a host that left at %d, an alert that ends: %t, and %+v", left, endsAlert, x.History)
			}
			d.step(entry)
			d.want("1 c2 open!", "c2 1!")
		})
	}
	f("removed")
	f("set aside", offline)
	f("moved to another port", qakbot(c2Server, 443))

	t.Run("the clients fall silent", func(t *testing.T) {
		d := newDesk(t, g)
		d.step(entry)
		d.graph = beaconingDay()
		d.step(entry)
		d.want("1 c2 open!", "")
	})
}

// Of many listed servers the smallest share a case, unless their clients are a star. That case takes no verdict.
func TestFoldedServers(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	const own = 511 // servers that are not folded
	var clocks [][4]float64
	var entries []wire.Seed
	add := func(clients, first, server int, period float64) {
		clocks = append(clocks, star(clients, first, server, period, .03)...)
		entries = append(entries, qakbot(server, 8080))
	}
	for i := range own {
		add(13, 10_000+13*i, 3000+i, 40_000)
	}
	add(12, firstBot, c2Server, 1200)
	add(2, 10, 2100, 1270)
	add(2, 20, 2101, 1340)
	d := newDesk(t, beaconingDay(clocks))
	d.step(entries...)
	if f, _ := d.epoch.Finding("c2", clockHost(firstBot)); !f.Folded {
		t.Fatalf("got the finding %+v, want a folded one", f)
	}
	others := d.known.ByKey()("c2", finding.Others, flow.Pseudonym{})
	if len(d.known.All()) != own+2 || others.Hosts != 4 {
		t.Errorf("got %d cases and %d folded hosts, want %d and 4", len(d.known.All()), others.Hosts, own+2)
	}
	ofStar, _ := d.known.Of(clockHost(c2Server).Pseudonym)
	for _, p := range score.Compute(d.epoch, d.known).Of(clockHost(firstBot).Pseudonym).Parts {
		if p.Case != ofStar.Number {
			t.Errorf("got %+v, want the case %d", p, ofStar.Number)
		}
	}
	for _, v := range []wire.Verdict{{Is: cases.Botnet}, {Is: cases.Harmless, Reason: "mistake"}, {Is: cases.Later, Days: 1}} {
		v.Case, v.Seen = others.Number, d.known.At
		if err := d.known.Check(v); (err == nil) != (v.Is == cases.Later) {
			t.Errorf("%s on the shared case: got %v, want only later taken", v.Is, err)
		}
	}
	d.step(entries[:own+1]...)
	if got := d.known.Find(others.Number); !got.Delisted || d.known.CountOpen() != own+1 {
		t.Errorf("got %d open cases and %+v, want the folded one closed", d.known.CountOpen(), got.History)
	}
}
