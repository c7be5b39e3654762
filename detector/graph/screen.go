package graph

import (
	"slices"

	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// Screen flags the customers that a rule may accuse, by their own links. It flags too many rather than too few.
// Its functions are called concurrently, and must not keep their arguments.
type Screen struct {
	// Name is the same for all screens that flag the same.
	Name string
	// Link returns how many such links flag a customer, or 0 if they never do. It is not asked about an answered web
	// link without an access chain. Sent does the same for bursts and skipped targets. Their shares add up.
	//
	// A link is weighed when it changes, so their results must not depend on its slices.
	Link func(*Recurring) int
	Sent func(*Sent) int
	// Failures is the number of unanswered links that flag a customer if they began in one slice, at least 1.
	Failures int
}

// Choice is what [Graph.FreezeScreened] freezes of the activity, beside the customers that the screen flags.
type Choice struct {
	Watched []Vertex // servers to which no link is a visit; their clients are flagged
	Servers []Vertex // whose clients are flagged, unless they only visit
	Flagged []Vertex
	// FlagsAll makes the screen void, as a view without customers does.
	FlagsAll bool
	// Dated has the customers for [Activity.WebLinkBegan]. A thin activity ignores it.
	Dated map[flow.Pseudonym]Period
	// Walled has when customers were in the walled garden. The chains that they began then are left out.
	Walled map[flow.Pseudonym]Period
}

// wholeShare is the sum of shares that flags a customer.
const wholeShare = 1 << 16

// shareOf returns the share of a link of which so many flag a customer.
func shareOf(needed int) int {
	if needed <= 0 {
		return 0
	}
	return (wholeShare + needed - 1) / needed
}

// concern is what the marks of a row remember of a link's weight.
type concern uint8

// The concerns.
const (
	noConcern concern = iota
	minor             // it takes [Screen.Failures] such links or more
	major
)

// scale weighs links by a screen. Each processor has its own.
type scale struct {
	*Screen
	link   Recurring
	detail Detail
	sent   Sent
}

// weigh returns what one direction of the pair at a place adds to the sum of its sender, and whether it is an unanswered link.
func (s *scale) weigh(ps *pairs, local uint32, dir int, oldest flow.Slice) (share int, isFailure bool) {
	p := &ps.entries[local]
	if !p.live(dir) {
		return 0, false
	}
	if p.calling() == dir && !p.isPlainWeb() {
		s.link = Recurring{Outbound: p.outbound(dir, 0, oldest), State: ps.chains.state(p.chain()).State}
		share = shareOf(s.Link(&s.link))
		isFailure = !s.link.Outbound.Answered
	}
	if ps.loadDetail(local, &s.detail) && s.detail.tell(&s.sent, p.outbound(dir, 0, oldest), dir, oldest) {
		share += shareOf(s.Sent(&s.sent))
	}
	return share, isFailure
}

// isPlainWeb reports whether a pair is a web link that is known to be answered, and that has no access chain.
func (p *pair) isPlainWeb() bool {
	_, bytes := p.unpack()
	isAnswered := p.answered() && p.refused() == 0 && bytes > 0
	return isAnswered && p.chain() == 0 && LayerOf(p.proto, p.port) == Web
}

// concern is [scale.weigh] for the marks.
func (s *scale) concern(ps *pairs, local uint32, dir int, oldest flow.Slice) concern {
	switch share, isFailure := s.weigh(ps, local, dir, oldest); {
	case share*s.Failures >= wholeShare:
		return major
	case share > 0 || isFailure:
		return minor
	}
	return noConcern
}

// screener reads the links of one host after the other that are of any concern. Each processor has its own.
type screener struct {
	finder
	scale
	failures []flow.Slice // in which those of the current host began
}

// flags reports whether the screen flags a host.
func (s *screener) flags(x Vertex) bool {
	sum, oldest, marks := 0, s.graph.oldest, s.view.marks[s.view.Start[x]:]
	s.failures = s.failures[:0]
	for f := range s.pairsOf(x, func(i int, _ Peer) bool { return marks[i].concern() != noConcern }) {
		share, isFailure := s.weigh(f.pairs, f.local, f.dir, oldest)
		if sum += share; sum >= wholeShare {
			return true
		}
		if isFailure {
			s.failures = append(s.failures, f.pair().first(oldest))
		}
	}
	slices.Sort(s.failures)
	for last := s.Failures - 1; last < len(s.failures); last++ {
		if s.failures[last] == s.failures[last+1-s.Failures] {
			return true
		}
	}
	return false
}

// flag sets the flagged hosts of a new activity: those of a choice, and the concerned ones that the screen flags.
func (a *Activity) flag(s screener, all *[flow.Shards]sums, c Choice, visited bitset.Set[Vertex]) {
	a.flagged = bitset.New[Vertex](a.view.Len())
	withOwn(s, func(s *screener, shard flow.Shard) {
		for _, x := range all[shard].concerned {
			if a.Has(x) && s.flags(x) {
				a.flagged.AddAtomic(x)
			}
		}
	})
	for _, x := range c.Flagged {
		a.flagged.Add(x)
	}
	for _, server := range slices.Concat(c.Watched, c.Servers) {
		marks := a.view.marks[a.view.Start[server]:]
		for i, p := range a.view.Of(server) {
			isVisit := IsVisit(p.Layer(), Popular, visited.Has(server)) && a.view.Offers(server, p.Layer())
			a.flagged.AddIf(p.Vertex(), !isVisit || marks[i]&tunnelMark != 0)
		}
	}
}
