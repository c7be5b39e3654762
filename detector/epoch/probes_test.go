package epoch

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// Hosts of scannedEdge: customers, the first of them infected, then outside bots, then scanners.
const edgeCustomers, edgeInfected, edgeBots, edgeScanners = 600, 30, 80, 400

func edgeHost(x int) flow.Host {
	return flow.Host{Pseudonym: flow.Pseudonym{byte(x * 131), byte(x), byte(x >> 8)}, Shard: flow.Shard(x * 13)}
}

// scannedEdge returns the contacts of an edge without a probe filter: a botnet, web traffic, and
// scanners that are ignored, refused, or let in.
func scannedEdge() (contacts []flow.Contact) {
	const answered = flow.BitOut | flow.BitIn | flow.BitAnswered
	rng := rand.New(rand.NewPCG(5, 5))
	add := func(from, to int, bits, proto, flags uint8, port uint16, bytes uint64) {
		c := flow.Contact{Local: edgeHost(from), Remote: edgeHost(to), Slice: 9, Bits: bits, Proto: proto, Flags: flags, Port: port, Out: flow.Counters{Flows: 1, Bytes: bytes}}
		if bits&flow.BitIn != 0 {
			c.In = c.Out
		}
		contacts = append(contacts, c, c.Flip())
	}
	for x := range edgeCustomers {
		for range 20 {
			add(x, 2000+rng.IntN(5000), answered, 6, flow.TCPSyn|flow.TCPAck, 443, 9000)
			if x < edgeInfected {
				add(x, edgeCustomers+rng.IntN(edgeBots), answered, 17, 0, 16464, 300)
			}
		}
	}
	for s := range edgeScanners {
		scanner := edgeCustomers + edgeBots + s
		for _, x := range rng.Perm(edgeCustomers)[:[]int{10, 400}[s%2]] {
			switch {
			case x%20 == 0 && s%2 == 1:
				add(scanner, x, answered, 6, flow.TCPSyn|flow.TCPAck|flow.TCPPsh, 7547, 700)
			case x%5 == 1:
				add(scanner, x, flow.BitOut|flow.BitIn, 6, flow.TCPSyn|flow.TCPRst, 7547, 40)
			default:
				add(scanner, x, flow.BitOut, 6, flow.TCPSyn, 7547, 40)
			}
		}
	}
	return contacts
}

// Probes hide no botnet and make no group, alone or in a ring of three.
func TestProbesHideNothing(t *testing.T) {
	contacts := scannedEdge()
	compute := func(owned flow.ShardSet, r Ring) *Epoch {
		g := storeOf(owned)
		g.Apply(1, contacts)
		return mustCompute(Window{View: g.Freeze(), Ring: r}, DefaultConfig())
	}
	alone := compute(flow.AllShards(), Ring{})
	for x := range edgeCustomers + edgeBots + edgeScanners {
		v, ok := alone.View.Find(edgeHost(x))
		suspect, bot := ok && alone.Score(v) > 0, x >= edgeCustomers && x < edgeCustomers+edgeBots
		if !bot && suspect != (x < edgeInfected) {
			t.Errorf("host %d: suspect is %v", x, suspect)
		}
	}
	for _, e := range inRing(inTurn(3), compute) {
		if len(e.Groups) != 1 || len(alone.Groups) != 1 || e.Groups[0].Gain != alone.Groups[0].Gain {
			t.Errorf("member %d has %d groups, a detector alone %d: want one with the same gain", e.Ring.Self, len(e.Groups), len(alone.Groups))
		}
	}
}

// A scanner that sweeps on a timer is no fan. A bot that retries a list of dead C2 servers is one.
func TestSweepIsNoFan(t *testing.T) {
	f := func(name string, targets int, bits uint8, want int) {
		t.Helper()
		g := graph.New(graph.DefaultConfig())
		for s := range 24 {
			for x := range targets {
				at := int64(s)*3_600_000 + int64(x)*1000 + 1e12
				g.Apply(1, []flow.Contact{{Local: edgeHost(0), Remote: edgeHost(1 + x), Slice: flow.Slice(100 + s), FirstMS: at, LastMS: at,
					Bits: bits, Proto: 6, Flags: flow.TCPSyn, Port: 23, Out: flow.Counters{Flows: 1, Packets: 5, Bytes: 200}}})
			}
			g.Expire(0)
		}
		var w Window
		w.View, w.Chains = g.FreezeChains()
		bot, _ := w.View.Find(edgeHost(0))
		w.Seeds = []graph.Vertex{bot} // so that any fan counts
		if e, err := Compute(w, DefaultConfig(), time.Now); err != nil || len(e.Groups) != want {
			t.Errorf("%s: got %d groups and error %v, want %d", name, len(e.Groups), err, want)
		}
	}
	f("dead C2 servers", 30, flow.BitOut, 1)
	f("a sweep", 300, flow.BitOut, 0)
	f("an outside host at customers' open ports", 30, flow.BitOut|flow.BitIn|flow.BitAnswered|flow.BitRemoteCustomer, 0)
}

