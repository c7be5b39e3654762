package main

import (
	"context"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const queueSettings = `  feeds: {tracker: {path: %q, role: c2}}
  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}
`

// queueISP has twenty lines that connect to a C2 server, and two that flood. All wait for a review.
type queueISP struct {
	*appliance
	reviewer reviewer
	system   *ticketSystem
	bng      exporter.Accounting
	stateDir string
	began    time.Time // the traffic
}

const (
	queueBots     = 20
	queueFlooders = 2
	// sessionAge is longer than a BNG's first updates are awaited.
	sessionAge = 3 * time.Hour
	// formulaName is that of the second line. Subscribers can choose some names, such as a DHCP client's.
	formulaName = `=SUM(1;-2)@"isp"`
)

func lineName(i int) string {
	if i == 1 {
		return formulaName
	}
	return fmt.Sprintf("line-%02d@isp.example", i)
}

func startQueueISP(t *testing.T) *queueISP {
	x := &queueISP{system: &ticketSystem{open: true}, stateDir: t.TempDir(), began: time.Now().Add(-3 * time.Minute)}
	browser := peer.Browse(t)
	receiver := httptest.NewServer(x.system)
	t.Cleanup(receiver.Close)
	x.bng = exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "a secret of the test's BNG"}
	secretFile, feed := filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "feed")
	for path, text := range map[string]string{secretFile: x.bng.Secret, feed: listedServers[0].String() + ":4444\n"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	collector := fmt.Sprintf(queueSettings, feed, x.bng.Server, secretFile)
	var console string
	x.appliance, console = startISPWithDesk(t, x.stateDir, receiver.URL, collector, "  automatic: []\n")
	x.reviewer = reviewer{browser, t, console}
	x.reviewer.logIn("desk")

	traffic := &situations{rng: rand.New(rand.NewPCG(61, 0)), begin: x.began}
	for i := range queueBots + queueFlooders {
		x.account(table.Start, lineName(i), i, -sessionAge, -sessionAge)
		if i > 0 { // the BNG of the first line sends no updates, so its holder is only assumed
			x.account(table.Interim, lineName(i), i, -sessionAge, 2*time.Minute)
		}
		if i < queueBots {
			traffic.flow(subscriber.Address(i), listedServers[0], traffic.ephemeral(), 4444, 0, request)
		} else {
			traffic.flow(subscriber.Address(i), floodVictim, 40_000, 80, 0, floodPart)
		}
	}
	x.hand(traffic.records)
	x.awaitTickets(api.TicketReview, queueBots+queueFlooders)
	return x
}

// account sends a record of the session that has the address of a line. Times are from the traffic's beginning.
func (x *queueISP) account(kind table.Kind, name string, line int, began, at time.Duration) {
	u := table.Update{Kind: kind, Name: name, Session: fmt.Sprintf("s%d%+d", line, began/time.Minute), NAS: fmt.Sprint("bng", min(line, 1))}
	u.Time, u.Elapsed = x.began.Add(at), at-began
	u.Prefixes = []netip.Prefix{netip.PrefixFrom(subscriber.Address(line), 32)}
	ctx, cancel := context.WithTimeout(x.t.Context(), hangTimeout)
	defer cancel()
	if err := x.bng.Send(ctx, u); err != nil {
		x.t.Fatal(err)
	}
}

// A desk gives one reason, reviews twenty customers by name, and sends their notices at once. Late accounting
// then shows that one flow was the next holder's.
func TestReviewQueueByName(t *testing.T) {
	t.Parallel()
	x := startQueueISP(t)
	v := x.reviewer
	v.Screen(1280, 900, "light")
	v.open("tickets", "Review queue (22)")
	v.Eval("document.querySelector('#reason').value = 'daily review'")
	v.press("#show-names")
	for i := range queueBots + queueFlooders {
		v.reads(lineName(i) + "\n" + subscriber.Address(i).String())
	}
	v.reads("Victim: " + floodVictim.String())
	v.Eval(rowOf(lineName(2)) + ".querySelector('summary').click()")
	v.reads(`"subscriber": "`+lineName(2), "the C2 server "+listedServers[0].String())
	x.wantTargetsAudited()
	x.wantExport()

	v.Eval("for (const row of document.querySelectorAll('tr:has(.who small)')) row.querySelector('input').click()")
	v.check("queue")
	v.press("#dismiss-selected")
	v.Await("document.querySelector('#dismiss [name=by]').value == 'desk'")
	v.Eval("document.querySelector('#dismiss [name=reason]').value = 'a load test'")
	v.press("#dismiss .main")
	v.reads("Dismissed the findings of 2 customers")
	x.await("queue without the flooders", hangTimeout, func() bool { return len(x.awaitTickets(api.TicketReview, 0)) == queueBots })

	v.open("tickets", "Review queue (20)", lineName(0)) // the reason stands
	v.press("#select-all")
	v.press("#send-selected")
	v.Await("document.querySelector('#send').innerText.includes('" + lineName(queueBots-1) + "')")
	v.press("#send .main")
	v.reads("Released 20 notices")
	notices := x.system.await(x.appliance, "notices", &x.system.accepted, queueBots)

	const heir = "heir@isp.example"
	x.account(table.Stop, lineName(0), 0, -sessionAge, -10*time.Minute)
	x.account(table.Start, heir, 0, -5*time.Minute, -5*time.Minute)
	x.account(table.Interim, heir, 0, -5*time.Minute, 2*time.Minute)
	got := x.system.await(x.appliance, "retraction", &x.system.accepted, queueBots+1)[queueBots]
	first := slices.IndexFunc(notices, func(e ticket) bool { return e.Address == subscriber.Address(0).String() })
	if got.Type != "retracted" || got.Incident != notices[first].ID {
		t.Errorf("got %+v, want the retraction of %+v", got, notices[first])
	}
	x.awaitTickets(api.TicketRetracted, 1)
	waiting := x.awaitTickets(api.TicketReview, 1)[0]
	v.Screen(390, 1200, "dark")
	v.open("tickets", "Review queue (1)", heir, lineName(0))
	v.check("retracted")
	if row := v.Eval(rowOf(lineName(0)) + ".innerText").(string); !strings.Contains(row, "retracted") || !strings.Contains(row, "later accounting") {
		t.Errorf("got the row %q, want it retracted by accounting", row)
	}
	v.run([]string{"report", "--config", x.cmd.Args[len(x.cmd.Args)-1], "--dry-run", "--reason", "daily review"}, heir, "review")
	x.wantFailureOfOne(waiting, heir)

	v.open("customers", lineName(2))
	v.open(fmt.Sprint("case?number=", waiting.Findings[0].Case, "&offset=0"), lineName(2), listedServers[0].String())
	x.wantOnlyAudited()
	v.press("#hide-names")
	if page := v.Eval("document.body.innerHTML + JSON.stringify(localStorage)").(string); strings.Contains(page, "isp.example") || strings.Contains(page, "daily review") {
		t.Error("names or their reason are left after they were hidden")
	}
	if len(v.Faults) > 0 {
		t.Errorf("the pages have faults: %q", v.Faults)
	}
}

