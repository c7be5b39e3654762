package rank

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// randomContacts returns contacts between n hosts spread over all shards.
func randomContacts(rng *rand.Rand, n, count int) (cs []flow.Contact) {
	host := func(x int) flow.Host {
		return flow.Host{Pseudonym: flow.Pseudonym{byte(x * 41), byte(x >> 8), 3: byte(x)}, Shard: flow.Shard(x * 13)}
	}
	for range count {
		x := rng.IntN(n)
		c := flow.Contact{Local: host(x), Remote: host(rng.IntN(1 + x)), Slice: 9, Bits: uint8(1 + rng.IntN(3))}
		cs = append(cs, c, c.Flip())
	}
	return cs
}

// member is one of a ring: its view and what came out of it.
type member struct {
	view    *graph.View
	ring    round.Ring
	params  Params
	results []Result
}

// newMembers deals the shards to members at random and gives each its contacts in its own
// order. Seeds are those of the last weight.
func newMembers(rng *rand.Rand, n int, contacts []flow.Contact, p Params, seeds []flow.Host) (all []*member) {
	ring := round.Ring{Members: n}
	owned := make([]flow.ShardSet, n)
	for s := range ring.Owner {
		ring.Owner[s] = rng.IntN(n)
		owned[ring.Owner[s]][s] = true
	}
	for ring.Self = range n {
		g := graph.Of(owned[ring.Self], graph.DefaultConfig())
		cs := slices.Clone(contacts)
		rng.Shuffle(len(cs), func(i, j int) { cs[i], cs[j] = cs[j], cs[i] })
		g.Apply(1, cs)
		m := &member{view: g.Freeze(), ring: ring, params: p}
		m.params.Weights = withSeeds(p.Weights, m.view, seeds)
		all = append(all, m)
	}
	return all
}

// together lets members rank. Change may alter the ring of each, and what it sends.
func together(all []*member, change func(*round.Ring)) error {
	var steps []*round.Steps
	for _, m := range all {
		steps = append(steps, round.NewSteps(m.ring, func(ring *round.Ring) (err error) {
			change(ring)
			m.results, err = Together(m.view, m.params, ring)
			return err
		}))
	}
	return round.Walk(steps)
}

// withSeeds returns the weights, the last one with those of the hosts that are in
// the view.
func withSeeds(weights []Weight, v *graph.View, hosts []flow.Host) []Weight {
	weights = slices.Clone(weights)
	for _, h := range hosts {
		if x, ok := v.Find(h); ok {
			last := &weights[len(weights)-1]
			last.Seeds = append(slices.Clip(last.Seeds), x)
		}
	}
	return weights
}

// The ranks are the same bits for any number of members, any placement of shards and any
// order of contacts.
func TestRingAgreesWithOneMember(t *testing.T) {
	for seed := range uint64(len(variants(nil))) {
		rng := rand.New(rand.NewPCG(seed, 1))
		n := 20 + rng.IntN(800)
		contacts := randomContacts(rng, n, 3*n)
		seeds := []flow.Host{contacts[0].Local, contacts[4].Remote}
		p := variants(nil)[seed]
		if seed%3 == 0 {
			seeds = nil
		}
		if seed%2 == 0 {
			p.Weights = append([]Weight{{}}, p.Weights...)
		}
		whole := graph.New(graph.DefaultConfig())
		whole.Apply(1, contacts)
		v := whole.Freeze()
		alone := p
		alone.Weights = withSeeds(p.Weights, v, seeds)
		want := mustRunAll(t, v, alone)
		many := []int{1, 2, 3, 5, 8}[seed%5]
		members := newMembers(rng, many, contacts, p, seeds)
		if err := together(members, func(*round.Ring) {}); err != nil {
			t.Fatal(err)
		}
		compared := 0
		for self, m := range members {
			for w, got := range m.results {
				want := want[w]
				if got.Supersteps != want.Supersteps || got.Delta != want.Delta || got.Hosts != want.Hosts {
					t.Fatalf("seed %d member %d of %d weight %d: got %d supersteps, delta %g, %d hosts, want %d, %g, %d", seed,
						self, many, w, got.Supersteps, got.Delta, got.Hosts, want.Supersteps, want.Delta, want.Hosts)
				}
				for x := range graph.Vertex(m.view.Len()) {
					h := m.view.Host(x)
					if !m.view.Owned(h.Shard) {
						if got.Client[x] != 0 || got.Server[x] != 0 {
							t.Fatalf("seed %d member %d of %d: foreign vertex %d has %v and %v", seed, self, many, x, got.Client[x], got.Server[x])
						}
						continue
					}
					compared++
					if y, ok := v.Find(h); !ok || got.Client[x] != want.Client[y] || got.Server[x] != want.Server[y] {
						t.Fatalf("seed %d member %d of %d weight %d vertex %d: got %v and %v, want %v and %v", seed,
							self, many, w, x, got.Client[x], got.Server[x], want.Client[y], want.Server[y])
					}
				}
			}
		}
		if compared != len(want)*v.Len() {
			t.Errorf("seed %d: compared %d of %d ranks", seed, compared, len(want)*v.Len())
		}
	}
}

