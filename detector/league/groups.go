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
	Number    int      // its place in the searcher's list, the same for all operators
	Customers []Member // the operator's own
	Outside   []Host   // outside hosts of the group that the operator named itself

	Operators    int // that have customers in it
	Hosts        int // all of them
	AllCustomers int // of them, customers of any operator
	// Links, Expected and Gain say what holds the group together, as in [group.Group].
	Links          int
	Expected, Gain float64
	// Without are the operators, a bit each, without whose word most of its customers are in one
	// group, too.
	Without uint64
}

// Member is a customer in a group.
type Member struct {
	Host
	// Needs are the operators, a bit each, without whose word this customer would be in no group.
	// Its own operator is none of them.
	Needs uint64
}

// Search looks for groups in what all operators told, and for what is left of them without the word
// of each.
func (s *Searcher) Search() {
	s.joint = s.join()
	var found [][]graph.Vertex
	for _, g := range s.search() {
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
	for i := range r.customers {
		c := &r.customers[i]
		if c.operator == operator {
			continue
		}
		others++
		if in[c.host] == 0 {
			c.needs |= 1 << operator
		} else {
			together[in[c.host]]++
		}
	}
	if others > 0 && 2*slices.Max(together) > others {
		r.without |= 1 << operator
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
		for _, n := range []int{number, r.operators, len(r.Hosts), len(r.customers), r.Links} {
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

// TakeGroups takes the groups that own customers are in, and says who these are.
func (o *Operator) TakeGroups(r io.Reader) (groups []Group, err error) {
	from := newReader(r, o.round, groupsMessage)
	outside := make([]graph.Vertex, o.rows) // by row
	for _, x := range slices.Backward(o.outside) {
		if row := o.row[x]; row != none {
			outside[row] = x
		}
	}
	for from.more() {
		g := Group{}
		for _, n := range []*int{&g.Number, &g.Operators, &g.Hosts, &g.AllCustomers, &g.Links} {
			*n = int(from.number(1<<32, "a number of a group"))
		}
		g.Expected, g.Gain = from.float(), from.float()
		g.Without = from.number(math.MaxUint64, "operators")
		for _, place := range from.places(len(o.told), "customer") {
			g.Customers = append(g.Customers, Member{Host: o.hosts[o.told[place]]})
		}
		for i := range g.Customers {
			g.Customers[i].Needs = from.number(math.MaxUint64, "operators")
		}
		for _, row := range from.places(o.rows, "outside host") {
			g.Outside = append(g.Outside, o.hosts[outside[row]])
		}
		groups = append(groups, g)
	}
	return groups, from.end()
}
