package keyholder

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
)

// newKeys makes a key file, and returns its path and the pseudonyms of addresses by it.
func newKeys(t *testing.T) (path string, name func(address string) string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "keys")
	keys, err := pseudonym.CreateKeyFile(path, pseudonym.DefaultRealm, pseudonym.DefaultIPv6Prefix)
	if err != nil {
		t.Fatal(err)
	}
	p, err := keys.Permuter(keys.Newest())
	if err != nil {
		t.Fatal(err)
	}
	return path, func(address string) string {
		return p.Host(flow.AddrFrom(netip.MustParseAddr(address))).Pseudonym.Text(p.Generation())
	}
}

// revealing returns a function that reveals the hosts of a case, in the order of their
// addresses in 192.0.2.0/24 from 1 on, and returns what the command prints.
func revealing(t *testing.T, c api.CaseDetails, change func(i int, m *api.CaseMember), hosts int) func(args ...string) (out, said string) {
	t.Helper()
	keyFile, name := newKeys(t)
	for i := range hosts {
		m := api.CaseMember{Pseudonym: name(fmt.Sprintf("192.0.2.%d", i+1))}
		change(i, &m)
		c.Members = append(c.Members, m)
	}
	return revealCase(t, keyFile, c)
}

// revealCase returns a function that answers a request for the hosts of a case, and returns
// what the command prints.
func revealCase(t *testing.T, keyFile string, c api.CaseDetails) func(args ...string) (out, said string) {
	t.Helper()
	listen(t)
	request := filepath.Join(t.TempDir(), "request.json")
	b, err := json.Marshal(revealRequest{c, "test"})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(request, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return func(args ...string) (string, string) {
		cmd, out, said := NewRevealCommand(), new(strings.Builder), new(strings.Builder)
		cmd.SetOut(out)
		cmd.SetErr(said)
		cmd.SetArgs(append(args, "--request", request, "--key", keyFile, "--reporter", "Example ISP <abuse@isp.example>"))
		if err := cmd.Execute(); err != nil {
			return out.String(), err.Error()
		}
		return out.String(), said.String()
	}
}

// Reports state what each host did: when it called last, whom, and by which protocol. New
// members can be reported alone, and still have their server.
func TestReportsStateFacts(t *testing.T) {
	at := func(hour int) time.Time { return time.Date(2026, 12, 22, hour, 0, 0, 0, time.UTC) }
	c := api.CaseDetails{}
	c.Evidence = []string{"3 hosts beacon to one server"}
	c.Number, c.Kind, c.State, c.Seen, c.PeriodSeconds, c.Family = 7, "star", "botnet", at(20), 300, "mirai"
	members := func(i int, m *api.CaseMember) {
		m.Since, m.Contact = at(i), api.Contact{LastContact: at(10 + i), Port: 8443, Proto: 6}
		m.Flow = &flow.Evidence{Time: m.LastContact, Proto: 6, SrcPort: 50000, DstPort: 8443}
		if i == 0 {
			m.Role = "server"
		}
	}
	reports := func(text string) (all []map[string]any) {
		t.Helper()
		for d := json.NewDecoder(strings.NewReader(text)); d.More(); {
			var r map[string]any
			if err := d.Decode(&r); err != nil {
				t.Fatalf("%v in %s", err, text)
			}
			all = append(all, r)
		}
		return all
	}
	check := func(r map[string]any, want map[string]any) {
		t.Helper()
		for k, v := range want {
			if r[k] != v {
				t.Errorf("%s: got %v, want %v in %v", k, r[k], v, r)
			}
		}
	}
	star := revealing(t, c, members, 4)
	out, _ := star("--output", "xarf")
	all := reports(out)
	if len(all) != 3 {
		t.Fatalf("got %d reports, want those of the 3 callers:\n%s", len(all), out)
	}
	check(all[0], map[string]any{"source_identifier": "192.0.2.2", "timestamp": "2026-12-22T11:00:00Z", "first_seen": "2026-12-22T11:00:00Z",
		"c2_server": "192.0.2.1", "c2_port": 8443., "c2_protocol": "tcp", "malware_family": "mirai", "source_port": 50000.})
	check(all[2], map[string]any{"source_identifier": "192.0.2.4", "last_seen": "2026-12-22T13:00:00Z"})
	out, _ = star("--output", "xarf", "--since", "2026-12-22T04:00:00+01:00")
	if all = reports(out); len(all) != 1 {
		t.Fatalf("new since 3:00 UTC: got %d reports, want 1:\n%s", len(all), out)
	}
	check(all[0], map[string]any{"source_identifier": "192.0.2.4", "c2_server": "192.0.2.1"})
	if out, said := star("--since", "2026-12-23T00:00:00Z"); out != "" || !strings.Contains(said, "no host joined since 2026-12-23T00:00:00Z") {
		t.Errorf("nobody is new: got %q, %q", out, said)
	}
	if out, _ = star("--output", "csv"); !strings.Contains(out, ",2026-12-22T13:00:00Z,") {
		t.Errorf("no last contact in %s", out)
	}

	// Whom the caller of a fan calls may be anybody, also if the caller is older.
	c.Kind = "fan"
	fan := revealing(t, c, func(i int, m *api.CaseMember) {
		if members(i, m); i == 0 {
			m.Role = "caller"
		}
	}, 4)
	out, _ = fan("--output", "xarf")
	if all = reports(out); len(all) != 1 || all[0]["source_identifier"] != "192.0.2.1" {
		t.Errorf("fan: got %s", out)
	}
	if out, _ = fan("--output", "xarf", "--since", "2026-12-22T02:00:00Z"); out != "" {
		t.Errorf("an old fan calls new hosts: got %s", out)
	}
	if _, said := revealing(t, c, func(int, *api.CaseMember) {}, 4)("--output", "xarf"); !strings.Contains(said, "does not identify the server") {
		t.Errorf("nobody knows the server: got %q", said)
	}

	c.Kind, c.PeriodSeconds = "overlay", 0
	out, _ = revealing(t, c, func(_ int, m *api.CaseMember) {
		m.Contact = api.Contact{LastContact: at(9), Port: 700, Proto: 17, OwnPort: 600}
	}, 2)("--output", "xarf")
	check(reports(out)[0], map[string]any{"source_port": 600., "c2_protocol": "p2p", "c2_server": nil, "c2_port": nil})
	if !strings.Contains(out, "UDP port 700") || !strings.Contains(out, approximate) {
		t.Errorf("a case of an earlier release: want the service, and that the time is approximate, in %s", out)
	}
	out, _ = revealing(t, c, func(_ int, m *api.CaseMember) { m.Until, m.LastContact = at(9), at(2) }, 1)("--output", "xarf")
	if check(reports(out)[0], map[string]any{"last_seen": "2026-12-22T02:00:00Z"}); !strings.Contains(out, `"last contact with other hosts of the group until 2026-12-22T02:00:00Z`) {
		t.Errorf("who left: got %s", out)
	}
}

// Who left a case is revealed too, and marked. Routes block present members only.
func TestRevealFormer(t *testing.T) {
	keyFile, name := newKeys(t)
	member := func(address string, until time.Time) []api.CaseMember {
		return []api.CaseMember{{Pseudonym: name(address), Since: time.Unix(0, 0), Until: until}}
	}
	c := api.CaseDetails{Members: member("192.0.2.1", time.Time{}), Former: member("192.0.2.2", time.Date(2026, 12, 21, 3, 0, 0, 0, time.UTC))}
	c.Number, c.Kind, c.State, c.Seen = 7, "overlay", "botnet", time.Date(2026, 12, 22, 3, 0, 0, 0, time.UTC)
	reveal := revealCase(t, keyFile, c)
	f := func(output string, want ...string) {
		t.Helper()
		out, _ := reveal("--output", output)
		lines := strings.Split(strings.TrimSpace(out), "\n")
		if len(lines) != len(want) {
			t.Fatalf("%s: got %q, want %d lines", output, lines, len(want))
		}
		for i, w := range want {
			if !strings.Contains(lines[i], w) {
				t.Errorf("%s: got %q, want %q", output, lines[i], w)
			}
		}
	}
	f("csv", "address,pseudonym,since,until", "192.0.2.1,", ",2026-12-21T03:00:00Z")
	f("table", "UNTIL", "-", "2026-12-21 03:00")
	if out, said := reveal("--output", "xarf"); out != "" || !strings.Contains(said, "no report for 192.0.2.2") {
		t.Errorf("being in a case is no time at which a host sent: got %s%s", out, said)
	}
	f("gobgp", "192.0.2.1/32")
}

// A host's first contact is not the time at which it joined the case. No report has it: the
// host may only have received then.
func TestFirstContact(t *testing.T) {
	at := func(hour int) time.Time { return time.Date(2026, 12, 22, hour, 0, 0, 0, time.UTC) }
	f := func(since, first time.Time, output, want string) {
		t.Helper()
		var c api.CaseDetails
		c.Number, c.Kind = 7, "overlay"
		reveal := revealing(t, c, func(_ int, m *api.CaseMember) {
			m.Since, m.Contact = since, api.Contact{FirstContact: first, LastContact: at(5), OwnPort: 600}
		}, 1)
		if out, said := reveal("--output", output); !strings.Contains(out, want) {
			t.Errorf("since %v, first contact %v: got %q, %q, want %q", since, first, out, said, want)
		}
	}
	f(at(9), at(2), "csv", ",2026-12-22T05:00:00Z,2026-12-22T02:00:00Z,600,")
	f(at(9), at(2), "xarf", `"first_seen":"2026-12-22T05:00:00Z"`)
}

// The server that bots called before is no infected customer, and a bot that left before they
// moved never called the new one.
func TestReportsAfterServerMoved(t *testing.T) {
	at := func(hour int) time.Time { return time.Date(2026, 12, 22, hour, 0, 0, 0, time.UTC) }
	keyFile, name := newKeys(t)
	c := api.CaseDetails{
		Members: []api.CaseMember{{Pseudonym: name("192.0.2.200"), Since: at(6), Role: "server"}, {Pseudonym: name("192.0.2.1"), Since: at(1)}},
		Former: []api.CaseMember{
			{Pseudonym: name("192.0.2.2"), Since: at(1), Until: at(6)},
			{Pseudonym: name("192.0.2.100"), Since: at(1), Until: at(5), WasServer: true},
			{Pseudonym: name("192.0.2.3"), Since: at(1), Until: at(5)},
		},
	}
	c.Number, c.Kind, c.State, c.Seen, c.PeriodSeconds = 7, "star", "botnet", at(9), 300
	c.Members[1].Flow, c.Former[0].Flow, c.Former[1].Flow, c.Former[2].Flow = sent(8, 4000), sent(5, 4000), sent(4, 443), sent(4, 4000)
	reveal := revealCase(t, keyFile, c)
	out, said := reveal("--output", "xarf")
	got := ""
	for line := range strings.Lines(out) {
		var r xarf.Report
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		got += r.Source + ">" + r.Server + " "
	}
	if want := "192.0.2.1>192.0.2.200 192.0.2.2>192.0.2.200 192.0.2.3> "; got != want {
		t.Errorf("got %q (%s), want %q", got, said, want)
	}
	if out, _ = reveal("--output", "csv"); strings.Count(out, ",former server,") != 1 {
		t.Errorf("want one former server in\n%s", out)
	}
}

// Servers that bots merely use get no report and no route: those that the caller of a fan calls,
// and those of hosts that call nearly the same servers.
func TestInnocentServers(t *testing.T) {
	c := api.CaseDetails{}
	c.Number, c.Kind, c.State, c.PeriodSeconds = 7, "fan", "botnet", 300
	fan := revealing(t, c, func(i int, m *api.CaseMember) {
		if m.Flow = sent(9, 4000); i == 0 {
			m.Role = "caller"
		}
	}, 4)
	c.Summary = all.Judge(finding.Facts{Group: finding.Group{Kind: "overlay", Hosts: 7}, Pairs: 12, Ordinary: 12, Clients: 3, Servers: 4}).Summary
	overlay := revealing(t, c, func(i int, m *api.CaseMember) {
		if m.Partners, m.Flow = 3, sent(9, 4000); i > 0 {
			m.OwnPort = 443
		}
		if i == 6 { // nothing is known of it
			m.Contact = api.Contact{}
		}
	}, 7)
	for _, output := range []string{"xarf", "gobgp", "exabgp"} {
		if out, said := fan("--output", output); strings.Count(out, "\n") != 1 || !strings.Contains(out, "192.0.2.1/32") && !strings.Contains(out, `"192.0.2.1"`) {
			t.Errorf("fan, %s: got %q, %q, want the caller alone", output, out, said)
		}
		if out, said := overlay("--output", output); strings.Count(out, "\n") != 1 || !strings.Contains(out, "192.0.2.1/32") && !strings.Contains(out, `"192.0.2.1"`) {
			t.Errorf("same servers, %s: got %.80q, %q, want the host alone that nobody calls", output, out, said)
		}
	}
	if out, said := overlay("--output", "csv"); strings.Count(out, "192.0.2.") != 7 {
		t.Errorf("same servers, csv: got %q, %q, want all hosts", out, said)
	}
}