// What cannot belong to the ranking ends it, with a reason.
func TestBadMessages(t *testing.T) {
	f := func(at int, change func(message []byte) []byte) {
		t.Helper()
		rng := rand.New(rand.NewPCG(7, 1))
		members := newMembers(rng, 2, randomContacts(rng, 100, 300), DefaultParams(), nil)
		err := together(members, func(ring *round.Ring) {
			exchange, n := ring.Exchange, 0
			ring.Exchange = func(out [][]byte) ([][]byte, error) {
				if ring.Self == 0 && n == at {
					out[1] = change(out[1])
				}
				n++
				return exchange(out)
			}
		})
		if err == nil || !strings.Contains(err.Error(), "member 0") {
			t.Errorf("round %d: got error %v, want one that names member 0", at, err)
		}
	}
	for at := range 9 { // up to the second superstep
		f(at, func([]byte) []byte { return nil })
		f(at, func(b []byte) []byte { return b[:len(b)-1] })
		f(at, func(b []byte) []byte { return b[:len(b)/2] })
	}
}

// Programs that carry the messages themselves come to the same ranks, also if messages
// come again and in another order.
func TestMachine(t *testing.T) {
	for nodes := 1; nodes <= 3; nodes++ {
		rng := rand.New(rand.NewPCG(uint64(nodes), 5))
		members := newMembers(rng, nodes, randomContacts(rng, 200, 600), DefaultParams(), nil)
		if err := together(members, func(*round.Ring) {}); err != nil {
			t.Fatal(err)
		}
		var machines []*Machine
		for self, m := range members {
			machine, err := NewMachine(m.view, Config{Params: m.params, Self: self, Nodes: nodes, Owner: &m.ring.Owner})
			if err != nil {
				t.Fatal(err)
			}
			machines = append(machines, machine)
		}
		var waiting []*Message
		step := func(node int, e Event) {
			for more := true; more; e = (Event{}) {
				ready, err := machines[node].Step(e)
				if err != nil {
					t.Fatal(err)
				}
				waiting, more = append(waiting, ready.Send...), ready.More
			}
		}
		for _, node := range rng.Perm(nodes) {
			step(node, Event{})
		}
		for len(waiting) > 0 {
			i := rng.IntN(len(waiting))
			m := waiting[i]
			if rng.IntN(8) > 0 {
				waiting = slices.Delete(waiting, i, i+1)
			}
			carried := &Message{From: m.From, To: m.To, Round: m.Round}
			if err := carried.ReadPayload(m.AppendPayload(nil)); err != nil {
				t.Fatal(err)
			}
			step(m.To, Event{carried})
		}
		for self, m := range machines {
			if !reflect.DeepEqual(m.Results(), members[self].results) {
				t.Errorf("node %d of %d: got other ranks than by Together", self, nodes)
			}
		}
	}
}

// In a graph without directions, one rank has the bits of both.
func TestUndirected(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	const hosts = 3000
	var from, to []uint32
	for range 2 * hosts {
		from = append(from, rng.Uint32N(hosts))
		to = append(to, rng.Uint32N(hosts))
	}
	v := graph.FromLinks(hosts, from, to).Undirected()
	p := Params{Damping: .7, Iterations: 4, Tolerance: 1e-5, Weights: []Weight{{}, {Seeds: []graph.Vertex{0, 1, hosts - 1}, Lambda: 1}}}
	want, err := Run(v, p)
	if err != nil {
		t.Fatal(err)
	}
	p.Undirected = true
	got, err := Run(v, p)
	if err != nil {
		t.Fatal(err)
	}
	for w := range want {
		if d := Distance(got[w], want[w]); d != 0 {
			t.Errorf("weight %d: the ranks differ by %v", w, d)
		}
	}
}

// The clients of a server that have no other link share one sum. A superstep therefore takes less than
// three quarters of the four bytes for each value that a member needs of the others' hosts.
func TestRingCombinesSums(t *testing.T) {
	const servers, clients = 30, 3000
	host := func(x int) flow.Host {
		return flow.Host{Pseudonym: flow.Pseudonym{byte(x), byte(x >> 8)}, Shard: flow.Shard(x * 13)}
	}
	var contacts []flow.Contact
	for x := range clients {
		c := flow.Contact{Local: host(servers + x), Remote: host(x % servers), Slice: 9, Bits: flow.BitOut | flow.BitIn}
		contacts = append(contacts, c, c.Flip())
	}
	run := func(supersteps int) (bytes, values int) {
		p := Params{Damping: .5, Tolerance: 1e-5, Iterations: supersteps}
		members := newMembers(rand.New(rand.NewPCG(1, 1)), 3, contacts, p, nil)
		var rings []*round.Ring
		if err := together(members, func(r *round.Ring) { rings = append(rings, r) }); err != nil {
			t.Fatal(err)
		}
		for i, m := range members {
			bytes += rings[i].Sent
			values += mirrored(m.view)
		}
		return bytes, values
	}
	before, _ := run(3)
	after, values := run(4)
	if sent, most := after-before, 3*values; sent <= 0 || sent > most {
		t.Errorf("a superstep sent %d bytes for %d values, want 1 to %d", sent, values, most)
	}
}

// mirrored returns how many values of other members' hosts a member needs in a superstep:
// the server ranks of those that call its hosts, the client ranks of those that are called.
func mirrored(v *graph.View) (values int) {
	for s := range flow.Shards {
		if v.Owned(flow.Shard(s)) {
			continue
		}
		for x, end := v.Shard(flow.Shard(s)); x < end; x++ {
			out, in := v.Degrees(x)
			values += int(min(1, out) + min(1, in))
		}
	}
	return values
}
