package main

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/asn/asntest"
	"github.com/flowhound/flowhound/internal/peer"
)

// The overview leads a desk past the scanners, which have their notices, to a case of shared servers. One
// reason shows whose its server is, and reveals no client.
func TestOwnersInConsole(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	server := campaigns[0].server.String()
	database := asntest.Write(t, 6, asntest.Records{server + "/32": asntest.GeoLite(64500, "Example Hosting Ltd"), "100.64.0.0/10": asntest.GeoLite(64501, "Own")})
	receiver := httptest.NewServer(&ticketSystem{open: true})
	t.Cleanup(receiver.Close)
	x := &notifyingISP{stateDir: t.TempDir(), rng: rand.New(rand.NewPCG(58, 0))}
	var console string
	x.appliance, console = startISPWithDesk(t, x.stateDir, receiver.URL, fmt.Sprintf("asn_database: %q\n", database), "")
	number := x.findCampaigns()[0]

	v := reviewer{peer.Browse(t), t, console}
	v.logIn("desk")
	v.look("", "TCP 23, notices sent", "Triage 1 more open case")
	v.look("case?number="+number, "Show addresses and owners")
	v.press("#show-servers")
	v.Eval("document.querySelector('#reveal input').value = 'ticket 7'")
	v.press("#reveal .main")
	v.reads(server + " AS64500 Example Hosting Ltd")
	v.check("owners-phone")
	v.Screen(1280, 900, "light")
	v.check("owners-desk")
	links := v.Eval(`[...document.querySelectorAll('#servers .look-ups a[rel="noreferrer noopener"]')].map((a) => a.href).join(" ")`).(string)
	if strings.Count(links, server) != 3 {
		t.Errorf("got the links %q, want three for %s", links, server)
	}
	audit := textOf(filepath.Join(x.stateDir, "audit.jsonl"))
	if got := strings.Count(audit, `"reason":"ticket 7"`); got != 1 || !strings.Contains(audit, `"case":"`+number+`","reason":"ticket 7"`) {
		t.Errorf("want one line for the server of case %s in the audit file:\n%s", number, audit)
	}

	// While the tab shows names, a case needs no click.
	v.open("case?number="+number, "Show addresses and owners")
	v.press("#toggle-names")
	v.Eval("document.querySelector('#reveal input').value = 'ticket 8'")
	v.press("#reveal .main")
	v.reads("AS64500")
	v.open("case?number="+number, "AS64500")
	v.press("#toggle-names")
	v.Await("document.querySelector('#show-servers') && !document.querySelector('main').innerText.includes('AS64500')")

	v.press("#show-address")
	v.Eval("document.querySelector('#reveal input').value = 'ticket 9'")
	v.press("#reveal .main")
	v.reads("AS and owner", "Look up: ")
	v.check("owners-card")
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
	f("table", "AS64500 Example Hosting Ltd", "AS64501")
	f("json", "AS64500 Example Hosting Ltd", "AS64501")
	f("csv", "address,pseudonym,since,until,last_contact,", "AS6450")
	if err := os.Remove(database); err != nil {
		t.Fatal(err)
	}
	f("table", "warning: asn_database", "AS6450")
}
