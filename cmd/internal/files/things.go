package files

import (
	"github.com/flowhound/flowhound/detector/graph"
)

// things puts groups together that are pieces of one thing, in the order of the first of
// each: they share half of the hosts of the smaller one, as the callers of a botnet's two
// servers do, have the same centre, or behave alike.
func things(all []detectedGroup) [][]detectedGroup {
	of := make([]int, len(all)) // the first group of the thing
	for i := range of {
		of[i] = i
	}
	join := func(i, j int) {
		first, other := min(of[i], of[j]), max(of[i], of[j])
		for k := range of {
			if of[k] == other {
				of[k] = first
			}
		}
	}
	for pair, shared := range sharedHosts(all) {
		if 2*shared >= min(all[pair[0]].Hosts, all[pair[1]].Hosts) {
			join(pair[0], pair[1])
		}
	}
	for i := range all {
		for j := range i {
			hasSameCentre := all[i].Role != "" && all[i].kept.Centre == all[j].kept.Centre
			if of[i] != of[j] && (hasSameCentre || all[i].kept.BehavesLike(all[j].kept)) {
				join(i, j)
			}
		}
	}
	var found [][]detectedGroup
	place := map[int]int{}
	for i, x := range all {
		at, known := place[of[i]]
		if !known {
			at, found = len(found), append(found, nil)
			place[of[i]] = at
		}
		found[at] = append(found[at], x)
	}
	return found
}

// sharedHosts counts the hosts that are in two groups, for each pair that has any.
func sharedHosts(all []detectedGroup) map[[2]int]int {
	in, shared := map[graph.Vertex][]int{}, map[[2]int]int{}
	for i, x := range all {
		for _, v := range x.hosts {
			for _, other := range in[v] {
				shared[[2]int{other, i}]++
			}
			in[v] = append(in[v], i)
		}
	}
	return shared
}
