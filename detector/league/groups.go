package league

import (
	"encoding/binary"
	"io"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
)

// Group is what an operator learns of a group that its customers are in.
type Group struct {
	Number    int       // its place in the searcher's list, the same for all operators
	Customers []Suspect // the operator's own
	Outside   []Host    // outside hosts of the group that the operator named itself

	Operators int // that have customers in it
	Hosts     int // all of them
	// Links, Expected and Gain say what holds the group together, as in [group.Group].
	Links          int
	Expected, Gain float64
	// Without are the operators, a bit each, without whose word most of its customers are in one
	// group, too.
	Without uint64
}

// Suspect is a customer in a group.
type Suspect struct {
	Host
	// Needs are the operators, a bit each, without whose word this customer would not be in the group.
	// Its own operator is none of them.
	Needs uint64
}

// Search looks for groups in what all operators told, and for what is left of them without the word
// of each.
//
// Beside an operator that claims far more hosts than it has, the customers of the others look like one
// group, and a botnet among them shows only without it. So wherever a group rests on one operator, the
// search is made again without that one, and what it finds inside the group is told too.
func (s *Searcher) Search() {
	s.joint = s.join()
	found := s.search(s.without(-1))
	s.weigh(found)
	var hidden []group.Group
	for operator := range s.operators {
		around := s.restingOn(operator)
		if around == nil {
			continue
		}
		for _, g := range s.search(s.without(operator)) {
			if s.drowned(g, around) {
				hidden = append(hidden, g)
			}
		}
	}
	if len(hidden) > 0 {
		s.weigh(append(found, distinct(hidden)...))
	}
}

// restingOn returns, by customer, the size of the largest group with it that is not there without an
// operator, or nil if there is no such group. The operator's own customers do not count: it can invent
// any number of them.
func (s *Searcher) restingOn(operator int) (sizes []uint32) {
	for _, r := range s.groups {
		others := slices.DeleteFunc(slices.Clone(r.customers), func(c customer) bool { return c.operator == operator })
		if r.without>>operator&1 != 0 || len(others) == 0 {
			continue
		}
		if sizes == nil {
			sizes = make([]uint32, len(s.joint.peers))
		}
		for _, c := range others {
			sizes[c.host] = max(sizes[c.host], uint32(len(others)))
		}
	}
	return sizes
}

// drowned reports whether most customers of a group are in one of at least twice its size, by the sizes
// of [Searcher.restingOn]. A larger part would be the same group told twice.
func (s *Searcher) drowned(g group.Group, around []uint32) bool {
	first, _ := slices.BinarySearch(g.Hosts, graph.Vertex(s.joint.outside))
	customers, in := g.Hosts[first:], 0
	for _, x := range customers {
		if int(around[x]) >= 2*len(customers) {
			in++
		}
	}
	return 2*in > len(customers)
}

// weigh makes groups the result, each with what is left of it without the word of each operator.
func (s *Searcher) weigh(groups []group.Group) {
	var found [][]graph.Vertex
	s.groups = nil
	for _, g := range groups {
		s.groups = append(s.groups, newResult(s, g))
		found = append(found, g.Hosts)
	}
	for operator := range s.operators {
		others := s.part(s.without(operator), s.rule.Popular).grown(found)
		in := make([]int, len(s.joint.peers)) // the group that a host is in then, from 1
		for i, g := range slices.Backward(others) {
			for _, x := range g.Hosts {
				in[x] = i + 1
			}
		}
		for i := range s.groups {
			s.groups[i].compare(operator, in, len(others))
		}
	}
}

// result is a group with what is told of it.
type result struct {
	group.Group
	customers []customer // ascending
	operators int
	without   uint64 // operators without whom it is there
}

type customer struct {
	host     graph.Vertex
	operator int
	needs    uint64
}

func newResult(s *Searcher, g group.Group) (r result) {
	r.Group = g
	operator, last := 0, -1
	for _, x := range g.Hosts {
		if int(x) < s.joint.outside {
			continue
		}
		for int(x) >= s.joint.first[operator+1] {
			operator++
		}
		if operator != last {
			last = operator
			r.operators++
		}
		r.customers = append(r.customers, customer{host: x, operator: operator})
	}
	return r
}

