package beacon

import (
	"errors"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// The chains of an outside host are with its customers, on several nodes. If they are enough for a star
// or a fan, these nodes send them to the host's owner.

// chains are those of one shape whose centres this node owns, wherever they are stored.
type chains struct {
	shape
	all []graph.Chain
	// guests are the other hosts of chains from other nodes. They have the vertices after the view's.
	guests []group.Member
	// twoWay has the centres of which another node may hold a link in both directions.
	twoWay map[graph.Vertex]bool
}

// guestChain is a chain as one node sends it to another.
type guestChain struct {
	Centre       flow.Host
	Other        flow.Host
	Generation   flow.Generation // of Other
	Port         uint16
	Proto        uint8
	Inbound      bool
	SampledBytes uint16
	State        [chain.Size]byte
}

func newGuestChain(v *graph.View, centre, other graph.Vertex, c *graph.Chain) guestChain {
	g := guestChain{
		Centre: v.Host(centre), Other: v.Host(other), Generation: v.Generation(other),
		Port: c.Port, Proto: c.Proto, Inbound: c.Inbound, SampledBytes: c.SampledBytes,
	}
	_, _ = c.AppendBinary(g.State[:0]) // it cannot fail
	return g
}

// collect returns the chains of a shape. It takes two rounds.
func (s *Search) collect(of shape) (*chains, error) {
	c := &chains{shape: of, all: s.Chains}
	if s.Ring.Alone() {
		return c, nil
	}
	counts, err := s.countChains(c)
	if err != nil {
		return nil, err
	}
	c.all = nil
	out := make([][]guestChain, s.Ring.Members)
	for i := range s.Chains {
		centre, other := of.ends(&s.Chains[i])
		switch {
		case !s.View.Holds(centre, other) || counts[centre] < leastPaced:
		case s.Owns(centre):
			c.all = append(c.all, s.Chains[i])
		default:
			owner := s.View.Owner(centre)
			out[owner] = append(out[owner], newGuestChain(s.View, centre, other, &s.Chains[i]))
		}
	}
	in, err := round.Tell(s.Ring, out)
	if err != nil {
		return nil, err
	}
	return c, c.takeGuests(s.View, slices.Concat(in...))
}

// countChains returns how many chains each centre has on all nodes, and sets twoWay.
func (s *Search) countChains(c *chains) ([]uint32, error) {
	counts := make([]uint32, s.View.Len())
	for i := range s.Chains {
		if centre, other := c.ends(&s.Chains[i]); s.View.Holds(centre, other) {
			counts[centre]++
		}
	}
	part := func(x graph.Vertex) graph.Sums {
		if hasTwoWayLink(s.View, x) {
			return graph.Sums{counts[x], 1}
		}
		return graph.Sums{counts[x]}
	}
	c.twoWay = map[graph.Vertex]bool{}
	err := s.View.Sum(s.Ring, part, func(x graph.Vertex, sum graph.Sums) {
		counts[x] = sum[0]
		if counts[x] >= leastPaced && sum[1] > 0 {
			c.twoWay[x] = true
		}
	})
	return counts, err
}

// takeGuests adds the chains that other nodes sent.
func (c *chains) takeGuests(v *graph.View, sent []guestChain) error {
	for _, g := range sent {
		taken := graph.Chain{Port: g.Port, Proto: g.Proto, Inbound: g.Inbound, SampledBytes: g.SampledBytes}
		if err := taken.UnmarshalBinary(g.State[:]); err != nil {
			return err
		}
		centre, ok := v.Find(g.Centre)
		if !ok || !taken.Recurs() || g.Other == g.Centre {
			return errors.New("another node sent a chain that cannot be of a host of this one")
		}
		other := graph.Vertex(v.Len() + len(c.guests))
		taken.Caller, taken.Server = other, centre
		if c.kind == Fan {
			taken.Caller, taken.Server = centre, other
		}
		c.all = append(c.all, taken)
		c.guests = append(c.guests, group.Member{Host: g.Other, Generation: g.Generation})
	}
	return nil
}

// member returns the host at an end of a chain.
func (c *chains) member(v *graph.View, x graph.Vertex) group.Member {
	if guest := int(x) - v.Len(); guest >= 0 {
		return c.guests[guest]
	}
	return group.Member{Host: v.Host(x), Generation: v.Generation(x)}
}

// seesReplies reports whether a centre has a link in both directions. Without one, as with asymmetric
// routing, nobody knows whether its servers answer.
func (c *chains) seesReplies(v *graph.View, centre graph.Vertex) bool {
	return c.twoWay[centre] || hasTwoWayLink(v, centre)
}

func hasTwoWayLink(v *graph.View, x graph.Vertex) bool {
	return slices.ContainsFunc(v.Of(x), func(p graph.Peer) bool { return p.Has(graph.Out) && p.Has(graph.In) })
}
