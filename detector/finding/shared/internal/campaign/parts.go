package campaign

import "slices"

// parts splits the set where its servers share few clients, and returns the parts, the largest first. Two
// servers are in one part if they share half as many clients as either shares with any other.
func (s *set) parts() (parts [][]int32) {
	o := overlaps{shared: make([]int32, len(s.with))}
	most := make([]int32, len(s.with)) // by server
	for _, server := range s.servers {
		o.count(s, server)
		for _, other := range o.others {
			most[server] = max(most[server], o.shared[other])
		}
	}
	isPlaced := make([]bool, len(s.with))
	for _, first := range s.servers {
		if isPlaced[first] {
			continue
		}
		isPlaced[first] = true
		part := []int32{first}
		for i := 0; i < len(part); i++ {
			o.count(s, part[i])
			for _, other := range o.others {
				isClose := 2*o.shared[other] >= max(most[part[i]], most[other])
				if isClose && !isPlaced[other] {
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

// overlaps says how many clients one server shares with the others of its set. A table of all pairs would be too large
// for a fleet.
type overlaps struct {
	others []int32 // that share any
	shared []int32 // by server
}

// count replaces the overlaps with those of a server.
func (o *overlaps) count(s *set, server int32) {
	for _, other := range o.others {
		o.shared[other] = 0
	}
	o.others = o.others[:0]
	for _, c := range s.with[server] {
		for _, other := range s.of[c] {
			if !s.has[other] || other == server {
				continue
			}
			if o.shared[other] == 0 {
				o.others = append(o.others, other)
			}
			o.shared[other]++
		}
	}
}
