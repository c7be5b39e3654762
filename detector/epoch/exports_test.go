package epoch

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// An export returns the contacts that collectors log of a complete one. The caller is Local in all of them.
type export func(c edgeContact, rng *rand.Rand) []edgeContact

// only returns one direction of a contact, flow.BitOut or flow.BitIn, or nothing if that was silent.
func (c edgeContact) only(dir uint8) []edgeContact {
	if c.Bits&dir == 0 {
		return nil
	}
	c.Bits &^= (flow.BitOut | flow.BitIn) &^ dir
	if dir == flow.BitOut {
		c.In = flow.Counters{}
	} else {
		c.Out = flow.Counters{}
		c.OutFlow = flow.LastFlow{}
		c.Opened = false
		c.Folded = flow.Folded{}
	}
	showsAnswer := dir == flow.BitIn && c.Flags&flow.TCPAck != 0
	if !showsAnswer {
		c.Bits &^= flow.BitAnswered
	}
	return []edgeContact{c}
}

// outboundOnly has what customers send.
func outboundOnly(c edgeContact, _ *rand.Rand) (seen []edgeContact) {
	if c.from < customerHosts {
		seen = append(seen, c.only(flow.BitOut)...)
	}
	if c.to < customerHosts {
		seen = append(seen, c.only(flow.BitIn)...)
	}
	return seen
}

// asymmetric has the directions as two contacts, in either order. Those of UDP are so short that the
// inbound one is unsolicited. One contact in four is missing, so that some wait in vain.
func asymmetric(c edgeContact, rng *rand.Rand) []edgeContact {
	if c.Proto == 17 {
		c.Out.Packets = flow.ProbePackets
		c.In.Packets = flow.ProbePackets
	}
	seen := append(c.only(flow.BitOut), c.only(flow.BitIn)...)
	if rng.IntN(2) == 0 {
		slices.Reverse(seen)
	}
	return slices.DeleteFunc(seen, func(edgeContact) bool { return rng.IntN(4) == 0 })
}

func withoutFlags(c edgeContact, _ *rand.Rand) []edgeContact {
	c.Flags = 0
	return []edgeContact{c}
}

// withoutCounters has one record for each call, as a NAT's log does. See [flow.Contact.Uncounted].
func withoutCounters(c edgeContact, _ *rand.Rand) []edgeContact {
	c.Bits = flow.BitOut | flow.BitAnswered
	c.Flags = 0
	c.Out = flow.Counters{Flows: 1}
	c.In = flow.Counters{}
	c.Folded = flow.Folded{}
	return []edgeContact{c}
}

// sampled has one packet of each call, of either direction.
func sampled(c edgeContact, rng *rand.Rand) []edgeContact {
	const rate = 1000
	c.Rate = flow.RateOf(rate)
	c.Out = flow.Counters{Flows: 1, Packets: rate, Bytes: 180 * rate}
	c.In = c.Out
	c.Folded = flow.Folded{}
	if c.Flags&flow.TCPAck != 0 {
		c.Flags = flow.TCPAck
	}
	return c.only([]uint8{flow.BitOut, flow.BitIn}[rng.IntN(2)])
}

// addLogins adds outside hosts whose part on one node gives a wrong picture of them. Scanners log in at so few
// open ports that a node may see just one login. The others call as briefly, but also serve a customer.
func (n *edge) addLogins() {
	const firstOutside, firstOpen, open = 5000, 300, 40
	for x := firstOutside; x < firstOutside+120; x++ {
		targets := n.rng.Perm(open)
		for _, target := range targets[:5] {
			n.call(x, firstOpen+target, n.anyTime(), 6, 7547)
		}
		if isScanner := x%2 == 0; !isScanner {
			n.call(firstOpen+targets[5], x, n.anyTime(), 6, 7547)
		}
	}
}

// exportAs gives the connections their TCP flags, and replaces all contacts with those of an export.
func (n *edge) exportAs(f export) {
	for s, complete := range n.contacts {
		n.contacts[s] = nil
		for _, c := range complete {
			if c.Proto == 6 && c.Bits&flow.BitAnswered != 0 {
				c.Flags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh
			}
			n.contacts[s] = append(n.contacts[s], f(c, n.rng)...)
		}
	}
}

// A ring finds what one node finds, also if the export lacks a direction, flags, counters or most packets.
func TestPairsOnceInPoorExports(t *testing.T) {
	f := func(name string, as export, overlayKind string) {
		t.Run(name, func(t *testing.T) {
			n := newEdge(5)
			n.addLogins()
			n.exportAs(as)
			compute := func(owned flow.ShardSet, r Ring) *Epoch { return n.epoch(allPrefixes, storeOf(owned), r) }
			alone := compute(flow.AllShards(), Ring{})
			kinds := column(alone.Groups, func(g result.Group) string { return g.Kind })
			for _, kind := range []string{overlayKind, "star", "fan", "c2"} {
				if !slices.Contains(kinds, kind) {
					t.Errorf("got groups of the kinds %v, want a %s too", kinds, kind)
				}
			}
			sameAsAlone(t, inRing(atRandom(n.rng, 3), compute), alone)
		})
	}
	f("outbound only", outboundOnly, "shared-peers")
	if testing.Short() {
		return // the other cases take long
	}
	f("asymmetric routing", asymmetric, "overlay")
	f("no flags", withoutFlags, "overlay")
	f("no counters", withoutCounters, "overlay")
	f("sampled", sampled, "shared-peers")
}
