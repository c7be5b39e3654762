package app

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/cmd/internal/desk/support"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// startSupportDesk starts a desk that sends notices, and has a login of each role. sue has the role support
// by the configuration. sam has it by the state directory, although the configuration lists him as an admin.
func startSupportDesk(t *testing.T, changes ...func(*Config)) *desk {
	t.Helper()
	roles := RolesConfig{Admin: []string{"anna", "sam"}, Read: []string{"desk"}, Reveal: []string{"desk"}, Support: []string{"sue"}}
	return startDeskWith(t, "", roles, func(cfg *Config) {
		storeLogins(t, cfg.StateDir, "anna", "desk", "sue", "none")
		changeLogins(t, cfg.StateDir, func(table login.Table) {
			for name, role := range map[string]string{"sam": "support", "portal": "portal", "read": "read", "triage": "triage"} {
				table[name] = login.Login{Hash: hound, Role: role}
			}
		})
		sender := senderConfig(t)
		cfg.Services, cfg.Report = sender.Services, sender.Report
		cfg.Report.Interval = 200 * time.Millisecond
		for _, change := range changes {
			change(cfg)
		}
	})
}

func changeLogins(t *testing.T, dir string, change func(login.Table)) {
	t.Helper()
	if err := login.Update(dir, func(table login.Table) error { change(table); return nil }); err != nil {
		t.Fatal(err)
	}
}

// want returns the answer to a request such as "GET tickets", which must have a status.
func (d *desk) want(status int, name, request, body string) string {
	d.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	got, text := d.ask(name, method, "/api/v1/"+path, body)
	if got != status {
		d.t.Fatalf("%s %s as %s: got %d %.300s, want %d", request, body, name, got, text, status)
	}
	return text
}

// awaitAnswer waits until an admin's GET has a text.
func (d *desk) awaitAnswer(path, want string) {
	d.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		_, text := d.ask("anna", "GET", "/api/v1/"+path, "")
		if strings.Contains(text, want) {
			return
		}
		if time.Now().After(end) {
			d.t.Fatalf("%s: got %s, want %s", path, text, want)
		}
	}
}

func searchFor(text string) string {
	return fmt.Sprintf(`{"search": %q, "reason": "call", "partial": true}`, text)
}

// search searches as the console does.
func (d *desk) search(name, text string) (answer reveal.Lookup) {
	d.t.Helper()
	if err := json.Unmarshal([]byte(d.want(200, name, "POST lookup", searchFor(text))), &answer); err != nil {
		d.t.Fatal(err)
	}
	return answer
}

// endSessions tells of sessions of an hour that have just ended, on the addresses from first on.
func (d *desk) endSessions(first string, names ...string) {
	d.t.Helper()
	var updates []subscribers.Update
	address := netip.MustParseAddr(first)
	for _, name := range names {
		start := subscribers.Update{
			Kind: subscribers.Start, Name: name, Session: "of-" + name, NAS: "bng", Time: d.begin.Add(-time.Hour),
			Prefixes: []netip.Prefix{netip.PrefixFrom(address, 32)},
		}
		stop := start
		stop.Kind, stop.Time = subscribers.Stop, d.begin.Add(30*time.Second)
		updates = append(updates, start, stop)
		address = address.Next()
	}
	bng := exporter.Accounting{Server: d.Collector().AccountingAddress().String(), Secret: deskSecret}
	if err := bng.Send(d.t.Context(), updates...); err != nil {
		d.t.Fatal(err)
	}
}

