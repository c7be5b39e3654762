package epoch

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// storeOf returns an empty graph that stores pairs as a detector does.
func storeOf(owned flow.ShardSet) *graph.Graph {
	cfg := graph.DefaultConfig()
	cfg.PairsOnce = true
	return graph.Of(owned, cfg)
}

// The hosts of an edge. Those below customerHosts are customers.
const (
	customerHosts  = 400
	popularServers = 1000
	starServer     = 2000
	listedSite     = 2001
	outsidePoller  = 2002
	loginScanner   = 2003
	outsidePeers   = 3000
	rareServers    = 10_000
)

const edgeBegin flow.Slice = 6_000_000

const edgeSlices = 72

func edgeEnd(s flow.Slice) time.Time { return time.Unix(300*int64(s+1), 0) }

// edge is six hours of contacts at an ISP's edge, without the bits that name the customers.
type edge struct {
	rng      *rand.Rand
	contacts [edgeSlices][]edgeContact
}

type edgeContact struct {
	from, to int
	flow.Contact
}

// call adds an answered contact at a second, and returns it.
func (n *edge) call(from, to int, second float64, proto uint8, port uint16) *flow.Contact {
	s := min(int(second/300), edgeSlices-1)
	ms := int64(edgeBegin)*300_000 + int64(second*1000)
	n.contacts[s] = append(n.contacts[s], edgeContact{from, to, flow.Contact{
		Local: clockHost(from), Remote: clockHost(to), Slice: edgeBegin + flow.Slice(s), FirstMS: ms, LastMS: ms,
		Proto: proto, Port: port, Bits: flow.BitOut | flow.BitIn | flow.BitAnswered, Opened: true,
		Out:     flow.Counters{Flows: 1, Packets: 5, Bytes: 400},
		In:      flow.Counters{Flows: 1, Packets: 4, Bytes: 300},
		OutFlow: flow.LastFlow{Second: uint32(ms / 1000), Proto: proto, SrcPort: 40_000, DstPort: port},
	}})
	return &n.contacts[s][len(n.contacts[s])-1].Contact
}

func (n *edge) anyTime() float64 { return n.rng.Float64() * 300 * edgeSlices }

func (n *edge) beacon(from, to int, pause float64, port uint16) {
	for at := n.rng.Float64() * pause; at < 300*edgeSlices; at += pause * (1 + .02*n.rng.NormFloat64()) {
		n.call(from, to, at, 6, port)
	}
}

// newEdge draws a network in which outside hosts play every part that a search or a rule knows.
func newEdge(seed uint64) *edge {
	n := &edge{rng: rand.New(rand.NewPCG(seed, 44))}
	n.addVisits()
	n.addBeacons()
	n.addOverlay()
	n.addScans()
	return n
}

func (n *edge) addVisits() {
	for customer := range customerHosts {
		n.call(customer, popularServers, 0, 17, 53) // each collector has seen it before it has other peers
	}
	for customer := range customerHosts {
		for range 6 {
			n.call(customer, rareServers+n.rng.IntN(1500), n.anyTime(), 6, 443)
			server := popularServers + n.rng.IntN(30)
			visit := n.call(customer, server, n.anyTime(), 6, 443)
			visit.Folded = flow.Folded{Visits: flow.Visits{Servers: 3, TwoWay: 3}, Clients: uint16(server - popularServers)}
			for at := n.anyTime() / 8; at < 300*edgeSlices; at += n.rng.ExpFloat64() * 2000 {
				n.call(customer, server, at, 6, 443)
			}
		}
	}
	n.call(7, listedSite, n.anyTime(), 6, 443).Folded.Clients = 90
}

func (n *edge) addBeacons() {
	for bot := range 14 {
		n.beacon(20+bot, starServer, 600, 8080)
		n.beacon(outsidePoller, 20+bot, 420, 7547)
		n.beacon(50, outsidePeers+500+bot, 770, 443)
	}
	n.beacon(outsidePoller, starServer, 600, 8080)
}

