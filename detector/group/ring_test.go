package group

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
)

// hostOf returns a host whose place in canonical order has nothing to do with its
// number.
func hostOf(x graph.Vertex) flow.Host {
	y := uint32(x) * 2_654_435_761 // odd, so that each gets another
	return flow.Host{Pseudonym: flow.Pseudonym{byte(y >> 8), byte(y), byte(y >> 16), byte(y >> 24)}, Shard: flow.Shard(y >> 24)}
}

// contactsOf returns both halves of the contacts that make the graph of a view,
// with its hosts numbered from first on.
func contactsOf(v *graph.View, first graph.Vertex) (cs []flow.Contact) {
	for x := range graph.Vertex(v.Len()) {
		for y := range v.Out(x) {
			c := flow.Contact{Local: hostOf(first + x), Remote: hostOf(first + y), Slice: 9, Bits: flow.BitOut, Proto: 17, Port: uint16(1000 + x%3)}
			cs = append(cs, c, c.Flip())
		}
	}
	return cs
}

// viewOf returns the view of a member that owns some shards, and the vertices of seeds
// in it. Contacts come to it in an order of its own.
func viewOf(owned flow.ShardSet, contacts []flow.Contact, seeds []flow.Host, rng *rand.Rand) Input {
	g := graph.Of(owned, graph.DefaultConfig())
	contacts = slices.Clone(contacts)
	rng.Shuffle(len(contacts), func(i, j int) { contacts[i], contacts[j] = contacts[j], contacts[i] })
	g.Apply(1, contacts)
	in := Input{View: g.Freeze()}
	for _, h := range seeds {
		if x, ok := in.View.Find(h); ok {
			in.Seeds = append(in.Seeds, x)
		}
	}
	slices.Sort(in.Seeds)
	return in
}

// member is one of a ring: what it knows and what it found.
type member struct {
	in     Input
	ring   round.Ring
	result Result
}

// newMembers deals the shards to members at random.
func newMembers(n int, contacts []flow.Contact, seeds []flow.Host, rng *rand.Rand) (all []*member) {
	ring := round.Ring{Members: n}
	owned := make([]flow.ShardSet, n)
	for s := range ring.Owner {
		ring.Owner[s] = rng.IntN(n)
		owned[ring.Owner[s]][s] = true
	}
	for ring.Self = range n {
		all = append(all, &member{ring: ring, in: viewOf(owned[ring.Self], contacts, seeds, rng)})
	}
	return all
}

// together lets members look for groups. Change may alter the ring of each, and so what it
// sends. It returns the bytes that they sent.
func together(all []*member, change func(*round.Ring)) (bytes int, err error) {
	var steps []*round.Steps
	for _, m := range all {
		steps = append(steps, round.NewSteps(m.ring, func(ring *round.Ring) (err error) {
			change(ring)
			m.result, err = Together(m.in, ring)
			bytes += ring.Sent
			return err
		}))
	}
	err = round.Walk(steps)
	return bytes, err
}

// star returns a host that others call who have no other peer.
func star(peers int) *graph.View {
	src, dst := make([]uint32, peers), make([]uint32, peers)
	for i := range src {
		src[i] = uint32(i + 1)
	}
	return graph.FromLinks(peers+1, src, dst)
}

// The groups are the same bits for any number of members, any placement of shards and any
// order of contacts. The graphs have several worlds, and hosts that
// only know each other.
func TestRingAgreesWithOneMember(t *testing.T) {
	peer.Slow(t, "searches on several nodes")
	for i, c := range []struct {
		background string
		family     botnet.Family
		members    int
	}{{"isp", botnet.Kademlia, 2}, {"p2pheavy", botnet.Koorde, 3}, {"flat", botnet.Chord, 5}, {"uni", botnet.KoordeLogN, 8}, {"nop2p", botnet.Koorde, 1}} {
		name := fmt.Sprintf("%s on %s, %d members", c.family, c.background, c.members)
		rng := rand.New(rand.NewPCG(uint64(i), 1))
		v, n := draw(t, c.background, c.family, 10_000, uint64(i))
		other, _ := draw(t, "isp", botnet.Chord, 4000, uint64(i))
		contacts := contactsOf(v, 0)
		contacts = append(contacts, contactsOf(other, 10_000)...)
		contacts = append(contacts, contactsOf(star(1500), 20_000)...)
		for pair := range graph.Vertex(30) {
			contacts = append(contacts, contactsOf(star(1), 30_000+2*pair)...)
		}
		seeds := []flow.Host{hostOf(20_001), hostOf(30_000)}
		for _, bot := range n.Bots[:10*(i%3)] {
			seeds = append(seeds, hostOf(graph.Vertex(bot)))
		}
		in := viewOf(flow.AllShards(), contacts, seeds, rng)
		want := Find(in)
		if len(want.Groups) == 0 {
			t.Fatalf("%s: no group", name)
		}
		members := newMembers(c.members, contacts, seeds, rng)
		bytes, err := together(members, func(r *round.Ring) { r.Leader = i % c.members })
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%s: %d groups, %d seeds, %d kB sent, %.1f bytes a link and receiver", name, len(want.Groups), len(in.Seeds),
			bytes/1000, float64(bytes)/float64(max(1, c.members-1))/float64(len(in.View.Peers)/2))
		for self, m := range members {
			compareGroups(t, fmt.Sprintf("%s, member %d", name, self), m.in.View, m.result.Groups, want.Groups)
			for x := range graph.Vertex(m.in.View.Len()) {
				y, _ := in.View.Find(m.in.View.Host(x))
				if m.result.Score(x) != want.Score(y) {
					t.Fatalf("%s, member %d, vertex %d: got score %v, want %v", name, self, x, m.result.Score(x), want.Score(y))
				}
			}
		}
	}
}

