package epoch

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// listServers is the first of the servers that the lists of these tests have.
const listServers = 5000

// walk lets a customer call a server for each port, from the first one on, in rounds of about some seconds.
// shape completes each contact.
func (n *edge) walk(customer, first int, seconds float64, proto uint8, shape func(*flow.Contact), ports ...uint16) {
	for at := 0.0; at < 300*edgeSlices; at += seconds * (1 + .04*n.rng.NormFloat64()) {
		for i, port := range ports {
			shape(n.call(customer, first+i, at, proto, port))
		}
	}
}

func replyOf(bytes uint64) func(*flow.Contact) {
	return func(c *flow.Contact) { c.In.Bytes = bytes }
}

func portsFrom(first uint16, count int) (ports []uint16) {
	for i := range count {
		ports = append(ports, first+uint16(i))
	}
	return ports
}

func peerPorts(count int) (ports []uint16) {
	for i := range count {
		ports = append(ports, scatteredPort(i))
	}
	return ports
}

// withDeadPeers returns a shape in which a quarter of the peerPorts do not answer.
func withDeadPeers(shape func(*flow.Contact)) func(*flow.Contact) {
	return func(c *flow.Contact) {
		shape(c)
		if c.Port%4 == 0 {
			dropReply(c)
		}
	}
}

// One node and three find the same lists. Each client has a fan of its own, and only some raise an alert.
func TestListsOfRing(t *testing.T) {
	const tcp, udp = finding.TCP, finding.UDP
	n := newEdge(3)
	n.walk(300, listServers, 700, tcp, replyOf(2000), 443, 4143, 4443)
	n.walk(301, listServers, 700, tcp, replyOf(2000), 443, 4143, 4443)
	n.walk(302, listServers+10, 200, tcp, replyOf(2000), 443, 443, 443)
	n.walk(303, listServers+100, 1900, udp, withDeadPeers(replyOf(400)), peerPorts(40)...)
	// These requests add up to as many bytes as a shared file has.
	n.walk(304, listServers+20, 200, tcp, replyOf(20_000), 1443, 3443, 44_443)
	// Many customers use these servers, on different nodes.
	n.walk(305, listServers+30, 700, tcp, replyOf(2000), 1443, 3443, 44_443)
	for i := range 3 * 20 {
		n.call(310+i, listServers+30+i%3, n.anyTime(), tcp, 1443)
	}
	// This bot has stopped when its address begins to share files.
	for at := 0.0; at < 7200; at += 200 + 10*n.rng.NormFloat64() {
		for i, port := range []uint16{1443, 3443, 44_443} {
			n.call(306, listServers+40+i, at, tcp, port).In.Bytes = 2000
		}
	}
	for i, port := range portsFrom(50_000, 60) {
		n.call(306, listServers+200+i, 15_000, tcp, port)
	}

	type fan struct {
		List  group.List
		Alarm finding.Level
	}
	want := map[flow.Pseudonym]fan{
		clockHost(50).Pseudonym:  {group.LongList, finding.Harmless},
		clockHost(300).Pseudonym: {group.PortList, finding.Maybe},
		clockHost(301).Pseudonym: {group.PortList, finding.Maybe},
		clockHost(302).Pseudonym: {group.SteadyList, finding.Maybe},
		clockHost(303).Pseudonym: {group.PeerList, finding.Maybe},
		clockHost(304).Pseudonym: {group.PortList, finding.Maybe},
		clockHost(306).Pseudonym: {group.PortList, finding.Maybe},
	}
	alone := n.epoch(allPrefixes, storeOf(flow.AllShards()), Ring{})
	got := map[flow.Pseudonym]fan{}
	for i, g := range alone.Groups {
		if summary := alone.Group(i + 1).Summary; g.Kind == "fan" {
			got[g.Centre] = fan{g.List, summary.Alarm()}
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got the fans %v, want %v", got, want)
	}
	compute := func(owned flow.ShardSet, r Ring) *Epoch { return n.epoch(allPrefixes, storeOf(owned), r) }
	sameAsAlone(t, inRing(atRandom(n.rng, 3), compute), alone)
}

// What flows do not show makes no list: the size of a request, or that a server is dead.
func TestListsNeedKnownFacts(t *testing.T) {
	const tcp, udp, client = finding.TCP, finding.UDP, 300
	f := func(what string, proto uint8, ports []uint16, shape func(*flow.Contact), want bool) {
		t.Helper()
		n := &edge{rng: rand.New(rand.NewPCG(1, 1))}
		n.addVisits()
		for server := range 40 { // most of the client's replies are seen
			c := n.call(client, rareServers+server, n.anyTime(), tcp, 443)
			c.Flags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh
		}
		n.walk(client, listServers, 700, proto, shape, ports...)
		e := n.epoch(allPrefixes, storeOf(flow.AllShards()), Ring{})
		isFan := func(g result.Group) bool { return g.Kind == "fan" }
		if got := slices.ContainsFunc(e.Groups, isFan); got != want {
			t.Errorf("%s: got a fan %v, want %v", what, got, want)
		}
	}
	servers, peers := []uint16{443, 4143, 4443}, peerPorts(40)
	sampled := func(c *flow.Contact) {
		c.Rate = flow.RateOf(4)
		c.In.Bytes = 2000
	}
	uncounted := func(c *flow.Contact) {
		c.Out = flow.Counters{Flows: 1}
		c.In = flow.Counters{Flows: 1}
	}
	oneWay := func(c *flow.Contact) {
		c.Bits = flow.BitOut
		c.Flags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh
		c.Out.Bytes = 2000
		c.In = flow.Counters{}
	}
	lastSilent := func(flags uint8) func(*flow.Contact) {
		return func(c *flow.Contact) {
			c.In.Bytes = 2000
			if c.Port == 4443 {
				c.Bits = flow.BitOut
				c.Flags = flags
				c.Out.Bytes = 2000
				c.In = flow.Counters{}
			}
		}
	}
	f("servers", tcp, servers, replyOf(2000), true)
	f("servers with different certificates", tcp, servers, func(c *flow.Contact) { c.In.Bytes = 1600 + uint64(c.Port)/3 }, true)
	f("different requests", tcp, servers, func(c *flow.Contact) { c.Out.Bytes = 400 + uint64(c.Port) }, false)
	f("sampled servers", tcp, servers, sampled, false)
	if testing.Short() {
		return // the other cases take long
	}
	f("servers without counters", tcp, servers, uncounted, false)
	f("servers whose replies take another way", tcp, servers, oneWay, false)
	f("a server that ignores SYNs", tcp, servers, lastSilent(flow.TCPSyn), true)
	f("a server whose answer is unknown", tcp, servers, lastSilent(0), false)
	f("peers", udp, peers, withDeadPeers(replyOf(400)), true)
	f("sampled peers", udp, peers, withDeadPeers(sampled), false)
	f("peers without counters", udp, peers, withDeadPeers(uncounted), false)
	f("peers whose replies take another way", udp, peers, oneWay, false)
}
