package shared_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// oneServer has 40 customers that use one server.
var oneServer = program{users: 40, pool: 1, peers: 1, port: 5976, tcp: true}

const proposed = "shared-servers of 40: may be one, alerts"

// campaigns returns the groups of the kind shared-servers.
func (e *edge) campaigns() []result.Group {
	return slices.DeleteFunc(e.compute(1)[0].Groups, func(g result.Group) bool { return g.Kind != shared.Servers })
}

// Known bots of each source lead to their server. Its quiet clients are watched, and none is convicted.
func TestKnownBotsLeadToTheirServer(t *testing.T) {
	f := func(name string, p program, seed func(e *edge), says string) {
		t.Run(name, func(t *testing.T) {
			e := newEdge(1000, false)
			e.run(p)
			seed(e)
			quiet := e.want(t, 0, proposed).Of(host(39).Pseudonym)
			if quiet.List() != score.Watch || !quiet.Has(shared.Servers) {
				t.Fatalf("got %+v, want a quiet bot on the watch list", quiet)
			}
			if got := all.Judge(e.campaigns()[0].Facts).Says; got != says {
				t.Errorf("got %q, want %q", got, says)
			}
		})
	}
	scanners := func(e *edge) { e.scan(0, 8) }
	f("scanners", oneServer, scanners, "8 of the 40 customers that use this server on TCP 5976 are scanning TCP 23; by chance, none would be")
	if testing.Short() {
		return // the other cases take long
	}
	f("listed", oneServer, func(e *edge) { e.list(0, 8, wire.Infected) },
		"8 of the 40 customers that use this server on TCP 5976 are listed by honeypot; by chance, none would be")
	f("confirmed", oneServer, func(e *edge) { e.confirm(0, 8) },
		"8 of the 40 customers that use this server on TCP 5976 are confirmed in case 1; by chance, none would be")
	f("on a popular web port", with(oneServer, func(p *program) { p.port, p.returns = 80, true }), scanners,
		"8 of the 40 customers that use this server on TCP 80 are scanning TCP 23; by chance, none would be")
	f("a small family among many listed customers", oneServer, func(e *edge) {
		e.list(0, 5, wire.Infected)
		for i := range e.feed {
			e.feed[i].Family = "mirai"
		}
		e.list(1000, 600, wire.Infected)
	}, "5 of the 40 customers that use this server on TCP 5976 are listed by honeypot for mirai; by chance, none would be")
}

// Three known bots of a large botnet are a lead: no alert, and nobody on the watch list.
func TestLead(t *testing.T) {
	e := newEdge(1000, false)
	e.run(with(oneServer, func(p *program) { p.users = 120 }))
	e.list(0, 3, wire.Infected)
	if lists := e.want(t, 0, "shared-servers of 120: unclear"); len(lists.Watch) > 0 {
		t.Errorf("got %d on the watch list, want none", len(lists.Watch))
	}
}

// The target of a reported attack has other users, who are no quiet bots.
func TestTargetOfReportedAttack(t *testing.T) {
	e := newEdge(1000, false)
	server := host(e.run(oneServer))
	e.list(0, 8, wire.Infected)
	e.reports = []wire.Report{{Destination: server.Pseudonym}}
	if found := e.campaigns(); len(found) != 1 || !found[0].Campaign.Has(group.Sinkhole) {
		t.Errorf("got %+v, want the case of a sinkhole", found)
	}
	e.reports[0].IsAttack = true
	e.want(t, 0)
}

// What a bot sends to its vendor's cloud does not show that the botnet is active.
func TestEvidenceIsOfTheMainServers(t *testing.T) {
	e := newEdge(1000, false)
	first := len(e.contacts)
	e.run(oneServer)
	for i := first; i < len(e.contacts); i++ {
		e.contacts[i].Slice -= 10
	}
	e.run(program{users: 190, pool: 1, peers: 1, port: 8883, tcp: true})
	e.scan(0, 8)
	found := e.campaigns()
	if len(found) != 1 || !found[0].Campaign.Has(group.SharedServer) {
		t.Fatalf("got %+v, want one case with a shared server", found)
	}
	for _, m := range found[0].Members {
		if m.Customer && m.LastSent != 990 {
			t.Fatalf("got a last contact in slice %d, want that with the C2 server", m.LastSent)
		}
	}
}

// A pool of servers fills no list, unless known bots say otherwise. The campaign is then its only case.
func TestCampaignReplacesPool(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	for _, rate := range []uint32{1, 1000} {
		e := newEdge(rate, rate == 1)
		e.run(program{users: 200, pool: 120, peers: 6, port: 2023, tcp: true})
		e.list(0, 15, wire.Infected)
		e.want(t, 0, "shared-servers of 200: may be one, alerts")
	}
}

