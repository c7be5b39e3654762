package finding

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
)

// Sides are the sizes of a group whose hosts are not all alike: clients on one side, and on the other the
// servers that they share. They are zero for any other group.
type Sides struct {
	Clients, Servers int
	Partners         int // servers of the median client
}

// SidesOf returns the sides of customers who are a group by their outside peers.
func SidesOf(s *group.Shared) Sides {
	return Sides{Clients: s.Customers, Servers: s.Peers, Partners: s.Partners}
}

// addSides sets the Sides of a group from a sample of its hosts and pairs. calls says whom each host connects to.
func (f *Facts) addSides(hosts map[uint32]Host, calls map[uint32][]uint32, pairs []Pair) {
	called := calledHosts(calls)
	isClient := func(place uint32) bool { return len(calls[place]) > 0 }
	if !f.ClientServer {
		if !outsideHasOneRole(hosts, calls) && f.hasPeerLinks(pairs) {
			return
		}
		// Customers who share servers can also share a visitor, which takes a server's place.
		isClient = func(place uint32) bool { return hosts[place].Customer }
	}
	var clients, servers []uint64 // the number of partners of each
	for place, h := range hosts {
		hasRole := called[place] || len(calls[place]) > 0
		switch {
		case !hasRole || h.Partners <= 0:
		case isClient(place):
			clients = append(clients, uint64(h.Partners))
		default:
			servers = append(servers, uint64(h.Partners))
		}
	}
	if len(clients) == 0 || len(servers) == 0 {
		return
	}
	f.Sides = Sides{Clients: sideSize(clients, f.Links), Servers: sideSize(servers, f.Links), Partners: int(middle(clients))}
}

// sideSize estimates the hosts of one side from the partners of some. Each link has one end on that side.
func sideSize(partners []uint64, links int) int {
	sum := 0.0
	for _, n := range slices.Sorted(slices.Values(partners)) { // in one order, so that all nodes round alike
		sum += float64(n)
	}
	mean := sum / float64(len(partners))
	return max(len(partners), int(math.Round(float64(links)/mean)))
}

func calledHosts(calls map[uint32][]uint32) map[uint32]bool {
	called := map[uint32]bool{}
	for _, servers := range calls {
		for _, server := range servers {
			called[server] = true
		}
	}
	return called
}

// outsideHasOneRole reports whether nine of ten links are between a customer and an outside host, and nine of
// ten outside hosts only listen or only connect. The outside peers of an overlay do both.
func outsideHasOneRole(hosts map[uint32]Host, calls map[uint32][]uint32) bool {
	links, across := 0, 0
	outside := map[uint32]bool{}
	for caller, servers := range calls {
		for _, server := range servers {
			links++
			if hosts[caller].Customer == hosts[server].Customer {
				continue
			}
			across++
			if hosts[caller].Customer {
				outside[server] = true
			} else {
				outside[caller] = true
			}
		}
	}
	called, both := calledHosts(calls), 0
	for place := range outside {
		if called[place] && len(calls[place]) > 0 {
			both++
		}
	}
	return 10*across >= 9*links && 10*both < len(outside)
}

// leastPeerLinks are an overlay however many links to servers its hosts have too.
const leastPeerLinks = 10

// hasPeerLinks reports whether hosts that both listen and connect are linked with each other, as in any overlay.
// A proxy has both roles too, and so has a PC with a visitor, but on different services.
func (f *Facts) hasPeerLinks(pairs []Pair) bool {
	// Where each peer has a port of its own, any service has one server. Without ports, the roles are unknown.
	if !f.FixedPorts || f.Service.Port == 0 {
		return true
	}
	calls := settledCalls(withoutServerPorts(pairs))
	called, links := calledHosts(calls), 0
	for caller, servers := range calls {
		for _, server := range servers {
			if called[caller] && len(calls[server]) > 0 {
				links++
			}
		}
	}
	return links >= leastPeerLinks || 10*links >= len(pairs)
}

// withoutServerPorts returns the pairs without those of the most frequent services whose servers are not their clients too.
func withoutServerPorts(pairs []Pair) (rest []Pair) {
	pairsOf := map[Service][]Pair{}
	for _, p := range pairs {
		pairsOf[p.Service] = append(pairsOf[p.Service], p)
	}
	byUse := func(a, b Service) int { return cmp.Or(len(pairsOf[b])-len(pairsOf[a]), a.Compare(b)) }
	for rank, s := range slices.SortedFunc(maps.Keys(pairsOf), byUse) {
		if rank >= fixedPorts || !clientServer(settledCalls(pairsOf[s])) {
			rest = append(rest, pairsOf[s]...)
		}
	}
	return rest
}

// fixedPorts is the number of services that a vendor's servers offer, or that the same PCs have in common.
const fixedPorts = 3

// onFixedPorts counts the pairs that use the most frequent services.
func onFixedPorts(pairsOf map[Service]int) (pairs int) {
	counts := slices.SortedFunc(maps.Values(pairsOf), func(a, b int) int { return cmp.Compare(b, a) })
	for _, n := range counts[:min(fixedPorts, len(counts))] {
		pairs += n
	}
	return pairs
}

// withoutReplies returns the pairs with flows, except those whose reply probably passed for the call: it alone
// was sampled, or it arrived first. Such a pair has a client's port, which no other pair has. That stands
// out only where the servers have fixed ports.
func withoutReplies(pairs []Pair, pairsOf map[Service]int) []Pair {
	known := slices.DeleteFunc(slices.Clone(pairs), func(p Pair) bool { return p.Flows == 0 })
	const fixedOneIn = 4 // sampling can turn more than half of the pairs around
	if fixedOneIn*onFixedPorts(pairsOf) < len(known) {
		return known
	}
	return slices.DeleteFunc(known, func(p Pair) bool { return pairsOf[p.Service] == 1 })
}
