package console

import (
	"encoding/json"
	"html"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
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

// morning is what the API answers at a busy desk.
type morning struct {
	t         *testing.T
	overview  api.Overview
	checklist problem.List
	tickets   api.Tickets
	feeds     api.Feeds
	answers   map[string]any
}

func newMorning(t *testing.T) *morning {
	type object = map[string]any
	now := time.Now()
	server, former := "p1.1."+strings.Repeat("a", 26), "p1.1."+strings.Repeat("b", 26)
	moved := &api.CaseServer{Pseudonym: server, Proto: 6, Port: 5976, Parent: former, ListedSince: now.Add(-3 * time.Hour)}
	scan := api.Tally{Infected: 1200, Active: 900, New: 30}
	m := &morning{t: t}
	m.overview = api.Overview{
		CustomersKnown: true, Tally: scan, Quiet: 7, WithoutBotnet: 21,
		Trend:      []api.TrendPoint{{Time: now.Add(-7 * 24 * time.Hour), Infected: 1177}, {Time: now, Infected: 1200}},
		Behaviours: []api.Behaviour{{Kind: "scan", Title: "Port scan", Tally: scan}},
		Botnets: []api.Botnet{
			{Number: 12, Family: "mirai", State: cases.Botnet, Confirmed: true, LastActive: now, Server: moved, Servers: 3000, Tally: scan},
			{Number: 2, State: cases.Open, LastActive: now, Peers: 2733},
			{Number: 17, State: cases.Open, LastActive: now, Server: &api.CaseServer{Pseudonym: former}, Servers: 1},
			{Number: 3, Kind: "scan", Key: "TCP 23", Family: "<b>qakbot</b>", Confirmed: true, LastActive: now, Expires: now.Add(50 * time.Hour)},
		},
	}
	m.overview.Epoch.End = now
	m.checklist = problem.List{NotifiedCases: []uint32{2}, Problems: []problem.Problem{
		{Level: problem.Fault, Title: "Reload", Text: "<b>It</b> has changed.", Command: "kill -HUP 7"},
		{Level: problem.Decision, Title: "Is " + former + " a C2 server?", Text: "Look.", Page: "case?number=17", Action: "Judge case 17", Server: former},
	}}
	m.tickets.Service = api.ReportService{State: api.ReportRunning, Outputs: []api.ReportOutput{{Name: "desk"}, {Name: "garden"}}}
	m.tickets.Stages = map[string]int{
		"infected": 412, "review": 14, "accounting": 9, "notified": 389, "open": 117, "quiet": 58,
		"cleaned": 214, "unverified": 24, "returned": 19, "verified": 171, "walled": 21, "probation": 3,
	}
	m.feeds.Feeds = []api.Feed{
		{Feed: wire.Feed{Name: "threatfox", Newest: now}, State: wire.FeedOK},
		{Feed: wire.Feed{Name: "inbox", Role: wire.Infected}, State: wire.FeedStale},
	}
	collector := object{
		"accounting":   object{"leases": 9, "last_record": now},
		"rate_history": object{"step_seconds": 1800, "rates": []int{40, 0, 30, 50}},
	}
	m.answers = object{
		"overview": &m.overview, "problems": &m.checklist, "tickets": &m.tickets, "feeds": &m.feeds,
		"status": object{"ready": true, "notices": []string{}, "roles": object{"collector": collector}},
		"exporters": []object{
			{"name": "core", "rate": 3000, "last_seen_seconds": 1, "subscriber_coverage": 1},
			{"name": "edge", "rate": 1000, "last_seen_seconds": 4, "subscriber_coverage": 0.5},
		},
	}
	return m
}

// says wants some texts in their order on the first page, without any script.
func (m *morning) says(want ...string) {
	m.t.Helper()
	text := html.UnescapeString(tags.ReplaceAllString(mainOf(m.t, serve(m.t, m.answers)), ""))
	inOrder(m.t, strings.Join(strings.Fields(text), " "), want...)
}

func TestOverview(t *testing.T) {
	m := newMorning(t)
	m.says("<b>It</b> has changed. kill -HUP 7", "1 thing needs your decision", "Is p1.1.bbbbbb a C2 server?", "Judge case 17",
		"412 infected 100 %", "389 notified 94 % Rest: 14 in review, 9 awaiting accounting 214 cleaned",
		"171 verified 41 % Rest: 24 not known yet, 19 returned", "21 walled, 3 on probation",
		"30 new in 24 h", "1,200 customers 23 more than a week ago", "900 active, 300 idle", "7 quiet",
		"Unknown case 17 needs a verdict", "<b>qakbot</b> case 3 expires", "Port scan, TCP 23",
		"mirai case 12 confirmed p1.1.aaaaaa TCP 5976 moved", "from p1.1.bbbbbb and 2,998 more servers",
		"case 2 notices sent None known: 2,733 outside peers", "21 customers are infected without a known botnet", "Port scan (1,200)")
	m.overview.Botnets[0].Hidden, m.overview.Botnets[0].TakesEffect = 12, time.Now()
	m.says("Up to 12 hidden bots will follow at the next analysis")
	for range 500 {
		m.overview.Botnets = append(m.overview.Botnets, m.overview.Botnets[2])
	}
	m.says("Botnets 12 of 504", "mirai case 12")
	m.overview.CustomersKnown = false
	now := m.overview.Epoch.End
	m.overview.Trend = []api.TrendPoint{{Time: now.Add(-30 * time.Hour)}, {Time: now.Add(-24 * time.Hour), Infected: 1177}, {Time: now, Infected: 1200}}
	m.says("1,200 hosts 23 more than a day ago")

	m.overview = api.Overview{CustomersKnown: true, Epoch: m.overview.Epoch, Trend: m.overview.Trend}
	m.checklist, m.tickets.Stages = problem.List{}, nil
	m.says("Nothing to do", "No customer has a ticket", "0 customers 1,177 fewer", "No botnet")
	m.answers["exporters"] = []router{{Name: "edge", Problem: "silent for 7 min"}}
	m.says("0 customers Flow data is missing")
	m.answers = map[string]any{"problems": "damaged"}
	m.says("The checklist cannot be read", "No decision is listed", "Nothing to show", "no such resource")
}

func TestOpenBotnetComesFirst(t *testing.T) {
	rows := botnetRows([]api.Botnet{{Number: 1, Confirmed: true, Expires: time.Now()}, {Number: 2, State: "open"}}, nil)
	if rows[0].Number != 2 {
		t.Errorf("got %+v, want the open case before the one that expires", rows)
	}
}

func TestIsDataArriving(t *testing.T) {
	m := newMorning(t)
	m.says("yes, everything", "4,000 a second 0 to 50 flows a second in the last 2 h", "2 of 2 routers, last packet 1 s ago",
		"87 % of flows have a name None refused", "2 of 2 working", "All delivered Sent to desk and garden")

	m.checklist.Problems[1] = problem.Problem{Level: problem.Setup, Topic: "accounting"}
	m.says("check accounting")

	m.checklist.Problems = []problem.Problem{{Level: problem.Fault, Topic: "accounting", Title: "Reload"}}
	m.feeds.Feeds[0].State = wire.FeedStale
	m.tickets.Service.Outputs[1].Pending = 3
	m.answers["exporters"] = []router{}
	m.says("check flows, accounting, feeds, notices", "None received yet", "9 leases known Reload",
		"1 of 2 working threatfox is stale", "3 events not delivered yet Waiting for garden")
	m.tickets.Service.Halted = true
	m.says("Notices Stopped")

	m.checklist, m.tickets = problem.List{}, api.Tickets{}
	m.feeds = api.Feeds{Warning: "No C2 feed is loaded. Bots are missed."}
	m.answers["status"] = json.RawMessage(`{"roles": {"collector": {}}}`)
	m.says("Accounting Not set up", "No C2 feed is loaded", "Not sent from this node", "Only the node that sends")
	m.answers["status"] = json.RawMessage(`{"roles": {"detector": {"collectors": [{"name": "ams"}]}}}`)
	m.says("no warning", "1 of 1 collectors", "Only the collectors know")
}

func TestReaderIsNotAskedToJudge(t *testing.T) {
	if got := stepsOf(newMorning(t).checklist.Problems, true)[1]; got.Action != "Open case 17" {
		t.Errorf("got %+v, want a button that only opens the case", got)
	}
}

func TestOverviewIsAccessible(t *testing.T) {
	b := peer.Browse(t)
	b.Open(serve(t, newMorning(t).answers))
	b.Await("document.querySelector('#trend .axis')?.children.length === 8")
	for _, width := range []int{390, 1280} {
		for _, scheme := range []string{"light", "dark"} {
			b.Screen(width, 1000, scheme)
			isTooWide := b.Eval("document.documentElement.scrollWidth > document.documentElement.clientWidth") == true
			if found := b.Axe(); found != "" || isTooWide {
				t.Errorf("%d pixels, %s: too wide: %t, axe finds %q", width, scheme, isTooWide, found)
			}
		}
	}
}
