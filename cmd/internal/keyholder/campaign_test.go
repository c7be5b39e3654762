package keyholder

import (
	"net/http"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
)

// Reports, routes and the feed have only the servers that the verdict lists, and the clients of these.
func TestRevealCampaign(t *testing.T) {
	keyFile, name := newKeys(t)
	listed, joined, left := name("203.0.113.1"), name("203.0.113.2"), name("203.0.113.3")
	var c api.CaseDetails
	c.Number, c.Kind, c.Hosts, c.State = 7, shared.Servers, 4, cases.Open
	c.SetCustomers(2)
	c.Members = []api.CaseMember{
		{Pseudonym: name("198.51.100.4"), Customer: true, ActsAs: finding.Bot, Contact: api.Contact{Flow: sent(9, 5004)}},
		{Pseudonym: name("198.51.100.5"), Customer: true, ActsAs: finding.Bot, KnownBot: true, Contact: api.Contact{Flow: sent(9, 5005)}},
		{Pseudonym: listed, ActsAs: finding.Server},
		{Pseudonym: joined, ActsAs: finding.Server},
	}
	c.Servers = []api.CaseServer{{Pseudonym: listed, Proto: 6, Port: 23}, {Pseudonym: joined, Proto: 6, Port: 23}}
	reveal := revealFrom(t, keyFile, func(*http.Request) any { return c })
	f := func(args []string, parts ...string) {
		t.Helper()
		out, said := reveal(append(args, "--case", "7")...)
		wantAll(t, args, out+said, parts...)
	}
	feed, reports := []string{"--output", "feed"}, []string{"--output", "xarf"}
	outside, customers := []string{"--output", "gobgp", "--only", "outside"}, []string{"--output", "gobgp", "--only", "customers"}
	f([]string{"--output", "csv"}, "203.0.113.2", ",server,", ",known bot,", ",quiet client,")
	f(nil, "other client", "!quiet")
	for _, args := range [][]string{feed, reports, outside, customers} {
		f(args, "needs the verdict botnet", "!203.0.113", "!198.51.100")
	}

	since := time.Date(2026, 12, 22, 9, 0, 0, 0, time.UTC)
	c.State, c.Family, c.ListedServers = cases.Botnet, "mirai", 2
	c.Servers[0] = api.CaseServer{Pseudonym: listed, Proto: 6, Port: 23, ListedBy: 7, ListedSince: since, ListedUntil: since.AddDate(0, 0, 30)}
	c.Servers = append(c.Servers, api.CaseServer{Pseudonym: left, Proto: 17, Port: 53, ListedBy: 7})
	c.Members[0].Server, c.Members[0].Finding = listed, "connected to a C2 server"
	f(feed, "ip,port,protocol,malware,first_seen,expires\n203.0.113.1,23,TCP,mirai,2026-12-22T09:00:00Z,2027-01-21T09:00:00Z\n203.0.113.3,53,UDP,",
		"!203.0.113.2", "!198.51.100")
	f(outside, "203.0.113.1/32", "203.0.113.3/32", "!203.0.113.2", "!198.51.100")
	f(customers, "198.51.100.4/32", "!198.51.100.5", "!203.0.113")
	f(reports, `"source_identifier":"198.51.100.4"`, `"c2_server":"203.0.113.1","c2_port":23`, "!198.51.100.5", `!"source_identifier":"203`)

	c.Kind = "overlay"
	f(feed, "of the kind shared-servers", "!203.0.113")
}
