package app

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/asn/asntest"
	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/peer"
)

// A search tells infected, clean, silent and foreign addresses apart, and finds the holder at a time.
func TestLookUp(t *testing.T) {
	d := startDesk(t)
	f := func(search string, at time.Time, result reveal.Result, want string) {
		t.Helper()
		answer := d.lookUp(search, at)
		var got []string
		for _, m := range answer.Hosts {
			got = append(got, fmt.Sprintf("%s|%s|%s|%t", m.Address, m.Subscriber, m.List, m.Known))
		}
		if answer.Result != result || strings.Join(got, " ") != want {
			t.Errorf("%q: got %s %q, want %s %q", search, answer.Result, got, result, want)
		}
	}
	var now time.Time
	f("100.64.0.1", now, reveal.Found, "100.64.0.1|ottoline|infected|true")
	f(" 100.64.0.1:443 ", now, reveal.Found, "100.64.0.1|ottoline|infected|true")
	f("ottoline", now, reveal.Found, "|ottoline|infected|true")
	f("100.64.0.1", d.begin.Add(-2*time.Hour), reveal.NoTraffic, "100.64.0.1|perpetua||false")
	f("100.64.0.2", now, reveal.Found, "100.64.0.2||infected|true")
	f("100.64.0.3", now, reveal.Found, "100.64.0.3|||true")
	f("100.64.0.4", now, reveal.NoTraffic, "")
	f("2001:db8:10:7::1", now, reveal.Found, "2001:db8:10:7::/64||infected|true")
	f("2001:db8:10::/56", now, reveal.Found, "2001:db8:10:7::/64||infected|true")
	f("100.64.0.2/31", now, reveal.Found, "100.64.0.2||infected|true")
	f("100.64.0.8/30", now, reveal.Clean, "")
	f("198.51.100.1:2500", now, reveal.Found, "198.51.100.1|natalie|infected|true")
	f("198.51.100.1", now, reveal.Uncertain, "")
	f("192.0.2.99", now, reveal.Outside, "")
	f(listedServer, now, reveal.Outside, listedServer+"|||true")
	f("mallory", now, reveal.UnknownName, "")

	if held := d.lookUp("100.64.0.1", d.begin.Add(-2*time.Hour)).Hosts[0].Tenure; held == nil || held.From.IsZero() || !held.Until.After(held.From) {
		t.Errorf("the former holder: got the tenure %+v, want a start and an end", held)
	}

	before := d.lookUp("ottoline", now).Hosts[0].Pseudonym
	keys, err := pseudonym.ReadKeyFile(d.cfg.Collector.Keys.File)
	if err == nil {
		_, err = keys.Rotate()
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := d.lookUp("100.64.0.1", now).Hosts; len(got) != 1 || got[0].Pseudonym != before {
		t.Errorf("after a rotation: got %+v, want %s", got, before)
	}
}

// A host is revealed with its subscriber and flows, and a server with its feed entry. Each has an audit
// line with the login, and without that line there is no answer.
func TestReveal(t *testing.T) {
	d := startDesk(t)
	name := d.lookUp("natalie", time.Time{}).Hosts[0].Pseudonym
	host := d.reveal(reveal.Request{Pseudonym: name})[0]
	if host.Subscriber != "natalie" || host.Address != "100.64.0.5" || len(host.Flows) != 1 {
		t.Fatalf("got %+v, want natalie at 100.64.0.5 with one flow", host)
	}
	if f := host.Flows[0]; f.Address != "100.64.0.5" || f.Public != "198.51.100.1" || f.Flow.SrcPort != 2500 || f.Subscriber != "natalie" {
		t.Errorf("got the flow %+v, want natalie's from port 2500 of 198.51.100.1", f)
	}
	servers := d.reveal(reveal.Request{Case: d.c2})
	listing := reveal.Listing{Feed: "tracker", Entry: listedServer, Port: 8443, Family: "qakbot", Since: d.listed}
	if len(servers) != 1 || servers[0].Address != listedServer || !slices.Equal(servers[0].Listings, []reveal.Listing{listing}) {
		t.Fatalf("got %+v, want only the server, with %+v", servers, listing)
	}
	if s := servers[0].Services; len(s) != 1 || s[0].Port != 8443 || s[0].Peers != 4 || s[0].Bytes == 0 {
		t.Errorf("got the services %+v, want 4 clients on port 8443", s)
	}
	d.lookUp("192.0.2.99", time.Time{})

	audit := filepath.Join(d.cfg.StateDir, "audit.jsonl")
	var lines string
	if _, err := pseudonym.ReadAudit(audit, func(line []byte) { lines += string(line) }); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`"case":"lookup","reason":"ticket 7","pseudonym":"` + name,
		fmt.Sprintf(`"case":"%d","reason":"ticket 7","pseudonym":"%s`, d.c2, name),
		fmt.Sprintf(`"case":"%d","reason":"ticket 7","pseudonym":"%s`, d.c2, servers[0].Pseudonym),
		`"case":"lookup","reason":"ticket 7","pseudonym":"","outcome":"searched: outside"`,
	} {
		if !strings.Contains(lines, `"user":"desk",`+want) {
			t.Errorf("the audit file lacks %s:\n%s", want, lines)
		}
	}

	refused := func(path, body string, status int, want string) {
		t.Helper()
		got, text := d.ask("desk", "POST", "/api/v1/"+path, body)
		if got != status || !strings.Contains(text, want) || personal.MatchString(text) {
			t.Errorf("%s %s: got %d %s, want %d with %q, and no address", path, body, got, text, status, want)
		}
	}
	refused("lookup", `{"search": "100.64.0.1", "reason": " "}`, 400, "reason: required")
	refused("lookup", `{"search": "100.64.0.1", "reason": "call from 100.64.0.1"}`, 400, "looks like an address")
	refused("lookup", `{"search": "100.64.0.1/33", "reason": "x"}`, 400, "want an IP address")
	refused("lookup", `{"search": "100.64.0.1/8", "reason": "x"}`, 400, "too many hosts")
	refused("lookup", `{"search": "ottoline", "reason": "x", "time": "9999-01-01T00:00:00Z"}`, 400, "in the past")
	refused("lookup", `{"search": "ottoline", "reason": "x", "time": "100.64.0.1"}`, 400, "body: want")
	refused("reveal", `{"pseudonym": "100.64.0.1", "reason": "x"}`, 400, "pseudonym: want")
	refused("reveal", `{"reason": "x"}`, 400, "either a pseudonym or a case")
	refused("reveal", `{"case": 999, "reason": "x"}`, 404, "no case 999")
	refused("reveal", fmt.Sprintf(`{"pseudonym": "p1.9.%s", "reason": "x"}`, name[len("p1.1."):]), 404, "cannot reveal")

	if err := os.WriteFile(audit, nil, 0o600); err != nil { // its head tells that lines are missing
		t.Fatal(err)
	}
	for _, search := range []string{"100.64.0.1", "100.64.0.4"} {
		refused("lookup", fmt.Sprintf(`{"search": %q, "reason": "x"}`, search), 500, "audit file")
	}
	refused("reveal", fmt.Sprintf(`{"case": %d, "reason": "x"}`, d.c2), 500, "audit file")
}

