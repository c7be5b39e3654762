package shared_test

import (
	"reflect"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// botnet has 40 customers, each seen with 20 of 500 peers that have their own ports.
var botnet = program{users: 40, pool: 500, peers: 20}

const likely = "shared-peers of 40: likely a botnet, alerts"

func with(p program, change func(*program)) program {
	change(&p)
	return p
}

// Shared peers alone prove a P2P program: at 1:1000, in one direction, and without customer prefixes.
func TestSharedPeers(t *testing.T) {
	f := func(rate uint32, replies, prefixes bool) {
		t.Helper()
		e := newEdge(rate, replies)
		e.prefixes = prefixes
		e.want(t, 0)
		e.run(botnet)
		if lists := e.want(t, 0, "shared-peers of 40: unclear"); len(lists.Watch) < 40 {
			t.Errorf("got %d on the watch list, want 40", len(lists.Watch))
		}
	}
	f(1000, false, true)
	if testing.Short() {
		return // the other cases take long
	}
	f(1000, true, true)
	f(1, false, true)
	f(1000, false, false)
}

func TestOnePort(t *testing.T) {
	f := func(p program, cases ...string) {
		t.Helper()
		e := newEdge(1000, false)
		e.run(p)
		e.want(t, 0, cases...)
	}
	five := program{users: 5, pool: 90_000, peers: 8, port: 16464} // they share no peer
	f(five, "shared-peers of 5: may be one, alerts")
	f(with(five, func(p *program) { p.users = 4 }))
	f(with(five, func(p *program) { p.peers = 3 }))
	f(with(five, func(p *program) { p.port = 8333 }))
	f(with(five, func(p *program) { p.packets = 50 }))
	f(program{users: 200, pool: 12, peers: 8, port: 8888}) // a vendor's cloud
}

// The clients of a pool of servers are an unclear case, and on no list.
func TestPoolIsNoHint(t *testing.T) {
	e := newEdge(1000, false)
	e.run(program{users: 200, pool: 600, peers: 20, port: 8888})
	if lists := e.want(t, 0, "shared-peers of 200: unclear"); len(lists.Watch) > 0 {
		t.Errorf("got %d on the watch list, want none", len(lists.Watch))
	}
}

// Listed clients do not raise a pool, but listed servers do. Neither convicts its other clients.
func TestKnownBotsInPool(t *testing.T) {
	e := newEdge(1000, false)
	pool := e.run(program{users: 200, pool: 600, peers: 20, port: 8888})
	e.list(0, 20, wire.Infected)
	if lists := e.want(t, 0, "shared-peers of 200: unclear"); len(lists.Watch) > 0 {
		t.Errorf("got %d on the watch list, want none", len(lists.Watch))
	}
	e.list(pool, 30, wire.Infected)
	e.want(t, 0, "shared-peers of 200: likely a botnet, alerts")
}

// Each source of known bots convicts the rest of their botnet, with a rank in the score.
func TestSeeds(t *testing.T) {
	f := func(name string, seed func(e *edge, pool int)) {
		t.Run(name, func(t *testing.T) {
			e := newEdge(1000, false)
			seed(e, e.run(botnet))
			if last := e.want(t, 40, likely).Of(host(39).Pseudonym); !last.Has(score.Rank) || last.Score <= 70 {
				t.Errorf("got %+v, want a rank beside the membership", last)
			}
		})
	}
	f("listed customers", func(e *edge, _ int) { e.list(0, 5, wire.Infected) })
	f("listed peers", func(e *edge, pool int) { e.list(pool, 30, wire.Infected) })
	if testing.Short() {
		return // the other cases take long
	}
	f("scanners", func(e *edge, _ int) { e.scan(0, 5) })
	f("confirmed", func(e *edge, _ int) { e.confirm(0, 4) })
	f("listed among many scanners", func(e *edge, _ int) { e.list(0, 5, wire.Infected); e.scan(1000, 300) })
}

func TestWrongSeeds(t *testing.T) {
	f := func(name string, p program, seed func(e *edge, pool int), cases ...string) {
		t.Run(name, func(t *testing.T) {
			e := newEdge(1000, false)
			seed(e, e.run(p))
			e.want(t, 0, cases...)
		})
	}
	five := func(e *edge, _ int) { e.list(0, 5, wire.Infected) }
	const unclear, harmless = "shared-peers of 40: unclear", "shared-peers of 40: probably harmless"
	f("one household", botnet, func(e *edge, _ int) { e.list(0, 1, wire.Infected) }, unclear)
	f("as many as anywhere", botnet, func(e *edge, _ int) { e.scan(0, 4); e.scan(1000, 300) }, unclear)
	if testing.Short() {
		return // the other cases take long
	}
	f("a peer listed as C2", with(botnet, func(p *program) { p.pool, p.tcp = 100, true }), func(e *edge, pool int) { e.list(pool, 1, wire.C2) }, unclear)
	f("scans that are harmless", botnet, func(e *edge, _ int) {
		e.scan(0, 5)
		e.clear(5, "scan")
	}, unclear)
	f("file sharers and nodes of their DHT", botnet, func(e *edge, pool int) {
		e.run(program{users: 40, pool: 90_000, peers: 5, packets: 100})
		e.list(pool, 50, wire.Infected)
		five(e, pool)
	}, harmless)
	f("a coin", with(botnet, func(p *program) { p.port = 30303 }), five, harmless)
	f("a device's relays", with(botnet, func(p *program) { p.pool, p.port = 300, 12345 }), five, likely)
}

// Rare web servers make a group only with known bots, and convict nobody.
func TestWeb(t *testing.T) {
	e := newEdge(1000, false)
	e.run(with(botnet, func(p *program) { p.port, p.tcp = 80, true }))
	e.want(t, 0)
	e.list(0, 5, wire.Infected)
	if last := e.want(t, 0, "shared-peers of 40: may be one, alerts").Of(host(39).Pseudonym); !last.Has(score.Rank) {
		t.Errorf("got %+v, want a rank", last)
	}
}

// The known bots of a sparse botnet share a peer with few others. Further supersteps reach the rest.
func TestSparseOnTheWeb(t *testing.T) {
	e := newEdge(1000, false)
	e.run(program{users: 200, pool: 20_000, peers: 50, port: 80, tcp: true})
	e.list(0, 5, wire.Infected)
	if got := score.Compute(e.compute(1)[0], nil).Count(score.Watch, shared.Name); got < 190 {
		t.Errorf("got %d of 195 quiet bots on the watch list, want nearly all", got)
	}
}

// Where every packet is seen the overlay stays the one case of a botnet, and takes the ranks.
func TestOneCase(t *testing.T) {
	e := newEdge(1, true)
	e.run(program{users: 40, pool: 200, peers: 60})
	e.list(0, 5, wire.Infected)
	result := e.compute(1)[0]
	lists := score.Compute(result, nil)
	if n := lists.Count(score.Infected, score.Rank) + lists.Count(score.Watch, score.Rank); n != 40 || len(result.Groups) != 2 {
		t.Fatalf("got %d groups and %d ranks, want the botnet, the listed customers and 40", len(result.Groups), n)
	}
	for _, g := range result.Groups {
		if g.Shared != nil {
			t.Errorf("got a group of kind %s", g.Kind)
		}
	}
}

// Rings of 1 and 3 give the same bits.
func TestRing(t *testing.T) {
	for _, rate := range peer.Size([]uint32{1, 1000}, []uint32{1000}) {
		e := newEdge(rate, rate == 1)
		e.run(botnet)
		e.run(program{first: 100, users: 8, pool: 90_000, peers: 9, port: 16464})
		e.run(program{first: 200, users: 30, pool: 300, peers: 20, port: 80, tcp: true})
		e.scan(0, 5)
		e.list(200, 5, wire.Infected)
		alone := e.compute(1)[0]
		want := score.Compute(alone, nil)
		if want.Count(score.Infected, score.Rank)+want.Count(score.Watch, score.Rank) < 40 {
			t.Fatalf("1:%d: few ranks among %+v", rate, alone.Groups)
		}
		for node, got := range e.compute(3) {
			if !reflect.DeepEqual(got.Groups, alone.Groups) || !reflect.DeepEqual(score.Compute(got, nil), want) {
				t.Errorf("1:%d, node %d: got %+v, want %+v", rate, node, got.Groups, alone.Groups)
			}
		}
	}
}

// The players of a game are no overlay that alerts, and the clients of a popular service none at all.
func TestServerPools(t *testing.T) {
	e := newEdge(100, true)
	e.run(program{users: 2000, pool: 100, peers: 3, port: 5228, tcp: true})
	e.run(program{users: 2000, pool: 100, peers: 3, port: 12345})
	e.run(program{first: 2000, users: 300, pool: 100, peers: 6, port: 23456, packets: 200})
	e.run(program{first: 2500, users: 200, pool: 5000, peers: 100, packets: 200})
	result := e.compute(1)[0]
	for _, g := range result.Groups {
		if j := all.Judge(g.Facts); j.Alarm() != finding.Harmless {
			t.Errorf("alerts: %s, %+v", j.Says, j.Signs)
		}
	}
	if lists := score.Compute(result, nil); len(lists.Infected)+len(lists.Watch) > 0 {
		t.Errorf("got %d infected and %d to watch", len(lists.Infected), len(lists.Watch))
	}
}
