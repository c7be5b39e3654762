package campaign

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
)

// world is a generated network with web sites, rare services and the clouds of vendors.
type world struct {
	*rand.Rand
	of      [][]int32
	servers []Server
	ports   map[int]int32 // their servers
}

func newWorld(seed uint64, customers int) *world {
	w := &world{Rand: rand.New(rand.NewPCG(seed, 1)), of: make([][]int32, customers), ports: map[int]int32{}}
	sites := w.newServers(customers, 0)
	for c := range w.of {
		for range 4 {
			w.link(int32(c), sites[int(math.Pow(float64(len(sites)), w.Float64()))-1])
		}
	}
	for _, server := range w.newServers(customers/8, 0) {
		for _, c := range w.draw(int(2 * math.Pow(50, math.Pow(w.Float64(), 1.5)))) {
			w.link(c, server)
		}
	}
	for range 25 {
		w.sell(int(float64(customers) * .005 * math.Pow(20, w.Float64())))
	}
	return w
}

// newServers adds hosts, on a rare port unless it is 0.
func (w *world) newServers(n, port int) (servers []int32) {
	for range n {
		servers = append(servers, int32(len(w.servers)))
		w.servers = append(w.servers, Server{Use: group.UseStays, IsSteady: true})
	}
	if port == 0 {
		return servers
	}
	if _, isKnown := w.ports[port]; !isKnown {
		w.ports[port] = w.newServers(1, 0)[0]
	}
	onPort := &w.servers[w.ports[port]]
	onPort.Hosts = append(onPort.Hosts, servers...)
	return servers
}

// link lets a customer use a server, and its port.
func (w *world) link(c, server int32) {
	if slices.Contains(w.of[c], server) {
		return
	}
	w.of[c] = append(w.of[c], server)
	for _, port := range slices.Sorted(maps.Values(w.ports)) {
		if slices.Contains(w.servers[port].Hosts, server) {
			w.link(c, port)
		}
	}
}

// visit lets some customers use a new server once, and returns it.
func (w *world) visit(clients []int32) int32 {
	server := w.infect(clients, 1, 1, 0)[0]
	w.servers[server] = Server{Use: group.UseOnce}
	return server
}

// draw returns different customers.
func (w *world) draw(n int) (customers []int32) {
	for len(customers) < n {
		if c := w.Int32N(int32(len(w.of))); !slices.Contains(customers, c) {
			customers = append(customers, c)
		}
	}
	return customers
}

// connect lets each client use some of the servers.
func (w *world) connect(clients, servers []int32, each int) {
	for _, c := range clients {
		for _, i := range w.Perm(len(servers))[:min(each, len(servers))] {
			w.link(c, servers[i])
		}
	}
}

// sell adds a device model with its vendor's cloud, and returns the owners.
func (w *world) sell(devices int) []int32 {
	owners := w.draw(devices)
	w.connect(owners, w.newServers(1+w.IntN(14), 0), 1+w.IntN(3))
	return owners
}

// infect gives some bots new C2 servers, and returns these.
func (w *world) infect(bots []int32, servers, each, port int) []int32 {
	c2 := w.newServers(servers, port)
	w.connect(bots, c2, each)
	return c2
}

// graph returns the graph without the servers of one client, as the nodes send it.
func (w *world) graph() *Graph {
	clients := make([]int, len(w.servers))
	for _, row := range w.of {
		for _, s := range row {
			clients[s]++
		}
	}
	all := Census{Customers: len(w.of)}
	for _, n := range clients {
		if n > 1 {
			all.Servers.Add(n)
			all.Links += n
		}
	}
	of := make([][]int32, len(w.of))
	for c, row := range w.of {
		of[c] = slices.DeleteFunc(slices.Clone(row), func(s int32) bool { return clients[s] < 2 })
	}
	return New(of, w.servers, all)
}

// graphOf returns the graph in which all clients but some are hidden.
func (w *world) graphOf(seen []int32) *Graph {
	g := w.graph()
	of := make([][]int32, len(g.of))
	servers := slices.Clone(g.servers)
	for c, row := range g.of {
		if slices.Contains(seen, int32(c)) {
			of[c] = row
			continue
		}
		for _, s := range row {
			servers[s].Hidden++
		}
	}
	return New(of, servers, g.Census)
}
