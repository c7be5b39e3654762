package score

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// wantEnded checks the endings, each as "host kind reason".
func (w line) wantEnded(l *Lists, want string) {
	w.t.Helper()
	var got []string
	for _, e := range l.Ended {
		got = append(got, fmt.Sprint(e.Customer.Pseudonym[3], " ", e.Kind, " ", e.By))
	}
	if text := strings.Join(got, ", "); text != want {
		w.t.Errorf("got the endings %q, want %q", text, want)
	}
}

// calls returns a connection to port 23 of a listed server.
func calls(kind string, server, weight int) []finding.Finding {
	f := finding.Finding{Kind: kind, Weight: weight, Target: host(server).Pseudonym, Listing: &finding.Listing{Server: nameOf(server)}}
	return one(sent(f, 3500))
}

func TestEndingsOfAListedServer(t *testing.T) {
	const server, other = 8, 9
	f := func(what string, entries []wire.Seed, findings []finding.Finding, want string) {
		t.Run(what, func(t *testing.T) {
			w := newLine(t)
			w.wantEnded(w.epoch(calls("c2", server, 90), nil), "")
			w.Result = result.Result{EndOf: w.EndOf, Entries: map[flow.Pseudonym][]wire.Seed{host(server).Pseudonym: entries}}
			if findings != nil {
				w.find(address, address, findings...)
			}
			w.wantEnded(w.attribute(), want)
		})
	}
	listed := []wire.Seed{{Role: wire.C2, Port: 23}}
	f("entry removed", nil, nil, "1 c2 feed")
	f("entry doubted", []wire.Seed{{Role: wire.C2, Doubt: wire.Outdated}}, nil, "1 c2 feed")
	f("port corrected", []wire.Seed{{Role: wire.C2, Port: 443}}, nil, "1 c2 feed")
	f("server is popular", listed, calls("popular-server", server, 25), "1 c2 feed")
	f("hint of another", listed, calls("popular-server", other, 25), "1 c2 expired")
	f("calls after the entry's end", listed, calls("c2", server, 25), "1 c2 expired")
	f("graph was restored", listed, nil, "1 c2 expired")
	f("the bot has gone on to the next server", nil, calls("c2", other, 90), "")
}

// A customer has called a true server, and then one whose entry is withdrawn.
func TestEndingsAroundACleanup(t *testing.T) {
	f := func(cleaned uint32, want string) {
		t.Helper()
		w := newLine(t)
		w.epoch(calls("c2", 9, 90), nil)
		w.clean(address, cleaned)
		earlier := sent(calls("c2", 8, 90)[0], 3000)
		w.wantEnded(w.epoch(one(earlier), nil), want)
	}
	f(3200, "1 c2 feed")
	f(3600, "1 c2 cleanup") // the notice was right about the first server
}

func TestEndingOfAnUndatedReport(t *testing.T) {
	w := newLine(t)
	w.report(address, "cert", 3500)
	w.Reports[0].Precision = wire.Undated
	w.attribute()
	w.clean(address, 3200)
	w.wantEnded(w.attribute(), "1 listed cleanup")
}

// An entry that is removed after the traffic has left the window takes nothing back.
func TestEndingLastsOneWindow(t *testing.T) {
	w := newLine(t)
	w.epoch(calls("c2", 8, 90), nil)
	last := w.known.At
	for _, step := range []struct {
		oldest flow.Slice
		want   string
	}{{last, "1 c2 expired"}, {last + 1, ""}} {
		w.Result = result.Result{EndOf: w.EndOf, OldestSlice: step.oldest}
		w.wantEnded(w.attribute(), step.want)
	}
}

func TestEndingsOfAGroup(t *testing.T) {
	f := func(what string, change func(*cases.Case, *cases.PastFinding), want string) {
		t.Run(what, func(t *testing.T) {
			w := newLine(t)
			w.Result = result.Result{EndOf: w.EndOf}
			g := w.group(overlay(func(*finding.Facts) {}), 1, 30)
			g.Members[0].Flow, g.Members[0].LastSent = flowAt(3500), 11
			g.Members[0].Peering = result.OnePartner
			w.attribute()
			past := cases.PastFinding{Customer: nameOf(1), Kind: hashOfKind(g.Kind), Case: 1, Time: 3400, Searched: w.At - 1}
			change(w.known.Find(1), &past)
			w.known.Findings = []cases.PastFinding{past}
			w.wantEnded(Compute(&w.Result, w.known), want)
		})
	}
	loses := func(x *cases.Case, _ *cases.PastFinding) {
		x.ListingLost, x.ListedHosts = x.Seen, []flow.Host{host(2)}
	}
	f("only a hint", func(*cases.Case, *cases.PastFinding) {}, "1 overlay evidence")
	f("verdict undone", func(_ *cases.Case, p *cases.PastFinding) { p.Confirmed = true }, "1 overlay verdict")
	f("entries withdrawn", loses, "1 overlay feed")
	f("some entries withdrawn after the bot has stopped", func(x *cases.Case, p *cases.PastFinding) {
		loses(x, p)
		p.Time = 3500
	}, "1 overlay evidence")
	f("entries ended", func(x *cases.Case, p *cases.PastFinding) {
		loses(x, p)
		x.ListingEnded = true
	}, "1 overlay expired")
}

// The cases store both lists as rows, whose layouts must not change.
func TestStoredRows(t *testing.T) {
	if step, past := binary.Size(result.Step{}), binary.Size(cases.PastFinding{}); step != 35 || past != 56 {
		t.Errorf("got rows of %d and %d bytes, want 35 and 56", step, past)
	}
	w := newLine(t)
	w.epoch(nil, logged(3500))
	w.restart()
	l := w.epoch(nil, logged(3900), answer(3900, nextHolder, flow.Proven))
	w.wantRows(l, subscriber)
	w.restart()
	w.wantEnded(w.epoch(nil, nil), "2 scan expired")
}
