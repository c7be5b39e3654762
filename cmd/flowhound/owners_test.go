package main

import (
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

	"github.com/flowhound/flowhound/cmd/internal/desk/asn/asntest"
	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const (
	hostileOwner = `<img src=x id=hostile> Hosting`
	hostileLine  = `=1+1<b id=hostile>@isp.example`
	hostileNote  = `"><script id=hostile>alert(1)</script>`
)

// The overview leads a desk past the scanners, which have their notices, to a case of shared servers. One reason
// shows whose its server is, and a page of its clients. The desk decides the case, and sends a latecomer's notice.
func TestOwnersInConsole(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	server := campaigns[0].server.String()
	database := asntest.Write(t, 6, asntest.Records{server + "/32": asntest.GeoLite(64500, hostileOwner), "100.64.0.0/10": asntest.GeoLite(64501, "Own")})
	receiver := httptest.NewServer(&ticketSystem{open: true})
	t.Cleanup(receiver.Close)
	x := &notifyingISP{stateDir: t.TempDir(), rng: rand.New(rand.NewPCG(58, 0))}
	bng := exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "a secret of the test's BNG"}
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(bng.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	settings := fmt.Sprintf("  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}\nasn_database: %q\n", bng.Server, secret, database)
	var console string
	x.appliance, console = startISPWithDesk(t, x.stateDir, receiver.URL, settings, "  automatic: [scan]\n  max_per_hour: 1000\n")
	update := table.Update{Kind: table.Interim, Name: hostileLine, Session: "s1", NAS: "bng", Time: time.Now(), Elapsed: 3 * time.Hour}
	update.Prefixes = []netip.Prefix{netip.PrefixFrom(campaigns[0].latecomer, 32)}
	start := update
	start.Kind, start.Time, start.Elapsed = table.Start, update.Time.Add(-update.Elapsed), 0
	for _, u := range []table.Update{start, update} {
		if err := bng.Send(t.Context(), u); err != nil {
			t.Fatal(err)
		}
	}
	number := x.findCampaigns()[0]

	v := reviewer{peer.Browse(t), t, console}
	v.logIn("desk")
	v.look("", "24 notified", "2 things need your decision", "a C2 server? It may have 18 hidden bots", "Judge case "+number)
	page := "case?number=" + number
	x.awaitTickets(api.TicketNotified, 2*campaignScanners) // from now on the rows keep their order
	v.open(page, "waits for a verdict", "not shown")
	v.Eval("document.querySelector('#reason').value = 'ticket 7'")
	v.press("#show-names")
	v.reads(server, hostileOwner+" AS64500", "Show more of the 30")
	v.Await("!document.querySelector('main').innerText.includes('p1.1.')")
	v.Eval(`import("./console/server.js").then((s) => s.redraw())`)
	v.check("owners-phone")
	v.Screen(1280, 900, "light")
	v.check("owners-desk")
	links := v.Eval(`[...document.querySelectorAll('#servers .look-ups a[rel="noreferrer noopener"]')].map((a) => a.href).join(" ")`).(string)
	if strings.Count(links, server) != 3 {
		t.Errorf("got the links %q, want three for %s", links, server)
	}
	audit := textOf(filepath.Join(x.stateDir, "audit.jsonl"))
	shown := v.Eval("new Set([...document.querySelectorAll('[data-reveal]')].map((mark) => mark.dataset.reveal)).size").(float64)
	if got := strings.Count(audit, `"reason":"ticket 7"`); got != int(shown) || strings.Count(audit, `"case":"`+number+`","reason":"ticket 7"`) != 1 {
		t.Errorf("want a line for each of the %v hosts on the page, and case %s in that of the server:\n%s", shown, number, audit)
	}

	v.look("", "Is "+server+" a C2 server?", "belongs to "+hostileOwner+" AS64500", server+" TCP 48101", "None refused, last record")
	v.wantNoHostileElement()
	v.press("#stage-open")
	v.reads(api.StageTitle(api.StageOpen), campaigns[1].bots[0].String())
	if got := string(x.get("/api/v1/tickets?stage=cured")); !strings.Contains(got, "stage: want one of") {
		t.Errorf("an unknown stage: got %s", got)
	}

	v.confirmFromList(number, server+" "+hostileOwner)
	x.await("the latecomer's notice in review", hangTimeout, func() bool {
		x.play(func(s *situations) {
			keepAlive(s)
			s.begin = update.Time.Add(-10 * time.Minute) // so that the update confirms the line's holder
			s.sometime(campaigns[0].latecomer, campaigns[0].server, campaigns[0].port, delivery)
		})
		var waiting api.Tickets
		x.getJSON("/api/v1/tickets?state=review&case="+number, &waiting)
		return waiting.Total == 1 && waiting.Counts[api.TicketNotified] == len(campaigns[0].bots)
	})
	v.look(page, "Mirai", "by desk", "All 31 customers are still infected", "1 customer waits for your review", hostileLine+" joined", hostileNote, hostileOwner)
	v.press("#decide")
	v.Await(fmt.Sprintf("document.querySelector('#send')?.innerText.includes(%q)", hostileLine))
	v.wantNoHostileElement()
	v.press("#send .main")
	v.reads("You have released 1 notice")
	x.awaitTickets(api.TicketNotified, campaignScanners+len(campaigns[0].bots)+1)
	v.open(page, "Notified 31", hostileLine)
	v.wantExportOfCase(append(slices.Clone(campaigns[0].bots), campaigns[0].latecomer))
	v.press("#hide-names")
	v.Await(fmt.Sprintf("![%q, 'AS64500', 'isp.example'].some((text) => document.body.innerHTML.includes(text))", server))
	if len(v.Faults) > 0 {
		t.Errorf("the pages have faults: %q", v.Faults)
	}

	config := x.cmd.Args[len(x.cmd.Args)-1]
	f := func(output, want, unwanted string) {
		t.Helper()
		status, said := invoke(t, "reveal", "--case", number, "--reason", "ticket 7", "--config", config, "--server", x.http, "--output", output)
		if status != 0 || !strings.Contains(said, server) || !strings.Contains(said, want) || strings.Contains(said, unwanted) {
			t.Errorf("reveal as %s: got status %d, want %q and no %q in\n%s", output, status, want, unwanted, said)
		}
	}
	f("table", "AS64500 "+hostileOwner, "AS64501")
	f("json", "AS64500 "+hostileOwner, "AS64501")
	f("csv", "address,pseudonym,since,until,last_contact,", "AS6450")
	if err := os.Remove(database); err != nil {
		t.Fatal(err)
	}
	f("table", "warning: asn_database", "AS6450")
}

// confirmFromList gives the verdict botnet in the list of cases, once the dialog names a server.
func (v reviewer) confirmFromList(number, server string) {
	v.t.Helper()
	v.open("cases", "Case "+number)
	v.press("#judge-" + number)
	v.Eval("form = document.querySelector('#judge form'); form.verdict.value = 'botnet malware'; form.verdict.dispatchEvent(new Event('change'))")
	v.Await(fmt.Sprintf("form.innerText.includes(%q) && form.by.value === 'desk'", server))
	v.check("owners-verdict")
	v.wantNoHostileElement()
	v.Eval(fmt.Sprintf("form.family.value = 'mirai'; form.note.value = %q; form.requestSubmit()", hostileNote))
	v.Await("!document.getElementById('judge').open")
}

func (v reviewer) wantNoHostileElement() {
	v.t.Helper()
	if found := v.Eval("document.getElementById('hostile')?.outerHTML ?? ''"); found != "" {
		v.t.Errorf("text has become the element %v", found)
	}
}

// wantExportOfCase wants all customers in the CSV, also those of later pages, and no formula.
func (v reviewer) wantExportOfCase(customers []netip.Addr) {
	v.t.Helper()
	v.Eval(`URL.createObjectURL = (blob) => { window.saved = blob; return "#"; }`)
	v.press("#export")
	v.Await("window.saved")
	text := v.Eval("saved.text()").(string)
	isMissing := func(a netip.Addr) bool { return !strings.Contains(text, `"`+a.String()+`"`) }
	if slices.ContainsFunc(customers, isMissing) || !strings.Contains(text, `"'`+hostileLine+`"`) {
		v.t.Errorf("want %d addresses, and the name behind an apostrophe, in\n%s", len(customers), text)
	}
}
