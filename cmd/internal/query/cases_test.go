package query

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/epoch"
)

// Groups for which there is no case are told, not left out in silence.
func TestCasesLeftOut(t *testing.T) {
	l := api.Cases{Epoch: epoch.Summary{Hosts: 1}, Total: 2048, LeftOut: 1234}
	if got := ListCases(&l).Short.Outro; !strings.Contains(got, "1,234 more groups") {
		t.Errorf("got %q", got)
	}
}

// Members have role, partners, first and last contact, behind the columns that were released.
func TestCaseMembers(t *testing.T) {
	c := api.CaseDetails{
		Members: []api.CaseMember{{Pseudonym: "a", Role: "server", Contact: api.Contact{Partners: 30, FirstContact: time.Unix(0, 0), LastContact: time.Unix(300, 0)}}},
		Former:  []api.CaseMember{{Pseudonym: "b"}},
	}
	for kind, want := range map[string]string{"star": "server  1970-01-01 00:05", "overlay": "30  1970-01-01 00:05"} {
		c.Kind = kind
		var table strings.Builder
		if err := listCase(&c).Print(&table, cli.Table); err != nil || !strings.Contains(table.String(), want) {
			t.Errorf("%s: got %q, %v, want %q", kind, table.String(), err, want)
		}
	}
	const want = "pseudonym,since,until,role,partners,first_contact,last_contact,customer,bot_score,finding,dismissed\r\na,,,server,30,1970-01-01T00:00:00Z,1970-01-01T00:05:00Z,,0,,false\r\nb,,,,,,,,0,,false\r\n"
	var got strings.Builder
	if err := listCase(&c).Print(&got, cli.CSV); err != nil || got.String() != want {
		t.Errorf("got %q, %v, want %q", got.String(), err, want)
	}
}

// Lists, the page of a case and the groups of detect count customers only if the detector did.
func TestCaseCustomers(t *testing.T) {
	at := time.Unix(300, 0)
	c := api.CaseDetails{Members: []api.CaseMember{{Pseudonym: "a", Customer: true}, {Pseudonym: strings.Repeat("b", 31), Since: at, Contact: api.Contact{LastContact: at}}}}
	c.Number, c.Hosts, c.State, c.Level = 7, 573, "open", "unclear"
	f := func(want ...string) string {
		t.Helper()
		listed := []api.ListedCase{{Case: c.Case}}
		var b strings.Builder
		for _, list := range []cli.Listing{ListCases(&api.Cases{Total: 1, Cases: listed, Confirmed: listed}), listCase(&c)} {
			for _, format := range []cli.Format{cli.Table, cli.CSV} {
				if err := list.Print(&b, format); err != nil {
					t.Fatal(err)
				}
			}
		}
		words.Say(&b, "group 1", c.Summary)
		for _, text := range want {
			if !strings.Contains(b.String(), text) {
				t.Errorf("want %q in\n%s", text, b.String())
			}
		}
		return b.String()
	}
	if got := f("573 hosts, 0 of them in a threat feed", "group 1: unclear", "05:00Z,,0,,false\r\n"); strings.Contains(got, "outside host") || strings.Contains(got, "CUSTOMER") {
		t.Errorf("without counts: got\n%s", got)
	}
	c.SetCustomers(62)
	const both = "62 customers, 511 outside hosts"
	f("  "+both+"\n", both+", 0 new since yesterday", "last_active,customers,outside_hosts\r\n", ",62,511\r\n",
		"573 hosts ("+both+"), 0 of them in a threat feed", "confidence: unclear", "CUSTOMER\n", " yes\n", ",true,0,,false\r\n", ",false,0,,false\r\n", "group 1 ("+both+"): unclear")
	c.Members[1].Until = at
	var table strings.Builder
	if err := listCase(&c).Print(&table, cli.Table); err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(table.String(), "\n") {
		if len(line) > 100 {
			t.Errorf("%d columns: %s", len(line), line)
		}
	}
}

// A confirmed botnet stays in sight if the list has no room for it. One that is silent is not
// active, although its contacts are still in the window.
func TestIsItOver(t *testing.T) {
	f := func(silent, period time.Duration, want string) {
		t.Helper()
		end := time.Date(2026, 12, 22, 9, 0, 0, 0, time.UTC)
		c := api.ListedCase{LastActive: end.Add(-silent), JoinedLately: 13}
		c.Number, c.Hosts, c.Seen, c.PeriodSeconds = 7, 3000, end, period.Seconds()
		list := api.Cases{Total: 318, Confirmed: []api.ListedCase{c}}
		list.Epoch.End = end
		if got := ListCases(&list).Short.Outro; !strings.Contains(got, "case 7 is a confirmed botnet: "+want+", 3,000 hosts, 13 new since yesterday") {
			t.Errorf("silent for %v, period %v: got %q, want %q", silent, period, got, want)
		}
	}
	f(10*time.Minute, 0, "active now")
	f(3*time.Hour, 0, "last active 2026-12-22 06:00 UTC")
	f(3*time.Hour, 2*time.Hour, "active now")
}

// A minus marks a sign against a botnet, and nothing else.
func TestNumbersAreNoSigns(t *testing.T) {
	c := api.CaseDetails{Ports: []api.CasePort{{Port: 7999, Proto: 17, Share: 1}}}
	c.Evidence = []string{"881 hosts have 44,250 links to each other"}
	if got := listCase(&c).Intro; strings.Contains(got, " - ") || !strings.Contains(got, c.Evidence[0]) {
		t.Errorf("got\n%s", got)
	}
}

// A harmless case whose hosts have moved to other cases is not said to have "0 hosts".
func TestFoldedCaseWithoutHosts(t *testing.T) {
	l := api.Cases{Folded: api.Folded{Cases: []uint32{2}}}
	if got := probablyHarmless(&l); !strings.HasPrefix(got, "1 case is probably harmless") {
		t.Errorf("got %q", got)
	}
}
