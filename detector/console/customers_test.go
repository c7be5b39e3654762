package console

import (
	"encoding/json"
	"html"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/internal/problem"
)

var miraiParts = []score.Part{
	{Kind: "scan", Text: "tried 8,048 addresses on TCP 23 that did not answer", Weight: 92, Time: time.Unix(1798289101, 0), Case: 3, Confirmed: true, Family: "mirai",
		Flow: &flow.Evidence{Time: time.Unix(1798289101, 0), Proto: 6, SrcPort: 51234, DstPort: 23}},
	{Kind: "odd-port", Text: "connects to <b>one</b> server", Weight: 25},
}

// The page hands its address on to the API, and its links keep the view. The address of the page
// before it still leads there.
func TestCustomersPage(t *testing.T) {
	list := func(w http.ResponseWriter, r *http.Request) {
		l := api.Infected{List: score.Infected, Infected: 50_000, Total: 50_000, Kinds: map[string]int{"scan": 50_000}}
		l.Offset, _ = strconv.Atoi(r.URL.Query().Get("offset"))
		l.Hosts = []api.ListedHost{{Pseudonym: r.URL.RawQuery, Score: 94, Findings: miraiParts, Standing: api.Standing{State: api.Idle, New: true}}}
		_ = json.NewEncoder(w).Encode(l)
	}
	url := serve(t, map[string]any{"infected": list, "overview": api.Overview{Quiet: 7}})
	f := func(address string, want ...string) {
		t.Helper()
		inOrder(t, html.UnescapeString(mainOf(t, url+address)), want...)
	}
	f("/customers", "50,000 infected hosts", "collector.customers", `href="customers?state=quiet">Quiet (7)`, "Port scan (50,000)",
		`href="customers?sort=-score"`, ">top=50&<", ">idle<", ">new<", "Port scan:", "confirmed: mirai", `"customers?offset=50">Next`, `"customers?offset=49950">Last`)
	f("/customers?state=idle&sort=-last_seen&offset=50&search=23&top=9", `name="state" value="idle"`, `href="customers?sort=-last_seen&state=idle" id="unfiltered"`,
		`aria-sort="ascending"`, ">top=50&offset=50&search=23&sort=-last_seen&state=idle<", `"customers?search=23&sort=-last_seen&state=idle">← Previous`)
	f("/infected?watch=true&kind=scan&offset=99999", ">top=50&kind=scan&offset=99999&state=watch<", "offset=49950&state=watch\">← Previous")
	inOrder(t, mainOf(t, url+"/customers?search=%3Cb%3Eone"), `value="&lt;b&gt;one"`, "Hints: Unusual port")
}

// A Mirai's page says that it scans, with the flow that identifies the subscriber. Its 100 silent peers
// are one row.
func TestHostPage(t *testing.T) {
	at := miraiParts[0].Time
	h := api.Host{Pseudonym: "h", Customer: true, BotScore: 94, List: score.Infected, Findings: miraiParts, Convicting: 1, Beats: []api.HostBeat{},
		Standing: api.Standing{State: api.Active, FirstSeen: at.Add(-48 * time.Hour), LastSeen: at}, PeersTotal: 100, Peers: make([]api.Peer, 100),
		Services: []api.HostService{{Proto: 6, Port: 23, Peers: 100, Unanswered: 100, Flows: 100, Bytes: 6000, LastContacts: []api.PeersAt{{Time: at, Peers: 100}}}}}
	detector := api.Status{SliceSeconds: 5, Collectors: []api.Collector{}, Epoch: new(someCases(0).Epoch)}
	detector.Epoch.End, detector.Epoch.Seconds = time.Now(), map[string]float64{"rank": 4, "group": 3.1}
	status := map[string]any{"ready": true, "notices": []string{}, "roles": map[string]any{"detector": detector}}
	slow := problem.List{Problems: []problem.Problem{{Level: problem.Fault, Topic: "analysis", Text: "falling behind"}}}
	b, url := peer.Browse(t), serve(t, map[string]any{"status": status, "problems": slow, "hosts/h": h, "cases": someCases(0), "members": api.Members{}})
	b.Call("Emulation.setTimezoneOverride", map[string]any{"timezoneId": "UTC"}, nil)
	b.Screen(1200, 800, "light")
	b.Open(url + "/host?pseudonym=h")
	b.Await("document.querySelector('main h1')")
	b.Eval("document.querySelector('#evidence').open = true")
	inOrder(t, b.Eval("document.querySelector('main').innerText").(string), "signs of an infection", "This host tried 8,048 addresses",
		"Evidence flow: 2026-12-26 12:45:01 UTC, TCP from port 51234 to port 23", "a hint", "<b>one</b>", "Infected: Port scan\n", "Timeline", "TCP 23\t100\t100\t100\t6 kB")
	if rows := b.Eval("[...document.querySelectorAll('tbody tr:not(#findings *)')].filter((r) => r.checkVisibility()).length"); rows != 1. {
		t.Errorf("%v rows are shown, want 1", rows)
	}

	// Health is not green while an epoch takes longer than a slice.
	b.Open(url + "/health")
	b.Await("document.querySelector('main h1')")
	inOrder(t, b.Eval("['h1', '.look', '.steps'].map((part) => document.querySelector(part)?.innerText).join()").(string), "need attention: Analysis", "took 7.1 s, runs every 5 s", "falling behind")
	if len(b.Faults) > 0 {
		t.Errorf("the pages have faults: %q", b.Faults)
	}
}