// addOverlay links 40 customers with each other and with 90 outside hosts, of which the first has many more peers.
func (n *edge) addOverlay() {
	for bot := 100; bot < 140; bot++ {
		for range 15 {
			peer := outsidePeers + n.rng.IntN(90)
			n.call(bot, peer, n.anyTime(), 17, 7871)
			n.call(outsidePeers+n.rng.IntN(90), bot, n.anyTime(), 17, 7871)
		}
		n.call(bot, 100+(bot+1+n.rng.IntN(30))%40, n.anyTime(), 17, 7871).Out.Bytes = 2e6
		n.call(bot, outsidePeers, n.anyTime(), 17, 7871)
	}
	for customer := 200; customer < 300; customer++ {
		n.call(customer, outsidePeers, n.anyTime(), 17, 9000)
	}
}

func (n *edge) addScans() {
	for target := range 300 {
		probe := n.call(60, 20_000+target, n.anyTime(), 6, 23)
		probe.Bits, probe.Flags, probe.In = flow.BitOut, flow.TCPSyn, flow.Counters{}
	}
	for customer := 100; customer < 130; customer++ {
		n.call(loginScanner, customer, n.anyTime(), 6, 2222)
	}
}

// prefixes tell whether the collector of a contact takes a host for a customer. turn counts the contacts.
type prefixes func(host int, c *edgeContact, turn int) bool

func allPrefixes(host int, _ *edgeContact, _ int) bool { return host < customerHosts }

// epoch returns that of a node with an empty graph.
func (n *edge) epoch(known prefixes, g *graph.Graph, r Ring) *Epoch {
	n.store(known, g)
	return mustCompute(edgeWindow(g, r), DefaultConfig())
}

func (n *edge) store(known prefixes, g *graph.Graph) {
	turn := 0
	for s, contacts := range n.contacts {
		for _, c := range contacts {
			turn++
			if known(c.from, &c, turn) {
				c.Bits |= flow.BitCustomer
			}
			if known(c.to, &c, turn) {
				c.Bits |= flow.BitRemoteCustomer
			}
			g.Apply(1, []flow.Contact{c.Contact, c.Flip()})
		}
		g.Expire(edgeBegin + flow.Slice(s) - 287)
	}
}

func edgeWindow(g *graph.Graph, r Ring) Window {
	w := Window{Slice: edgeBegin + edgeSlices - 1, End: edgeEnd, Ring: r}
	joint := wire.LeagueGroup{Customers: 5, Operators: 2, All: 60, Links: 300, Expected: 3, Gain: 70}
	for _, x := range []int{200, 201, 202, 203, 204, outsidePeers, popularServers} {
		joint.Hosts = append(joint.Hosts, wire.Host{Host: clockHost(x), Generation: 1})
	}
	w.League = wire.League{AtMS: 1, Groups: []wire.LeagueGroup{joint}}
	w.Freeze(g, func(*graph.View) map[string][]wire.Seed {
		return map[string][]wire.Seed{"api": {
			{Host: clockHost(outsidePeers + 1)}, {Host: clockHost(outsidePeers + 2)}, {Host: clockHost(outsidePeers + 3)},
			{Host: clockHost(starServer), Role: wire.C2}, {Host: clockHost(listedSite), Role: wire.C2},
		}}
	})
	return w
}

// sameAsAlone compares the epochs of a ring with that of a single node.
func sameAsAlone(t *testing.T, ring []*Epoch, alone *Epoch) {
	t.Helper()
	wantHosts, want := told(alone)
	hosts := 0
	for _, e := range ring {
		own, got := told(e)
		for i, line := range strings.Split(want, "\n") {
			if have := strings.Split(got, "\n")[i]; have != line {
				t.Fatalf("node %d of %d: got %.2000s, want %.2000s", e.Ring.Self, len(ring), have, line)
			}
		}
		if got, want := fmt.Sprint(findingsOf(e)), fmt.Sprint(findingsOf(alone)); got != want {
			t.Fatalf("node %d of %d: got the findings %s, want %s", e.Ring.Self, len(ring), got, want)
		}
		for h, text := range own {
			if text != wantHosts[h] {
				t.Fatalf("node %d of %d, host %v: got %s, want %s", e.Ring.Self, len(ring), h, text, wantHosts[h])
			}
		}
		hosts += len(own)
	}
	if hosts != len(wantHosts) {
		t.Errorf("%d nodes own %d hosts, want %d", len(ring), hosts, len(wantHosts))
	}
}

