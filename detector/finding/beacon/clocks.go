package beacon

import (
	"cmp"
	"math"
	"math/bits"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/parallel"
)

// shape is a kind of groups whose hosts share a clock, and tells which end of a chain is the centre
// of one.
type shape struct {
	kind string
	ends func(*graph.Chain) (centre, other graph.Vertex)
}

var (
	stars = shape{Star, func(c *graph.Chain) (centre, other graph.Vertex) { return c.Server, c.Caller }}
	fans  = shape{Fan, func(c *graph.Chain) (centre, other graph.Vertex) { return c.Caller, c.Server }}
)

// leastPaced is the least number of pairs that can be a star or a fan by their pace alone: fewer are never
// [chain.Group.Alarming].
const leastPaced = 5

// Prepare finds the stars and fans whose centres this member owns, and tells all
// members of them.
func (s *Search) Prepare(w *finding.Window) error {
	s.Window = w
	all, err := round.Gather(s.Ring, s.countPaces())
	if err != nil {
		return err
	}
	paces := new(chain.Paces)
	for i := range all {
		paces.Merge(&all[i])
	}
	var collected [2]*chains
	for i, of := range [...]shape{stars, fans} {
		if collected[i], err = s.collect(of); err != nil {
			return err
		}
	}
	var found [2][]group.Group
	parallel.For(2, 2, func(_, i int) { found[i] = s.centres(paces, collected[i]) })
	everybody, err := round.Gather(s.Ring, slices.Concat(found[0], found[1], s.shortFans(paces)))
	s.clocks = slices.Concat(everybody...)
	return cmp.Or(err, round.CheckOthers(s.Ring, everybody, checkClocks))
}

// countPaces counts the pairs that this member holds in the row of their server.
func (s *Search) countPaces() (own chain.Paces) {
	const step = 1 << 16
	parts := make([]chain.Paces, runtime.GOMAXPROCS(0))
	parallel.For((len(s.Chains)+step-1)/step, len(parts), func(worker, i int) {
		for _, c := range s.Chains[i*step : min((i+1)*step, len(s.Chains))] {
			if s.View.Holds(c.Server, c.Caller) {
				parts[worker].Add(c.State)
			}
		}
	})
	for i := range parts {
		own.Merge(&parts[i])
	}
	return own
}

// centres returns the groups of a shape.
func (s *Search) centres(paces *chain.Paces, of *chains) []group.Group {
	// Chains are dealt to ranges of centres, so that all processors sort and judge them.
	const ranges = 1 << 10
	width := max(bits.Len(uint(s.View.Len()))-10, 0)
	var next [ranges + 1]int // where the chains of each range go on
	for i := range of.all {
		centre, _ := of.ends(&of.all[i])
		next[centre>>width+1]++
	}
	for i := range ranges {
		next[i+1] += next[i]
	}
	begin, order := next, make([]uint64, len(of.all)) // centre in the upper half, place in the lower
	for i := range of.all {
		centre, _ := of.ends(&of.all[i])
		order[next[centre>>width]] = uint64(centre)<<32 | uint64(i)
		next[centre>>width]++
	}
	var found [ranges][]group.Group
	parallel.For(ranges, runtime.GOMAXPROCS(0), func(_, i int) {
		found[i] = s.inRange(paces, of, width, order[begin[i]:begin[i+1]])
	})
	return slices.Concat(found[:]...)
}

// inRange returns the groups of a range of 1<<width centres, whose chains are given in any
// order.
func (s *Search) inRange(paces *chain.Paces, of *chains, width int, order []uint64) (found []group.Group) {
	pairs := make([]uint32, 1<<width)
	place := func(c uint64) uint64 { return c >> 32 & (1<<width - 1) }
	for _, c := range order {
		pairs[place(c)]++
	}
	// Most hosts have too few pairs to be a centre.
	order = slices.DeleteFunc(order, func(c uint64) bool { return pairs[place(c)] < leastPaced })
	slices.Sort(order)
	var all []graph.Chain // of one centre
	for len(order) > 0 {
		n := pairs[place(order[0])]
		all = all[:0]
		for _, at := range order[:n] {
			all = append(all, of.all[uint32(at)])
		}
		if g, ok := s.centre(paces, of, all); ok {
			found = append(found, g)
			if of.kind == Fan {
				found = append(found, s.hiddenPeerLists(paces, of, all)...)
			}
		}
		order = order[n:]
	}
	return found
}

// samePace returns those of a centre's pairs whose common pace stands out most.
func samePace(paces *chain.Paces, all []graph.Chain) (g chain.Group, pairs []graph.Chain) {
	states := make([]chain.State, len(all))
	for i := range all {
		states[i] = all[i].State
	}
	g = paces.Group(states)
	for _, i := range g.Members {
		pairs = append(pairs, all[i])
	}
	return g, pairs
}

// centre returns the group of one host, given all its chains.
func (s *Search) centre(paces *chain.Paces, of *chains, all []graph.Chain) (x group.Group, ok bool) {
	g, pairs := samePace(paces, all)
	if !g.Alarming() {
		return x, false
	}
	if isRandom(of.shape, &g, pairs) || of.kind == Star && isBroadcast(s.View, pairs) {
		return x, false
	}
	if of.kind == Fan && s.sweeps(pairs) {
		s.noteProbes(of, pairs, true)
		return x, false
	}
	x = s.paced(of, &g, pairs)
	x.Expected = g.Share * float64(len(all))
	if of.kind == Fan {
		x.Clock.List = listOf(pairs, all, x.Clock, of.seesReplies(s.View, pairs[0].Caller))
		if len(pairs) >= leastSwept || x.Clock.List == group.NoList && looksLikeProbes(pairs) {
			s.noteProbes(of, pairs, false)
		}
	}
	return x, true
}

// paced returns the group of some pairs of one centre that share a pace.
func (s *Search) paced(of *chains, shared *chain.Group, pairs []graph.Chain) group.Group {
	centre, _ := of.ends(&pairs[0])
	g := group.Group{Kind: of.kind, Links: len(pairs), Gain: shared.Evidence, Members: []group.Member{s.Member(centre)}}
	for i := range pairs {
		_, other := of.ends(&pairs[i])
		g.Members = append(g.Members, of.member(s.View, other))
	}
	compare := func(a, b group.Member) int { return a.Compare(b.Host) }
	slices.SortFunc(g.Members, compare)
	g.Members = slices.Compact(g.Members) // a faulty node may send a chain twice
	place := func(x graph.Vertex) uint32 {
		i, _ := slices.BinarySearchFunc(g.Members, of.member(s.View, x), compare)
		return uint32(i)
	}
	for i := range pairs {
		c := &pairs[i]
		a, b := place(c.Caller), place(c.Server)
		g.Pairs = append(g.Pairs, group.Pair{Members: [2]uint32{min(a, b), max(a, b)}, Proto: c.Proto, Port: c.Port})
	}
	slices.SortFunc(g.Pairs, func(a, b group.Pair) int {
		return cmp.Or(cmp.Compare(a.Members[1], b.Members[1]), cmp.Compare(a.Members[0], b.Members[0]))
	})
	g.Pairs = g.Pairs[:min(len(g.Pairs), group.MaxPairs)]
	g.Clock = &group.Clock{
		Centre: g.Members[place(centre)], Least: shared.Least, Most: shared.Most, Jitter: 1 / math.Sqrt(shared.Evenness),
		Share: shared.Share, Others: s.Activity.Peers(s.View, centre) - len(pairs), New: s.Usual != nil && !s.Usual(s.View.Host(centre)),
	}
	return g
}
