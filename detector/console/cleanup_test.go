package console

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
)

var noticed = time.Date(2026, 12, 17, 3, 10, 0, 0, time.UTC)

// pageOf returns the answer of a running service that has one ticket.
func pageOf(ticket api.Ticket) api.Tickets {
	page := api.Tickets{Service: api.ReportService{State: api.ReportRunning, Outputs: []api.ReportOutput{}}, Total: 1, Tickets: []api.Ticket{ticket}}
	page.Describe()
	page.Host = &api.HostTicket{Status: api.OwnTicket, Ticket: &page.Tickets[0]}
	return page
}

func TestListsShowProgress(t *testing.T) {
	f := func(list string, ticket api.Ticket, want ...string) {
		t.Helper()
		ticket.Incident = "first"
		ticket.FirstNotice = noticed
		inOrder(t, textOf(t, serve(t, map[string]any{"tickets": pageOf(ticket)})+"/tickets?list="+list), want...)
	}
	wait := &api.Wait{Seconds: 5 * 3600, Reports: 2}
	f("review", api.Ticket{State: api.TicketReview, Wait: wait}, "Send notice", "already has an open ticket, notified 2026-12-17 03:10")
	f("review", api.Ticket{State: api.TicketReview}, "Send notice", "had a ticket before")
	f("recent", api.Ticket{State: api.TicketNotified, Wait: wait}, "notified", "closes after another 5.0 h without evidence and 2 more abuse reports")
	f("recent", api.Ticket{State: api.TicketQuiet, Cleaned: noticed, Since: noticed.Add(time.Hour)}, "cleaned 2026-12-17 03:10")
}

// A ticket outlasts the window, and so does the page of its customer.
func TestForgottenCustomer(t *testing.T) {
	b := peer.Browse(t)
	ticket := api.Ticket{
		Pseudonym: "h", State: api.TicketQuiet, Cleaned: noticed.Add(time.Hour),
		Activities: []api.Activity{{Kind: "scan", Last: noticed, PerDay: 3000, State: api.ActivityStopped}},
		History:    []api.TicketEvent{{Time: noticed, Type: "infected", Kinds: []string{"scan"}}},
	}
	status := map[string]any{"ready": true, "notices": []string{}, "roles": map[string]any{"detector": map[string]any{}}}
	read := func(tickets api.Tickets) string {
		t.Helper()
		b.Open(serve(t, map[string]any{"status": status, "tickets": tickets}) + "/host?pseudonym=h")
		b.Await("document.querySelector('h1')")
		b.Eval("document.querySelector('#evidence').open = true")
		return b.Eval("document.querySelector('main').innerText").(string)
	}
	b.Call("Emulation.setTimezoneOverride", map[string]any{"timezoneId": "Europe/Berlin"}, nil)
	text := read(pageOf(ticket))
	inOrder(t, text, "cleanup is verified", "History", "First notice",
		"sent about 3,000 probes a day until", "; none since, while the line was in use", "no traffic in the window")
	if got := b.Eval("document.querySelector('#activities time').title"); got != "2026-12-17 04:10:00 +01:00" {
		t.Errorf("got the last probe at %v, want 04:10 in Berlin", got)
	}
	if strings.Contains(text, "Record cleanup") {
		t.Errorf("a closed ticket has the button:\n%s", text)
	}
	inOrder(t, read(pageOf(api.Ticket{Pseudonym: "h", State: api.TicketNotified, Incident: "first", Wait: &api.Wait{Seconds: 3600}})), "Record cleanup", "It closes after")
	walled := api.Ticket{Pseudonym: "h", State: api.TicketNotified, Garden: &api.TicketGarden{State: api.GardenWalled, ClaimsLeft: 3}}
	inOrder(t, read(pageOf(walled)), "notified", "The line is in the walled garden")
	inOrder(t, read(noTickets), "no recent traffic")
}

// serveToDesk is serve for a login with the right reveal.
func serveToDesk(t *testing.T, answers map[string]any) string {
	t.Helper()
	mux := http.NewServeMux()
	mux.Handle("/", Handler(mux))
	mux.HandleFunc("/api/v1/{route}", func(w http.ResponseWriter, r *http.Request) {
		answer := answers[r.PathValue("route")]
		if next, isChanging := answer.(func() any); isChanging {
			answer = next()
		}
		_ = json.NewEncoder(w).Encode(answer)
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mux.ServeHTTP(w, api.WithLogin(r, api.Login{Name: "desk", Role: api.Triage, Reveal: true}))
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestSearchFindsForgottenCustomer(t *testing.T) {
	b := peer.Browse(t)
	found := json.RawMessage(`{"result": "no_traffic", "hosts": [{"pseudonym": "h", "subscriber": "alice"}]}`)
	b.Open(serveToDesk(t, map[string]any{"status": well, "lookup": found, "tickets": pageOf(api.Ticket{State: api.TicketQuiet})}) + "/lookup")
	b.Eval("document.querySelector('#find').value = 'alice@isp.example'")
	b.Eval("document.querySelector('.find').requestSubmit()")
	b.Await("document.querySelector('#lookup').open")
	b.Eval("document.querySelector('#lookup .main').click()")
	b.Await("location.search == '?pseudonym=h'")
}

// The wait of an open ticket is shorter after each poll. That must not add a line to the audit file.
func TestWaitingTicketIsRevealedOnce(t *testing.T) {
	b := peer.Browse(t)
	var polls, reveals atomic.Int64
	tickets := func() any {
		wait := &api.Wait{Seconds: float64(80_000 - 3600*polls.Load())}
		return pageOf(api.Ticket{Pseudonym: alice, State: api.TicketNotified, Wait: wait})
	}
	reveal := func() any {
		reveals.Add(1)
		return json.RawMessage(`{"hosts": [{"pseudonym": "` + alice + `", "subscriber": "alice"}]}`)
	}
	b.Open(serveToDesk(t, map[string]any{"status": well, "tickets": tickets, "reveal": reveal}) + "/tickets?list=recent")
	giveReason(b, "daily review")
	b.Await("document.querySelector('.who').innerText.includes('alice')")
	polls.Add(1)
	b.Await("document.querySelector('main').innerText.includes('another 21 h')")
	b.Eval("import('./console/names.js').then((names) => names.showNames())")
	if n := reveals.Load(); n != 1 {
		t.Errorf("the ticket was revealed %d times, want once", n)
	}
}