func findingsOf(e *Epoch) (texts []string) {
	for _, s := range e.Subjects {
		for _, f := range s.Findings {
			texts = append(texts, fmt.Sprint(s.Host, f.Kind, f.Weight, f.Text, f.Flow))
		}
	}
	return texts
}

// Rings that store each pair with its customer find what one node finds, to the last bit.
func TestPairsOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	for name, known := range map[string]prefixes{
		"one set of prefixes": allPrefixes,
		"none":                func(int, *edgeContact, int) bool { return false },
		"each collector has its own": func(host int, c *edgeContact, turn int) bool {
			betweenCustomers := max(c.from, c.to) < customerHosts
			return host < customerHosts && (!betweenCustomers || (host == c.from) == (turn%2 == 0))
		},
		"prefixes are set after three hours": func(host int, c *edgeContact, _ int) bool {
			return host < customerHosts && c.Slice >= edgeBegin+edgeSlices/2
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newEdge(1)
			alone := n.epoch(known, storeOf(flow.AllShards()), Ring{})
			kinds := column(alone.Groups, func(g result.Group) string { return g.Kind })
			for _, kind := range []string{"star", "fan", "scan", "league"} {
				if !slices.Contains(kinds, kind) {
					t.Errorf("got groups of the kinds %v, want a %s too", kinds, kind)
				}
			}
			for _, nodes := range []int{3, 2, 6}[:peer.Size(3, 1)] {
				compute := func(owned flow.ShardSet, r Ring) *Epoch { return n.epoch(known, storeOf(owned), r) }
				sameAsAlone(t, inRing(atRandom(n.rng, nodes), compute), alone)
			}
		})
	}
}

// A ring stores a pair twice only if both its hosts are customers, or neither is.
func TestPairsAreStoredOnce(t *testing.T) {
	n := newEdge(2)
	whole := storeOf(flow.AllShards())
	n.epoch(allPrefixes, whole, Ring{})
	pairs := make([]uint64, 3)
	inRing(inTurn(len(pairs)), func(owned flow.ShardSet, r Ring) *Epoch {
		g := storeOf(owned)
		e := n.epoch(allPrefixes, g, r)
		pairs[r.Self] = g.Stats().Pairs
		return e
	})
	const betweenCustomers, withoutCustomer = 40, 1
	stored, all := pairs[0]+pairs[1]+pairs[2], whole.Stats().Pairs
	if stored < all || stored > all+betweenCustomers+withoutCustomer {
		t.Errorf("three nodes store %v pairs, want %d and at most %d more", pairs, all, betweenCustomers+withoutCustomer)
	}
}

// During an upgrade, some nodes still have the pairs of their outside hosts. These count for nothing.
func TestPairsStoredTwiceCountOnce(t *testing.T) {
	n := newEdge(3)
	alone := n.epoch(allPrefixes, storeOf(flow.AllShards()), Ring{})
	sameAsAlone(t, inRing(inTurn(3), func(owned flow.ShardSet, r Ring) *Epoch {
		if r.Self == 0 {
			return n.epoch(allPrefixes, storeOf(owned), r)
		}
		return n.epoch(allPrefixes, graph.Of(owned, graph.DefaultConfig()), r)
	}), alone)
}

// A host that becomes a customer lacks its earlier pairs with other customers. The ring leaves these out, and
// says how many links that are. It accuses nobody whom one node does not.
func TestLateCustomers(t *testing.T) {
	known := func(host int, c *edgeContact, _ int) bool {
		isLate := host >= 120 && c.Slice < edgeBegin+edgeSlices/2
		return host < customerHosts && !isLate
	}
	n := newEdge(4)
	alone := n.epoch(known, storeOf(flow.AllShards()), Ring{})
	ring := inRing(inTurn(3), func(owned flow.ShardSet, r Ring) *Epoch { return n.epoch(known, storeOf(owned), r) })
	oneSided := ring[0].OneSided + ring[1].OneSided + ring[2].OneSided
	if oneSided == 0 || ring[0].Links+oneSided != alone.Links {
		t.Errorf("got %d links and %d one-sided ones, want %d together and some of each", ring[0].Links, oneSided, alone.Links)
	}
	if got, want := findingsOf(ring[0]), findingsOf(alone); !slices.Equal(got, want) {
		t.Errorf("got the findings %v, want %v", got, want)
	}
}
