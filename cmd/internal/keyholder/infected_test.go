package keyholder

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// revealFrom returns a function that runs reveal against an appliance with one answer to everything.
// If that is a case, its infected list is empty.
func revealFrom(t *testing.T, keyFile string, answer func(*http.Request) any) func(args ...string) (out, said string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v := answer(r)
		if _, isCase := v.(api.CaseDetails); isCase && r.URL.Path == "/api/v1/infected" {
			v = api.Infected{}
		}
		_ = json.NewEncoder(w).Encode(v)
	}))
	t.Cleanup(server.Close)
	return func(args ...string) (string, string) {
		var out, said strings.Builder
		common := []string{"reveal", "--server", server.URL, "--key", keyFile, "--reason", "notices", "--reporter", "Example ISP <abuse@isp.example>"}
		cli.Run(t.Context(), newRoot(), append(common, args...), nil, &out, &said)
		return out.String(), said.String()
	}
}

// The whole list is named, page by page, with one audit line for each address that is printed.
func TestRevealInfected(t *testing.T) {
	keyFile, name := newKeys(t)
	day := func(d int) time.Time { return time.Date(2026, 12, d, 12, 0, 0, 0, time.UTC) }
	hosts := []api.ListedHost{
		{Pseudonym: name("192.0.2.1"), Score: 88, Findings: []score.Part{
			{Kind: "scan", Text: "tried 80 addresses", Weight: 85, Time: day(20), Case: 3, Flow: &flow.Evidence{Time: day(20)}}, {Kind: "odd-port", Text: "beacons", Weight: 20, Time: day(23)}}},
		{Pseudonym: name("192.0.2.2"), Score: 80, Findings: []score.Part{{Kind: "spam", Text: "sent mail", Weight: 80, Time: day(23)}}},
		{Pseudonym: name("192.0.2.3"), Score: 55, Findings: []score.Part{{Kind: "listed", Text: "is listed", Weight: 55}}},
	}
	reveal := revealFrom(t, keyFile, func(r *http.Request) any {
		offset, _ := strconv.Atoi(r.URL.Query().Get("offset"))
		return api.Infected{Total: len(hosts), CustomersKnown: true, Hosts: hosts[offset:min(offset+2, len(hosts))]}
	})
	audited := 0
	f := func(addresses int, want, not string, args ...string) {
		t.Helper()
		out, said := reveal(append(args, "--infected")...)
		audit, _ := os.ReadFile(filepath.Join(filepath.Dir(keyFile), "audit.jsonl"))
		if audited += addresses; !strings.Contains(out+said, want) || strings.Contains(out, not) || strings.Count(string(audit), `"case":"infected"`) != audited {
			t.Errorf("%q: got %s%s\nand audit lines\n%s\nwant %q without %q, and %d lines", args, out, said, audit, want, not, audited)
		}
	}
	f(3, "192.0.2.1,"+hosts[0].Pseudonym+",88,2026-12-20T12:00:00Z,scan odd-port,3,scan: tried 80 addresses; odd-port: beacons,", "infected hosts", "--output", "csv")
	f(3, "192.0.2.3", "p1.")
	f(1, `"address": "192.0.2.2"`, "192.0.2.1", "--since", "2026-12-22", "--output", "json")
	f(0, "[]", "192.0.2", "--since", "2026-12-26", "--output", "json")
	f(3, `"compromise_evidence":"scan: tried 80 addresses"`, "192.0.2.3", "--output", "xarf")
	f(0, "blocks the hosts of one case", "192.0.2", "--output", "gobgp")
	f(0, "not case 7", "192.0.2", "--case", "7")
	f(0, "omit the pseudonym", "192.0.2", hosts[0].Pseudonym)
}

// The victim of a flood gets neither a report nor a route, also if it is named alone. A folded case has
// no victim among its hosts, and all of them are reported.
func TestVictimIsSpared(t *testing.T) {
	keyFile, name := newKeys(t)
	var c api.CaseDetails
	c.Number, c.Kind, c.Key, c.State = 7, "flood", "one victim", "open"
	c.Members = []api.CaseMember{{Pseudonym: name("198.51.100.1"), Role: "victim"}}
	for i := range 2 {
		c.Members = append(c.Members, api.CaseMember{Pseudonym: name(fmt.Sprint("192.0.2.", i+1)), Finding: fmt.Sprint("sent flood ", i+1), Contact: api.Contact{Flow: sent(9, 4000)}})
	}
	folded := c
	folded.Key, folded.Members = finding.Others, c.Members[1:]
	for _, c := range []api.CaseDetails{c, folded} {
		reveal := revealFrom(t, keyFile, func(*http.Request) any { return c })
		for output, want := range map[string]string{"xarf": `"compromise_evidence":"sent flood 2"`, "gobgp": "192.0.2.2/32", "exabgp": "192.0.2.2/32"} {
			if out, said := reveal("--case", "7", "--output", output); strings.Count(out, "\n") != 2 || !strings.Contains(out, want) || strings.Contains(out, "198.51.100.1") {
				t.Errorf("%s of %q: got %s%s", output, c.Key, out, said)
			}
		}
	}
	reveal := revealFrom(t, keyFile, func(*http.Request) any { return c })
	if out, said := reveal(c.Members[0].Pseudonym, "--case", "7", "--output", "gobgp"); out != "" || !strings.Contains(said, "is the victim of case 7") {
		t.Errorf("the victim alone: got %s%s", out, said)
	}
}

// A host of an abuse report is a customer, also before any flow has arrived.
func TestRevealReportedWithoutFlows(t *testing.T) {
	keyFile, name := newKeys(t)
	f := func(p score.Part, wantWarning bool) {
		t.Helper()
		host := api.ListedHost{Pseudonym: name("192.0.2.1"), Score: 55, Findings: []score.Part{p}}
		reveal := revealFrom(t, keyFile, func(*http.Request) any { return api.Infected{Total: 1, Hosts: []api.ListedHost{host}} })
		out, said := reveal("--infected")
		if !strings.Contains(out, "192.0.2.1") || strings.Contains(said, "No customer is known") != wantWarning {
			t.Errorf("%s: got %s%s, want the address, and a warning: %t", p.Kind, out, said, wantWarning)
		}
	}
	f(score.Part{Kind: "listed", Weight: 55, Report: &score.Report{Feed: "cert"}}, false)
	f(score.Part{Kind: "scan", Weight: 55}, true)
}
