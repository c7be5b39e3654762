package bipartite

import (
	"math/rand/v2"
	"slices"
)

// tie links two clients, or two communities, that share peers.
type tie struct {
	to     int32
	weight float32
}

// table has a row for each number from 0, all in one array.
type table[T any] struct {
	start []int // by row, and then the end of the last one
	cells []T
}

// newTable returns a table with rows of the given sizes, and the place of each row's first cell.
// It takes over sizes.
func newTable[T any](sizes []int) (t table[T], next []int) {
	t.start = make([]int, len(sizes)+1)
	for x, size := range sizes {
		t.start[x+1] = t.start[x] + size
	}
	t.cells = make([]T, t.start[len(sizes)])
	copy(sizes, t.start)
	return t, sizes
}

func (t *table[T]) rows() int { return len(t.start) - 1 }

func (t *table[T]) row(x int) []T { return t.cells[t.start[x]:t.start[x+1]] }

// Communities parts the clients by Louvain's method (Blondel et al. 2008), by their peers with at most
// most clients. It returns the parts of all levels, each ascending: the last level hides small ones.
func (g *Graph) Communities(most int) (all [][]int32) {
	ties := g.ties(most)
	community := make([]int32, len(g.of)) // by client
	for c := range community {
		community[c] = int32(c)
	}
	for {
		in, n := move(ties, g.least)
		if n == ties.rows() {
			return all
		}
		for c, x := range community {
			community[c] = in[x]
		}
		vertices := membersOf(in, n)
		clients := membersOf(community, n)
		for x := range n {
			if grew := len(vertices.row(x)) > 1; grew {
				all = append(all, slices.Clip(clients.row(x)))
			}
		}
		ties = contract(ties, in, vertices)
	}
}

// membersOf returns the members, ascending, of each of n communities. in has the community of each member.
func membersOf(in []int32, n int) table[int32] {
	sizes := make([]int, n)
	for _, c := range in {
		sizes[c]++
	}
	members, next := newTable[int32](sizes)
	for x, c := range in {
		members.cells[next[c]] = int32(x)
		next[c]++
	}
	return members
}

// reach is with how many of a peer's other clients one is tied on either side, so that ties do not
// grow with the square of a peer's degree.
const reach = 3

// tiesEach returns how many ties a peer gives each of its clients: none if it has more than most.
func (g *Graph) tiesEach(peer, most int) int {
	n := len(g.with[peer])
	if n < 2 || g.degrees[peer] > float64(most) {
		return 0
	}
	return min(n-1, 2*reach)
}

// ties returns the ties of each client. A peer gives each of its clients a weight of at most 1.
func (g *Graph) ties(most int) table[tie] {
	sizes := make([]int, len(g.of))
	for p, with := range g.with {
		each := g.tiesEach(p, most)
		for _, c := range with {
			sizes[c] += each
		}
	}
	ties, next := newTable[tie](sizes)
	source := new(rand.PCG)
	random := rand.New(source)
	var order []int32
	for p, with := range g.with {
		each := g.tiesEach(p, most)
		if each == 0 {
			continue
		}
		n := len(with)
		order = append(order[:0], with...)
		if n > 2*reach+1 { // in an order of the peer's own, or clients with close numbers would be tied
			source.Seed(uint64(p), 0)
			random.Shuffle(n, func(i, j int) { order[i], order[j] = order[j], order[i] })
		}
		weight := float32(float64(n-1) / (g.degrees[p] - 1) / float64(each))
		for i, c := range order {
			for step := 1; step <= each; step++ {
				j := i + step
				if step > reach {
					j = i + n + reach - step
				}
				if j >= n {
					j -= n
				}
				ties.cells[next[c]] = tie{order[j], weight}
				next[c]++
			}
		}
	}
	return ties
}

// passes bounds how often each vertex may move on one level; later passes change little.
const passes = 6

// tally is what move knows of a community. Both numbers are read together, so they share a cache line.
type tally struct {
	volume float64 // the degrees of its vertices
	tied   float64 // the weight of its ties to the vertex that is being moved
}

// move puts each vertex where it adds most to the modularity, and numbers the n communities. least
// is the least total weight.
func move(ties table[tie], least float64) (in []int32, n int) {
	in = make([]int32, ties.rows())
	degree := make([]float64, len(in))
	tallies := make([]tally, len(in))
	total := 0.
	for x := range in {
		for _, t := range ties.row(x) {
			degree[x] += float64(t.weight)
		}
		in[x] = int32(x)
		tallies[x].volume = degree[x]
		total += degree[x]
	}
	total = max(total, least, 1)
	var near []int32
	for pass, moved := 0, true; moved && pass < passes; pass++ {
		moved = false
		for x := range in {
			near = near[:0]
			for _, t := range ties.row(x) {
				if int(t.to) == x {
					continue
				}
				c := in[t.to]
				if tallies[c].tied == 0 {
					near = append(near, c)
				}
				tallies[c].tied += float64(t.weight)
			}
			best := in[x]
			tallies[best].volume -= degree[x]
			most := tallies[best].tied - degree[x]*tallies[best].volume/total
			for _, c := range near {
				if value := tallies[c].tied - degree[x]*tallies[c].volume/total; value > most+1e-9 {
					best, most = c, value
				}
				tallies[c].tied = 0
			}
			moved = moved || best != in[x]
			in[x] = best
			tallies[best].volume += degree[x]
		}
	}
	return in, renumber(in)
}

// renumber numbers communities from 0, in the order of their first vertices, and returns how many
// there are.
func renumber(in []int32) (n int) {
	number := make([]int32, len(in))
	for x, c := range in {
		if number[c] == 0 {
			n++
			number[c] = int32(n)
		}
		in[x] = number[c] - 1
	}
	return n
}

// contract returns the ties between communities, each once. vertices has the members of each community.
func contract(ties table[tie], in []int32, vertices table[int32]) table[tie] {
	n := vertices.rows()
	next := table[tie]{start: make([]int, n+1), cells: make([]tie, 0, len(ties.cells))}
	place := make([]int32, n) // place + 1 in the row that is being made
	for c := range n {
		row := next.cells[len(next.cells):]
		for _, x := range vertices.row(c) {
			for _, t := range ties.row(int(x)) {
				to := in[t.to]
				if place[to] == 0 {
					row = append(row, tie{to: to})
					place[to] = int32(len(row))
				}
				row[place[to]-1].weight += t.weight
			}
		}
		for _, t := range row {
			place[t.to] = 0
		}
		next.start[c+1] = next.start[c] + len(row)
		next.cells = next.cells[:next.start[c+1]]
	}
	return next
}
