package finding

import (
	"cmp"
	"maps"
	"slices"
)

// leastClients is the least number of hosts of which it means something that they call the
// same servers.
const leastClients = 3

// clients looks for hosts that call nearly the same servers: each has half of them or
// more, and together they make half of all pairs. It returns how many hosts and servers,
// 0 if there are none. Those who call the most servers are tried first, for others may be
// in the group by a single server that everybody uses.
func clients(calls map[uint32][]uint32, pairs int) (hosts, servers int) {
	callers := slices.SortedFunc(maps.Keys(calls), func(a, b uint32) int {
		return cmp.Or(cmp.Compare(len(calls[b]), len(calls[a])), cmp.Compare(a, b))
	})
	callersOf, taken := map[uint32]int{}, 0
	for n, next := leastClients, 0; n <= len(callers); n = next {
		if next = n + 1 + n/4; n < len(callers) { // the last one is all
			next = min(next, len(callers))
		}
		for ; taken < n; taken++ {
			for _, server := range calls[callers[taken]] {
				callersOf[server]++
			}
		}
		shared, links := 0, 0
		for _, by := range callersOf {
			if 2*by > n {
				shared, links = shared+1, links+by
			}
		}
		if shared > 1 && 2*links >= pairs {
			hosts, servers = n, shared
		}
	}
	return hosts, servers
}

// clientServer reports whether the hosts with both roles are fewer than a tenth of the callers, and of the called.
// A single one makes no P2P network.
func clientServer(calls map[uint32][]uint32) bool {
	called, both := map[uint32]bool{}, 0
	for _, servers := range calls {
		for _, server := range servers {
			if !called[server] && len(calls[server]) > 0 {
				both++
			}
			called[server] = true
		}
	}
	return both <= 1 && len(calls) > 0 || 10*both < min(len(calls), len(called))
}

// settledCalls returns whom each host calls, without the pairs whose roles are probably swapped. If the two
// directions of a UDP exchange arrive apart, or begin in the same whole second, a reply can pass for a call.
// Its host then seems to be called on another port each time, as no server and no peer is.
func settledCalls(pairs []Pair) map[uint32][]uint32 {
	type socket struct {
		host uint32
		port uint16
	}
	callers, calling := map[socket]int{}, map[uint32]int{}
	pairs = slices.DeleteFunc(slices.Clone(pairs), func(p Pair) bool { return p.Flows == 0 || p.Service.Port == 0 })
	for _, p := range pairs {
		callers[socket{p.Called, p.Service.Port}]++
		calling[p.Caller]++
	}
	calls := map[uint32][]uint32{}
	for _, p := range pairs {
		const callsPerCaller = 5 // a peer is called nearly as often as it calls
		if callsPerCaller*callers[socket{p.Called, p.Service.Port}] >= calling[p.Called] {
			calls[p.Caller] = append(calls[p.Caller], p.Called)
		}
	}
	return calls
}
