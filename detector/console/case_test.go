package console

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

func nthClient(i int) string { return flow.Pseudonym{byte(i), byte(i >> 8), 1}.Text(1) }
func nthServer(i int) string { return flow.Pseudonym{byte(i), byte(i >> 8), 2}.Text(1) }

// botnetCase is what the API says of a confirmed campaign and its tickets.
type botnetCase struct {
	api.CaseDetails
	index []api.IndexedTicket
}

// newBotnetCase has so many confirmed servers, and no client.
func newBotnetCase(servers int) *botnetCase {
	c := &botnetCase{CaseDetails: star()}
	c.Kind, c.State, c.Family = "shared-servers", cases.Botnet, "mirai"
	c.Seen = time.Now()
	c.Since = c.Seen.Add(-96 * time.Hour)
	c.Verdict = &api.CaseVerdict{Is: cases.Botnet, Reason: "malware", By: "anna", Time: c.Since}
	c.Members, c.Clients = nil, map[string][]string{}
	c.SetCustomers(0)
	for i := range servers {
		c.Servers = append(c.Servers, api.CaseServer{
			Pseudonym: nthServer(i), Proto: 6, Port: 5976, Clients: 18, Since: c.Since, FirstUsed: c.Since, LastUsed: c.Seen,
			ListedBy: 1, ListedSince: c.Since, ListedUntil: c.Since.Add(30 * 24 * time.Hour),
		})
	}
	return c
}

// add adds n customers with like tickets, which have used some servers. Those with a closed ticket are no members.
func (c *botnetCase) add(n int, t api.IndexedTicket, servers ...int) {
	for range n {
		t.Pseudonym, t.Cases = nthClient(len(c.index)), []uint32{1}
		c.index = append(c.index, t)
		for _, s := range servers {
			c.Clients[nthServer(s)] = append(c.Clients[nthServer(s)], t.Pseudonym)
		}
		if t.State != api.TicketQuiet {
			m := api.CaseMember{Pseudonym: t.Pseudonym, Since: c.Since, Customer: true, BotScore: 95, ActsAs: finding.Bot, KnownBot: t.Walled}
			m.Server, m.LastContact = nthServer(servers[0]), c.Seen
			if t.Walled {
				m.LastContact = c.Seen.Add(-2 * time.Hour)
			}
			c.Members = append(c.Members, m)
		}
	}
}

func (c *botnetCase) serveTickets(w http.ResponseWriter, r *http.Request) {
	page := api.Tickets{Service: api.ReportService{State: api.ReportRunning}}
	query := r.URL.Query()
	if query.Has("index") {
		page.Index = c.index
	}
	for _, t := range c.index {
		if slices.Contains(query["pseudonym"], t.Pseudonym) {
			ticket := api.Ticket{Pseudonym: t.Pseudonym, State: t.State}
			if t.Stage == api.StageVerified {
				ticket.Findings = []score.Part{{Kind: "c2", Server: nthServer(0)}}
			}
			if t.Walled {
				ticket.Garden = &api.TicketGarden{State: api.GardenWalled}
			}
			page.Tickets = append(page.Tickets, ticket)
		}
	}
	page.Describe()
	_ = json.NewEncoder(w).Encode(page)
}

// caseReader looks at the page of a case.
type caseReader struct {
	*peer.Browser
	t *testing.T
}

func (r caseReader) open(c *botnetCase, query string) {
	r.t.Helper()
	answers := map[string]any{"status": well, "login": map[string]string{}, "cases": someCases(1), "cases/1": c.CaseDetails, "tickets": c.serveTickets}
	r.Open(serve(r.t, answers) + "/case?number=1" + query)
	r.Await("document.querySelector('#members')")
}

func (r caseReader) has(selector string, texts ...string) {
	r.t.Helper()
	got := r.Eval(fmt.Sprintf("document.querySelector(%q).textContent", selector)).(string)
	for _, text := range texts {
		if !strings.Contains(got, text) {
			r.t.Errorf("%s: want %q in\n%s", selector, text, got)
		}
	}
}

