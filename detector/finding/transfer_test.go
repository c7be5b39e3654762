package finding

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// The tests' server is the last vertex of its view, and its clients are those from 0 on.
var testServer = flow.Host{Shard: 200}

func anyPeer(graph.Vertex) bool { return true }

// packets returns one flow record.
func packets(n, size uint64) flow.Counters {
	return flow.Counters{Flows: 1, Packets: n, Bytes: n * size}
}

// call returns a customer's TCP contact with the server.
func call(up, down flow.Counters, changes ...func(*flow.Contact)) flow.Contact {
	c := flow.Contact{Remote: testServer, Slice: 100, Out: up, In: down, Proto: TCP, Port: 443, Flags: flow.TCPAck, Bits: flow.BitCustomer}
	if up.Flows > 0 {
		c.Bits |= flow.BitOut
	}
	if down.Flows > 0 {
		c.Bits |= flow.BitIn | flow.BitAnswered
	}
	for _, change := range changes {
		change(&c)
	}
	return c
}

func sampled(c *flow.Contact) {
	c.Rate = flow.RateOf(1000)
	for _, n := range []*uint64{&c.Out.Packets, &c.Out.Bytes, &c.In.Packets, &c.In.Bytes} {
		*n *= 1000
	}
}

func overUDP(c *flow.Contact) { c.Proto, c.Flags = UDP, 0 }

func reset(c *flow.Contact) { c.Flags, c.Bits = flow.TCPRst, c.Bits&^flow.BitAnswered }

func onPort(port uint16) func(*flow.Contact) { return func(c *flow.Contact) { c.Port = port } }

func lasting(d time.Duration) func(*flow.Contact) {
	return func(c *flow.Contact) { c.LastMS = c.FirstMS + d.Milliseconds() }
}

// byClients returns a contact for each of so many customers, after the first one.
func byClients(n int, c flow.Contact) (contacts []flow.Contact) {
	for i := range n {
		c.Local.Pseudonym = flow.Pseudonym{1, byte(i >> 8), byte(i)}
		contacts = append(contacts, c)
	}
	return contacts
}

// searchWindow returns the window of a search, on a node that does not own the server.
func searchWindow(t *testing.T, contacts ...flow.Contact) *Window {
	t.Helper()
	g := graph.Of(flow.SomeShards(0), graph.DefaultConfig())
	g.Apply(1, contacts)
	g.EndSlice()
	w := &Window{Ring: new(round.Ring)}
	w.View, _, w.Activity = g.FreezeScreened(ScreenOf(nil, nil), false, func(*graph.View) graph.Choice { return graph.Choice{} })
	if _, err := Apply(nil, w); err != nil {
		t.Fatal(err)
	}
	return w
}

// firstLink returns the link of the first customer, be it unsure.
func firstLink(w *Window) Link {
	for l := range w.UnsureLinks(0, anyPeer) {
		return l
	}
	return w.Links(0).At(0)
}

func TestUploads(t *testing.T) {
	const yes, no, unknown = AnswerYes, AnswerNo, AnswerUnknown
	f := func(name string, uploads, leans Answer, contacts ...flow.Contact) {
		t.Run(name, func(t *testing.T) {
			for range min(2, len(contacts)) {
				l := firstLink(searchWindow(t, contacts...))
				if l.Uploads() != uploads || l.LeansToUpload() != leans {
					t.Errorf("%+v: got the answers %d and %d, want %d and %d", *l.raw, l.Uploads(), l.LeansToUpload(), uploads, leans)
				}
				slices.Reverse(contacts)
			}
		})
	}
	var none flow.Counters
	data, acks := packets(1000, 1400), packets(500, 52)
	f("Bunitu in CTU 140-1", yes, yes, call(packets(956, 1084), packets(751, 148)))
	f("a download", no, no, call(acks, data))
	f("twice as much", unknown, unknown, call(data, packets(500, 1400)))
	f("one request", unknown, yes, call(packets(8, 1000), packets(5, 100)))
	f("polling", unknown, unknown, slices.Repeat([]flow.Contact{call(packets(6, 170), packets(7, 550))}, 50)...)
	f("each direction by another exporter", no, no, call(data, none), call(none, packets(90_000, 1400)))
	f("a download, and a far larger upload", yes, yes, call(acks, data), call(packets(9e6, 1400), acks))
	f("no counters", unknown, unknown, call(packets(0, 0), packets(0, 0)))
	f("a gateway that calls", yes, yes, call(data, acks, onPort(7000), func(c *flow.Contact) { c.Bits |= flow.BitServes }))

	f("a reset, which shows no return path", unknown, unknown, call(packets(1000, 600), none), call(none, packets(1, 40), reset))
	f("outbound, packets are counted in part", unknown, unknown, call(packets(9, 99), none), call(flow.Counters{Flows: 1, Bytes: 1e6}, none))
	f("outbound, full packets", yes, yes, call(data, none))
	f("outbound, requests and ACKs", unknown, unknown, call(packets(1000, 600), none))
	f("outbound, ACKs", no, no, call(acks, none))
	f("outbound, keepalives", unknown, unknown, call(acks, none, lasting(2*time.Hour)))
	f("outbound, a video call", unknown, yes, call(data, none, overUDP))
	f("outbound, only bytes are counted", unknown, unknown, call(flow.Counters{Flows: 1, Bytes: 1e6}, none))

	f("one full sample", unknown, yes, call(packets(1, 1400), none, sampled))
	f("three", unknown, yes, call(packets(3, 1500), none, sampled))
	f("four", yes, yes, call(packets(4, 1400), none, sampled))
	f("one of the peer", unknown, no, call(none, packets(1, 1400), sampled))
	f("four of the peer", no, no, call(none, packets(4, 1400), sampled))
	f("a sampled request and an ACK", unknown, unknown, call(packets(1, 600), packets(1, 52), sampled))
	f("one sampled ACK", unknown, unknown, call(packets(1, 52), none, sampled))
	f("many", no, no, call(packets(9, 52), none, sampled))
	f("many of the peer", unknown, unknown, call(none, packets(9, 52), sampled))
}

