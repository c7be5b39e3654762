package console

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding/shared"
)

// What waits for a person comes first, and a case whose notices have all gone asks for no verdict.
func TestDecisionsComeFirst(t *testing.T) {
	list := someCases(2)
	scan, campaign := &list.Cases[0], &list.Cases[1]
	scan.Kind, scan.Hosts, scan.Alarm = "scan", 40, true
	scan.SetCustomers(40)
	campaign.Kind, campaign.Hosts, campaign.Alarm = shared.Servers, 31, true
	campaign.SetCustomers(30)
	scanners := api.Tally{Infected: 40, Active: 40}
	o := api.Overview{CustomersKnown: true, Tally: scanners, Behaviours: []api.Behaviour{
		{Kind: "scan", Title: "Port scan", Tally: scanners, Cases: []api.BehaviourCase{{Number: 1, Key: "TCP 23", State: cases.Open, Tally: scanners}}},
	}}
	tickets := api.Tickets{Service: api.ReportService{State: api.ReportRunning}, Counts: map[string]int{api.TicketNotified: 40}}
	ticketsOfScan := func(w http.ResponseWriter, r *http.Request) {
		answer := tickets
		if r.URL.Query().Get("case") == "2" {
			answer.Counts = nil
		}
		_ = json.NewEncoder(w).Encode(answer)
	}
	f := func(unwanted string, want ...string) {
		t.Helper()
		text := textOf(t, serve(t, map[string]any{"status": well, "cases": list, "overview": o, "tickets": ticketsOfScan}))
		inOrder(t, text, want...)
		if strings.Contains(text, unwanted) {
			t.Errorf("want no %q in\n%s", unwanted, text)
		}
	}
	const first = "What to do first\n\n"
	f("Triage", first+"Check case 2", "30 customers", "Case 1, TCP 23, notices sent")

	tickets.Counts[api.TicketHeld] = 1
	f("notices sent", first+"Check case 2", "Triage 1 more open case")
	tickets.Counts[api.TicketHeld] = 0

	campaign.Alarm = false // a lead
	f("Check case", first+"Triage 1 open case")

	campaign.State, campaign.UnreviewedServers = cases.Botnet, 2
	list.Confirmed, list.Open = list.Cases[1:], 1
	f("Check case", first+"Review 2 new servers of case 2")

	campaign.UnreviewedServers = 0
	f("Triage", "Nothing to do")

	scan.Hosts = 41 // one is only on the watch list, until a verdict
	scan.SetCustomers(41)
	f("notices sent", first+"Check case 1")
	scan.Dismissed = 1
	f("Check case", "Nothing to do")

	tickets.Counts[api.TicketReview] = 3
	tickets.Service.State = api.ReportNotRunning
	f("notices sent", first+"Check case 1", "Review 3 notices", "Start flowhound report")
}