func (r caseReader) counts(selector string, want int) {
	r.t.Helper()
	if got := r.Eval(fmt.Sprintf("document.querySelectorAll(%q).length", selector)); got != float64(want) {
		r.t.Errorf("%s: got %v, want %d", selector, got, want)
	}
}

func (r caseReader) click(selector string) {
	r.t.Helper()
	r.Await(fmt.Sprintf("document.querySelector(%q)", selector))
	r.Eval(fmt.Sprintf("document.querySelector(%q).click()", selector))
}

// isSmall counts each address once, however often the page has refreshed.
func (r caseReader) isSmall(what string) {
	r.t.Helper()
	size := r.Eval(`[...new Map(performance.getEntries().map((e) => [e.name, e.decodedBodySize ?? 0])).values()].reduce((a, b) => a + b)`).(float64)
	r.t.Logf("%s: %.0f kB, %.0f ms after the page was opened", what, size/1000, r.Eval("performance.now()"))
	if size > 400_000 {
		r.t.Errorf("%s: got %.0f bytes, want at most 400 kB", what, size)
	}
}

// movedBotnet has 24 customers times a factor. Server 1 has taken over from 0, and 2 and 3 are a vendor's pool.
func movedBotnet(factor int) *botnetCase {
	c := newBotnetCase(4)
	moved := c.Seen.Add(-3 * time.Hour)
	c.Servers[0].LastUsed = moved
	heir := &c.Servers[1]
	heir.Successor, heir.Parent = true, nthServer(0)
	heir.FirstUsed, heir.ListedSince = moved, moved
	for _, i := range []int{2, 3} {
		c.Servers[i].ListedBy, c.Servers[i].LeftOut = 0, "the verdict left it out"
	}
	c.History = []api.CaseEvent{{Time: c.Since, What: cases.Botnet, By: "anna"}, {Time: moved, What: cases.Moved}}
	c.add(13*factor, api.IndexedTicket{State: api.TicketNotified}, 1, 0, 2)
	c.add(3*factor, api.IndexedTicket{State: api.TicketNotified, Walled: true}, 1, 0, 3)
	c.add(2*factor, api.IndexedTicket{State: api.TicketReview}, 1)
	c.add(2*factor, api.IndexedTicket{State: api.TicketQuiet, Stage: api.StageUnverified}, 0)
	c.add(4*factor, api.IndexedTicket{State: api.TicketQuiet, Stage: api.StageVerified}) // only their tickets still name server 0
	return c
}

func TestCaseWithAMove(t *testing.T) {
	r := caseReader{peer.Browse(t), t}
	r.Screen(1280, 1400, "light")
	r.open(movedBotnet(1), "")
	shoot(r.Browser, "case-moved")
	r.has(".top", "Mirai", "confirmed botnet", "by anna 4 days ago, expires in 26 days", "moved to a new server, confirmed 3 h ago. 18 of its 24 customers are still infected.")
	r.has("#decision", "2 customers wait for your review", "confirmed by itself", "Send 2 notices")
	r.has("#servers", "yes, in use", "yes, abandoned", "until 3 h ago", "a pool of 2", "no, left out")
	r.has(".picture", "2 new", "16 moved", "3 walled", "6 cleaned", "4 verified", "↑ moved 3 h ago")
	r.counts(".links .live", 13+2)
	r.counts(".links .past", 22+3) // to the old server, and from the walled lines to the new one
	r.counts(".links .spared", 16)
	r.has(".signs", "16 of 16 bots moved", "Only the 13 outside the garden")
	r.has("#history li", "Move to p1.1.")
	r.has("#members", "All 24", "To review 2", "Notified 16", "Cleaned 2", "Verified 4")
	r.has("#members tbody tr", "waits for review")
	r.counts("#members td .hot", 3)
	r.counts("main .main", 1)
	r.has("#members tbody tr:nth-child(3)", "walled")
	r.has("main", "Show the other 14", "evidence for 16 open tickets", "2 cleaned since")
}

