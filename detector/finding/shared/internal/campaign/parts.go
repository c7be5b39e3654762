package campaign

import "slices"

// parts splits the set where its servers share few clients, and returns the parts, the largest first. Two
// servers are in one part if they share half as many clients as either shares with any other.
func (s *set) parts() (parts [][]int32) {
	most := s.mostShared()
	o := newOverlaps(s)
	isPlaced := o.isDone
	for _, first := range s.servers {
		if isPlaced[first] {
			continue
		}
		isPlaced[first] = true
		part := []int32{first}
		for i := 0; i < len(part); i++ {
			o.count(part[i])
			for _, other := range o.others {
				if isClose := 2*o.shared[other] >= max(most[part[i]], most[other]); isClose {
					isPlaced[other] = true
					part = append(part, other)
				}
			}
		}
		parts = append(parts, part)
	}
	slices.SortStableFunc(parts, func(a, b []int32) int { return len(b) - len(a) })
	return parts
}

// mostShared returns by server the most clients that it shares with any other of the set.
func (s *set) mostShared() []int32 {
	most := make([]int32, len(s.with))
	o := newOverlaps(s)
	for _, server := range s.servers {
		o.isDone[server] = true
		o.count(server)
		for _, other := range o.others {
			most[server] = max(most[server], o.shared[other])
			most[other] = max(most[other], o.shared[other])
		}
	}
	return most
}

// overlaps says how many clients one server shares with the others of its set. A table of all pairs would be too large
// for a fleet. The bots of a P2P botnet have thousands of servers each, so those that are done leave their lists.
type overlaps struct {
	with   [][]int32 // clients by server
	open   [][]int32 // by client, its servers in the set that were not done when it was last read
	isDone []bool    // by server; the caller sets it

	others []int32 // that share any, and are not done
	shared []int32 // by server
}

func newOverlaps(s *set) *overlaps {
	o := &overlaps{with: s.with, open: make([][]int32, len(s.of)), isDone: make([]bool, len(s.with)), shared: make([]int32, len(s.with))}
	isOutside := func(server int32) bool { return !s.has[server] }
	for c, uses := range s.uses {
		if uses > 1 {
			o.open[c] = slices.DeleteFunc(slices.Clone(s.of[c]), isOutside)
		}
	}
	return o
}

// count replaces the overlaps with those of a server that is done.
func (o *overlaps) count(server int32) {
	shared, isDone := o.shared, o.isDone
	for _, other := range o.others {
		shared[other] = 0
	}
	others := o.others[:0]
	for _, c := range o.with[server] {
		open := o.open[c][:0]
		for _, other := range o.open[c] {
			if isDone[other] {
				continue
			}
			open = append(open, other)
			if shared[other] == 0 {
				others = append(others, other)
			}
			shared[other]++
		}
		o.open[c] = open
	}
	o.others = others
}
