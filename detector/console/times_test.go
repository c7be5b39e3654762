package console

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
)

// serve serves the console with answers of the API: values by path.
func serve(t *testing.T, answers map[string]any) string {
	t.Helper()
	mux := http.NewServeMux()
	mux.Handle("/", Handler(mux))
	mux.HandleFunc("/api/v1/", func(w http.ResponseWriter, r *http.Request) {
		answer, ok := answers[r.URL.Path[len("/api/v1/"):]]
		if handler, is := answer.(func(http.ResponseWriter, *http.Request)); is {
			handler(w, r)
			return
		}
		if !ok && r.URL.Path == "/api/v1/exporters" {
			answer, ok = []map[string]string{{"name": "edge"}}, true
		}
		if !ok && r.URL.Path == "/api/v1/tickets" {
			answer, ok = noTickets, true
		}
		if !ok && r.URL.Path == "/api/v1/problems" {
			answer, ok = map[string][]any{"problems": {}}, true
		}
		if !ok {
			w.WriteHeader(http.StatusNotFound)
			answer = map[string]string{"error": "no such resource"}
		}
		_ = json.NewEncoder(w).Encode(answer)
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store") // as the appliance says
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// well is the status of an appliance that has nothing to say.
var well = map[string]any{"ready": true, "notices": []string{}}

// Whoever takes a time from a page into another machine's log finds its zone beside it,
// that of summer in summer.
func TestTimesHaveAZone(t *testing.T) {
	b := peer.Browse(t)
	url := serve(t, map[string]any{"status": well, "cases": someCases(3)})
	f := func(zone, utc, want string) {
		t.Helper()
		b.Call("Emulation.setTimezoneOverride", map[string]any{"timezoneId": zone}, nil)
		b.Open(url + "/cases")
		b.Await("document.querySelector('#heard').textContent")
		said := b.Eval(`import("./console/words.js").then((w) => w.minute("` + utc + `").textContent + " " + w.clock(new Date("` + utc + `")))`)
		if said != want {
			t.Errorf("%s in %s: got %v, want %s", utc, zone, said, want)
		}
		if found := b.Eval(`[...document.querySelectorAll("main time, #heard")].every((x) => / (UTC|[+-]\d\d:\d\d)$/.test(x.matches(".ago") ? x.title : x.textContent))`); found != true {
			t.Errorf("%s: a time has no zone: %v", zone, b.Eval("document.body.innerText"))
		}
	}
	f("Europe/Berlin", "2026-12-17T23:10:00Z", "2026-12-18 00:10 +01:00 00:10:00 +01:00")
	f("Europe/Berlin", "2026-07-01T03:10:00Z", "2026-07-01 05:10 +02:00 05:10:00 +02:00")
	f("America/St_Johns", "2026-12-17T03:10:00Z", "2026-12-16 23:40 -03:30 23:40:00 -03:30")
	f("UTC", "2026-12-17T03:10:00Z", "2026-12-17 03:10 UTC 03:10:00 UTC")
}

// A desk's wrong clock must not make an active bot look old.
func TestRelativeTimesFollowTheAppliance(t *testing.T) {
	b := peer.Browse(t)
	list := someCases(1)
	list.Cases[0].Since = time.Now().Add(-3 * time.Hour)
	b.Call("Page.enable", nil, nil)
	b.Call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": "{ const real = Date.now; Date.now = () => real() + 9e8 }"}, nil)
	b.Open(serve(t, map[string]any{"status": well, "cases": list}) + "/cases")
	b.Await("document.querySelector('#heard').textContent && Date.now() > new Date()")
	if got := b.Eval("document.querySelector('td time').textContent"); got != "3 h ago" {
		t.Errorf("got %q, want 3 h ago", got)
	}
}

// On a phone, two times with their zones fit into one line below a curve.
func TestCaptionOfACurve(t *testing.T) {
	b, c := peer.Browse(t), star()
	c.Seen, c.Sizes = time.Unix(600, 0), []api.CaseSize{{Time: time.Unix(0, 0), Hosts: 5}, {Time: time.Unix(300, 0), Hosts: 2888}}
	url := serve(t, map[string]any{"status": well, "cases/1": c, "cases/1/links": api.CaseLinks{Hosts: []api.LinkedHost{{}}, Links: [][2]uint32{}}})
	b.Screen(390, 844, "light")
	b.Open(url + "/case?number=1")
	b.Await("document.querySelector('.curve')")
	b.Eval("document.querySelector('#size').open = true")
	if height := b.Eval("document.querySelector('.curve figcaption').offsetHeight").(float64); height > 30 {
		t.Errorf("the caption is %v pixels high, want one line", height)
	}
}
