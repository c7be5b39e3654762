package shared_test

import (
	"cmp"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Listed members speak against an overlay only if chance does not explain them.
func TestListedMembersOfAnOverlay(t *testing.T) {
	f := func(name string, members, others int, family string, port uint16, want bool) {
		t.Run(name, func(t *testing.T) {
			const users = 30
			e := newEdge(1, true)
			for i := range 4 * users {
				peer := (i/4 + 1 + e.IntN(users-1)) % users
				sent := flow.Counters{Flows: 1, Packets: 20, Bytes: 4000}
				e.add(flow.Contact{
					Local: host(i / 4), Remote: host(peer), Proto: finding.UDP, Port: cmp.Or(port, uint16(20_000+731*peer)),
					Out: sent, In: sent, Bits: flow.BitIn | flow.BitAnswered | flow.BitRemoteCustomer,
				})
			}
			e.list(0, members, wire.Infected)
			for i := range e.feed {
				e.feed[i].Family = family
			}
			e.list(users, others, wire.Infected)
			for _, nodes := range []int{1, 3} {
				overlays := 0
				for _, g := range e.compute(nodes)[0].Groups {
					if g.Kind != group.Overlay && g.Kind != group.Seeded {
						continue
					}
					overlays++
					if j := all.Judge(g.Facts); j.Has("known-bots") != want {
						t.Errorf("%d nodes: got the signs %+v, want known-bots: %t", nodes, j.Signs, want)
					}
				}
				if overlays != 1 {
					t.Errorf("%d nodes: got %d overlays, want 1", nodes, overlays)
				}
			}
		})
	}
	f("one, of a tenth of all customers", 1, 300, "", 0, false)
	f("as many as anywhere", 4, 300, "", 0, false)
	f("three, of hardly any other", 3, 5, "", 0, true)
	f("three of one family, beside a long list", 3, 300, "mirai", 0, true)
	f("half of the mail servers", 15, 0, "", 25, false)
}
