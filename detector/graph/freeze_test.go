package graph

import (
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// Contacts that arrive while a view is made belong to the next one, and nothing
// of them is lost; the race detector watches.
func TestApplyWhileFreezing(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 4))
	g := New(DefaultConfig())
	g.Expire(100)
	g.Apply(1, randomContacts(rng, 2000, 4000, 100))
	g.Freeze()
	more := randomContacts(rng, 2000, 3000, 103)
	var wait sync.WaitGroup
	wait.Go(func() {
		for batch := range slices.Chunk(more, 50) {
			g.Apply(2, batch)
		}
		g.Expire(104)
	})
	for range 20 {
		v := g.Freeze()
		if v.Start[v.Len()] != uint32(len(v.Peers)) || v.Links() < len(v.Peers)/2 || v.Links() > len(v.Peers) {
			t.Fatal("a view's rows do not end at its peers")
		}
	}
	wait.Wait()
	sameViews(t, "after it", copyOf(t, NewSaver(g), g.cfg).Freeze(), g.Freeze())
}

// A host's habits follow from its links: one with 1 MB on a high port, and 100 that it
// called without an answer, or to send mail, and one that it answered.
func TestHabits(t *testing.T) {
	customers := map[flow.Host]bool{}
	rng := rand.New(rand.NewPCG(7, 1))
	host := func(x int) flow.Host {
		return flow.Host{Pseudonym: flow.Pseudonym{byte(x >> 8), byte(x)}, Shard: flow.Shard(x * 7)}
	}
	var cs []flow.Contact
	for client := range 80 {
		for range 60 + rng.IntN(100) {
			c := flow.Contact{
				Local: host(client), Remote: host(100 + rng.IntN(300)), Slice: 100, Port: 443, Proto: 6,
				Bits: flow.BitOut | flow.BitIn | flow.BitAnswered, Out: flow.Counters{Flows: 1, Bytes: 900},
			}
			switch client % 4 {
			case 0:
				c.Bits, c.Flags = flow.BitOut, uint8(client/4%2)*flow.TCPSyn
			case 3:
				c.Bits |= flow.BitCustomer
				customers[c.Local] = true
				if client == 3 || client == 7 {
					c.Remote, c.Port = host(400+client), 53
				}
				if client == 3 {
					c.Proto = udp
				}
			case 1:
				c.Port = []uint16{25, 465, 587}[rng.IntN(3)]
			case 2:
				c.Port, c.In.Bytes = uint16(1020+rng.IntN(8)), rng.Uint64N(1_004_000)
			}
			cs = append(cs, c, c.Flip())
		}
	}
	g := New(DefaultConfig())
	g.Apply(1, cs)
	v := g.Freeze()
	var have [habits]int
	for x := range Vertex(v.Len()) {
		bulk, serves, unanswered, syns, mail := false, false, 0, 0, 0
		for _, p := range v.Of(x) {
			link, ok := v.Link(x, p.Vertex())
			called := link.Called
			if !ok {
				link, _ = v.Link(p.Vertex(), x)
				called = !link.Called
			}
			bulk = bulk || link.Bytes >= 1e6 && link.Port >= 1024
			serves = serves || !called && link.Answered
			if called && !link.Answered {
				if unanswered++; link.Syn {
					syns++
				}
			} else if called && slices.Contains([]uint16{25, 465, 587}, link.Port) {
				mail++
			}
		}
		isResolver := v.Host(x) == host(403) // 407 is called only over TCP
		for h, want := range [habits]bool{bulk, unanswered >= 100, mail >= 100, customers[v.Host(x)], serves, syns >= 100, isResolver} {
			if want {
				have[h]++
			}
			if got := v.Has(x, Habit(h)); got != want {
				t.Errorf("host %d habit %d: got %v, want %v", x, h, got, want)
			}
		}
	}
	for h, n := range have {
		if n == 0 || n == v.Len() {
			t.Errorf("%d of %d hosts have habit %d: the test does not test it", n, v.Len(), h)
		}
	}
}
