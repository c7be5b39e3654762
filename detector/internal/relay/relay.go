// Package relay tells a vendor's relays from the peers of a P2P network, for one client and for a group.
//
// Relays have one operator, who assigns their ports and keeps them up. Peers are other people's computers:
// each picks its own port or has the program's, and many are switched off or have changed their address.
package relay

import "slices"

// What an operator's port ranges look like.
const (
	rangeWidth = 256
	// rangePorts is the least number of ports in use. A botnet may have a few neighbouring ones: ZeroAccess has four.
	rangePorts = 6
	// mostRanges is too few to cover the thousands of ports from which peers pick theirs.
	mostRanges = 4
)

// InRanges returns those of some servers' ports that lie in a few narrow ranges. Their order does not matter.
func InRanges(ports []uint16) map[uint16]bool {
	left := slices.Compact(slices.Sorted(slices.Values(ports)))
	inRange := map[uint16]bool{}
	for range mostRanges {
		from, to := fullestRange(left)
		if to-from < rangePorts {
			break
		}
		for _, port := range left[from:to] {
			inRange[port] = true
		}
		left = slices.Delete(left, from, to)
	}
	return inRange
}

// fullestRange returns the bounds of the longest run of sorted ports that fits into one range.
func fullestRange(ports []uint16) (from, to int) {
	first := 0
	for last, port := range ports {
		for port-ports[first] >= rangeWidth {
			first++
		}
		if last+1-first > to-from {
			from, to = first, last+1
		}
	}
	return from, to
}

// How many dead hosts are more than a few relays that are down.
const (
	leastDead = 5
	deadOneIn = 5
	// ManyDead are enough beside any number of live hosts, so that a messenger does not hide a bot at its address.
	ManyDead = 10
)

// IsStale reports whether more of a client's hosts are dead than an operator would leave in its list.
// Only those that are known not to answer count as dead.
func IsStale(dead, live int) bool {
	if dead >= ManyDead {
		return true
	}
	return dead >= leastDead && deadOneIn*dead >= dead+live
}
