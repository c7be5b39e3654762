package api

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/internal/flow"
)

// HostService sums up the traffic of a host on one service. Each peer counts once, with the service of
// its newest contact and the flows and bytes of both directions.
type HostService struct {
	Proto uint8  `json:"proto"`
	Port  uint16 `json:"port"`
	// Inbound says that the port is the host's own. Other says that this is the sum of all the less
	// used services in that direction, without protocol and port.
	Inbound    bool   `json:"inbound"`
	Other      bool   `json:"other,omitempty"`
	Peers      int    `json:"peers"`
	Unanswered int    `json:"unanswered"` // of the peers
	Flows      uint64 `json:"flows"`
	Bytes      uint64 `json:"bytes"`
	// LastContacts counts the peers by the slice of their newest contact, the oldest first. The graph
	// keeps no earlier times.
	LastContacts []PeersAt `json:"last_contacts"`
}

// PeersAt is a number of peers at the end of a slice.
type PeersAt struct {
	Time  time.Time `json:"time"`
	Peers int       `json:"peers"`
}

const (
	mostServices = 8      // that are not summed up as others
	summedPeers  = 50_000 // pseudonyms are random, so the first ones are a fair sample
)

// service is a service in one direction.
type service struct {
	proto          uint8
	port           uint16
	inbound, other bool
}

// serviceOf returns the service of a link that a host has, and which may be inbound.
func serviceOf(l pair) service {
	return service{proto: l.Proto, port: l.Port, inbound: !l.Called}
}

// services returns the traffic of a host by service, the one with the most flows first: a scan has many, and
// so has a beacon to one server.
func services(e *epoch.Epoch, pairs []pair) []HostService {
	links := slices.DeleteFunc(slices.Clone(pairs), pair.isGone)
	flows := map[service]uint64{}
	for _, l := range links {
		flows[serviceOf(l)] += uint64(max(1, l.Flows))
	}
	named := first(mostServices, slices.SortedFunc(maps.Keys(flows), func(a, b service) int {
		return cmp.Or(cmp.Compare(flows[b], flows[a]), cmp.Compare(a.port, b.port), cmp.Compare(a.proto, b.proto), compareBools(a.inbound, b.inbound))
	}))
	groups := map[service][]pair{}
	for _, l := range links {
		s := serviceOf(l)
		if !slices.Contains(named, s) {
			s = service{inbound: s.inbound, other: true}
		}
		groups[s] = append(groups[s], l)
	}
	list := []HostService{}
	for _, s := range append(named, service{other: true}, service{other: true, inbound: true}) {
		if len(groups[s]) > 0 {
			list = append(list, s.sum(groups[s], e.End))
		}
	}
	return list
}

func compareBools(a, b bool) int {
	order := map[bool]int{true: 1}
	return order[a] - order[b]
}

// sum adds up the links of a service.
func (s service) sum(links []pair, end func(flow.Slice) time.Time) HostService {
	sum := HostService{Proto: s.proto, Port: s.port, Inbound: s.inbound, Other: s.other, Peers: len(links)}
	bySlice := map[flow.Slice]int{}
	for _, l := range links {
		sum.Flows, sum.Bytes = sum.Flows+uint64(l.Flows), sum.Bytes+l.Bytes
		if bySlice[l.LastSeen]++; !l.Answered {
			sum.Unanswered++
		}
	}
	for _, at := range slices.Sorted(maps.Keys(bySlice)) {
		sum.LastContacts = append(sum.LastContacts, PeersAt{end(at), bySlice[at]})
	}
	return sum
}