func compareGroups(t *testing.T, name string, v *graph.View, got, want []Group) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%s: got %d groups, want %d", name, len(got), len(want))
	}
	for i, g := range got {
		var hosts []graph.Vertex
		for _, member := range want[i].Members {
			if x, ok := v.Find(member.Host); ok {
				hosts = append(hosts, x)
			}
		}
		if !slices.Equal(g.Hosts, hosts) {
			t.Errorf("%s, group %d: got %d hosts of the view, want %d", name, i, len(g.Hosts), len(hosts))
		}
		g.Hosts = want[i].Hosts
		if !reflect.DeepEqual(g, want[i]) {
			t.Errorf("%s, group %d: got %s, want %s", name, i, brief(g), brief(want[i]))
		}
	}
}

func brief(g Group) string {
	return fmt.Sprintf("%s of %d members, %d links, %d seeds, gain %v, pairs %v…", g.Kind, len(g.Members), g.Links, g.Seeds, g.Gain, g.Pairs[:min(3, len(g.Pairs))])
}

// What is cut short, or whose hosts do not exist, ends the search.
func TestBadMessages(t *testing.T) {
	v, _ := draw(t, "isp", botnet.Chord, 1000, 1)
	contacts := contactsOf(v, 0)
	const toLeader = 4 // the round of the hosts and links
	f := func(at int, want string, change func(message []byte) []byte) {
		t.Helper()
		_, err := together(newMembers(2, contacts, nil, rand.New(rand.NewPCG(1, 1))), func(ring *round.Ring) {
			if at == toLeader {
				ring.Leader = 1
			}
			exchange, n := ring.Exchange, 0
			ring.Exchange = func(out [][]byte) ([][]byte, error) {
				if ring.Self == 0 && n == at {
					out[1] = change(slices.Clone(out[1]))
				}
				n++
				return exchange(out)
			}
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("round %d: got error %v, want %q", at, err, want)
		}
	}
	cut := func(b []byte) []byte { return b[:len(b)-1] }
	long := func(b []byte) []byte { return append(b, 0, 0, 0, 0) }
	for at, what := range []string{"list", "answer", "sums", "sums", "links"} {
		f(at, what+" of member 0", cut)
		f(at, what+" of member 0", long)
	}
	const hosts = 4 + totalsSize + 4
	firstPeer := func(p graph.Peer) func([]byte) []byte {
		return func(b []byte) []byte {
			copy(b[hosts+int(number(b[hosts-4:]))+4:], appendNumber(nil, uint32(p)))
			return b
		}
	}
	f(toLeader, "hosts of member 0: cut short", func([]byte) []byte { return nil })
	f(toLeader, "hosts of member 0: not in canonical order", func(b []byte) []byte { b[hosts] = 200; return b })
	f(toLeader, "links of member 0: host 134217727 of", firstPeer(graph.Out.At(1<<27-1)))
	f(toLeader, "links of member 0: host 0 of", firstPeer(graph.Out))
	f(toLeader, "links of member 0: layer 7 of 7", firstPeer(^graph.Peer(0)))
	f(toLeader+1, "member 0", cut)
	f(toLeader+2, "member 0", cut)
}

// Programs that carry the messages themselves find the same groups, also if messages come
// again and in another order.
func TestMachine(t *testing.T) {
	v, _ := draw(t, "isp", botnet.Kademlia, 4000, 1)
	for nodes := 1; nodes <= 3; nodes++ {
		rng := rand.New(rand.NewPCG(uint64(nodes), 5))
		members := newMembers(nodes, contactsOf(v, 0), nil, rng)
		if _, err := together(members, func(*round.Ring) {}); err != nil || len(members[0].result.Groups) == 0 {
			t.Fatalf("%d nodes: %d groups, %v", nodes, len(members[0].result.Groups), err)
		}
		var machines []*Machine
		for self, m := range members {
			machine, err := NewMachine(Config{Input: m.in, Self: self, Nodes: nodes, Owner: &m.ring.Owner})
			if err != nil {
				t.Fatal(err)
			}
			machines = append(machines, machine)
		}
		type delivery struct {
			to      int
			message *Message
		}
		var waiting []delivery
		step := func(node int, e Event) {
			for more := true; more; e = (Event{}) {
				ready, err := machines[node].Step(e)
				if err != nil {
					t.Fatal(err)
				}
				for to := range nodes {
					if ready.Send != nil && to != node {
						waiting = append(waiting, delivery{to, ready.Send})
					}
				}
				more = ready.More
			}
		}
		for _, node := range rng.Perm(nodes) {
			step(node, Event{})
		}
		for len(waiting) > 0 {
			i := rng.IntN(len(waiting))
			d := waiting[i]
			if rng.IntN(8) > 0 {
				waiting = slices.Delete(waiting, i, i+1)
			}
			step(d.to, Event{d.message})
		}
		for self, m := range machines {
			if !reflect.DeepEqual(m.Result(), members[self].result) {
				t.Errorf("node %d of %d: got other groups than by Together", self, nodes)
			}
		}
	}
}
