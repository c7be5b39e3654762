package console

import (
	"html"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/internal/problem"
)

var tags = regexp.MustCompile(`<[^>]*>`)

// mainOf returns the main element of a page as the server writes it.
func mainOf(t *testing.T, url string) string {
	t.Helper()
	answer, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	page, _ := io.ReadAll(answer.Body)
	_, content, _ := strings.Cut(string(page), "<main")
	content, _, _ = strings.Cut(content, "</main>")
	return "<main" + content
}

// inOrder checks that a text has some parts in their order.
func inOrder(t *testing.T, text string, want ...string) {
	t.Helper()
	rest, found := text, false
	for _, w := range want {
		if _, rest, found = strings.Cut(rest, w); !found {
			t.Errorf("want %q of %q in\n%s", w, want, text)
			return
		}
	}
}

// The first page says without any script how many are infected, and what is most urgent.
func TestOverview(t *testing.T) {
	list := someCases(3)
	now := list.Epoch.End
	scan, flood := api.Tally{Infected: 1200, Active: 900, New: 30}, api.Tally{Infected: 2, Active: 1}
	o := api.Overview{Epoch: list.Epoch, CustomersKnown: true, Tally: scan, Quiet: 7,
		Trend: []api.TrendPoint{{Time: now.Add(-30 * time.Hour), Infected: 5}, {Time: now.Add(-24 * time.Hour), Infected: 1177}, {Time: now, Infected: 1200}},
		Behaviours: []api.Behaviour{
			{Kind: "scan", Title: "Port scan", Tally: scan, Cases: []api.BehaviourCase{{Number: 1, Key: "TCP 23", State: cases.Open, Tally: scan}}},
			{Kind: "flood", Title: "DDoS flood", Tally: flood, Cases: []api.BehaviourCase{{Number: 2, State: cases.Open, Tally: flood}}},
		}}
	checklist := problem.List{NotifiedCases: []uint32{2}, Problems: []problem.Problem{
		{Title: "Check case 1", Text: "Look.", Page: "case?number=1"}, {Title: "Reload", Text: "It has changed.", Command: "kill -HUP 7"},
	}}
	answers := map[string]any{"status": well, "problems": &checklist}
	f := func(want ...string) {
		t.Helper()
		answers["overview"] = o
		inOrder(t, html.UnescapeString(tags.ReplaceAllString(mainOf(t, serve(t, answers)), "")), want...)
	}
	f("1,200 infected customers", "30 new in the last 24 h", "net change in 24 h: +23",
		"On the infected list", "900 active", "300 idle", "Not on the infected list", "7 quiet",
		"What to do first\n\nCheck case 1", "Open case 1", "It has changed. kill -HUP 7", "Port scan", "Case 1, TCP 23", "Case 2, notices sent")
	o.Behaviours[0].Cases = append(o.Behaviours[0].Cases, api.BehaviourCase{Number: 3, Key: "TCP 22", State: cases.Open, Tally: flood})
	f("Case 1, TCP 23 (1,200 customers)", "Case 3, TCP 22 (2 customers)")
	o.Behaviours[0].Cases = o.Behaviours[0].Cases[:1]
	o.Behaviours, checklist = o.Behaviours[:1], problem.List{}
	o.Behaviours[0].Cases[0].State, o.Behaviours[0].Cases[0].Family = cases.Botnet, "mirai"
	f("TCP 23, botnet: mirai")
	o.CustomersKnown = false
	f("1,200 infected hosts")
	o.CustomersKnown, o.Tally, o.Behaviours = true, api.Tally{}, nil
	f("0 infected customers", "net change in 24 h: −1,177", "Nothing to do")
	answers["exporters"] = []router{{Name: "edge", Problem: "silent for 7 min"}}
	f("0 infected customers", "Flow data is missing")
	inOrder(t, mainOf(t, serve(t, map[string]any{"problems": "damaged"})), "Nothing to show", "no such resource", "The checklist cannot be read")
}
