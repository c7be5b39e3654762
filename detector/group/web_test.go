package group

import (
	"math"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
)

// surfing returns the view of a town whose first hosts also visit 200 web servers each.
func (n town) surfing(subscribers int) *graph.View {
	const servers = 50_000
	for x := range subscribers {
		for range 200 {
			n.talk(x, n.hosts+int(servers*math.Pow(n.rng.Float64(), 3)))
		}
	}
	v := graph.FromLinks(n.hosts+servers, n.src, n.dst)
	for x := range graph.Vertex(v.Len()) {
		for i, p := range v.Of(x) {
			if int(max(x, p.Vertex())) >= n.hosts {
				v.Of(x)[i] = p.InLayer(graph.Web)
			}
		}
	}
	return v
}

// Next to the subscribers' web traffic, the hosts that have none do not look close.
func TestWebMakesNoGroup(t *testing.T) {
	const subscribers, hosts = 1000, 3000
	for seed := range uint64(2) {
		n := newTown(t, 0, hosts, seed)
		for range 5 * hosts {
			n.talk(n.rng.IntN(hosts), n.rng.IntN(hosts))
			n.talk(n.rng.IntN(hosts), n.hosts) // with whom nobody else talks
			n.hosts++
		}
		if groups := Find(Input{View: n.surfing(subscribers)}).Groups; len(groups) > 0 {
			t.Errorf("seed %d: a random graph has a group of %d hosts", seed, len(groups[0].Hosts))
		}
	}
}

// Bots with a dozen peers each are found although their owners visit hundreds of web servers.
func TestWebHidesNoBots(t *testing.T) {
	const subscribers, servers, bots = 2000, 2000, 100
	for seed := range uint64(peer.Size(3, 1)) {
		n := newTown(t, subscribers, servers, seed)
		n.infect(botnet.Chord, 0, bots)
		groups := Find(Input{View: n.surfing(subscribers)}).Groups
		if len(groups) != 1 || within(groups[0], 0, bots) < bots*9/10 {
			t.Errorf("seed %d: got %d groups, want one with nearly all of %d bots", seed, len(groups), bots)
		}
	}
}

// onTimePort returns the view of a town whose first links are NTP, and the others web visits. Who
// is the server of an NTP link is a guess.
func (n *town) onTimePort(links int) *graph.View {
	host := func(x uint32) flow.Host {
		return flow.Host{Pseudonym: flow.Pseudonym{byte(x >> 8), byte(x)}}
	}
	var contacts []flow.Contact
	for i := 0; i < len(n.src); i += 2 {
		c := flow.Contact{
			Local: host(n.src[i]), Remote: host(n.dst[i]), Slice: 1, Proto: 17, Port: 443,
			Out: flow.Counters{Flows: 1}, In: flow.Counters{Flows: 1}, Bits: flow.BitOut | flow.BitIn | flow.BitAnswered,
		}
		if i < links {
			c.Port, c.Bits = 123, c.Bits|flow.BitServes*uint8(n.rng.IntN(2))
		}
		contacts = append(contacts, c, c.Flip())
	}
	g := graph.New(graph.DefaultConfig())
	g.Apply(1, contacts)
	return g.Freeze()
}

// The clients of a pool of time servers are no peers of these. Bots on NTP's port are still found.
func TestTimeServers(t *testing.T) {
	const subscribers, clients, pool, bots = 3000, 300, 100, 100
	f := func(infected bool) []Group {
		n := newTown(t, 0, subscribers+pool, 1)
		for x := range clients {
			for range 4 {
				n.talk(x, subscribers+n.rng.IntN(pool))
			}
		}
		if infected {
			n.infect(botnet.Kademlia, clients, bots)
		}
		links := len(n.src)
		for x := range subscribers {
			for range 3 {
				n.talk(x, n.hosts+n.rng.IntN(subscribers))
			}
		}
		return Find(Input{View: n.onTimePort(links)}).Groups
	}
	if groups := f(false); len(groups) > 0 {
		t.Errorf("time servers and their clients: got a group of %d hosts, want none", len(groups[0].Hosts))
	}
	if groups := f(true); len(groups) != 1 || len(groups[0].Hosts) != bots {
		t.Errorf("bots on port 123: got %d groups, want one of %d hosts", len(groups), bots)
	}
}
