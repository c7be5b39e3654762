package console

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/peer"
)

// star is a case of five hosts that call one server.
func star() api.CaseDetails {
	c := api.CaseDetails{Clears: "It clears.", Former: []api.CaseMember{}, Ports: []api.CasePort{}, Sizes: []api.CaseSize{}, History: []api.CaseEvent{}}
	c.Summary = finding.Summary{Level: finding.Likely, Looks: finding.Botnet, Says: "5 hosts call one server on TCP 8443 every 5 minutes",
		Signs: []finding.Sign{{For: true, Text: "hardly anybody else calls the server"}, {Text: "something explains it"}}}
	c.Number, c.Kind, c.State, c.Life, c.Hosts, c.Gain, c.PeriodSeconds = 1, "star", cases.Open, cases.Fresh, 6, 94432, 300
	c.Evidence = []string{"5 hosts call one server every 5.0 min ± 2 %"}
	for i, name := range strings.Split("sabcde", "") {
		m := api.CaseMember{Pseudonym: "p1.1." + strings.Repeat(name, 26)}
		if i == 0 {
			m.Role = "server"
			m.Contact = api.Contact{Partners: 5, FirstContact: time.Unix(0, 0), LastContact: time.Unix(300, 0)}
		}
		c.Members = append(c.Members, m)
	}
	return c
}

// The list says first what is likely, and folds what is probably harmless into one line,
// which one verdict ends. The page of a star names its server, and the gain only to whoever
// asks.
func TestSigns(t *testing.T) {
	b := peer.Browse(t)
	mux := http.NewServeMux()
	mux.Handle("/", Handler(mux))
	answer := func(v any) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(v) }
	}
	mux.Handle("/api/v1/tickets", answer(noTickets))
	list, details := someCases(4), star()
	details.SetCustomers(5)
	details.Members[1].Customer = true
	list.Cases[0].Case = details.Case
	for i := range list.Cases[1:] {
		c := &list.Cases[i+1]
		c.Level, c.Says = finding.Harmless, "they exchange much data"
		list.Folded.Cases, list.Folded.Hosts = append(list.Folded.Cases, c.Number), list.Folded.Hosts+c.Hosts
	}
	list.Folded.Looks = []finding.Looks{finding.Sharing}
	links := api.CaseLinks{}
	for i, m := range details.Members {
		links.Hosts = append(links.Hosts, api.LinkedHost{CaseMember: m})
		if i > 0 {
			links.Links = append(links.Links, [2]uint32{0, uint32(i)})
		}
	}
	var mu sync.Mutex // guards judged
	judged := ""
	mux.HandleFunc("/api/v1/cases", answer(list))
	mux.HandleFunc("/api/v1/cases/1", answer(details))
	mux.HandleFunc("/api/v1/cases/1/links", answer(links))
	mux.HandleFunc("/api/v1/login", answer(map[string]string{"name": ""}))
	mux.HandleFunc("/api/v1/exporters", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(`[{"name": "edge"}]`)) })
	mux.HandleFunc("/api/v1/status", answer(map[string]any{"ready": true, "notices": []string{}}))
	mux.HandleFunc("POST /api/v1/cases/{number}/verdict", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		judged += r.PathValue("number")
		answer(details)(w, r)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	has := func(text string) {
		t.Helper()
		if seen := b.Eval("document.querySelector('main').innerText").(string); !strings.Contains(seen, text) {
			t.Errorf("want %q in\n%s", text, seen)
		}
	}

	b.Screen(1200, 800, "light")
	b.Open(server.URL + "/cases")
	b.Await("document.querySelector('#case-1')")
	has("1 case to triage")
	has("5 hosts call one server on TCP 8443 every 5 minutes")
	has("5 customers, 1 outside host")
	has("3 cases with ")
	if b.Eval("document.querySelector('main').innerText.includes('they exchange much data')") == true {
		t.Error("harmless cases are not folded")
	}
	b.Eval("document.querySelector('#calm a').click()")
	b.Await("document.querySelector('#case-4')")
	has("they exchange much data")
	has("3 of 4 cases")
	b.Eval("history.back()")
	b.Await("document.querySelector('#judge-all') && document.querySelector('#heard').textContent")
	b.Eval("document.querySelector('#judge-all').click()")
	if is := b.Eval("document.querySelector('#judge select').value"); is != "" {
		t.Errorf("the verdict is %v before anybody chose", is)
	}
	b.Eval("document.querySelector('#judge select').value = 'harmless file-sharing'; document.querySelector('#judge [name=by]').value = 'anna'")
	b.Eval("document.querySelector('#judge .main').click()")
	b.Await("!document.querySelector('#judge').open")
	mu.Lock()
	if judged != "234" {
		t.Errorf("judged were %q, want 2, 3 and 4", judged)
	}
	mu.Unlock()

	b.Open(server.URL + "/case?number=1")
	b.Await("document.querySelector('.picture')")
	has("likely a botnet")
	has("5 hosts call one server on TCP 8443")
	has("1 customer, 1 server, 4 outside hosts")
	r := caseReader{b, t}
	r.has("#servers tbody", "p1.1.ssssss", "not decided")
	r.has("#servers td.n", "5")
	r.counts(`#servers time[datetime^="1970-01-01"]`, 1)
	r.has("#members tbody", "p1.1.aaaaaa")
	r.counts("#members tbody tr", 1)
	has("hardly anybody else calls the server")
	if b.Eval("document.querySelector('main').innerText.includes('94,432')") == true {
		t.Error("the gain is there before anybody asked")
	}
	b.Eval("document.querySelector('#sure summary').click()")
	has("e^−94,432")
	r.counts(".picture .node", 1)
	r.counts(".links .suspect", 1)

	details.Kind = "fan" // whose centre is no server
	b.Open(serve(t, map[string]any{"status": well, "cases/1": details, "cases/1/links": links}) + "/case?number=1")
	b.Await("document.querySelector('.graph')")
	r.counts(".graph .centre", 1)
	if sides := b.Eval("[...document.querySelectorAll('.graph [data-host]')].filter((x) => x.tagName === 'circle' && x.getBBox().x < 320).map((x) => x.dataset.host).join()"); sides != details.Members[1].Pseudonym {
		t.Errorf("the circles on the left are %v, want the one customer", sides)
	}
	if len(b.Faults) > 0 {
		t.Errorf("the pages have faults: %q", b.Faults)
	}
}

// The page of hosts that a rule found speaks of neither links nor a gain, also if the kind is one
// of a later release.
func TestCaseWithKey(t *testing.T) {
	b, c := peer.Browse(t), star()
	c.Kind, c.Key, c.Gain, c.PeriodSeconds, c.Says, c.Members = "later", "TCP 23", 0, 0, "5 hosts scanning TCP 23", c.Members[1:]
	b.Open(serve(t, map[string]any{"status": well, "cases/1": c, "cases/1/links": api.CaseLinks{Hosts: []api.LinkedHost{{}}, Links: [][2]uint32{}}}) + "/case?number=1")
	b.Await("document.querySelector('#sure')")
	seen := b.Eval("document.querySelector('main').textContent").(string)
	if !strings.Contains(seen, c.Says) || !strings.Contains(seen, "has no significance value") || strings.Contains(seen, "link") || strings.Contains(seen, "many ports") {
		t.Errorf("got %s", seen)
	}
}