// Each state has its sentence, and asks for a decision only if one is due.
func TestCaseStates(t *testing.T) {
	r := caseReader{peer.Browse(t), t}
	f := func(change func(*botnetCase), decisions int, texts ...string) {
		t.Helper()
		c := newBotnetCase(1)
		c.add(2, api.IndexedTicket{State: api.TicketNotified}, 0)
		change(c)
		r.open(c, "")
		r.has("main", texts...)
		r.counts("#decision", decisions)
	}
	f(func(*botnetCase) {}, 0, "1 confirmed C2 server. All 2 customers are still infected.")
	f(func(c *botnetCase) { c.Members[0].Dismissed = true }, 0, "1 of its 2 customers is still infected.")
	f(func(c *botnetCase) { c.Expires = c.Seen.Add(72 * time.Hour) }, 1, "The confirmation expires in 3 days", "Renew verdict")
	f(func(c *botnetCase) { c.State, c.UnreviewedServers = cases.Open, 1 }, 1, "does not cover their new server")
	f(func(c *botnetCase) { c.State, c.Verdict = cases.Harmless, nil }, 0, "counts against nobody")
	f(func(c *botnetCase) { c.State, c.Verdict, c.Dismissed = cases.Dismissed, nil, 1 }, 0, "1 of its 2 customers is dismissed")
	f(func(c *botnetCase) { c.Verdict.Time = c.Seen.Add(-10 * time.Minute) }, 0, "by anna less than 1")
	f(func(c *botnetCase) { c.Life = cases.Gone }, 0, "The case is gone", "yes, not in use")
	f(func(c *botnetCase) {
		c.Life, c.History = cases.Gone, []api.CaseEvent{{What: cases.MergedInto, Case: 7}}
	}, 0, "has merged into case 7")
}

func TestCaseWithThreeThousandCustomers(t *testing.T) {
	r := caseReader{peer.Browse(t), t}
	c := movedBotnet(125)
	r.open(c, "")
	r.isSmall("3,000 customers")
	r.has("main", "2,250 of its 3,000 customers", "Send the first 100 notices", "2,000 moved", "375 walled", "31 of 3,000 customers drawn", "Show more of the 3,000")
	r.counts("#members [data-reveal]", 10)
	r.open(c, "&offset=0")
	r.has("#members", "1 to 25 of 3,000")
	r.counts("#members [data-reveal]", 25)

	r.open(c, "&view=verified&offset=9999")
	r.has("#members", "476 to 500 of 500", "All 3,000")
	r.Eval(`URL.createObjectURL = (blob) => { window.saved = blob; return "#"; }`)
	r.click("#export")
	r.Await("window.saved")
	if got := strings.Count(r.Eval("saved.text()").(string), "while the line was in use"); got != 500 {
		t.Errorf("the export has %d verified customers, want all 500", got)
	}
}

// A thousand servers are a pool, and the others have a port each. A verdict keeps those that no page has shown.
func TestCaseWithThreeThousandServers(t *testing.T) {
	r := caseReader{peer.Browse(t), t}
	c := newBotnetCase(3000)
	for i := 1000; i < len(c.Servers); i++ {
		c.Servers[i].Port = uint16(i)
	}
	c.add(30, api.IndexedTicket{State: api.TicketNotified}, 0, 1000)
	r.Screen(1280, 1400, "light")
	r.open(c, "&each=1&servers=2990")
	r.has("#servers", "2,991 to 3,000 of 3,000")
	r.open(c, "")
	r.isSmall("3,000 servers")
	r.has("main", "3,000 confirmed C2 servers", "a pool of 1,000", "1 to 10 of 2,001", "1,003 of 3,000 servers drawn")
	r.counts("#servers [data-reveal]", 11)

	r.click("#choose-servers")
	r.click("#judge-servers input")
	r.isSmall("with the dialog")
	shoot(r.Browser, "case-servers")
	r.click("#choice-next")
	r.click(fmt.Sprintf("#judge-servers [value=%q]", nthServer(10)))
	r.counts("#judge-servers input", 10)
	r.has("#judge-servers", "2,998 of 3,000")
	chosen := r.Eval(`import("./console/choice.js").then((c) => c.chosen())`).([]any)
	if len(chosen) != 2998 || slices.Contains(chosen, any(nthServer(0))) {
		t.Errorf("got %d servers, want all but the first of each page", len(chosen))
	}
}
