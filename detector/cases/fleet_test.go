package cases

import (
	"maps"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

func fleetBot(n int) flow.Host { return flow.Host{Pseudonym: flow.Pseudonym{1, byte(n >> 8), byte(n)}} }
func gateway(n int) flow.Host  { return flow.Host{Pseudonym: flow.Pseudonym{2, byte(n >> 8), byte(n)}} }

// fleet returns a campaign of some bots and the gateways from..to-1, each on a port of its own.
func fleet(bots, from, to int) (g Group) {
	g.Kind = shared.Servers
	g.Campaign = &hostgroup.Campaign{Clients: bots, Bots: bots / 5}
	for n := range bots {
		g.Members = append(g.Members, Member{Host: fleetBot(n), Generation: 1, Customer: true})
	}
	for n := from; n < to; n++ {
		g.Members = append(g.Members, Member{Host: gateway(n), Generation: 1})
		g.Campaign.Servers = append(g.Campaign.Servers, hostgroup.Server{
			Host: gateway(n), Generation: 1, Proto: finding.TCP, Port: uint16(20000 + n), Clients: 2, Use: hostgroup.UseUploads,
		})
	}
	return g
}

func TestFleetKeepsItsCase(t *testing.T) {
	d := &desk{New(day), t}
	d.step(1, fleet(80, 0, 1000))
	d.step(1, fleet(80, 900, 1900))
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.step(1, fleet(80, 1800, 2800))
	if listed, offered := d.Find(1).CountEndpoints(); len(d.Known) != 1 || listed != 1000 || offered != 900 {
		t.Errorf("got %d cases, the first with %d listed and %d offered gateways, want 1, 1000 and 900", len(d.Known), listed, offered)
	}
}

func TestUnseenGatewayHasNoBots(t *testing.T) {
	d := &desk{New(day), t}
	d.step(1, fleet(80, 0, 1000))
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.Advance(&result.Result{At: d.At + 1, Botnets: []succession.Observed{{Case: 1}}})
	if bots := d.Find(1).Track(gateway(0)).Bots; len(bots) > 0 {
		t.Errorf("got %d bots, want none", len(bots))
	}
}

func TestArrivalsAtAnIdleGateway(t *testing.T) {
	const bot, cleaned, stranger = 0, 1, 2
	botnet := succession.Clients{fleetBot(bot): {}, fleetBot(cleaned): {Treated: 1}}
	use := func(client int, first flow.Slice) succession.Use {
		return succession.Use{Client: fleetBot(client), First: first, Last: 30}
	}
	f := func(name string, want flow.Slice, uses ...succession.Use) {
		t.Helper()
		epoch := follower{Window: succession.Window{Oldest: 10, Now: 30}}
		if got := epoch.lastArrival(&Track{Alive: 5}, uses, botnet); got != want {
			t.Errorf("%s: got slice %d, want %d", name, got, want)
		}
	}
	f("a bot", 20, use(bot, 20))
	f("a straggler", 0, use(bot, 10))
	f("a cleaned bot", 0, use(cleaned, 20))
	f("a new tenant", 0, use(bot, 20), use(stranger, 15))
}

func TestPools(t *testing.T) {
	c := fleet(80, 0, 100).Campaign
	for i := range 30 {
		c.Servers[i].Port = 6000
		c.Servers[30+i].Port = 443
		c.Servers[30+i].Use = hostgroup.UseDownloads
	}
	c.Servers[60].Port = 443
	c.Servers[61].Clients = 80
	got := map[string]int{}
	for _, name := range Pools(FirstProposals(c)) {
		got[name]++
	}
	want := map[string]int{"proposed:uploads:6000/tcp": 30, "left-out:downloads:443/tcp": 30, "proposed:uploads:other-ports": 38}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v: the web server and the busy one stand alone", got, want)
	}
	if pools := Pools(FirstProposals(fleet(80, 0, readableServers).Campaign)); len(pools) > 0 {
		t.Errorf("got pools of a few servers: %v", slices.Collect(maps.Values(pools)))
	}
}

// An epoch of a confirmed fleet, in which each bot has three gateways.
func BenchmarkFollowFleet(b *testing.B) {
	const bots, gateways = 5000, 7400
	c := New(day)
	c.Step(1, []Group{fleet(bots, 0, gateways)}, nil)
	if err := c.Judge(1, wire.Verdict{Case: 1, Is: Botnet, Days: maxDays}); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		var listed []succession.Server
		for link := range 3 * bots {
			u := succession.Use{Client: fleetBot(link / 3), Generation: 1, First: 1, Last: c.At, Connections: 100}
			listed = append(listed, succession.Server{Host: gateway(link % gateways), Generation: 1, Uses: []succession.Use{u}})
		}
		c.Advance(&result.Result{At: c.At + 1, Botnets: []succession.Observed{{Case: 1, Listed: succession.Merge(listed)}}})
		c.Verdicts()
	}
}
