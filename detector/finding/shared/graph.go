package shared

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
)

// graph returns the graph of the users and of the servers, ports and twins, which it numbers in this order. With
// onlyAsked, no campaign can have one of which some clients may be missing.
func (h *neighbourhood) graph(onlyAsked bool) *campaign.Graph {
	firstTwins := len(h.servers) + len(h.ports)
	all := make([]campaign.Server, firstTwins+len(h.twins))
	twinsOf := map[int32]int32{}
	for i, hosts := range h.twins {
		all[firstTwins+i].Hosts = hosts
		for _, host := range hosts {
			twinsOf[host] = int32(firstTwins + i)
		}
	}
	links := h.roomForTraces(len(all))
	of := make([][]int32, len(h.users))
	for c, u := range h.users {
		tie := func(number int32, l userLink) {
			if !slices.Contains(of[c], number) {
				of[c] = append(of[c], number)
				links[number] = append(links[number], u.traceOf(l))
			}
		}
		of[c] = make([]int32, 0, len(u.Links))
		for _, l := range u.Links {
			of[c] = append(of[c], l.Server)
			all[l.Server].Port = commonPort(l.Service)
			links[l.Server] = append(links[l.Server], u.traceOf(l))
			if place, isPort := slices.BinarySearchFunc(h.ports, l.Service, finding.Service.Compare); isPort {
				port := int32(len(h.servers) + place)
				all[port].Hosts = append(all[port].Hosts, l.Server)
				tie(port, l)
			}
			if twins, hasTwin := twinsOf[l.Server]; hasTwin {
				tie(twins, l)
			}
		}
	}
	for i := range all {
		s := &all[i]
		switch {
		case i < len(h.servers):
			h.describeHost(s, int32(i), len(links[i]))
		case i < firstTwins:
			slices.Sort(s.Hosts)
			s.Hosts = slices.Compact(s.Hosts)
			s.Hidden = max(0, h.OnPort[h.ports[i-len(h.servers)]]-len(links[i]))
		default:
			for _, host := range s.Hosts {
				s.Hidden += all[host].Hidden
			}
		}
		s.Use = links[i].Use()
		s.IsSteady = links[i].AreSteady()
		s.MayBeGateway = links[i].MayBeGateway()
		s.MayBeScraped = links[i].MayBeScraped()
		if s.IsConfirmed && !s.Use.IsEvidence() { // a person knows more
			s.Use, s.MayBeScraped = group.UseNotJudged, false
		}
		s.IsBarred = s.IsBarred || onlyAsked && !h.isAsked(int32(i))
	}
	return campaign.New(of, all, h.census())
}

// roomForTraces returns an empty list for each number of the graph. Those of the hosts share one allocation.
func (h *neighbourhood) roomForTraces(numbers int) []serveruse.Traces {
	counts, links := make([]int, numbers), 0
	for _, u := range h.users {
		links += len(u.Links)
		for _, l := range u.Links {
			counts[l.Server]++
		}
	}
	lists, room := make([]serveruse.Traces, numbers), make(serveruse.Traces, links)
	for i, n := range counts {
		lists[i] = room[:0:n]
		room = room[n:]
	}
	return lists
}

// commonPort returns [campaign.Server.Port].
func commonPort(s finding.Service) uint16 {
	if s.Layer() == graph.Web {
		return anyWeb.Port
	}
	if isTelling(s) {
		return 0
	}
	return s.Port
}

// describeHost completes the server with a number, of whose clients so many are users.
func (h *neighbourhood) describeHost(s *campaign.Server, number int32, users int) {
	host := &h.servers[number]
	s.Hidden = host.Folded
	if !h.isAsked(number) {
		s.Hidden = max(0, host.Peers-users)
	}
	s.IsBarred = host.Customer || host.HasCase || host.Witness == finding.Attacked
	s.IsSinkhole = host.Witness == finding.Sinkhole
	s.IsConfirmed = host.Confirmed
}

func (h *neighbourhood) census() campaign.Census {
	all := campaign.Census{Customers: h.customers, Servers: h.Servers, Links: h.Links}
	for _, customers := range h.OnPort {
		if customers >= campaign.LeastBots {
			all.Servers.Add(customers)
		}
	}
	return all
}

// isAsked reports whether all clients of a number of the graph are users. Those of a host with one peer always are.
func (h *neighbourhood) isAsked(number int32) bool {
	place := int(number) - len(h.servers)
	switch {
	case place < 0:
		host := &h.servers[number]
		return host.Peers == 1 || h.asked.hasHost(host.Host)
	case place < len(h.ports):
		return h.asked.hasPort(h.ports[place])
	}
	return !slices.ContainsFunc(h.twins[place-len(h.ports)], func(host int32) bool { return !h.isAsked(host) })
}

// requestFor returns the request for some numbers of the graph.
func (h *neighbourhood) requestFor(numbers []int32) (r request) {
	for _, number := range numbers {
		switch place := int(number) - len(h.servers); {
		case place < 0:
			r.Hosts = append(r.Hosts, h.servers[number].Host)
		case place < len(h.ports):
			r.Ports = append(r.Ports, h.ports[place])
		default:
			r.Hosts = append(r.Hosts, h.requestFor(h.twins[place-len(h.ports)]).Hosts...)
		}
	}
	return r
}
