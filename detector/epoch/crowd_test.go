package epoch

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// The bots of a flood are on different nodes, and none of them is convicted by its own traffic.
func TestCrowdInRing(t *testing.T) {
	const slice, sliceMS, bots = 6_000_287, 300_000, 5
	earlier := flow.Contact{
		Local: clockHost(1), Remote: clockHost(2), Slice: slice - 1, Proto: 17, Port: 123,
		Bits: flow.BitOut | flow.BitCustomer, Out: flow.Counters{Flows: 1, Packets: 1, Bytes: 76},
	}
	contacts := []flow.Contact{earlier, earlier.Flip()}
	for i := range bots {
		c := flow.Contact{
			Local: clockHost(50_000 + i), Remote: clockHost(victim), Slice: slice, Proto: 17, Port: 7777, Opened: true,
			Bits: flow.BitOut | flow.BitCustomer, Out: flow.Counters{Flows: 2, Packets: 360_000, Bytes: 360_000 * 1400},
			FirstMS: slice * sliceMS, LastMS: slice*sliceMS + 120_000, Burst: flow.Burst{Sockets: 1},
		}
		c.OutFlow = flow.LastFlow{Second: uint32(c.LastMS / 1000), SrcPort: uint16(40_000 + i), DstPort: c.Port, Proto: c.Proto}
		contacts = append(contacts, c, c.Flip())
	}
	compute := func(owned flow.ShardSet, r Ring) *Epoch {
		g := storeOf(owned)
		g.Apply(1, contacts)
		w := Window{Slice: slice + 3, Ring: r, End: func(s flow.Slice) time.Time { return time.UnixMilli(int64(s+1) * sliceMS) }}
		w.View, w.Chains, w.Activity = g.FreezeActivity(func(*graph.View) []graph.Vertex { return nil })
		return mustCompute(w, DefaultConfig())
	}
	alone := compute(flow.AllShards(), Ring{})
	if _, got := told(alone); !strings.Contains(got, "in step with 4 other customers") {
		t.Fatalf("alone: got %s", got)
	}
	sameAsAlone(t, inRing(atRandom(rand.New(rand.NewPCG(2, 9)), 3), compute), alone)
}
