package checklist

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding/shared"
)

// The most urgent case comes first, and a case whose notices have all gone asks for no verdict.
func TestOrderOfDecisions(t *testing.T) {
	list := api.Cases{Cases: make([]api.ListedCase, 2)}
	scan, campaign := &list.Cases[0], &list.Cases[1]
	scan.Number, scan.State = 1, cases.Open
	campaign.Number, campaign.State = 2, cases.Open
	scan.Kind, scan.Hosts, scan.Alarm = "scan", 40, true
	scan.SetCustomers(40)
	campaign.Kind, campaign.Hosts, campaign.Alarm = shared.Servers, 31, true
	campaign.SetCustomers(30)
	scanners := api.Tally{Infected: 40, Active: 40}
	o := api.Overview{CustomersKnown: true, Tally: scanners, Behaviours: []api.Behaviour{
		{Kind: "scan", Title: "Port scan", Tally: scanners, Cases: []api.BehaviourCase{{Number: 1, Key: "TCP 23", State: cases.Open, Tally: scanners}}},
	}}
	tickets := api.Tickets{Service: api.ReportService{State: api.ReportRunning}, Counts: map[string]int{api.TicketNotified: 40}}
	f := func(unwanted string, want ...string) {
		t.Helper()
		facts := finished()
		facts.Detector.Overview, facts.Detector.Cases, facts.Tickets = o, list, tickets
		facts.TicketsOf = func(uint32) map[string]int { return tickets.Counts }
		text := textOf(Of(facts))
		wantInOrder(t, text, want...)
		if strings.Contains(text, unwanted) {
			t.Errorf("want no %q in\n%s", unwanted, text)
		}
	}
	const first = "1 decision cases: "
	f("Triage", first+"Check case 2", "30 customers", "notices sent: [1]")

	tickets.Counts[api.TicketHeld] = 1
	f("notices sent", first+"Check case 2", "Triage 1 more case")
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
	o.Behaviours[0].Cases[0].Cleaned = 1
	f("Check case", "Nothing to do")
	o.Behaviours[0].Cases[0].Cleaned = 0
	scan.Dismissed = 1
	f("Check case", "Nothing to do")

	tickets.Counts[api.TicketReview] = 3
	f("notices sent", first+"Check case 1", "Review 3 notices")

	flood := campaign
	flood.Kind, flood.State = "flood", cases.Open
	o.Behaviours = append(o.Behaviours, api.Behaviour{Cases: []api.BehaviourCase{{Number: 2, Tally: api.Tally{Infected: 2, Active: 1}}}})
	f("Check case 1", first+"Check case 2: DDoS flood, 2 customers")
	o.Behaviours[1].Cases[0].Active = 0 // the flood is over
	f("Check case 2", first+"Check case 1: Port scan, 40 customers")

	o.CustomersKnown = false
	f("case")
}

func TestNoVerdictOnScannersFromBeforeThePrefixes(t *testing.T) {
	f := finished()
	f.Detector.Overview.CustomersKnown = true
	f.Detector.Cases.Cases = make([]api.ListedCase, 1)
	scan := &f.Detector.Cases.Cases[0]
	scan.Kind, scan.Hosts, scan.State, scan.Alarm = "scan", 12, cases.Open, true
	f.check(t)
}

// Customers that get no notice without a decision come before those that are known already.
func TestMostAtStakeFirst(t *testing.T) {
	f := finished()
	list := make([]api.ListedCase, 3)
	reported, campaign, confirmed := &list[0], &list[1], &list[2]
	reported.Number, reported.Kind, reported.State, reported.Alarm = 1, "listed", cases.Open, true
	reported.SetCustomers(5)
	campaign.Number, campaign.Kind, campaign.State, campaign.Alarm = 2, shared.Servers, cases.Open, true
	campaign.Says = "8 of its 20 clients scan"
	campaign.SetCustomers(20)
	confirmed.Number, confirmed.Kind, confirmed.State, confirmed.Family = 3, shared.Servers, cases.Botnet, "qakbot"
	confirmed.Expires = now.Add(49 * time.Hour)
	confirmed.SetCustomers(11)
	f.Detector.Cases = api.Cases{Epoch: *f.Detector.Epoch, Cases: list, Confirmed: list[2:]}
	botnets := []api.Botnet{
		{Number: 2, Hidden: 12, Servers: 1, Server: &api.CaseServer{Pseudonym: "p1.1.new", Class: "candidate"}},
		{Number: 3, Remaining: 11, Servers: 1, Server: &api.CaseServer{Pseudonym: "p1.1.old"}},
	}
	five := api.BehaviourCase{Number: 1, Tally: api.Tally{Infected: 5, Active: 5}}
	f.Detector.Overview = api.Overview{CustomersKnown: true, Botnets: botnets, Behaviours: []api.Behaviour{{Cases: []api.BehaviourCase{five}}}}
	f.Tickets.Counts = map[string]int{api.TicketReview: 5}
	f.Tickets.Tickets = []api.Ticket{{Since: now.Add(-5 * time.Hour)}}
	f.TicketsOf = func(uint32) map[string]int { return f.Tickets.Counts }

	wantInOrder(t, textOf(Of(f)), "1 decision cases: Is p1.1.new a C2 server? It may have 12 hidden bots. 8 of its 20 clients scan.",
		"Qakbot's confirmation expires in 2 days, but 11 bots remain", "Review 5 notices. The oldest has waited for 5 h", "Triage 1 more case")
	if got := Of(f).Problems[1]; got.Action != "Renew case 3" || got.Server != "p1.1.old" {
		t.Errorf("got %+v, want the renewal with its server", got)
	}

	botnets[0].Servers, botnets[1].Remaining = 3000, 13
	confirmed.State, confirmed.Expired = cases.Open, true
	wantInOrder(t, textOf(Of(f)), "1 decision cases: Qakbot's confirmation has expired, but 13 bots remain",
		"2 decision cases: Are p1.1.new and 2,999 others C2 servers?")

	for range 300 {
		f.Detector.Cases.Cases = append(f.Detector.Cases.Cases, *campaign)
	}
	wantInOrder(t, textOf(Of(f)), "5 decision review", "6 decision cases: Triage 299 more cases")
}