// compare notes what is left of the group without an operator, by the group that each host is in
// then.
func (r *result) compare(operator int, in []int, groups int) {
	together, others := make([]int, groups+1), 0
	for _, c := range r.customers {
		if c.operator != operator {
			others++
			together[in[c.host]]++
		}
	}
	together[0] = 0
	most := slices.Index(together, slices.Max(together)) // 0 if none of them is in a group
	if 2*together[most] > others {
		r.without |= 1 << operator
	}
	for i, c := range r.customers {
		// A file sharer who was drawn into a botnet is in a group without the liar too: in its swarm.
		if c.operator != operator && (most == 0 || in[c.host] != most) {
			r.customers[i].needs |= 1 << operator
		}
	}
}

// TellGroups tells an operator the groups that its customers are in.
func (s *Searcher) TellGroups(operator int, w io.Writer) error {
	to := newWriter(w, s.round, groupsMessage)
	first, hosts := s.joint.first[operator], s.operators[operator].hosts
	for number, r := range s.groups {
		var own []uint32
		for _, c := range r.customers {
			if c.operator == operator {
				own = append(own, uint32(int(c.host)-first))
			}
		}
		if len(own) == 0 {
			continue
		}
		var named []uint32
		for _, x := range r.Hosts {
			if row, ok := slices.BinarySearch(hosts, uint32(x)); ok && int(x) < s.joint.outside {
				named = append(named, uint32(row))
			}
		}
		for _, n := range []int{number, r.operators, len(r.Hosts), r.Links} {
			to.number(uint64(n))
		}
		to.float(r.Expected)
		to.float(r.Gain)
		to.number(r.without)
		to.places(own)
		for _, c := range r.customers {
			if c.operator == operator {
				to.number(c.needs)
			}
		}
		to.places(named)
	}
	return to.Flush()
}

func (w *writer) float(f float64) {
	_, _ = w.Write(binary.LittleEndian.AppendUint64(w.scratch[:0], math.Float64bits(f)))
}

func (r *reader) float() float64 {
	var b [8]byte
	r.bytes(b[:])
	return math.Float64frombits(binary.LittleEndian.Uint64(b[:]))
}

// mostOverlap is in how many groups the hosts of an operator may be on average.
const mostOverlap = 8

// TakeGroups takes the groups that own customers are in, and says who these are.
func (o *Operator) TakeGroups(r io.Reader) (groups []Group, err error) {
	from := newReader(r, o.round, groupsMessage)
	outside := make([]graph.Vertex, o.rows) // by row
	for _, x := range slices.Backward(o.outside) {
		if row := o.row[x]; row != none {
			outside[row] = x
		}
	}
	// Groups have few hosts in common. Without a bound, each byte of a message would take 30 here.
	customers, hosts := mostOverlap*len(o.told), mostOverlap*o.rows
	for from.more() {
		g := Group{}
		for _, n := range []*int{&g.Number, &g.Operators, &g.Hosts, &g.Links} {
			*n = int(from.number(1<<32, "a number of a group"))
		}
		g.Expected, g.Gain = from.float(), from.float()
		g.Without = from.number(math.MaxUint64, "operators")
		for _, place := range from.places(len(o.told), "customer") {
			g.Customers = append(g.Customers, Suspect{Host: o.hosts[o.told[place]]})
		}
		for i := range g.Customers {
			g.Customers[i].Needs = from.number(math.MaxUint64, "operators")
		}
		for _, row := range from.places(o.rows, "outside host") {
			g.Outside = append(g.Outside, o.hosts[outside[row]])
		}
		customers, hosts = customers-len(g.Customers), hosts-len(g.Outside)
		if len(g.Customers) == 0 || customers < 0 || hosts < 0 {
			from.fail(fault(Range, "a group without a customer, or far more hosts in groups than were told"))
		}
		groups = append(groups, g)
	}
	return groups, from.end()
}
