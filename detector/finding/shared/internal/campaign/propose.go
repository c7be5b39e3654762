package campaign

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/internal/chance"
)

// leastLift is how many times as many known bots as by chance make a server worth a look.
const leastLift = 2

// proposal is a server with more known bots than its size lets expect.
type proposal struct {
	server int32
	// surprise orders servers of all sizes.
	surprise float64
}

// proposals returns the servers at which some known bots are more common than elsewhere, the best first.
func (g *Graph) proposals(bots []int32) (all []proposal) {
	counts := make([]int, len(g.servers))
	for _, c := range bots {
		for _, s := range g.of[c] {
			counts[s]++
		}
	}
	for number, found := range counts {
		if found == 0 {
			continue
		}
		s := int32(number)
		share := float64(g.clients(s)) / float64(g.Customers)
		if float64(found) >= leastLift*share*float64(len(bots)) {
			all = append(all, proposal{s, chance.Bound(found, len(bots), share)})
		}
	}
	slices.SortFunc(all, bySurprise)
	return all
}

// bySurprise puts the highest surprise first.
func bySurprise(a, b proposal) int {
	return cmp.Or(cmp.Compare(b.surprise, a.surprise), cmp.Compare(a.server, b.server))
}

// Propose returns the best servers of each source, ascending. Their hidden clients
// are about as many as the budget allows. Each source has an equal share of it, so that thousands of scanners
// do not hide five hosts from a honeypot. What a small source leaves goes to the larger ones.
func (g *Graph) Propose(sources []Source, budget int) (servers []int32) {
	sources = slices.Clone(sources)
	slices.SortStableFunc(sources, func(a, b Source) int { return cmp.Compare(len(a.Bots), len(b.Bots)) })
	isProposed := make([]bool, len(g.servers))
	for i, source := range sources {
		share := max(1, budget/(len(sources)-i))
		spent := 0
		for _, p := range g.proposals(source.Bots) {
			if spent >= share {
				break
			}
			if !isProposed[p.server] {
				isProposed[p.server] = true
				servers = append(servers, p.server)
				spent += g.servers[p.server].Hidden
			}
		}
		budget -= spent
	}
	slices.Sort(servers)
	return servers
}
