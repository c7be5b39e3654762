package query

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
)

func caseWithPools() *api.CaseDetails {
	return &api.CaseDetails{Case: api.Case{Number: 3, State: cases.Open}, Servers: []api.CaseServer{
		{Pseudonym: "a", Port: 6000, Clients: 9, KnownBots: 2, Pool: "gateways", Proposed: true},
		{Pseudonym: "b", Port: 6001, Clients: 4, Pool: "gateways", Proposed: true},
		{Pseudonym: "c", Port: 443, Pool: "sites", LeftOut: "it is a shop"},
		{Pseudonym: "d", Pool: "sites", LeftOut: "it has no port"},
	}}
}

func TestChooseByPool(t *testing.T) {
	c := caseWithPools()
	f := func(list, leaveOut, want string) {
		t.Helper()
		added, _ := findServers(c, strings.Fields(list))
		removed, _ := findServers(c, strings.Fields(leaveOut))
		got := ""
		for _, s := range c.Servers {
			if isChosen(c, s, added, removed) {
				got += s.Pseudonym
			}
		}
		if got != want {
			t.Errorf("--list %q --leave-out %q: got %q, want %q", list, leaveOut, got, want)
		}
	}
	f("", "", "ab")
	f("sites", "", "abc")
	f("sites", "c", "ab")
	f("b", "gateways", "b")
}

func TestSayPools(t *testing.T) {
	c := caseWithPools()
	f := func(want string) {
		t.Helper()
		var b strings.Builder
		sayServers(&b, c)
		if !strings.Contains(b.String(), want) {
			t.Errorf("got %s, want %q", &b, want)
		}
	}
	f("pool gateways: 2 servers on 2 ports, each with up to 9 clients and 2 known bots")
	f("1 left out, each because it is a shop")
	c.Servers = c.Servers[2:]
	f("No server is proposed")
}
