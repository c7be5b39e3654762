package cases

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Nobody reads thousands of servers. A pool is those of which a case says the same, and a person takes it as one.

const (
	readableServers = 20 // need no pools
	leastInPool     = 4
	// A port has a pool of its own if one in so many of the like servers has it.
	commonPortOneIn = 10
	// A proposed server with so many times the median of clients stands alone: it may be a vendor's cloud.
	timesMedian = 10
)

// Pools returns the name of each server's pool, such as "proposed:uploads:6000/tcp". One that stands alone has none.
func Pools(proposals []Proposal) map[flow.Host]string {
	servers := mainPorts(proposals)
	if len(servers) <= readableServers {
		return nil
	}
	byKind := map[string][]Proposal{}
	for _, p := range servers {
		byKind[p.kind()] = append(byKind[p.kind()], p)
	}
	names := map[flow.Host]string{}
	for kind, alike := range byKind {
		for port, pool := range byPort(withoutOutliers(alike)) {
			if len(pool) < leastInPool {
				continue
			}
			name := kind + ":" + port
			for _, h := range pool {
				names[h] = name
			}
		}
	}
	return names
}

// mainPorts returns one proposal for each server: a port that waits for a verdict, else a listed one, else the most used.
func mainPorts(proposals []Proposal) map[flow.Host]Proposal {
	servers := map[flow.Host]Proposal{}
	for _, p := range proposals {
		if main, isKnown := servers[p.Host]; !isKnown || p.outranks(main) {
			servers[p.Host] = p
		}
	}
	return servers
}

func (p Proposal) outranks(other Proposal) bool {
	switch {
	case p.waits() != other.waits():
		return p.waits()
	case p.IsListed() != other.IsListed():
		return p.IsListed()
	}
	return p.Found.Clients > other.Found.Clients
}

func (p Proposal) waits() bool { return p.IsProposed && !p.IsListed() }

// kind returns the name of a server's pool, without the port.
func (p Proposal) kind() string {
	use := cmp.Or(p.Use.String(), "unknown")
	switch {
	case p.IsListed():
		return "confirmed"
	case p.IsProposed:
		return "proposed:" + use
	}
	return "left-out:" + use
}

// withoutOutliers takes over some servers of one kind, and drops those that a person must see before the verdict.
func withoutOutliers(servers []Proposal) []Proposal {
	slices.SortFunc(servers, func(a, b Proposal) int { return cmp.Compare(a.Found.Clients, b.Found.Clients) })
	median := max(1, servers[len(servers)/2].Found.Clients)
	return slices.DeleteFunc(servers, func(p Proposal) bool { return p.waits() && p.Found.Clients > timesMedian*median })
}

// byPort divides servers by the name of their port. The rare ports are one, but a web site must not hide among them.
func byPort(servers []Proposal) map[string][]flow.Host {
	counts := map[finding.Service]int{}
	for _, p := range servers {
		counts[p.service()]++
	}
	pools := map[string][]flow.Host{}
	for _, p := range servers {
		name := "other-ports"
		if s := p.service(); commonPortOneIn*counts[s] >= len(servers) || s.Layer() == graph.Web {
			protocol, _, _ := strings.Cut(s.String(), " ")
			name = fmt.Sprintf("%d/%s", s.Port, strings.ToLower(protocol))
		}
		pools[name] = append(pools[name], p.Host)
	}
	return pools
}