func TestSupportReachesOnlyItsCallers(t *testing.T) {
	d := startSupportDesk(t)
	caller := d.search("desk", "natalie").Hosts[0].Pseudonym
	other := d.search("sue", "ottoline").Hosts[0].Pseudonym
	server := d.search("desk", listedServer).Hosts[0].Pseudonym
	takeCall := func(name string, status int) {
		t.Helper()
		d.want(status, "sam", "GET hosts/"+name, "")
		d.want(status, "sam", "GET tickets?host="+name, "")
		d.want(status, "sam", "POST reveal", `{"pseudonym": "`+name+`", "reason": "call"}`)
		d.want(status, "sam", "POST cleanups", `{"pseudonym": "`+name+`", "note": "a new camera"}`)
		d.want(status, "sam", "DELETE cleanups/"+name, "")
	}
	// hides wants a text in the abuse desk's answer, and not in that of support.
	hides := func(request, body, text string) {
		t.Helper()
		for name, want := range map[string]bool{"desk": true, "sam": false} {
			if got := d.want(200, name, request, body); strings.Contains(got, text) != want {
				t.Errorf("%s %s as %s: got %s, want %s in it: %t", request, body, name, got, text, want)
			}
		}
	}
	takeCall(caller, 403)
	d.search("sam", "NATAL")
	takeCall(other, 403)
	hides("POST lookup", searchFor(listedServer), server)
	takeCall(server, 403)

	d.awaitAnswer("tickets?host="+other, `"status":"own"`)
	hides("GET hosts/"+caller+"?peers=100", "", `"peers":[{`)
	hides("GET tickets?host="+caller+"&pseudonym="+other, "", other)
	for _, list := range []string{"pseudonyms", "tickets"} {
		hides("POST reveal", fmt.Sprintf(`{%q: [%q, %q], "reason": "call"}`, list, caller, other), "ottoline")
		hides("POST reveal", fmt.Sprintf(`{%q: [%q], "reason": "call"}`, list, other), "ottoline")
	}
	// The browser stores a reason that was accepted.
	d.want(400, "sam", "POST reveal", fmt.Sprintf(`{"pseudonyms": [%q], "reason": "natalie called"}`, server))
	d.want(403, "sam", "GET tickets", "")
	d.want(403, "sam", "POST reveal", fmt.Sprintf(`{"case": %d, "reason": "call"}`, d.c2))
	d.want(403, "sam", "POST cleanups", `{"customer": "ottoline"}`)
	d.want(403, "sam", "POST cleanups", `{"customer": "100.64.0.2", "pseudonym": "`+caller+`"}`)
	d.want(400, "sam", "POST lookup", searchFor("100.64.0.0/24"))
	if _, page := d.ask("sam", "GET", "/", ""); strings.Contains(page, "case?number") {
		t.Errorf("the first page has cases: %s", page)
	}
	takeCall(caller, 200)

	// Late accounting gives the findings of an address to a former holder, who is not the caller.
	address := d.search("sam", "100.64.0.2").Hosts[0].Pseudonym
	d.endSessions("100.64.0.2", "quentin")
	d.awaitAnswer("tickets?host="+address, `"source_of"`)
	d.awaitAnswer("hosts/"+address, `"listed_as"`)
	hides("POST reveal", `{"pseudonym": "`+address+`", "reason": "call"}`, "quentin")
	hides("GET tickets?host="+address, "", `"source_of"`)
	hides("POST lookup", searchFor("100.64.0.2"), address)
	former := d.search("desk", "quentin").Hosts[0].Pseudonym
	takeCall(former, 403)
	d.want(403, "sam", "POST cleanups", `{"pseudonym": "`+address+`"}`)
	d.want(200, "anna", "POST cleanups", `{"pseudonym": "`+former+`"}`)
	d.want(403, "sam", "DELETE cleanups/"+address, "")

	d.search("sam", "perpetua")
	keys, err := pseudonym.ReadKeyFile(d.cfg.Collector.Keys.File)
	if err == nil {
		_, err = keys.Rotate()
	}
	if err != nil {
		t.Fatal(err)
	}
	renamed := d.search("desk", "perpetua").Hosts[0].Pseudonym
	if !strings.HasPrefix(renamed, "p1.2.") {
		t.Fatalf("got %s, want the new generation", renamed)
	}
	d.want(200, "sam", "GET tickets?host="+renamed, "")
	d.want(403, "sue", "GET tickets?host="+renamed, "")
}

// A notice that waits for review has the address of the server, which may be another customer.
func TestSupportSeesNoWaitingNotice(t *testing.T) {
	d := startSupportDesk(t, func(cfg *Config) { cfg.Report.Automatic = []string{} })
	caller := d.search("sam", "ottoline").Hosts[0].Pseudonym
	body := fmt.Sprintf(`{"tickets": [%q], "reason": "call"}`, caller)
	d.updateOttolineUntil(func() bool { return strings.Contains(d.want(200, "desk", "POST reveal", body), listedServer) })
	if got := d.want(200, "sam", "POST reveal", body); strings.Contains(got, listedServer) {
		t.Errorf("got %s, want no server", got)
	}
}

