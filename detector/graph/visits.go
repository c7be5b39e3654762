package graph

import (
	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/internal/flow"
)

// Most pairs at an ISP's edge are visits: answered connections to a popular web server. A graph
// that is out of room forgets the visits that have been idle for longest before it evicts a slice.
//
// Which visits go depends on the server and on time, not on whom else the client knows. The chance
// model takes all degrees as given, so it holds for the rest: a random graph stays one if its links
// are thinned at random.
const (
	popular   = 100  // peers from which on a web server is popular
	leastIdle = 12   // slices; an hourly beacon is never idle for so long at the default length
	keptEach  = 16   // one in so many visits stays, so that a slow beacon to a popular server shows
	afterThin = 0.95 // share of the bounds that is taken afterwards, so that it is not done each slice
)

// visit is a pair that may go.
type visit struct {
	local uint32
	last  uint16 // its newest slice, counted from the oldest of the graph
	links uint8
}

// thin forgets idle visits, the oldest first, until there is room. The result does not depend on
// the store's layout.
func (g *Graph) thin() {
	if g.taken() <= 1 || g.newest-g.oldest <= leastIdle {
		return
	}
	var visits [flow.Shards][]visit
	inParallel(flow.Shards, func(s int) { visits[s] = g.idleVisits(&g.pairs[s]) })
	last, found := g.enough(&visits)
	if !found {
		return
	}
	for s, list := range visits {
		for _, v := range list {
			if v.last <= last {
				g.forget(makeRef(flow.Shard(s), v.local))
			}
		}
	}
	g.stats.Thinned = max(g.stats.Thinned, g.oldest+flow.Slice(last))
	g.listDue() // else the lists keep four bytes of each visit for a whole window
}

// idleVisits returns the visits of a shard that may go.
func (g *Graph) idleVisits(ps *pairs) (visits []visit) {
	for local := range ps.entries {
		p := &ps.entries[local]
		if p.bits&liveBits == 0 || p.bits&answeredBit == 0 || LayerOf(p.proto, p.port) != Web {
			continue
		}
		v := visit{local: uint32(local)}
		for dir := forward; dir <= backward; dir++ {
			if p.live(dir) {
				v.last, v.links = max(v.last, p.seen[dir]-uint16(g.oldest)), v.links+1
			}
		}
		if g.oldest+flow.Slice(v.last)+leastIdle < g.newest && g.dispensable(p, ps) {
			visits = append(visits, v)
		}
	}
	return visits
}

// dispensable reports whether an answered web pair has a popular server, is not among those that
// stay, and is no beacon.
func (g *Graph) dispensable(p *pair, ps *pairs) bool {
	client, server := g.hostEntry(p.lo), g.hostEntry(p.hi)
	if p.bits&loServesBit != 0 {
		client, server = server, client
	}
	return server.pairs >= popular && priority(&client.key, &server.key)%keptEach != 0 &&
		ps.chains.state(p.chain).Beat(0).Score < chain.Clear
}

// enough returns the slice, counted from the oldest, up to which visits have to go.
func (g *Graph) enough(visits *[flow.Shards][]visit) (last uint16, found bool) {
	bySlice := make([]struct{ pairs, links uint64 }, g.newest-g.oldest)
	for _, list := range visits {
		for _, v := range list {
			bySlice[v.last].pairs++
			bySlice[v.last].links += uint64(v.links)
		}
	}
	pairs, links := g.stats.Pairs, g.stats.Links
	for s, n := range bySlice {
		if n.pairs > 0 && g.cfg.taken(g.stats.Hosts, pairs, links) > afterThin {
			last, found, pairs, links = uint16(s), true, pairs-n.pairs, links-n.links
		}
	}
	return last, found
}

// forget drops a visit.
func (g *Graph) forget(r ref) {
	for dir := forward; dir <= backward; dir++ {
		if g.pairEntry(r).live(dir) {
			g.unlink(r, dir)
		}
	}
}
