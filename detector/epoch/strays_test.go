package epoch

import (
	"cmp"
	"math/rand/v2"
	"net/netip"
	"os"
	"testing"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// program sends one request to some servers on TCP 443, in rounds.
type program struct {
	seconds float64 // from round to round
	spread  float64 // the share by which the rounds are in turn longer and shorter
	servers int
	order   order
	strays  float64 // the share of requests that an upload follows
	hours   float64 // 0 for the whole window
	request uint64  // bytes, 0 for 900
	replies uint64  // bytes that each server answers more than the one before
	visits  int     // to other servers, by the rest of the household
	probes  int     // SYNs that nobody answers
}

// order says when in a round a program asks a server, as a share of the round, and whether it does.
// progress is the share of its time that is over.
type order func(server, servers int, progress float64) (phase float64, asks bool)

func atOnce(int, int, float64) (float64, bool)            { return 0, true }
func roundRobin(i, n int, _ float64) (float64, bool)      { return float64(i) / float64(n), true }
func ownTimers(i, _ int, _ float64) (float64, bool)       { return []float64{0, .2, .5}[i], true }
func oneByOne(i, n int, progress float64) (float64, bool) { return 0, i == int(progress*float64(n)) }

// run lets a customer run a program.
func (n *edge) run(customer int, p program, isOutbound bool) {
	call := func(server int, at float64, request, reply uint64) {
		c := n.call(customer, listServers+1000*customer+server, at, finding.TCP, 443)
		c.Flags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh
		c.Out.Bytes = request
		c.In.Bytes = reply
		if isOutbound {
			c.Bits = flow.BitOut
			c.In = flow.Counters{}
		}
	}
	end := cmp.Or(3600*p.hours, 300*edgeSlices)
	for round := range int(end / p.seconds) {
		start := p.seconds * (float64(round) + p.spread*float64(round%2))
		for i := range p.servers {
			phase, asks := p.order(i, p.servers, start/end)
			if !asks {
				continue
			}
			at := start + phase*p.seconds
			call(i, at, cmp.Or(p.request, 900), 2000+uint64(i)*p.replies)
			if n.rng.Float64() < p.strays {
				call(i, at+12, 400_000, 9000)
			}
		}
	}
	for i := range p.visits {
		call(p.servers+i, n.anyTime(), 3000, 90_000)
	}
	for i := range p.probes {
		c := n.call(customer, 40_000+i, n.anyTime(), finding.TCP, 23)
		c.Bits = flow.BitOut
		c.Flags = flow.TCPSyn
		c.In = flow.Counters{}
	}
}

// hasServerList reports whether a customer has a fan with the sign server-list, and that alerts.
func hasServerList(e *Epoch, customer int) bool {
	for i, g := range e.Groups {
		summary := e.Group(i + 1).Summary
		if g.Centre == clockHost(customer).Pseudonym && summary.Has("server-list") {
			return summary.Alarm() != finding.Harmless
		}
	}
	return false
}

// A list on TCP 443 alerts although its bot also uploads. Benign programs do not, and outbound flows accuse nobody more.
func TestSteadyLists(t *testing.T) {
	cases := []struct {
		name string
		program
		inBoth, inOutbound bool
	}{
		{"bot in turn", program{seconds: 137, servers: 3, order: oneByOne, strays: .25}, true, true},
		{"bot in a household", program{seconds: 800, servers: 25, order: roundRobin, strays: .05, visits: 150}, true, true},
		{"bot in round robin", program{seconds: 411, servers: 3, order: roundRobin, strays: .15}, true, true},
		{"bot that also scans", program{seconds: 800, servers: 12, order: roundRobin, probes: 500}, true, true},
		{"bot that asks all", program{seconds: 201, servers: 4, order: atOnce, strays: .3}, true, false},
		{"bot with a long list", program{seconds: 490, servers: 20, order: roundRobin}, true, true},

		{name: "dashboard", program: program{seconds: 201, servers: 4, order: atOnce, replies: 5000}},
		{name: "feed reader", program: program{seconds: 411, servers: 3, order: ownTimers, replies: 5000}},
		{name: "poller that uploads", program: program{seconds: 300, servers: 3, order: atOnce, strays: .3}},
		{name: "poller that drifts", program: program{seconds: 924, servers: 3, order: atOnce}},
		{name: "poller with jitter", program: program{seconds: 285, spread: .12, servers: 3, order: atOnce}},
		{name: "monitor that sleeps", program: program{seconds: 314, servers: 8, order: atOnce}},
		{name: "every seven minutes", program: program{seconds: 422, servers: 3, order: atOnce}},
		{name: "two devices", program: program{seconds: 450, spread: .05, servers: 3, order: atOnce}},
		{name: "rotating addresses", program: program{seconds: 7 * 30, servers: 7, order: roundRobin}},
		{name: "live ticker", program: program{seconds: 137, servers: 3, order: oneByOne, hours: 3}},
		{name: "camera", program: program{seconds: 201, servers: 3, order: oneByOne, request: 30_000}},
		{name: "few rounds", program: program{seconds: 2130, servers: 3, order: roundRobin}},
		{name: "two servers", program: program{seconds: 201, servers: 2, order: oneByOne}},
	}
	for _, isOutbound := range []bool{false, true} {
		n := &edge{rng: rand.New(rand.NewPCG(1, 1))}
		for customer, c := range cases {
			n.run(customer, c.program, isOutbound)
		}
		e := n.epoch(allPrefixes, storeOf(flow.AllShards()), Ring{})
		for customer, c := range cases {
			want := c.inBoth
			if isOutbound {
				want = c.inOutbound
			}
			if got := hasServerList(e, customer); got != want {
				t.Errorf("%s, outbound only %t: got an alert %t, want %t", c.name, isOutbound, got, want)
			}
		}
	}
}

// realDay has contacts by slice.
type realDay [288][]flow.Contact

// add gives a customer the outbound TCP flows of a captured host's first day.
func (d *realDay) add(t *testing.T, customer int, capture, address string) {
	in, err := os.Open(peer.Data(t, "data/hosts/open", capture+".log.xz"))
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	var records []flow.Record
	file, err := flowfile.New(in, capture)
	if err == nil {
		err = file.Read(func(some []flow.Record) error { records = append(records, some...); return nil })
	}
	if err != nil {
		t.Fatal(err)
	}
	host := flow.AddrFrom(netip.MustParseAddr(address))
	servers := map[flow.Addr]int{}
	for _, r := range records {
		ms := r.StartMS - records[0].StartMS
		slice := int(ms / 300_000)
		if r.Src != host || r.Proto != finding.TCP || slice < 0 || slice >= len(d) {
			continue
		}
		if servers[r.Dst] == 0 {
			servers[r.Dst] = listServers*(customer+1) + len(servers)
		}
		ms += int64(edgeBegin) * 300_000
		d[slice] = append(d[slice], flow.Contact{
			Local: clockHost(customer), Remote: clockHost(servers[r.Dst]), Slice: edgeBegin + flow.Slice(slice), FirstMS: ms, LastMS: ms,
			Proto: r.Proto, Port: r.DstPort, Flags: r.TCPFlags, Bits: flow.BitOut | flow.BitCustomer, Opened: true,
			Out: flow.Counters{Flows: 1, Packets: r.Packets, Bytes: r.Bytes},
		})
	}
}

func (d *realDay) epoch(owned flow.ShardSet, r Ring) *Epoch {
	g := storeOf(owned)
	for s, contacts := range d {
		for _, c := range contacts {
			g.Apply(1, []flow.Contact{c, c.Flip()})
		}
		g.Expire(edgeBegin + flow.Slice(s) - 287)
	}
	w := Window{Slice: edgeBegin + 287, End: edgeEnd, Ring: r}
	w.Freeze(g, func(*graph.View) map[string][]wire.Seed { return nil })
	return mustCompute(w, DefaultConfig())
}

// One node and three find the lists of real bots in their outbound flows. The PC polls three servers every 15 minutes.
func TestRealServerLists(t *testing.T) {
	hosts := []struct {
		capture, address string
		isBot            bool
	}{
		{"trickbot-ctu239-1", "192.168.1.117", true},
		{"trickbot-ctu240-1", "192.168.1.118", true},
		{"miuref-ctu169-1", "192.168.1.113", true},
		{"pc-office-ctun40", "147.32.81.167", false},
	}
	var day realDay
	for customer, h := range hosts {
		day.add(t, customer, h.capture, h.address)
	}
	alone := day.epoch(flow.AllShards(), Ring{})
	for customer, h := range hosts {
		if got := hasServerList(alone, customer); got != h.isBot {
			t.Errorf("%s: got an alert %t, want %t", h.capture, got, h.isBot)
		}
	}
	sameAsAlone(t, inRing(atRandom(rand.New(rand.NewPCG(1, 1)), 3), day.epoch), alone)
}
