package graph

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// withCustomers sets the bits of some contacts: one host in three is a customer.
func withCustomers(contacts []flow.Contact) []flow.Contact {
	isCustomer := func(h flow.Host) bool { return h.Pseudonym[1]%3 == 0 }
	for i := range contacts {
		c := &contacts[i]
		if isCustomer(c.Local) {
			c.Bits |= flow.BitCustomer
		}
		if isCustomer(c.Remote) {
			c.Bits |= flow.BitRemoteCustomer
		}
	}
	return contacts
}

// However a node comes to its shards, it has the pairs of one that read the log with them from the start.
func TestPairsOnceAfterTakeover(t *testing.T) {
	if testing.Short() {
		t.Skip("copies a graph for each shard")
	}
	rng := rand.New(rand.NewPCG(1, 44))
	first, later := withCustomers(randomContacts(rng, 900, 3000, 100)), withCustomers(randomContacts(rng, 900, 3000, 104))
	once, twice := DefaultConfig(), DefaultConfig()
	once.PairsOnce = true
	var owned flow.ShardSet
	for s := range owned {
		owned[s] = rng.IntN(3) == 0
	}
	filled := func(owned flow.ShardSet, cfg Config) *Graph {
		g := Of(owned, cfg)
		g.Expire(100)
		g.Apply(1, first)
		g.Expire(100)
		return g
	}
	joined := func(from *Graph) *Graph {
		g := Of(flow.ShardSet{}, once)
		for _, part := range from.Parts(slices.Collect(owned.All())) {
			g.Join(copyOf(t, part, once))
		}
		return g
	}
	narrowed := filled(flow.AllShards(), once)
	narrowed.Keep(owned)
	ways := map[string]*Graph{
		"shards given away":             narrowed,
		"snapshot":                      copyOf(t, NewSaver(filled(owned, once)), once),
		"snapshot with all pairs":       copyOf(t, NewSaver(filled(owned, twice)), once),
		"checkpoints":                   joined(filled(flow.AllShards(), once)),
		"checkpoints with all pairs":    joined(filled(flow.AllShards(), twice)),
		"checkpoints of the same owner": joined(filled(owned, once)),
	}
	want := filled(owned, once)
	if got, all := want.Stats().Pairs, filled(owned, twice).Stats().Pairs; got >= all {
		t.Fatalf("got %d pairs, want fewer than the %d of all hosts", got, all)
	}
	want.Apply(1, later)
	want.Expire(105)
	for way, g := range ways {
		g.Apply(1, later)
		g.Expire(105)
		sameViews(t, way, g.Freeze(), want.Freeze())
	}
}

// The checkpoints of all shards have every pair, also those of a host that only some contacts call a customer.
func TestCheckpointsHaveAllPairs(t *testing.T) {
	if testing.Short() {
		t.Skip("copies a graph for each shard")
	}
	rng := rand.New(rand.NewPCG(2, 44))
	contacts := randomContacts(rng, 300, 3000, 100)
	for i := 0; i < len(contacts); i += 2 {
		contacts[i].Bits |= uint8(rng.IntN(4)) * flow.BitCustomer
		contacts[i+1] = contacts[i].Flip()
	}
	cfg := DefaultConfig()
	cfg.PairsOnce = true
	whole := New(cfg)
	whole.Expire(100)
	whole.Apply(1, contacts)
	whole.Expire(100)
	joined := Of(flow.ShardSet{}, cfg)
	for _, part := range whole.Parts(slices.Collect(flow.AllShards().All())) {
		joined.Join(copyOf(t, part, cfg))
	}
	sameViews(t, "joined", joined.Freeze(), whole.Freeze())
}

// A reply that comes without its request is no probe on the node of its sender, which never has the request.
func TestReplyOnTheOutsideNode(t *testing.T) {
	outside, customer := flow.Host{Shard: 1}, flow.Host{Shard: 2}
	reply := flow.Contact{
		Local: outside, Remote: customer, Slice: 100, Proto: udp, Port: 53,
		Bits: flow.BitOut | flow.BitRemoteCustomer, Out: flow.Counters{Flows: 1, Packets: 1, Bytes: 90},
	}
	cfg := DefaultConfig()
	cfg.PairsOnce = true
	f := func(shard flow.Shard, wantProbes uint64) {
		t.Helper()
		g := Of(flow.SomeShards(shard), cfg)
		g.Apply(1, []flow.Contact{reply, reply.Flip()})
		g.Expire(100)
		if s := g.Stats(); s.Probes != wantProbes || s.Pairs != 0 {
			t.Errorf("shard %d: got %d probes and %d pairs, want %d and none", shard, s.Probes, s.Pairs, wantProbes)
		}
	}
	f(outside.Shard, 0)
	f(customer.Shard, 1)
}

// Customers of two nodes stream to outside hosts of one shard. Each node keeps the details that a single one keeps.
func TestDetailsAreBoundedByCustomer(t *testing.T) {
	cfg := DefaultConfig()
	cfg.PairsOnce = true
	customers := []flow.Host{{Shard: 200}, {Shard: 201}}
	stored := func(owned flow.ShardSet) *Graph {
		g := Of(owned, cfg)
		for i := range keptDetails + 100 {
			for _, customer := range customers {
				c := stream(i, 100, 3000+uint64(i))
				c.Local, c.Remote.Shard = customer, 0
				g.Apply(1, []flow.Contact{c, c.Flip()})
			}
		}
		g.Expire(100)
		return g
	}
	single := stored(flow.AllShards())
	for _, customer := range customers {
		got, want := sentTo(stored(flow.SomeShards(customer.Shard)), customer), sentTo(single, customer)
		if len(got) != keptDetails || len(want) != keptDetails {
			t.Errorf("shard %d: got %d details on its node and %d on a single one, want %d", customer.Shard, len(got), len(want), keptDetails)
		}
	}
}
