package shared_test

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// timeline takes a small ISP from slice to slice, through the window, the epoch and the cases.
type timeline struct {
	*smallISP
	graph      *graph.Graph
	cases      *cases.Cases
	window     flow.Slice // in slices of 5 minutes
	now        flow.Slice
	generation flow.Generation
}

func newTimeline(window flow.Slice) *timeline {
	return &timeline{
		smallISP: newSmallISP(1, false), graph: graph.New(graph.DefaultConfig()), cases: cases.New(288),
		window: window, now: 1000, generation: 1,
	}
}

func endOf(s flow.Slice) time.Time { return time.Unix(300*int64(s+1), 0) }

// step ends a slice with the contacts that were added, and returns its lists.
func (l *timeline) step(t *testing.T) *score.Lists {
	t.Helper()
	l.now++
	var halves []flow.Contact
	for _, c := range l.contacts {
		c.Slice = l.now
		c.Bits |= flow.BitCustomer
		if l.generation > 1 {
			c.Local = rekeyed(c.Local)
			c.Remote = rekeyed(c.Remote)
		}
		halves = append(halves, c, c.Flip())
	}
	l.contacts = nil
	l.graph.Apply(l.generation, halves)
	l.graph.Expire(l.now - l.window + 1)
	w := epoch.Window{Slice: l.now, End: endOf, Verdicts: l.cases.Verdicts()}
	w.Freeze(l.graph, func(*graph.View) map[string][]wire.Seed { return nil })
	e, err := epoch.Compute(w, epoch.DefaultConfig(), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	r := e.Result
	r.At = l.now
	l.cases.Advance(&r)
	return score.Compute(e, l.cases)
}

// rotate changes the key, and tells the cases the new names of their hosts.
func (l *timeline) rotate() {
	l.generation++
	names := map[wire.Name]wire.Name{}
	for _, x := range l.cases.All() {
		for _, m := range x.Members {
			names[wire.Name{Pseudonym: m.Host.Pseudonym, Generation: 1}] = wire.Name{Pseudonym: rekeyed(m.Host).Pseudonym, Generation: 2}
		}
	}
	l.cases.Rename(names)
}

// checkActive checks that the users of a program are infected, with evidence of the newest slice, and in
// the only case. A customer whose evidence grows old is reported as quiet.
func (l *timeline) checkActive(t *testing.T, lists *score.Lists, p program) {
	t.Helper()
	for user := p.first; user < p.first+p.users; user++ {
		entry := lists.Of(host(user).Pseudonym)
		if last := score.Last(entry.Parts); entry.List() != score.Infected || !last.Equal(endOf(l.now)) {
			t.Fatalf("slice %d, bot %d: got list %q with evidence of %v, want infected at %v", l.now, user, entry.List(), last, endOf(l.now))
		}
	}
	all := l.cases.All()
	if len(all) != 1 || all[0].LastActive() != l.now {
		t.Fatalf("slice %d: got %d cases, the first active in slice %d, want one that is active", l.now, len(all), all[0].LastActive())
	}
}

// talkingMesh leaves out host 0, whose pseudonym stands for none in a case.
var talkingMesh = program{first: 1, users: 60, peers: 6, port: 44551}

// A confirmed botnet that keeps talking stays infected and active while it is in the window under two keys.
func TestBotnetAcrossRotation(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	const window = 4
	l := newTimeline(window)
	for slice := range 2*window + 1 {
		if slice == window-1 {
			if err := l.cases.Judge(1, wire.Verdict{Case: 1, Is: cases.Botnet}); err != nil {
				t.Fatal(err)
			}
			l.rotate()
		}
		l.browse()
		l.mesh(talkingMesh)
		l.checkActive(t, l.step(t), talkingMesh)
	}
}

// A botnet that keeps talking stays infected in a window of ten minutes.
func TestWindowOfTenMinutes(t *testing.T) {
	l := newTimeline(2)
	for range 5 {
		l.browse()
		l.mesh(talkingMesh)
		l.checkActive(t, l.step(t), talkingMesh)
	}
}
