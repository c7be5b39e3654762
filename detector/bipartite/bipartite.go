// Package bipartite finds sets of clients that share peers. It asks nothing of a link but that it
// was seen once, so it works where routers sample and export one direction.
//
// One number decides who belongs to a set: the rank that two steps of a random walk bring to a client
// from the set, as in BotCloud's honeypot-weighted PageRank (François et al. 2011 §IV-B), against
// what the client's degree explains. Each peer gives the share of members among its other clients,
// from 0 to 1, and no one member gives most of the sum. If a client chose its peers as non-members do, the probability of a sum r where μ is
// expected is at most e^−s (Chernoff), with the surprise
//
//	s = r·ln(r/μ) − r + μ
//
// A client is named from s = [Bar] on. Those named are the set of the next walk.
package bipartite

import "math"

// Bar is the surprise from which a client is named: by chance at most one in 100,000 is.
const Bar = 11.5

// Graph has clients and their peers, each numbered from 0. It is immutable.
type Graph struct {
	of, with [][]int32 // peers by client, clients by peer
	degrees  []float64 // by peer, with the clients that are left out
	links    float64   // that count for chance
	least    float64   // see Rest.Least
	clients  int       // with those that are left out
}

// Rest is what a graph knows of the clients that are left out of it.
type Rest struct {
	Degrees        []uint32 // by peer, how many of them it has
	Clients, Links int
	// Least is the least number of links that count for chance. In a small network a botnet has most
	// of the shared links, and would explain itself.
	Least int
}

// New returns the graph of the peers of each client, which are below len(rest.Degrees). Peers with
// one client are left out. It takes over the rows.
func New(of [][]int32, rest Rest) *Graph {
	g := &Graph{of: of, degrees: make([]float64, len(rest.Degrees)), least: float64(rest.Least), clients: rest.Clients}
	own, links := make([]int32, len(rest.Degrees)), 0
	for _, row := range of {
		for _, p := range row {
			own[p]++
		}
		links += len(row)
	}
	room := make([]int32, links)
	g.with = make([][]int32, len(own))
	for p, n := range own {
		g.degrees[p] = float64(n) + float64(rest.Degrees[p])
		g.with[p], room = room[:0:n], room[n:]
	}
	for c, row := range of {
		of[c] = row[:0]
		for _, p := range row {
			if g.degrees[p] > 1 {
				of[c], g.with[p] = append(of[c], p), append(g.with[p], int32(c))
			}
		}
		g.links += float64(len(of[c]))
		g.clients += min(1, len(of[c]))
	}
	g.links = max(g.links+float64(rest.Links), g.least)
	return g
}

// Belongs reports whether a peer belongs to a set of which so many members have it: at least two, and a
// third of its clients.
func (g *Graph) Belongs(peer int32, members int) bool {
	return members >= 2 && float64(3*members) >= g.degrees[peer]
}

// surprise returns −ln of Chernoff's bound for a sum of independent shares.
func surprise(seen, expected float64) float64 {
	if seen <= expected {
		return 0
	}
	return seen*math.Log(seen/expected) - seen + expected
}

// LogChoose returns the logarithm of the number of ways to choose k of n, and 0 if k exceeds n.
func LogChoose(n, k int) float64 {
	if k == 0 || k >= n {
		return 0
	}
	factorial := func(n int) float64 {
		l, _ := math.Lgamma(float64(n + 1))
		return l
	}
	return factorial(n) - factorial(k) - factorial(n-k)
}