func TestUploadsOfAPair(t *testing.T) {
	const customer, server = 0, 1
	for _, role := range []uint8{0, flow.BitServes} {
		w := searchWindow(t, call(packets(1000, 1400), packets(500, 52), func(c *flow.Contact) { c.Bits |= role }))
		for _, places := range [][2]uint32{{customer, server}, {server, customer}} {
			p := w.Pair(graph.Vertex(places[0]), graph.Vertex(places[1]), places, Service{})
			if p.Uploads(customer) != AnswerYes || p.Uploads(server) != AnswerNo {
				t.Errorf("places %v: got %+v, want an upload of the customer", places, p)
			}
		}
	}
}

// A record's duration leaves the first slice as it is: rules date their findings by that.
func TestLasted(t *testing.T) {
	f := func(name string, want time.Duration, contacts ...flow.Contact) {
		t.Helper()
		if l := firstLink(searchWindow(t, contacts...)); l.Lasted() != want || l.First() != 100 {
			t.Errorf("%s: got %v from slice %d, want %v from slice 100", name, l.Lasted(), l.First(), want)
		}
	}
	record := func(d time.Duration) flow.Contact { return call(packets(9, 90), packets(9, 90), lasting(d)) }
	later := record(0)
	later.Slice += 12
	f("a short record", 0, record(4*time.Minute))
	f("a long one among others", 30*time.Minute, record(0), record(33*time.Minute), record(6*time.Minute))
	f("a week", 24*time.Hour, record(7*24*time.Hour))
	f("a return", time.Hour, record(10*time.Minute), later)
}

func TestVisitLinks(t *testing.T) {
	f := func(name string, clients int, c flow.Contact, want ...Answer) {
		t.Helper()
		var got []Answer
		for l := range searchWindow(t, byClients(clients, c)...).VisitLinks(0, anyPeer) {
			got = append(got, l.Uploads())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got links with the answers %v, want %v", name, got, want)
		}
	}
	upload := call(packets(1000, 1400), packets(500, 52))
	f("rare", graph.Popular-1, upload)
	f("popular", graph.Popular, upload, AnswerYes)
	f("crowded", graph.Crowded+1, upload)
	f("only the server was sampled", graph.Popular, call(flow.Counters{}, packets(4, 1400), sampled), AnswerNo)
}

// Whether a confirmed bot relays must not depend on whether a search is due.
func TestVisitLinksOfAThinEpoch(t *testing.T) {
	g := graph.Of(flow.SomeShards(0), graph.DefaultConfig())
	g.Apply(1, byClients(graph.Popular, call(packets(20, 1400), packets(10, 52))))
	g.EndSlice()
	flagFirst := func(*graph.View) graph.Choice { return graph.Choice{Flagged: []graph.Vertex{0}} }
	_, _, a := g.FreezeScreened(ScreenOf(nil, nil), true, flagFirst)
	if got := len(a.Visits(0)); got != 1 {
		t.Errorf("got %d visits of a flagged host, want 1", got)
	}
}

func TestTunnelsOnPortsForLookups(t *testing.T) {
	f := func(name string, isTunnel bool, own, others flow.Contact) {
		t.Helper()
		if hasLink := searchWindow(t, append(byClients(graph.Popular, others), own)...).Links(0).Len() > 0; hasLink != isTunnel {
			t.Errorf("%s, popular: has a link: got %t, want %t", name, hasLink, isTunnel)
		}
		if l := firstLink(searchWindow(t, append(byClients(1, others), own)...)); l.IsLookup() == isTunnel {
			t.Errorf("%s, rare: is a lookup: got %t, want %t", name, l.IsLookup(), !isTunnel)
		}
	}
	little, much := packets(5, 90), packets(1000, 1400)
	query, overTCP := call(little, little, onPort(53), overUDP), call(little, little, onPort(53))
	overTLS := call(little, little, onPort(853), lasting(time.Hour))
	f("a resolver", false, query, query)
	f("its fallback", false, overTCP, query)
	f("DNS over TLS", false, overTLS, overTLS)
	f("a sample of a padded query", false, call(packets(1, 400), packets(1, 52), onPort(853), sampled), overTLS)
	f("an idle gateway", true, overTCP, overTCP)
	f("a gateway that also resolves", true, call(much, little, onPort(53)), query)
	f("a gateway on UDP 123", true, call(much, little, onPort(123), overUDP), query)
}