// An outside server is revealed with its AS and owner, and a customer is not. A damaged database costs
// only the owner.
func TestRevealOwner(t *testing.T) {
	d := startDesk(t)
	if got := d.reveal(reveal.Request{Case: d.c2})[0]; !got.Outside || got.ASN != 64500 || got.Owner != "Example Hosting" {
		t.Errorf("the server: got %+v, want an outside host of AS64500 Example Hosting", got)
	}
	for _, search := range []string{"natalie", "100.64.0.2", "2001:db8:10:7::1"} {
		name := d.lookUp(search, time.Time{}).Hosts[0].Pseudonym
		if got := d.reveal(reveal.Request{Pseudonym: name})[0]; got.Outside || got.ASN != 0 || got.Owner != "" {
			t.Errorf("%s: got %+v, want a customer without an AS", search, got)
		}
	}

	if err := os.WriteFile(d.cfg.ASNDatabase, []byte("no database"), 0o600); err != nil {
		t.Fatal(err)
	}
	var answer reveal.Revealed
	d.post("/api/v1/reveal", reveal.Request{Case: d.c2, Reason: "ticket 7"}, &answer)
	if got := answer.Hosts[0]; got.Address != listedServer || !got.Outside || got.ASN != 0 || !strings.Contains(answer.Warning, "damaged") {
		t.Errorf("with a damaged database: got %+v, want the address and a warning", answer)
	}
}

