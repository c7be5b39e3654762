package keyholder

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// A customer may ask who was told his address, also when the graph has forgotten him, the
// keys have rotated, or no appliance runs.
func TestWhoWasToldAnAddress(t *testing.T) {
	keyFile, name := newKeys(t)
	forgetful := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNotFound)
		_, _ = w.Write([]byte(`{"error": "not in the window"}`))
	}))
	defer forgetful.Close()
	run := func(cmd *cobra.Command, args ...string) (string, error) {
		out := new(strings.Builder)
		cmd.SetOut(out)
		cmd.SetErr(out)
		cmd.SetArgs(append(args, "--key", keyFile, "--server", forgetful.URL))
		err := cmd.Execute()
		return out.String(), err
	}
	if out, err := run(NewRevealCommand(), name("192.0.2.7"), "--case", "ticket-7", "--reason", "to\nwarn\x1b[2J\u009b"); err != nil {
		t.Fatal(out, err)
	}
	if audit, err := os.ReadFile(filepath.Join(filepath.Dir(keyFile), "audit.jsonl")); err != nil || !strings.Contains(string(audit), `to\nwarn\u001b[2J\u009b`) {
		t.Errorf("got the audit file %q, %v, want no control character in it", audit, err)
	}
	if out, err := run(newKeysRotateCommand(), "--forget-cases"); err != nil {
		t.Fatal(out, err)
	}
	want := " for case ticket-7: " + `to\nwarn\x1b[2J\u009b` + "\n"
	if out, err := run(NewLookupCommand(), "192.0.2.7"); err != nil || !strings.HasPrefix(out, name("192.0.2.7")+": not in the graph\n  revealed 20") || !strings.HasSuffix(out, want) {
		t.Errorf("got %q, %v, want a line that ends with %q", out, err, want)
	}
	if out, err := run(NewLookupCommand(), "192.0.2.7", "--output", "json"); err != nil || !strings.Contains(out, `"reason": "to\nwarn\u001b[2J\u009b"`) {
		t.Errorf("as JSON: got %s, %v", out, err)
	}
	if out, err := run(NewLookupCommand(), "192.0.2.8"); err == nil || strings.Contains(out, "revealed") {
		t.Errorf("of another host: got %q, %v, want an error", out, err)
	}
	forgetful.Close()
	if out, err := run(NewLookupCommand(), "192.0.2.7"); err == nil || !strings.Contains(out, want) {
		t.Errorf("without an appliance: got %q, %v, want an error and a line that ends with %q", out, err, want)
	}
}

// A prefix finds all its hosts. The appliance is sent pseudonyms only, and suspects leave an audit line.
func TestLookUpPrefix(t *testing.T) {
	d := newDesk(t)
	known := map[string]api.Host{}
	for address, number := range map[string]uint32{"2001:db8:10::1": 7, "2001:db8:10:ff::1": 7, "2001:db8:10:3::1": 0, "2001:db8:10:100::1": 7, "192.0.2.7": 7} {
		known[d.name(address)] = api.Host{Case: number, Suspect: new(api.SuspectHost)}
	}
	appliance := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := path.Base(r.URL.Path)
		if _, _, err := flow.ParsePseudonym(name); err != nil || r.URL.RawQuery != "peers=0" {
			t.Errorf("the appliance was asked for %s", r.URL)
		}
		h, ok := known[name]
		if !ok {
			http.Error(w, `{"error": "not in the window"}`, http.StatusNotFound)
			return
		}
		_ = json.NewEncoder(w).Encode(h)
	}))
	defer appliance.Close()
	f := func(asked string, want ...string) {
		t.Helper()
		out, said, _ := d.run("lookup", asked, "--server", appliance.URL)
		wantAll(t, []string{asked}, out+said, want...)
	}
	f("2001:db8:10:7::/56", "2001:db8:10::/64 "+d.name("2001:db8:10::")+": in case 7", "2001:db8:10:ff::/64 ", "2001:db8:10:3::/64 ", "!:100::", "!revealed")
	f("2001:db8:10:ff::/80", "in case 7", "for case lookup")
	f("2001:db8:10:3::5", "in no case", "!revealed")
	f("192.0.2.0/29", "192.0.2.7 p1.")
	f("::ffff:192.0.2.4/126", "192.0.2.7 p1.")
	f("192.0.2.8/29", "is not in the graph")
	f("2001:db8::/47", "want a /48 or longer")
	f("0.0.0.0/0", "want a /16 or longer")
	f("192.0.2.0/33", "want an IP address or a prefix")
}

// One command tells a host's findings with their times, and all its cases. A case that only remembers
// the host is none of them.
func TestLookUpFindings(t *testing.T) {
	d := newDesk(t)
	at := time.Date(2026, 12, 17, 10, 3, 21, 0, time.UTC)
	known := map[string]api.Host{
		d.name("192.0.2.1"): {
			Case: 3, Suspect: new(api.SuspectHost), BotScore: 97, List: score.Infected,
			Standing: api.Standing{State: api.Active, FirstSeen: at.Add(-time.Hour), LastSeen: at},
			Findings: []score.Part{
				{Kind: "c2", Text: "called", Weight: 90, Case: 7, Flow: &flow.Evidence{Time: at, Proto: 6, DstPort: 443}},
				{Kind: "scan", Text: "tried", Weight: 85, Case: 1, Time: at}, {Kind: "spam", Text: "mailed", Weight: 80, Case: 3},
			},
		},
		d.name("192.0.2.2"): {Case: 7, Standing: api.Standing{State: api.Quiet, LastSeen: at}},
		d.name("192.0.2.3"): {Case: 7, Left: at},
		d.name("192.0.2.4"): {Case: 7, Victim: true},
	}
	appliance := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode(known[path.Base(r.URL.Path)])
	}))
	defer appliance.Close()
	f := func(asked, output string, want ...string) {
		t.Helper()
		out, _, _ := d.run("lookup", asked, "--output", output, "--server", appliance.URL)
		wantAll(t, []string{asked, output}, strings.Join(strings.Fields(out), " "), want...)
	}
	f("192.0.2.1", "table", ": in cases 1, 3, 7 ", "infected, bot score 97 active, first seen 2026-12-1",
		"c2: called; last flow 2026-12-17 10:03:21 UTC, TCP port 443; case 7", "scan: tried; last seen 2026-12-1", "spam: mailed; case 3")
	f("192.0.2.1", "json", `"suspect": true, "case": 3, "cases": [ 1, 3, 7 ], "bot_score": 97`, `"first_seen": "2026-12-17T09:03:21Z"`)
	f("192.0.2.2", "table", ": was in case 7, and has no finding there now", "on no list, bot score 0 quiet, last seen 2026-12-1")
	f("192.0.2.2", "json", `"case": 7`, "!cases")
	f("192.0.2.3", "table", ": was in case 7 until 2026-12-1")
	f("192.0.2.4", "table", ": the victim of case 7")
}