func TestSearchFindsFewCustomers(t *testing.T) {
	d := startSupportDesk(t)
	var names []string
	for i := range support.CustomersPerHour + 1 {
		names = append(names, fmt.Sprintf("K%d@dsl.example", 41000+2*i))
	}
	d.endSessions("100.64.0.100", names...)
	f := func(text string, result reveal.Result, want ...string) {
		t.Helper()
		answer := d.search("sam", text)
		audit, _ := os.ReadFile(filepath.Join(d.cfg.StateDir, "audit.jsonl"))
		var got []string
		for _, m := range answer.Hosts {
			got = append(got, m.Subscriber)
			if !strings.Contains(string(audit), `"user":"sam","case":"lookup","reason":"call","pseudonym":"`+m.Pseudonym) {
				t.Errorf("%s: %s has no audit line", text, m.Subscriber)
			}
		}
		if answer.Result != result || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: got %s %q, want %s %q", text, answer.Result, got, result, want)
		}
	}
	f("k41002", reveal.Similar, "K41002@dsl.example")
	f("k4100", reveal.Similar, names[:5]...)
	f("k410", reveal.TooMany)
	f("ott", reveal.UnknownName)
	f("mallory", reveal.UnknownName)
	f("ottoline", reveal.Found, "ottoline")
	if got := d.lookUp("k41002", time.Time{}); got.Result != reveal.UnknownName {
		t.Errorf("without partial: got %+v, want no match", got)
	}

	for i := range support.CustomersPerHour / 5 {
		d.search("sue", fmt.Sprint("k", 4100+i))
	}
	d.want(429, "sue", "POST lookup", searchFor(names[support.CustomersPerHour]))
	d.want(429, "sue", "POST lookup", searchFor("100.64.0.3"))
	if !strings.Contains(d.said.String(), `login=sue limit="100 customers in an hour"`) {
		t.Error("the log does not tell of the limit")
	}

	caller := d.search("sam", "natalie").Hosts[0].Pseudonym
	for range support.SearchesPerHour {
		d.ask("sam", "POST", "/api/v1/lookup", searchFor(""))
		d.want(400, "desk", "POST lookup", searchFor(""))
	}
	d.want(429, "sam", "POST lookup", searchFor("natalie"))
	d.want(429, "sam", "POST reveal", `{"pseudonym": "`+caller+`", "reason": "is perpetua a name"}`)
	d.want(200, "sam", "POST reveal", `{"pseudonym": "`+caller+`", "reason": "call"}`)
}

// A ticket outlasts the window. The detector of a second appliance, with another key, knows none of the hosts.
func TestSearchFindsTicketWithoutTraffic(t *testing.T) {
	d := startSupportDesk(t)
	forgetful := reveal.New(reveal.Deps{
		KeyFile: d.cfg.Collector.Keys.File, SubscribersFile: d.cfg.Collector.Subscribers.File, AuditFile: filepath.Join(t.TempDir(), "audit.jsonl"),
		Collector: func() reveal.Collector { return d.Collector() },
		Detector:  startDesk(t).detectorHandler(), Desk: d.App.desk, Now: time.Now,
	})
	asDesk := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		forgetful.ServeHTTP(w, api.WithLogin(r, api.Login{Name: "desk", Role: api.Read, Reveal: true}))
	})
	for _, text := range []string{"ottoline", "100.64.0.1", "100.64.0.2"} {
		want := d.search("desk", text).Hosts[0].Pseudonym
		d.awaitAnswer("tickets?host="+want, `"status":"own"`)
		var got reveal.Lookup
		err := route.Post(t.Context(), asDesk, "/api/v1/lookup", json.RawMessage(searchFor(text)), &got)
		if got.Result != reveal.Found || got.Hosts[0].Pseudonym != want || got.Hosts[0].Known {
			t.Errorf("%s: got %+v, %v, want %s without traffic", text, got, err, want)
		}
	}
}
