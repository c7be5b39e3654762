package accuracy

import (
	"encoding/binary"
	"net/netip"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/round"
)

// Together is what else is told of operators that look for groups together.
type Together struct {
	// Harmless is the share of customers that are no bots, of those in groups. Groups in which
	// most customers share files do not count: their operators see that.
	Harmless float64 `json:"harmless"`
	Links    float64 `json:"links"` // share of the customers' links that was told
	Names    float64 `json:"names"` // outside hosts for each customer that got a joint name
	Alone    float64 `json:"alone"` // share of its own bots that the first operator finds alone
}

// operator returns whose customer a host is, −1 for an outside one. Neighbours have the same
// operator, and each has as many customers.
func (n *network) operator(x uint32) int {
	if !n.subscriber(x) {
		return -1
	}
	return int(x) / 7 % n.Operators
}

// edge returns the links that one operator sees.
func (n *network) edge(all *graph.View, operator int) *graph.View {
	var src, dst []uint32
	for x := range graph.Vertex(all.Len()) {
		for y := range all.Out(x) {
			if n.operator(uint32(x)) == operator || n.operator(uint32(y)) == operator {
				src, dst = append(src, uint32(x)), append(dst, uint32(y))
			}
		}
	}
	return graph.FromLinks(all.Len(), src, dst)
}

// together lets the operators of a network look for its bots together.
func (n *network) together() (r Result, err error) {
	all := n.seen()
	operators := make([]round.Operator, n.Operators)
	for i := range operators {
		operators[i] = round.Operator{View: n.edge(all, i), KindOf: func(h league.Host) league.Kind {
			switch n.operator(vertexOf(h)) {
			case i:
				return league.Customer
			case -1:
				return league.Outside
			}
			return league.Nobody
		}}
	}
	o, err := round.Play(league.Usual, operators, byte(n.Draw))
	if err != nil {
		return r, err
	}
	r = n.compare(o)
	customers, links, told := 0, 0, league.Told{}
	for x := range graph.Vertex(all.Len()) {
		if n.subscriber(uint32(x)) {
			customers++
			links += int(all.Degree(x))
		}
	}
	for _, t := range o.Told {
		told.Links, told.Names = told.Links+t.Links, told.Names+t.Names
	}
	r.Together.Links, r.Together.Names = float64(told.Links)/float64(links), float64(told.Names)/float64(customers)
	r.Together.Alone = n.alone(operators[0].View)
	return r, nil
}

func vertexOf(h league.Host) uint32 { return binary.BigEndian.Uint32(h.Pseudonym[12:]) }

// compare compares the customers in groups with the truth.
func (n *network) compare(o round.Outcome) (r Result) {
	said := truth.FromLeague(o.Groups, func(h league.Host) netip.Addr { return addressOf(vertexOf(h)) })
	s := labels(n.bots, n.judged(n.bots)).Score(said)
	sharing := labels(n.sharers, nil).Score(said)
	r.countOthers(s)
	named, harmless := 0, 0
	for i, c := range s.Cases {
		sharesFiles := sharing.Cases[i].IsTrue()
		if c.IsTrue() || !sharesFiles {
			named += len(c.Hosts)
			harmless += c.Benign
		}
		if !c.IsTrue() {
			continue
		}
		match := s.Match(i)
		r.Listed += match.Found
		if match.Found > r.Bots.Found {
			r.Bots = match
		}
	}
	r.Together = new(Together)
	r.Together.Harmless = float64(harmless) / float64(max(1, named))
	return r
}

// alone returns the share of its bots that the first operator finds without the others.
func (n *network) alone(v *graph.View) float64 {
	var own []uint32
	for _, x := range n.bots {
		if n.operator(x) == 0 {
			own = append(own, x)
		}
	}
	said := reportOf(group.Find(group.Input{View: v}).Groups)
	best := labels(n.bots, own).Score(said).BestMatch()
	if best.Pure <= .5 {
		return 0
	}
	return best.Found
}
