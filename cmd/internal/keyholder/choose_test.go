package keyholder

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// sent returns a flow to TCP 23 at an hour of a day.
func sent(hour int, port uint16) *flow.Evidence {
	return &flow.Evidence{Time: time.Date(2026, 12, 22, hour, 57, 36, 0, time.UTC), Proto: 6, SrcPort: port, DstPort: 23}
}

// wantAll checks that a text has each of some parts, and none of those that begin with "!".
func wantAll(t *testing.T, args []string, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if without, not := strings.CutPrefix(part, "!"); strings.Contains(text, without) == not {
			t.Errorf("%q: want %q in\n%s", args, part, text)
		}
	}
}

func TestOnlyAndActive(t *testing.T) {
	keyFile, name := newKeys(t)
	var c api.CaseDetails
	c.Number, c.Kind, c.Key, c.Hosts = 7, "c2", "a listed server", 4
	c.SetCustomers(2)
	c.Members = []api.CaseMember{
		{Pseudonym: name("203.0.113.1"), Role: "server"},
		{Pseudonym: name("198.51.100.2"), Customer: true, Contact: api.Contact{Flow: sent(9, 5002)}},
		{Pseudonym: name("198.51.100.3"), Customer: true, Contact: api.Contact{Flow: sent(21, 5003)}},
		{Pseudonym: name("203.0.113.4"), Contact: api.Contact{Flow: sent(21, 5004)}},
	}
	reveal := revealFrom(t, keyFile, func(r *http.Request) any {
		if strings.HasSuffix(r.URL.Path, "infected") {
			return api.Infected{CustomersKnown: true}
		}
		return c
	})
	hosts := regexp.MustCompile(`(?m)(?:^|add |route |identifier":")(?:203\.0\.113|198\.51\.100)\.(\d)`)
	f := func(want, says string, args ...string) {
		t.Helper()
		out, said := reveal(append(args, "--case", "7")...)
		got := ""
		for _, m := range hosts.FindAllStringSubmatch(out, -1) {
			got += m[1]
		}
		if got != want || !strings.Contains(out+said, says) {
			t.Errorf("%q: got hosts %q, want %q and %q in\n%s%s", args, got, want, says, out, said)
		}
	}
	f("", "needs a choice: --only customers", "--output", "gobgp")
	f("", "needs a choice", "--output", "exabgp", c.Members[1].Pseudonym)
	f("", "want customers or outside", "--only", "ours")
	if _, err := os.Stat(filepath.Join(filepath.Dir(keyFile), "audit.jsonl")); err == nil {
		t.Error("a refused call revealed somebody")
	}
	f("1234", "", "--output", "csv")
	f("23", ",true,,,\r\n", "--output", "csv", "--only", "customers")
	f("23", "", "--output", "gobgp", "--only", "customers")
	f("14", "", "--output", "exabgp", "--only", "outside")
	f("3", "", "--output", "gobgp", "--only", "customers", "--active", "2026-12-22T21:00:00Z")
	f("2", "", "--output", "gobgp", "--only", "customers", c.Members[1].Pseudonym)
	f("", "no host is an outside host", "--output", "gobgp", "--only", "outside", c.Members[1].Pseudonym)
	f("23", `"c2_server":"203.0.113.1"`, "--output", "xarf", "--only", "customers")
	f("4", `"c2_server":"203.0.113.1"`, "--output", "xarf", "--only", "outside")
	f("", "no host sent since 2026-12-23", "--output", "xarf", "--active", "2026-12-23T00:00:00Z")

	c.Members[1].Cleaned = true
	f("3", "left out 1 cleaned host", "--output", "gobgp", "--only", "customers")
	f("", "is cleaned in case 7", "--output", "gobgp", "--only", "customers", c.Members[1].Pseudonym)

	c.Members[1].Dismissed = true
	f("134", "left out 1 dismissed host", "--output", "csv")
	f("3", "left out 1 dismissed host", "--output", "gobgp", "--only", "customers")
	f("3", "left out 1 dismissed host", "--output", "xarf", "--only", "customers")
	f("", "is dismissed in case 7", "--output", "gobgp", "--only", "customers", c.Members[1].Pseudonym)
	f("2", "", "--output", "csv", c.Members[1].Pseudonym)

	c.Customers = nil
	f("", "not known which of these hosts are customers", "--only", "outside")
	f("", "before collector.customers was set", "--output", "gobgp")
}

// Every output has the flow that the host sent, and no report has another time. Behind a NAT that is a flow
// of the public address, which gets no route.
func TestEvidenceFlows(t *testing.T) {
	keyFile, name := newKeys(t)
	natted, probed := sent(21, 2048), sent(23, 0).Time
	natted.Public = name("198.51.100.7")
	var c api.CaseDetails
	c.Number, c.Kind, c.Key, c.Seen = 7, "scan", "TCP 23", probed
	list := api.Infected{Total: 3, CustomersKnown: true}
	for i, address := range []string{"100.64.0.7", "2001:db8:1:2::9", "192.0.2.3"} {
		f := []*flow.Evidence{natted, sent(20, 51234), nil}[i]
		c.Members = append(c.Members, api.CaseMember{Pseudonym: name(address), Finding: "scans", Contact: api.Contact{Flow: f, LastContact: probed}})
		parts := []score.Part{{Kind: "scan", Weight: 85, Time: probed, Flow: f}, {Kind: "odd-port", Weight: 20, Flow: sent(23, 9)}}
		list.Hosts = append(list.Hosts, api.ListedHost{Pseudonym: name(address), Findings: parts})
	}
	for scope, answer := range map[string]any{"--case=7": c, "--infected": list} {
		reveal := revealFrom(t, keyFile, func(*http.Request) any { return answer })
		f := func(output string, want ...string) {
			t.Helper()
			out, said := reveal(scope, "--output", output)
			wantAll(t, []string{scope, output}, out+said, want...)
		}
		f("table", "2026-12-22 21:57:36 UTC from 198.51.100.7 port 2048 to TCP 23", "2001:db8:1:2::/64")
		f("csv", "flow_time,flow_proto,src_port,dst_port,public_address", ",2026-12-22T21:57:36Z,6,2048,23,198.51.100.7", "\n2001:db8:1:2::/64,")
		f("json", `"address": "2001:db8:1:2::"`, `"prefix": "2001:db8:1:2::/64"`, `"public_address": "198.51.100.7"`, `"src_port": 2048`)
		f("xarf", `"timestamp":"2026-12-22T21:57:36Z"`, `"198.51.100.7","source_port":2048,"category":"connection","type":"port_scan"`,
			`"2001:db8:1:2::/64","source_port":51234`, "no report for 192.0.2.3", "!T23:", "!100.64.0.7")
		if scope != "--infected" {
			f("gobgp", "100.64.0.7/32", "!198.51.100.7")
		}
	}
	if audit, _ := os.ReadFile(filepath.Join(filepath.Dir(keyFile), "audit.jsonl")); strings.Count(string(audit), natted.Public) != 8 {
		t.Errorf("want a line for each of the 8 times that the public address was printed in\n%s", audit)
	}
}
