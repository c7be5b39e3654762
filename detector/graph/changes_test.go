package graph

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// screenOfTest weighs each thing that a screen can read.
func screenOfTest(name string, flows uint32) *Screen {
	link := func(l *Recurring) int {
		switch {
		case l.Recurs():
			return 1
		case l.Flows >= flows:
			return 3
		}
		return 0
	}
	return &Screen{Name: name, Link: link, Sent: func(s *Sent) int { return 2 * len(s.Bursts) }, Failures: 3}
}

// changingContact returns a contact among some hosts, of which the first quarter are customers.
func changingContact(rng *rand.Rand, hosts int, s flow.Slice) flow.Contact {
	host := func(x int) flow.Host {
		return flow.Host{Pseudonym: flow.Pseudonym{byte(x * 37), byte(x)}, Shard: flow.Shard(x % 5 * 60)}
	}
	from, to := rng.IntN(hosts/4), rng.IntN(1+rng.IntN(hosts))
	ms := int64(s)*300_000 + rng.Int64N(300_000)
	c := flow.Contact{
		Local: host(from), Remote: host(to), Slice: s - flow.Slice(rng.IntN(8)/6), FirstMS: ms, LastMS: ms, Opened: true,
		Proto: []uint8{tcp, udp}[rng.IntN(2)], Port: []uint16{25, 443, 443, 7000}[rng.IntN(4)], Rate: flow.Rate(rng.IntN(5) / 4 * 60),
		Bits: flow.BitCustomer | []uint8{flow.BitOut, flow.BitIn, flow.BitOut | flow.BitIn | flow.BitAnswered}[rng.IntN(3)],
		Out:  flow.Counters{Flows: 1, Packets: 9, Bytes: 1 << rng.IntN(22)}, Flags: uint8(rng.IntN(2)) * flow.TCPSyn,
	}
	if to < hosts/4 {
		c.Bits |= flow.BitRemoteCustomer
	}
	if rng.IntN(10) == 0 {
		c.Burst.Sockets = 1
	}
	return c
}

// A view that is made of the last one and of the changes is the view that is made from nothing, whatever has happened
// to the store in between.
func TestRenewedViews(t *testing.T) {
	noChoice := func(*View) Choice { return Choice{} }
	half := flow.SomeShards(0, 60, 120)
	renewed := 0
	for seed := range peer.Size(uint64(60), 12) {
		rng := rand.New(rand.NewPCG(seed, 76))
		hosts, cfg := 20+rng.IntN(200), Config{MaxOutDegree: 8 << rng.IntN(3), PairsOnce: true}
		g, twin := New(cfg), New(cfg) // the twin has no base
		screen := screenOfTest("first", 3)
		for s := flow.Slice(100); s < 130; s++ {
			for range rng.IntN(150) {
				c := changingContact(rng, hosts, s)
				g.Apply(1, []flow.Contact{c, c.Flip()})
				twin.Apply(1, []flow.Contact{c, c.Flip()})
			}
			step := rng.IntN(30)
			for _, each := range []*Graph{g, twin} {
				switch step {
				case 0:
					each.compact()
				case 1:
					each.Keep(half)
				case 2:
					screen = screenOfTest("second", 2)
				case 3, 4: // the slice goes on after the freeze
				default:
					each.Expire(s - 12)
				}
			}
			if rng.IntN(8) == 0 {
				continue
			}
			if g.changes.baseFor(screen) != nil {
				renewed++
			}
			got, _, gotActivity := g.FreezeScreened(screen, true, noChoice)
			twin.setBase(nil, "")
			want, _, wantActivity := twin.FreezeScreened(screen, true, noChoice)
			if !reflect.DeepEqual(withoutConcerns(got), withoutConcerns(want)) {
				t.Fatalf("seed %d, slice %d: the views differ", seed, s)
			}
			if !reflect.DeepEqual(gotActivity.flagged, wantActivity.flagged) || !reflect.DeepEqual(gotActivity.counts, wantActivity.counts) {
				t.Fatalf("seed %d, slice %d: got the flags %x, want %x, or other counts", seed, s, gotActivity.flagged, wantActivity.flagged)
			}
		}
	}
	if renewed < 100 {
		t.Errorf("only %d views had a base", renewed)
	}
}

// withoutConcerns returns a view without its graph and concerns. A burst that expires leaves a concern behind.
func withoutConcerns(v *View) View {
	plain := *v
	plain.graph, plain.marks = nil, nil
	for _, m := range v.marks {
		plain.marks = append(plain.marks, m&(1<<concernShift-1))
	}
	return plain
}