// The owners of some bots share files, and their swarm takes in the C2 server.
func TestServerInASwarm(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	e := newEdge(1, true)
	server := host(e.run(oneServer))
	e.run(program{first: 24, users: 60, pool: 400, peers: 80})
	e.scan(0, 8)
	groups := e.compute(1)[0].Groups
	isSwarmWithServer := func(g result.Group) bool {
		return g.Kind != shared.Servers && slices.ContainsFunc(g.Members, func(m result.Member) bool { return m.Host == server })
	}
	if !slices.ContainsFunc(groups, isSwarmWithServer) {
		t.Fatal("the swarm does not have the server, so this tests nothing")
	}
	if got := len(e.campaigns()); got != 1 {
		t.Errorf("got %d campaigns, want 1", got)
	}
}

// A feed lists one of several servers, and its clients lead to the others.
func TestListedServerLeadsToTheOthers(t *testing.T) {
	e := newEdge(1000, false)
	pool := e.run(program{users: 60, pool: 5, peers: 3, port: 5976, tcp: true})
	e.list(pool, 1, wire.C2)
	found := e.campaigns()
	if len(found) != 1 || len(found[0].Campaign.Servers) != 4 || found[0].Campaign.HasServer(host(pool).Pseudonym) {
		t.Errorf("got %+v, want the four unlisted servers", found)
	}
}

// confirmServer gives the verdict botnet to the case of [oneServer].
func (e *edge) confirmServer(server int) {
	e.confirm(0, oneServer.users, host(server))
	e.feed = append(e.feed, wire.Seed{Host: host(server), Role: wire.C2, Port: oneServer.port, Feed: wire.VerdictFeed(1)})
}

// The case goes on after its verdict, and its bots do not lead to their vendor's cloud.
func TestConfirmedCampaignGoesOn(t *testing.T) {
	e := newEdge(1000, false)
	e.confirmServer(e.run(oneServer))
	e.run(program{users: 120, pool: 1, peers: 1, port: 8883, tcp: true})
	e.scan(0, 8)
	if found := e.campaigns(); len(found) != 1 || found[0].Campaign.Clients != 40 {
		t.Errorf("got %+v, want the case of the 40 bots alone", found)
	}
}

// attack lets the first customers send to one victim, and nobody answers.
func (e *edge) attack(n int, change func(*flow.Contact)) {
	for user := range n {
		c := flow.Contact{Local: host(user), Remote: host(99_999), Proto: finding.TCP, Port: 23, Flags: flow.TCPSyn}
		c.Out = flow.Counters{Flows: 1, Packets: uint64(e.rate), Bytes: 44 * uint64(e.rate)}
		change(&c)
		e.add(c)
	}
}

func TestServersThatProveNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	f := func(name string, play func(e *edge)) {
		t.Run(name, func(t *testing.T) {
			e := newEdge(1000, false)
			play(e)
			for _, g := range e.campaigns() {
				t.Errorf("got a case: %s", all.Judge(g.Facts).Says)
			}
		})
	}
	f("no known bot", func(e *edge) { e.run(oneServer) })
	f("as many known bots as anywhere", func(e *edge) {
		e.run(oneServer)
		e.scan(0, 4)
		e.scan(1000, 300)
	})
	f("a server in a feed", func(e *edge) {
		e.list(e.run(oneServer), 1, wire.C2)
		e.scan(0, 8)
	})
	f("the server of a confirmed shared beacon", func(e *edge) {
		e.confirm(0, 40, host(e.run(oneServer)))
		e.scan(0, 8)
	})
	f("bots that are known only by a confirmed server", func(e *edge) { e.confirmServer(e.run(oneServer)) })
	f("scans that are harmless", func(e *edge) {
		e.run(oneServer)
		e.scan(0, 8)
		e.clear(8, "scan")
	})
	f("listings that are dismissed", func(e *edge) {
		e.run(oneServer)
		e.list(0, 8, wire.Infected)
		e.clear(8, "listed")
	})
	f("a time server", func(e *edge) {
		e.run(program{users: 15, pool: 1, peers: 1, port: 123})
		e.scan(0, 8)
	})
	f("a target that answers all scanners", func(e *edge) {
		e.scan(0, 8)
		e.attack(8, func(c *flow.Contact) { c.Flags |= flow.TCPAck })
	})
	f("an address that all probe once on another port", func(e *edge) {
		e.scan(0, 8)
		e.attack(8, func(c *flow.Contact) { c.Port = 2323 })
	})
	f("a network that all bomb three times", func(e *edge) {
		const network = 90_000
		for attack := range 3 {
			first := len(e.contacts)
			for i := range 40 {
				e.attack(8, func(c *flow.Contact) {
					*c = flow.Contact{Local: c.Local, Remote: host(network + i), Proto: finding.UDP, Port: 7777}
					c.Out = flow.Counters{Flows: 2, Packets: 4000, Bytes: 4000 * 1200}
					if i == 0 {
						c.Port, c.Traits.Sprayed = 0, 256
						c.Out = flow.Counters{Packets: 1_000_000, Bytes: 1_000_000 * 1200}
						c.FirstMS, c.LastMS = int64(attack)*3_600_000, int64(attack)*3_600_000+60_000
					}
				})
			}
			for i := first; i < len(e.contacts); i++ {
				e.contacts[i].Slice -= flow.Slice(12 * (2 - attack))
			}
		}
	})
	f("a server of a customer", func(e *edge) {
		e.scan(0, 8)
		e.attack(40, func(c *flow.Contact) {
			c.Remote, c.Port, c.Flags, c.Bits = host(2999), 5976, flow.TCPAck, flow.BitRemoteCustomer
		})
	})
	f("no customer prefixes", func(e *edge) {
		e.prefixes = false
		e.run(oneServer)
		e.list(0, 8, wire.Infected)
	})
}

