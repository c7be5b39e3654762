package graph

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

const testCustomers = 40

func numbered(x int) flow.Host {
	return flow.Host{Pseudonym: flow.Pseudonym{byte(x * 37), byte(x), byte(x >> 8)}, Shard: flow.Shard(x * 7)}
}

// edgeContact returns a random contact of a customer, as the log has it. A few outside hosts are
// popular, and some pairs call in every slice. Nobody refuses, and nothing is unsolicited.
func edgeContact(rng *rand.Rand, s flow.Slice) flow.Contact {
	x, y := rng.IntN(testCustomers), testCustomers+rng.IntN([]int{4, 4, 30, 300}[rng.IntN(4)])
	service := [][2]uint16{{tcp, 443}, {udp, 53}, {tcp, 25}, {tcp, 23}, {udp, 9000}}[rng.IntN(5)]
	if rng.IntN(5) == 0 {
		y, service = (x+1)%testCustomers, [2]uint16{tcp, 23}
	}
	counters := func() flow.Counters {
		return flow.Counters{Flows: 1, Packets: 4 + rng.Uint64N(5000), Bytes: 1 + rng.Uint64()>>(32+rng.IntN(30))}
	}
	c := flow.Contact{
		Local: numbered(x), Remote: numbered(y), Slice: s, Proto: uint8(service[0]), Port: service[1], Out: counters(),
		Bits: flow.BitOut | flow.BitCustomer, Flags: []uint8{0, flow.TCPSyn, flow.TCPSyn, flow.TCPAck | flow.TCPPsh}[rng.IntN(4)],
		Opened: rng.IntN(2) == 0, Rate: flow.Rate(rng.IntN(8) / 7 * rng.IntN(70)), FirstMS: 300_000*int64(s) + rng.Int64N(200_000),
	}
	if c.LastMS = c.FirstMS + rng.Int64N(9000); y < testCustomers {
		c.Bits |= flow.BitRemoteCustomer
	}
	switch rng.IntN(12) {
	case 0:
		c.Out, c.Flags, c.Opened, c.Skipped = flow.Counters{}, 0, false, flow.Skipped{Silent: 1 + rng.Uint32N(999), Answered: rng.Uint32N(3)}
		c.Bits |= flow.BitContinues
		return lesser(c)
	case 1, 2, 3:
		c.Burst = flow.Burst{Syns: rng.Uint32N(99), Sockets: 1 << rng.IntN(32)}
	}
	if rng.IntN(3) == 0 {
		c.In, c.Bits = counters(), c.Bits|flow.BitIn|flow.BitAnswered
	}
	if c.Bare() { // the model knows no refusals
		c.Out.Bytes += 200 * c.Out.Packets
	}
	if rng.IntN(6) == 0 { // the other host does it
		customers := c.Bits & (flow.BitCustomer | flow.BitRemoteCustomer)
		c.Local, c.Remote, c.Bits = c.Remote, c.Local, c.Bits&^customers|flow.FlipBits(customers)&^flow.BitServes
	}
	return lesser(c)
}

func lesser(c flow.Contact) flow.Contact {
	if c.Remote.Less(&c.Local) {
		return c.Flip()
	}
	return c
}

// thirds returns the shards of three nodes, which differ with the turn.
func thirds(turn int) (owned [3]flow.ShardSet) {
	for s := range flow.Shards {
		owned[(s+s/64*turn)%3][s] = true
	}
	return owned
}

// applyOwned applies a contact as a node gets it from the log.
func applyOwned(g *Graph, c flow.Contact) {
	if !g.owned[c.Local.Shard] {
		c = c.Flip()
	}
	g.Apply(1, []flow.Contact{c})
}

// move gives the nodes other shards, through the checkpoints of those that they get.
func move(t *testing.T, nodes []*Graph, owned [3]flow.ShardSet) {
	var parts [flow.Shards]*Graph
	for i, g := range nodes {
		leaving := slices.DeleteFunc(slices.Collect(g.owned.All()), func(s flow.Shard) bool { return owned[i][s] })
		for s, saver := range g.Parts(leaving) {
			parts[s] = copyOf(t, saver, g.cfg)
		}
	}
	for i, g := range nodes {
		for s := range owned[i].All() {
			if parts[s] != nil {
				g.Join(parts[s])
			}
		}
		g.Keep(owned[i])
	}
}

// doingsOf returns what an activity says of a host, with the vertices of the whole graph's view.
func doingsOf(a *Activity, v, whole *View, x Vertex) doings {
	d := doings{Counts: a.Counts(x), Inbox: a.Inbox(x)}
	renumbered := func(l Outbound) Outbound {
		l.Peer, _ = whole.Find(v.Host(l.Peer))
		return l
	}
	for _, l := range a.Links(x) {
		d.Links = append(d.Links, renumbered(l))
	}
	for _, l := range a.Visits(x) {
		if p, _ := v.Peer(x, l.Peer); p.Has(Out) {
			d.Visits = append(d.Visits, renumbered(l))
		}
	}
	for _, r := range a.Recurring(x) {
		d.Recurring = append(d.Recurring, Recurring{renumbered(r.Outbound), r.State, r.Period})
	}
	for _, s := range a.Sent(x) {
		if s.Outbound = renumbered(s.Outbound); len(s.Bursts) == 0 {
			s.Bursts = nil
		}
		d.Sent = append(d.Sent, s)
	}
	return d
}

// watching returns what makes [Graph.FreezeActivity] watch a host.
func watching(h flow.Host) func(*View) []Vertex {
	return func(v *View) []Vertex {
		if x, ok := v.Find(h); ok {
			return []Vertex{x}
		}
		return nil
	}
}

