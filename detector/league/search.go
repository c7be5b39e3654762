package league

import (
	"cmp"
	"maps"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/parallel"
)

// joint is the graph that all operators told, the outside hosts first. Then come the customers,
// operator by operator.
type joint struct {
	graph.Rows
	outside int
	first   []int    // by operator, its first customer; at the end the number of all hosts
	peers   []uint32 // by host, how many it has, those that were not told included
}

// join puts together what the operators told.
func (s *Searcher) join() *joint {
	j := &joint{outside: len(s.customers), first: []int{len(s.customers)}}
	for _, customers := range s.customers {
		j.peers = append(j.peers, uint32(customers))
	}
	var src, dst []uint32
	for i := range s.operators {
		t, first := &s.operators[i], uint32(j.first[i])
		for x, inner := range t.inner {
			from := first + uint32(x)
			for k, p := range t.links.Of(graph.Vertex(x)) {
				to := uint32(p.Vertex())
				if int(t.links.Start[x])+k < inner {
					to = t.hosts[to]
				} else {
					to += first
				}
				if p.Has(graph.Out) {
					src, dst = append(src, from), append(dst, to)
				}
				if p.Has(graph.In) {
					src, dst = append(src, to), append(dst, from)
				}
			}
			j.peers = append(j.peers, peersOf(t.peers[x]))
		}
		j.first = append(j.first, len(j.peers))
	}
	j.Rows = graph.FromLinks(len(j.peers), src, dst).Rows
	return j
}

// limits are the customers that outside hosts may have in the searches, up to the rule's. Where a
// botnet begins to show depends on how many of its hosts are customers.
var limits = []int{3, 4, 6, 8, 12, 16, 24, 48, 96}

// search returns the groups in what was told.
func (s *Searcher) search(t told) []group.Group {
	tight := slices.DeleteFunc(slices.Clone(limits), func(n int) bool { return n >= s.rule.Popular })
	found := make([][][]graph.Vertex, len(tight)+1)
	wide := s.part(t, s.rule.Popular)
	parallel.For(len(found), runtime.GOMAXPROCS(0), func(_, i int) {
		p := wide
		if i < len(tight) {
			p = s.part(t, tight[i])
		}
		for _, set := range p.Find() {
			found[i] = append(found[i], p.back(set.Hosts))
		}
	})
	return wide.grown(slices.Concat(found...))
}

// grown returns what sets of hosts of the whole graph grow into, and the groups among that. Groups
// of a tight limit lack members, and their gains say nothing beside those of others; here all are
// in one graph.
func (p *part) grown(from [][]graph.Vertex) []group.Group {
	g := newGrowth(p)
	var whole [][]graph.Vertex
	for _, hosts := range from {
		whole = append(whole, g.grow(p.places(hosts)))
	}
	var parts [][]graph.Vertex
	for _, set := range p.Weigh(unique(whole)) {
		parts = append(parts, g.grow(set.Hosts))
		parts = append(parts, g.inside(set.Hosts)...)
	}
	sets := distinct(p.Weigh(unique(g.single(p.Weigh(unique(parts))))))
	for i := range sets {
		sets[i].Hosts = p.back(sets[i].Hosts)
	}
	return sets
}

// unique returns the sets, each once.
func unique(sets [][]graph.Vertex) [][]graph.Vertex {
	slices.SortFunc(sets, slices.Compare)
	return slices.CompactFunc(sets, slices.Equal)
}

// single returns the groups without the things inside them that have little to do with the rest. Two
// things that have some hosts in common are found as one, too, and that says more than each of them
// does.
func (g *growth) single(all []group.Group) (hosts [][]graph.Vertex) {
	in := map[graph.Vertex][]int{} // groups by host
	for i, set := range all {
		for _, x := range set.Hosts {
			in[x] = append(in[x], i)
		}
	}
	for _, set := range all {
		common := map[int]int{} // hosts by group
		for _, x := range set.Hosts {
			for _, k := range in[x] {
				common[k]++
			}
		}
		one := set.Hosts
		for _, k := range slices.Sorted(maps.Keys(common)) {
			if part := all[k].Hosts; g.apart(part, one) {
				one = slices.DeleteFunc(slices.Clone(one), func(x graph.Vertex) bool {
					_, is := slices.BinarySearch(part, x)
					return is
				})
			}
		}
		hosts = append(hosts, one)
	}
	return hosts
}

// distinct returns the groups, the highest gain first, without those of which more than half is in
// better ones.
func distinct(all []group.Group) []group.Group {
	slices.SortStableFunc(all, func(a, b group.Group) int {
		return cmp.Or(cmp.Compare(b.Gain, a.Gain), slices.Compare(a.Hosts, b.Hosts))
	})
	return group.Distinct(all)
}