// wantFailureOfOne lets a colleague send a ticket while the desk is asked about it.
func (x *queueISP) wantFailureOfOne(t api.Ticket, name string) {
	v := x.reviewer
	v.press("[data-send]")
	const send = `fetch("api/v1/tickets/%s/send", {method: "POST", headers: {"Content-Type": "application/json"}, body: '{"kinds": ["c2"]}'})`
	v.Eval(fmt.Sprintf(send, t.Pseudonym))
	v.press("#send .main")
	v.Await(fmt.Sprintf("document.querySelector('#send').innerText.includes(%q)", name+": no such finding"))
}

// rowOf returns the expression for the row of a subscriber.
func rowOf(name string) string {
	return fmt.Sprintf("[...document.querySelectorAll('tr')].find((row) => row.querySelector('.who')?.innerText.includes(%q))", name)
}

// wantExport wants all lines in the CSV of the page, and no formula.
func (x *queueISP) wantExport() {
	v := x.reviewer
	v.Call("Page.setDownloadBehavior", map[string]any{"behavior": "deny"}, nil)
	v.Eval("{ const create = URL.createObjectURL; URL.createObjectURL = (blob) => create(window.saved = blob) }")
	v.press("#export")
	text := v.Eval("saved.text()").(string)
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(rows) != 1+queueBots+queueFlooders {
		x.t.Fatalf("got %v and\n%swant a row for each ticket", err, text)
	}
	for name, line := range map[string]int{lineName(2): 2, `'=SUM(1;'-2)@"isp"`: 1} {
		isLine := func(row []string) bool { return row[1] == name && row[2] == subscriber.Address(line).String() }
		if !slices.ContainsFunc(rows, isLine) {
			x.t.Errorf("want %s with its address in\n%s", name, text)
		}
	}
}

func (x *queueISP) wantAudited(pseudonym string) {
	line := fmt.Sprintf(`"user":"desk","case":"console","reason":"daily review","pseudonym":%q`, pseudonym)
	if !strings.Contains(textOf(filepath.Join(x.stateDir, "audit.jsonl")), line) {
		x.t.Errorf("%q is shown without an audit line", pseudonym)
	}
}

// wantTargetsAudited wants lines for the victim and the C2 server, which have no row among the tickets.
func (x *queueISP) wantTargetsAudited() {
	var all api.Cases
	x.getJSON("/api/v1/cases", &all)
	if len(all.Cases) != 2 {
		x.t.Fatalf("got %d cases, want the flood and the C2 server", len(all.Cases))
	}
	for _, c := range all.Cases {
		x.wantAudited(c.Centre)
	}
}

// wantOnlyAudited wants each host of the page in the audit file, and no name or address in a file or the browser.
func (x *queueISP) wantOnlyAudited() {
	v := x.reviewer
	audit := textOf(filepath.Join(x.stateDir, "audit.jsonl"))
	for _, name := range v.Eval("[...document.querySelectorAll('.who')].map((x) => x.dataset.reveal)").([]any) {
		x.wantAudited(name.(string))
	}
	var history any
	v.Call("Page.getNavigationHistory", nil, &history)
	kept := fmt.Sprint(history, v.Eval("JSON.stringify([localStorage, sessionStorage, document.cookie])"), audit, x.log.String())
	for _, personal := range []string{"isp.example", subscriber.Address(2).String(), floodVictim.String()} {
		if strings.Contains(kept, personal) {
			x.t.Errorf("the browser, the audit file or the log has %s", personal)
		}
	}
}
