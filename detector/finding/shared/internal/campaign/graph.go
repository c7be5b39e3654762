// Package campaign finds the C2 servers of a botnet, and so its quiet bots, from a few known bots.
//
//  1. A count of the known bots of one source proposes servers (propose.go).
//  2. Each of the best servers grows into the set of servers that share its clients (grow.go).
//  3. A set is a campaign if chance does not explain the known bots among its clients (find.go).
//  4. Its servers, and the others that its clients share, get a class (classes.go).
//
// Which servers belong together follows from their clients, whoever is known. The sets that can be tested
// are therefore about as many as the servers, and the test allows for that number.
//
// A rare port is a server too, whose clients are all customers that use it. If each bot uses one of a hundred
// hosts, only their port ties these together. Before a test, its hosts take its place (ports.go).
package campaign

import (
	"math"
	"math/bits"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
)

// Census counts the whole network, of which a [Graph] has a part.
type Census struct {
	Customers int
	Servers   Sizes // those with several clients
	Links     int   // from all customers to hosts
}

// Sizes counts servers by the bit length of their number of clients.
type Sizes [16]int

// Add counts a server with so many clients.
func (s *Sizes) Add(clients int) { s[s.place(clients)]++ }

func (s *Sizes) place(clients int) int { return min(bits.Len(uint(clients)), len(s)-1) }

// from returns how many servers have about so many clients or more, at least 1.
func (s *Sizes) from(clients int) (n int) {
	for _, count := range s[s.place(clients):] {
		n += count
	}
	return max(1, n)
}

// tests returns ln of the number of tests that one of a server with so many clients stands for. The nth largest
// server gets a share of the error that falls with n, because a large one needs more known bots to stand out.
func (s *Sizes) tests(clients int) float64 {
	harmonic := 1 + math.Log(float64(s.from(0)))
	return math.Log(float64(s.from(clients)) * harmonic)
}

// Server is what a [Graph] knows of a host or a port beside its clients.
type Server struct {
	// Hidden is the number of its clients that the graph lacks. No known bot is among them.
	Hidden int
	// Hosts are the servers on a port, or on the same several ports. They are nil for a host.
	Hosts []int32
	// Port is that of a host if many programs use it, and else 0.
	Port uint16
	// IsBarred says that it cannot be a part of a campaign.
	IsBarred bool
	// IsSinkhole says that a reporter saw bots there, and IsConfirmed that a verdict lists it.
	IsSinkhole, IsConfirmed bool
	// These are what its [serveruse.Traces] say.
	Use                                  group.Use
	IsSteady, MayBeGateway, MayBeScraped bool
}

// Source is a set of customers that are known to be bots for the same reason.
type Source struct {
	Bots []int32 // clients of the graph
	// IsList says that a feed or a report names them, and IsByServer that they may be known only as the clients
	// of a known C2 server.
	IsList, IsByServer bool
}

// Graph has customers and the servers that they use, each numbered from 0. It is immutable.
type Graph struct {
	Census
	servers  []Server
	of, with [][]int32 // servers by client, clients by server
	sizes    []int     // by server, its clients with the hidden ones
	degrees  []int     // by client, its hosts
	ports    []int32   // the servers that are one
	rareTie  float64   // the surprise from which a server belongs with others
}

// New returns the graph in which each client uses some servers, none of them twice. It keeps its arguments.
func New(of [][]int32, servers []Server, all Census) *Graph {
	g := &Graph{Census: all, servers: servers, of: of, with: make([][]int32, len(servers))}
	g.Customers = max(g.Customers, 1)
	g.Links = max(g.Links, 1)
	const oneIn = 20 // sets has a server by chance
	g.rareTie = math.Log(oneIn * float64(g.Servers.from(0)))
	counts := make([]int, len(servers))
	links := 0
	for _, row := range of {
		links += len(row)
		for _, s := range row {
			counts[s]++
		}
	}
	room := make([]int32, links)
	g.sizes = make([]int, len(servers))
	for s, n := range counts {
		g.with[s] = room[:0:n]
		room = room[n:]
		g.sizes[s] = n + servers[s].Hidden
		if g.isPort(int32(s)) {
			g.ports = append(g.ports, int32(s))
		}
	}
	g.degrees = make([]int, len(of))
	for c, row := range of {
		for _, s := range row {
			g.with[s] = append(g.with[s], int32(c))
			if !g.isPort(s) {
				g.degrees[c]++
			}
		}
	}
	return g
}

// Server returns the server with a number.
func (g *Graph) Server(number int32) Server { return g.servers[number] }

// clients returns the number of all clients of a server.
func (g *Graph) clients(s int32) int { return g.sizes[s] }

// mostClients returns the number of clients beyond which servers are in ordinary use.
func (g *Graph) mostClients() int { return serveruse.MostClients(g.Customers) }
