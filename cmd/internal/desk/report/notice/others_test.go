package notice

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestOthers(t *testing.T) {
	now := time.Date(2026, 12, 17, 10, 0, 0, 0, time.UTC)
	sent := func(kind, text string, hoursAgo uint32) *Claim {
		p := score.Part{Kind: kind, Text: text, Case: hoursAgo, Flow: &flow.Evidence{Time: now.Add(-time.Duration(hoursAgo) * time.Hour)}}
		return &Claim{Finding: p, Host: "line", Proof: flow.Proven, Stage: Sent}
	}
	f := func(want string, change func(report *Claim)) {
		t.Helper()
		report := sent("listed", "newest", 3)
		report.Finding.Earlier = []score.Row{{Text: "earlier", Time: now.Add(-4 * time.Hour)}, {Text: "stale", Time: now.Add(-othersLast)}}
		change(report)
		in := &Incident{Last: &Event{Type: Infected}, Kinds: []string{"c2", "listed"}}
		in.Claims = []*Claim{sent("c2", "replaced", 2), sent("c2", "server", 1), report}
		d := draft{Incident: in, customer: "line", typ: StillInfected, claims: []*Claim{sent("scan", "scan", 0)}}
		var got []string
		for _, p := range d.event(now).Others {
			got = append(got, p.Text)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	f("server newest earlier", func(*Claim) {})
	f("server newest", func(report *Claim) { report.Host = "former holder" })
	f("server", func(report *Claim) { report.Proof = flow.Unnamed })
	f("server", func(report *Claim) { report.Stage = Review })
	f("server", func(report *Claim) { report.Withdrawn = ByDismissal })
}
