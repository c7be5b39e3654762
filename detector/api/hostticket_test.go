package api

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestTicketOfHost(t *testing.T) {
	end := time.Date(2026, 12, 17, 3, 10, 0, 0, time.UTC)
	scan := []score.Part{{Kind: "scan", Weight: 85, Flow: &flow.Evidence{Time: end, Proto: 6, SrcPort: 4000, DstPort: 23}}}
	page := Tickets{Service: ReportService{State: ReportRunning}, Tickets: []Ticket{
		{Pseudonym: "line", SourceOf: []string{"address"}, State: TicketReview},
		{Pseudonym: "newest", Matches: []string{"renamed"}, State: TicketNotified, Findings: scan},
	}}
	f := func(h Host, status, ticket, says string) {
		t.Helper()
		got := page.OfHost(&h, end)
		hasTicket := got.Ticket == nil && ticket == "" || got.Ticket != nil && got.Ticket.Pseudonym == ticket
		if got.Status != status || !hasTicket || !strings.Contains(got.Says, says) || says == "" && got.Says != "" {
			t.Errorf("%+v: got %+v, want %s, the ticket %q and %q", h, got, status, ticket, says)
		}
	}
	infected := func(name string) Host { return Host{Pseudonym: name, List: score.Infected, Findings: scan} }
	dismissed := Host{Pseudonym: "renamed", Withdrawn: make([]WithdrawnFinding, 1)}
	dismissed.Withdrawn[0].Kind = "scan"
	f(infected("renamed"), OwnTicket, "newest", "")
	f(dismissed, OwnTicket, "newest", "decides on the retraction")
	f(Host{Pseudonym: "address"}, NoTicketDue, "", "")
	f(Host{Pseudonym: "address", List: score.Infected}, NoEvidence, "", "evidence flow")
	f(infected("address"), HoldersTicket, "line", "had this address")
	f(infected("fresh"), NotPolled, "", "Not polled yet")
	page.Service.Epoch = end
	f(infected("fresh"), Skipped, "", "skips")
	page.Service = ReportService{State: ReportNotSetUp, Says: "not set up"}
	f(infected("fresh"), NoService, "", "not set up")
}

func TestEachTicketStateHasWords(t *testing.T) {
	page := Tickets{Service: ReportService{State: ReportStopped}, Counts: map[string]int{TicketQuiet: 2}}
	for _, state := range TicketStates {
		page.Tickets = append(page.Tickets, Ticket{State: state, Reason: "attribution"})
	}
	page.Describe()
	for _, ticket := range page.Tickets {
		if ticket.Label == "" || !strings.Contains(ticket.Why, "later accounting") {
			t.Errorf("got %+v, want a label and the reason in words", ticket)
		}
	}
	if want := (TicketCount{TicketQuiet, "closed as quiet", 2}); len(page.Summary) != 1 || page.Summary[0] != want || !page.Service.Halted {
		t.Errorf("got %+v of %+v, want %+v of a halted service", page.Summary, page.Service, want)
	}
}