// deskSystems writes a database that has the listed server and the customers.
func deskSystems(t *testing.T) string {
	isp := asntest.GeoLite(64501, "Example ISP")
	return asntest.Write(t, 6, asntest.Records{listedServer + "/32": asntest.GeoLite(64500, "Example Hosting"), "100.64.0.0/24": isp, "2001:db8:10::/48": isp})
}

// The right changes no role, follows a reload, and needs a collector and its key.
func TestRevealRight(t *testing.T) {
	cfg := testConfig(t)
	cfg.HTTP.WebConfig = deskLogins(t)
	cfg.HTTP.Roles.Reveal = []string{"desk"}
	f := func(a *App, login, want string, refused bool) {
		t.Helper()
		base := "http://" + a.HTTPAddress() + "/api/v1/"
		_, told := request(t, http.DefaultClient, login, "GET", base+"login", "")
		got, text := request(t, http.DefaultClient, login, "POST", base+"lookup", `{"search": "192.0.2.1", "reason": "x"}`)
		if (got == http.StatusForbidden) != refused || !strings.Contains(told+text, want) {
			t.Errorf("%s: got %s and %d %s, want %s, and a refusal: %t", login, told, got, text, want, refused)
		}
	}
	start := func(role Role) *App {
		t.Helper()
		cfg.StateDir = t.TempDir()
		if role == CollectorOnly {
			cfg.Log.URL = "nats://" + peer.FreeTCP(t)
			if _, err := pseudonym.CreateKeyFile(KeyFileIn(cfg.StateDir), pseudonym.DefaultRealm, 64); err != nil {
				t.Fatal(err)
			}
		}
		return runRole(t, cfg, role, Deps{Logger: slog.New(slog.DiscardHandler), Load: func() (Config, error) { return cfg, nil }})
	}
	f(start(DetectorOnly), "desk", `"reveal":false,"why_no_reveal":"this node runs only a detector`, true)

	a := start(All)
	f(a, "desk", `{"name":"desk","role":"admin","reveal":true}`, false)
	f(a, "anna", `{"name":"anna","role":"admin","reveal":false,"why_no_reveal":"login \"anna\" is not in http.roles.reveal"}`, true)
	cfg.HTTP.Roles.Reveal = []string{"anna"}
	if err := a.reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	f(a, "desk", "is not in http.roles.reveal", true)
	if err := os.Remove(a.cfg.Collector.Keys.File); err != nil {
		t.Fatal(err)
	}
	f(a, "anna", "the key file of this node is missing", true)

	f(start(CollectorOnly), "anna", `"result":"unchecked"`, false)
}

// lookUp searches as the login with the right.
func (d *desk) lookUp(search string, at time.Time) (answer reveal.Lookup) {
	d.t.Helper()
	d.post("/api/v1/lookup", reveal.LookupRequest{Search: search, Time: at, Reason: "ticket 7"}, &answer)
	return answer
}

func (d *desk) reveal(r reveal.Request) []reveal.Host {
	d.t.Helper()
	var answer reveal.Revealed
	r.Reason = "ticket 7"
	d.post("/api/v1/reveal", r, &answer)
	return answer.Hosts
}

func (d *desk) post(path string, body, answer any) {
	d.t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		d.t.Fatal(err)
	}
	status, got := d.ask("desk", "POST", path, string(text))
	if status != http.StatusOK || json.Unmarshal([]byte(got), answer) != nil {
		d.t.Fatalf("%s %s: got %d %s", path, text, status, got)
	}
}
