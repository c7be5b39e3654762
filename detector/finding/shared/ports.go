package shared

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/internal/flow"
)

// Ports tie the servers of a botnet together in two ways. Many servers have one rare port, or a few servers have
// the same many ports, each with too few clients to stand out.

// isTelling reports whether few programs use a port, so that it ties its hosts together.
func isTelling(s finding.Service) bool {
	const firstUserPort = 1024
	if s.Port < firstUserPort {
		return s.Port != 0 && s.Proto == finding.TCP && s.Uncommon() && !s.Login()
	}
	return s.Unusual() && !s.Swarm()
}

// portsOfBots returns the rare ports on which known bots use several hosts.
func (h *neighbourhood) portsOfBots() []finding.Service {
	firstHost := map[finding.Service]int32{}
	hasSeveral := map[finding.Service]bool{}
	for _, u := range h.users {
		for _, l := range u.Links {
			customers := h.OnPort[l.Service]
			if len(u.Origins) == 0 || customers < campaign.LeastBots || customers > mostClients {
				continue
			}
			if first, isUsed := firstHost[l.Service]; !isUsed {
				firstHost[l.Service] = l.Server
			} else if first != l.Server {
				hasSeveral[l.Service] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(hasSeveral), finding.Service.Compare)
}

// twinServers returns the sets of servers that have several rare ports in common, each ascending.
func (h *neighbourhood) twinServers() (sets [][]int32) {
	const leastPorts = 2
	common := map[[2]int32]int{}
	twins := map[int32][]int32{}
	for _, hosts := range h.hostsOfManyPorts() {
		for i, a := range hosts {
			for _, b := range hosts[:i] {
				pair := [2]int32{a, b}
				common[pair]++
				if common[pair] == leastPorts {
					twins[a] = append(twins[a], b)
					twins[b] = append(twins[b], a)
				}
			}
		}
	}
	isPlaced := map[int32]bool{}
	for _, first := range slices.Sorted(maps.Keys(twins)) {
		var set []int32
		for queue := []int32{first}; len(queue) > 0; queue = queue[1:] {
			if host := queue[0]; !isPlaced[host] {
				isPlaced[host] = true
				set = append(set, host)
				queue = append(queue, twins[host]...)
			}
		}
		if set != nil {
			slices.Sort(set)
			sets = append(sets, set)
		}
	}
	return sets
}

// hostsOfManyPorts returns, for each rare port, its servers that have another one too, ascending.
func (h *neighbourhood) hostsOfManyPorts() map[finding.Service][]int32 {
	portsOf := make([][]finding.Service, len(h.servers))
	for _, u := range h.users {
		for _, l := range u.Links {
			if h.OnPort[l.Service] > 1 && !slices.Contains(portsOf[l.Server], l.Service) {
				portsOf[l.Server] = append(portsOf[l.Server], l.Service)
			}
		}
	}
	hosts := map[finding.Service][]int32{}
	for host, ports := range portsOf {
		if len(ports) < 2 {
			continue
		}
		for _, port := range ports {
			hosts[port] = append(hosts[port], int32(host))
		}
	}
	const mostTwins = 200 // each two of them are compared
	maps.DeleteFunc(hosts, func(_ finding.Service, on []int32) bool { return len(on) > mostTwins })
	return hosts
}

// markReturnsToPorts notes where a customer goes through the servers on a rare port. It uses each of them once, and
// still keeps returning.
func markReturnsToPorts(uses []serverUse) {
	const leastServers, leastSlices = 3, 6
	type period struct {
		servers     int
		first, last flow.Slice
	}
	periods := map[finding.Service]period{}
	for _, use := range uses {
		if !use.trace.IsBrief() || use.service == anyWeb || !isTelling(use.service) {
			continue
		}
		p, isKnown := periods[use.service]
		if !isKnown {
			p.first = use.first
		}
		periods[use.service] = period{p.servers + 1, min(p.first, use.first), max(p.last, use.first)}
	}
	for i, use := range uses {
		if p := periods[use.service]; p.servers >= leastServers && p.last-p.first >= leastSlices {
			uses[i].trace = use.trace.AsReturn()
		}
	}
}