// forgetSurroundings clears what bursts say of the contacts around them, which TestBurstSurroundings checks.
func forgetSurroundings(sent []Sent) {
	for i := range sent {
		sent[i].Bursts = slices.Clone(sent[i].Bursts)
		for j := range sent[i].Bursts {
			b := &sent[i].Bursts[j]
			b.Replies, b.PairFlags, b.InSession = 0, 0, false
		}
	}
}

// checkActivity compares a node's activity with the history, and counts what it has compared.
func checkActivity(t *testing.T, h history, whole *View, g *Graph, compared *[5]int) {
	t.Helper()
	watched := numbered(testCustomers)
	v, _, a := g.FreezeActivity(watching(watched))
	isVisit := func(server Vertex, l Layer) bool {
		y, _ := whole.Find(v.Host(server))
		return IsVisit(l, int(whole.Degree(y)), whole.Has(y, Serves))
	}
	a = a.Settled(v, isVisit).Settled(v, isVisit)
	for x := range Vertex(v.Len()) {
		got, want := doingsOf(a, v, whole, x), doings{}
		if y, _ := whole.Find(v.Host(x)); v.Owned(v.ShardOf(x)) && whole.Has(y, Customer) {
			want = h.doings(whole, y, watched, g.oldest)
		}
		forgetSurroundings(got.Sent)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("oldest slice %d, host %v:\ngot  %+v\nwant %+v", g.oldest, v.Host(x), got, want)
		}
		for i, n := range []int{len(want.Links), len(want.Visits), len(want.Recurring), len(want.Sent), int(want.Counts.MailClients)} {
			compared[i] += n
		}
	}
}

// One node and a ring of three say of each customer what its contacts do, whatever is saved, moved or
// compacted meanwhile.
func TestActivityAgainstHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("compares four graphs with a model")
	}
	for seed := range uint64(peer.Size(2, 1)) {
		rng, h, cfg := rand.New(rand.NewPCG(seed, 8)), history{}, DefaultConfig()
		whole, owned := New(cfg), thirds(0)
		nodes := []*Graph{Of(owned[0], cfg), Of(owned[1], cfg), Of(owned[2], cfg), New(cfg)}
		var compared [5]int
		for s := flow.Slice(100); s < 116; s++ {
			for range peer.Size(400, 100) {
				c := edgeContact(rng, s)
				h.add(c, whole.Link)
				for _, g := range append(nodes, whole) {
					applyOwned(g, c)
				}
			}
			h.expire(s - 5)
			for _, g := range append(nodes, whole) {
				g.Expire(s - 5)
			}
			switch i := rng.IntN(len(nodes)); s % 8 {
			case 1, 4, 6:
				nodes[i] = copyOf(t, NewSaver(nodes[i]), cfg)
			case 2, 7:
				nodes[i].compact()
			case 3:
				move(t, nodes[:3], thirds(int(s)))
			}
			v := whole.Freeze()
			for _, g := range nodes {
				checkActivity(t, h, v, g, &compared)
			}
		}
		if slices.Min(compared[:]) == 0 {
			t.Errorf("seed %d: compared %v links, visits, chains, details and mail clients, want some of each", seed, compared)
		}
	}
}

// A view with fewer links has other numbers, and the activity of the links that are left.
func TestSettledInASmallerView(t *testing.T) {
	rng, g := rand.New(rand.NewPCG(1, 9)), New(DefaultConfig())
	for range 3000 {
		applyOwned(g, edgeContact(rng, 100))
	}
	v, _, a := g.FreezeActivity(watching(numbered(testCustomers)))
	stays := func(x, y Vertex) bool { return x%7 != 0 && y%7 != 0 && (x+y)%5 != 0 }
	less := v.Keep(func(x Vertex, p Peer) Peer {
		if stays(x, p.Vertex()) {
			return p
		}
		return 0
	})
	settled := a.Settled(less, func(Vertex, Layer) bool { return false })
	for x := range Vertex(less.Len()) {
		was, _ := v.Find(less.Host(x))
		want := doingsOf(a, v, v, was)
		want.Links = append([]Outbound(nil), slices.DeleteFunc(want.Links, func(l Outbound) bool { return !stays(was, l.Peer) })...)
		want.Visits = append([]Outbound(nil), slices.DeleteFunc(want.Visits, func(l Outbound) bool { return !stays(was, l.Peer) })...)
		want.Sent = append([]Sent(nil), slices.DeleteFunc(want.Sent, func(s Sent) bool { return !stays(was, s.Peer) })...)
		if got := doingsOf(settled, less, v, x); !reflect.DeepEqual(got, want) {
			t.Fatalf("host %d:\ngot  %+v\nwant %+v", was, got, want)
		}
	}
}

// Without customers every host has its links. The zero value has none.
func TestActivityWithoutCustomers(t *testing.T) {
	g := New(DefaultConfig())
	g.Apply(1, []flow.Contact{{Local: numbered(1), Remote: numbered(2), Slice: 7, Bits: flow.BitOut, Port: 23, Proto: tcp, Flags: flow.TCPSyn}})
	v, _, a := g.FreezeActivity(watching(flow.Host{}))
	if got, want := a.Links(0), []Outbound{{Peer: 1, Last: 7, Port: 23, Proto: tcp, Syn: true}}; !slices.Equal(got, want) || len(a.Links(1)) > 0 {
		t.Errorf("got %+v and %+v, want %+v and none", got, a.Links(1), want)
	}
	if got := doingsOf(new(Activity).Settled(v, nil), v, v, 1); !reflect.DeepEqual(got, doings{}) {
		t.Errorf("the zero value: got %+v", got)
	}
}