// Behind the collector's filter nothing is left of a scanner that it did not recognise but the logins
// at open ports. Their targets are no group. Bots that call each other as briefly are one.
func TestLoginsMakeNoGroup(t *testing.T) {
	const open, outside = 40, 60
	f := func(mutual bool) *Epoch {
		rng, g := rand.New(rand.NewPCG(6, 6)), graph.New(graph.DefaultConfig())
		call := func(from, to int, port uint16, bytes uint64) {
			c := flow.Contact{
				Local: edgeHost(from), Remote: edgeHost(to), Slice: 9, Proto: 6, Flags: flow.TCPSyn | flow.TCPAck | flow.TCPPsh, Port: port,
				Out: flow.Counters{Flows: 1, Bytes: bytes}, In: flow.Counters{Flows: 1, Bytes: bytes},
				Bits: flow.BitOut | flow.BitIn | flow.BitAnswered | flow.BitCustomer,
			}
			if to < edgeCustomers {
				c.Bits ^= flow.BitCustomer | flow.BitRemoteCustomer
			}
			g.Apply(1, []flow.Contact{c, c.Flip()})
		}
		for x := range edgeCustomers {
			for range 20 {
				call(x, 2000+rng.IntN(5000), 5222, 9000)
			}
		}
		for s := range outside {
			for i, x := range rng.Perm(open)[:20] {
				if mutual && i%2 == 0 {
					call(x, edgeCustomers+s, 7547, 700)
				} else {
					call(edgeCustomers+s, x, 7547, 700)
				}
			}
		}
		e, err := Compute(Window{View: g.Freeze()}, DefaultConfig(), time.Now)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	if e := f(false); len(e.Groups) > 0 {
		t.Errorf("logins: got a group of %d hosts, want none", len(e.Groups[0].Members))
	}
	if e := f(true); len(e.Groups) != 1 || len(e.Groups[0].Members) != open+outside {
		t.Errorf("calls both ways: got %d groups, want one of %d hosts", len(e.Groups), open+outside)
	}
}

// Sampling leaves one packet of a login, of either side, and multiplies its size. The scanners' targets are
// no group then either. Bots that call each other are one.
func TestSampledLoginsMakeNoGroup(t *testing.T) {
	const open, outside, rate = 100, 150, 1000
	groups := func(calls int, mutual bool) []result.Group {
		rng := rand.New(rand.NewPCG(7, 7))
		g := graph.New(graph.DefaultConfig())
		sample := func(client, server int, port uint16) {
			packet := flow.Counters{Flows: 1, Packets: rate, Bytes: 180 * rate}
			c := flow.Contact{
				Local: edgeHost(client), Remote: edgeHost(server), Slice: 9, Proto: 6, Flags: flow.TCPAck, Port: port,
				Rate: flow.RateOf(rate), Bits: flow.BitCustomer,
			}
			if server < edgeCustomers {
				c.Bits = flow.BitRemoteCustomer
			}
			if isRequest := rng.IntN(2) == 0; isRequest {
				c.Bits |= flow.BitOut
				c.Out = packet
			} else {
				c.Bits |= flow.BitIn
				c.In = packet
			}
			g.Apply(1, []flow.Contact{c, c.Flip()})
		}
		for x := range edgeCustomers {
			for range 20 {
				sample(x, 2000+rng.IntN(50_000), 5222)
			}
		}
		for s := range outside {
			for i, x := range rng.Perm(open)[:calls] {
				if mutual && i%2 == 0 {
					sample(x, edgeCustomers+s, 7547)
				} else {
					sample(edgeCustomers+s, x, 7547)
				}
			}
		}
		return mustCompute(Window{View: g.Freeze()}, DefaultConfig()).Groups
	}
	for _, calls := range []int{6, 20} {
		if got := groups(calls, false); len(got) > 0 {
			t.Errorf("%d logins per scanner: got a group of %d hosts, want none", calls, len(got[0].Members))
		}
	}
	if got := groups(20, true); len(got) != 1 || len(got[0].Members) < 9*(open+outside)/10 {
		t.Errorf("calls both ways: got %d groups, want one with most of the %d hosts", len(got), open+outside)
	}
}
