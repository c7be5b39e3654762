package console

import (
	"encoding/json"
	"html"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

// noTickets is the answer of a node without flowhound report.
var noTickets = api.Tickets{
	Service: api.ReportService{State: api.ReportNotSetUp, Says: "flowhound report is not set up on this node.", Outputs: []api.ReportOutput{}},
	Counts:  map[string]int{},
	Tickets: []api.Ticket{},
}

func textOf(t *testing.T, url string) string {
	t.Helper()
	return html.UnescapeString(tags.ReplaceAllString(mainOf(t, url), ""))
}

// An infected customer without a ticket is told why.
func TestTicketColumn(t *testing.T) {
	list := api.Infected{List: score.Infected, Epoch: someCases(0).Epoch}
	for _, name := range []string{"renamed", "address", "fresh"} {
		list.Hosts = append(list.Hosts, api.ListedHost{Pseudonym: name, Findings: miraiParts})
	}
	list.Hosts = append(list.Hosts, api.ListedHost{Pseudonym: "hearsay", Findings: []score.Part{{Kind: "listed", Weight: 60}}})
	tickets := api.Tickets{Service: api.ReportService{State: api.ReportRunning}, Tickets: []api.Ticket{
		{Pseudonym: "line", SourceOf: []string{"address", "hearsay"}, State: api.TicketUndelivered, Undelivered: []string{"desk", "siem"}},
		{Pseudonym: "newest", Matches: []string{"renamed"}, State: api.TicketNotified, Since: list.Epoch.End},
	}}
	page := func(tickets api.Tickets) string {
		tickets.Describe()
		return textOf(t, serve(t, map[string]any{"infected": list, "overview": api.Overview{}, "tickets": tickets})+"/customers")
	}
	inOrder(t, page(tickets), "renamed", "notified 2026-12-17 03:10 UTC", "address", "not delivered queued for desk, siem subscriber's ticket",
		"fresh", "not polled yet", "hearsay", "no notice: no evidence flow")
	tickets.Service.Epoch = list.Epoch.End
	inOrder(t, page(tickets), "fresh", "no notice: skipped", "hearsay")
	if text := page(noTickets); strings.Contains(text, "Ticket") {
		t.Errorf("a node without tickets has their column:\n%s", text)
	}
}

func TestTicketsPage(t *testing.T) {
	const each = 120 // tickets in each state
	list := func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		page := api.Tickets{Service: api.ReportService{State: api.ReportRunning}, Total: each}
		page.Offset, _ = strconv.Atoi(query.Get("offset"))
		top, _ := strconv.Atoi(query.Get("top"))
		ticket := api.Ticket{Pseudonym: "of-case-" + query.Get("case"), State: query.Get("state"), Findings: miraiParts}
		page.Tickets = slices.Repeat([]api.Ticket{ticket}, min(top, each-page.Offset))
		page.Describe()
		_ = json.NewEncoder(w).Encode(page)
	}
	url := serve(t, map[string]any{"tickets": list})
	inOrder(t, textOf(t, url+"/tickets"), "Review queue (120)", "verdict botnet", "1 to 50 of 120", "Port scan: tried 8,048", "Send notice", "Show all 120",
		"Held by the hourly limit (120)", "1 to 10 of 120", "Not delivered", "Waiting for accounting", "Recent tickets", "notified")
	inOrder(t, html.UnescapeString(mainOf(t, url+"/tickets?list=held&case=3&offset=50")), "51 to 100 of 120", "of-case-3",
		`"tickets?case=3&list=held">← Previous`, `"tickets?case=3&list=held&offset=100">Next`)
	inOrder(t, textOf(t, serve(t, nil)+"/tickets"), "No tickets on this node", "not set up")
	for _, state := range api.TicketStates {
		isListed := slices.ContainsFunc(ticketLists, func(l ticketList) bool { return slices.Contains(l.states, state) })
		if !isListed {
			t.Errorf("the state %s has no list", state)
		}
	}
}