// The collector passes a few visits of a web site, which need not be a fair sample of its clients.
func TestFoldedClientsCount(t *testing.T) {
	e := newEdge(1, true)
	e.scan(0, 4)
	e.run(program{users: 4, pool: 1, peers: 1, port: 443, tcp: true})
	if got := len(e.campaigns()); got != 1 {
		t.Fatalf("got %d cases of a server that only known bots use, want 1", got)
	}
	e.contacts[len(e.contacts)-1].Folded.Clients = 100
	if got := len(e.campaigns()); got != 0 {
		t.Errorf("got %d cases of a site with 100 clients, want none", got)
	}
}

// The case says whether the known bots began to use the server with their attack.
func TestBeginningOfTheLink(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	const hour = 12 // slices
	f := func(online, link flow.Slice, sign string, level finding.Level) {
		t.Helper()
		e := newEdge(1, true)
		backdate := func(p program, by flow.Slice) {
			first := len(e.contacts)
			e.run(p)
			for i := first; i < len(e.contacts); i++ {
				e.contacts[i].Slice -= by
			}
		}
		backdate(program{users: 40, pool: 90_000, peers: 1}, online)
		backdate(with(oneServer, func(p *program) { p.returns = true }), link)
		e.scan(0, 8)
		slices.SortStableFunc(e.contacts, func(a, b flow.Contact) int { return int(a.Slice) - int(b.Slice) })
		j := all.Judge(e.campaigns()[0].Facts)
		if !j.Has(sign) || !j.Has("vendor-cloud") || j.Level != level {
			t.Errorf("online for %d slices, link for %d: got %s with %+v, want %s with %s", online, link, j.Level, j.Signs, level, sign)
		}
	}
	f(5*hour, 1, "used-since-attack", finding.Likely)
	f(5*hour, 3*hour, "known-bots", finding.Maybe) // every bot connects before it attacks
	f(1, 1, "known-bots", finding.Maybe)           // all links of a new address begin together
}

// Rings of 1 and 3 give the same bits, also where the leader must ask for more clients.
func TestCampaignsInARing(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	e := newEdge(1000, false)
	first := len(e.contacts)
	e.run(oneServer)
	for i := range oneServer.users / 3 {
		reply, reversed := &e.contacts[first+3*i], &e.contacts[first+3*i+1]
		reply.Bits, reply.Opened = flow.BitIn, false
		reply.In, reply.Out = reply.Out, flow.Counters{}
		reversed.Bits, reversed.Opened = flow.BitOut|flow.BitServes, false
		reversed.Port = uint16(2000 + i)
	}
	e.scan(0, 8)
	e.run(program{first: 100, users: 150, pool: 30, peers: 3, port: 443, tcp: true})
	e.list(100, 10, wire.Infected)
	e.run(program{first: 300, users: 150, pool: 50, peers: 1, port: 2023, tcp: true})
	e.confirm(300, 12)
	e.reports = []wire.Report{{Destination: host(e.run(program{users: 10, pool: 1, peers: 1, port: 80, tcp: true})).Pseudonym}}
	var clients []int
	for _, g := range e.campaigns() {
		clients = append(clients, g.Campaign.Clients)
	}
	if slices.Sort(clients); len(clients) != 3 || clients[0] != 40 || clients[1] < 135 {
		t.Fatalf("got campaigns with %v clients, want 40, and two with nearly 150", clients)
	}
	want := e.compute(1)[0].Groups
	for node, got := range e.compute(3) {
		if !reflect.DeepEqual(got.Groups, want) {
			t.Errorf("node %d: got %+v, want %+v", node, got.Groups, want)
		}
	}
}

// A pool that all bots use, and a few quiet customers more, is no candidate, although one known bot uses only the pool.
func TestPoolWithFewStrangersIsShared(t *testing.T) {
	e := newEdge(1000, false)
	connect := func(from, to, server int, port uint16) {
		for user := from; user < to; user++ {
			c := flow.Contact{Local: host(user), Remote: host(server), Proto: finding.TCP, Port: port, Flags: flow.TCPAck}
			c.Out = flow.Counters{Flows: 1, Packets: uint64(e.rate), Bytes: 100 * uint64(e.rate)}
			e.add(c)
		}
	}
	connect(1, 100, 99_998, 5976)
	connect(0, 110, 99_999, 3333)
	e.scan(0, 15)
	found := e.campaigns()
	if len(found) != 1 || len(found[0].Campaign.Main()) != 1 || found[0].Campaign.Main()[0].Port != 5976 {
		t.Fatalf("got %+v, want one case that proposes only the C2 server", found)
	}
}
