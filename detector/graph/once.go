package graph

import "github.com/flowhound/flowhound/internal/flow"

// Rules judge a customer by all its links, and need only sums of an outside host. So with
// Config.PairsOnce a pair is stored for each of its hosts but an outside one beside a customer. At an ISP's
// edge that is once. A pair of two customers, or of none, is stored for both.
//
// Collectors may have different prefixes, so that a contact calls a host an outside host which others
// call a customer. Such a host gets all its pairs from the time when it is first called a customer. A pair
// that is stored takes all its contacts, whatever they say.

// The ends of a pair are numbered as the directions that start there.
const loEnd, hiEnd = forward, backward

// isOutside reports whether, by the customerBits of a pair, only the other end is a customer.
func isOutside(ends uint8, end int) bool { return ends&customerBits == 1<<(1-end) }

// noteCustomers remembers which hosts a pair calls customers.
func (g *Graph) noteCustomers(p *pair) {
	if !g.cfg.PairsOnce {
		return
	}
	for end := loEnd; end <= hiEnd; end++ {
		if p.ends>>end&1 != 0 {
			g.hostEntry(p.source(end)).customer = true
		}
	}
}

// needs reports whether a pair is stored for one of its ends. The host is at a place of its shard, or absent.
func (g *Graph) needs(ends uint8, end int, s flow.Shard, place uint32) bool {
	if !g.cfg.PairsOnce || !isOutside(ends, end) {
		return true
	}
	return place != absent && g.hosts[s].entries[place].customer
}

// wants reports whether a contact of located hosts begins a pair in this graph.
func (g *Graph) wants(l *lookup) bool {
	ends := endsOf(l)
	forLo := g.owned[l.lo.Shard] && g.needs(ends, loEnd, l.lo.Shard, l.placeLo)
	forHi := g.owned[l.hi.Shard] && g.needs(ends, hiEnd, l.hi.Shard, l.placeHi)
	return forLo || forHi
}

// storesFor reports for which of its hosts a graph of some shards stores a pair.
func (g *Graph) storesFor(shards *flow.ShardSet, p *pair) (lo, hi bool) {
	lo = shards[p.lo.shard()] && g.needs(p.ends, loEnd, p.lo.shard(), p.lo.local())
	hi = shards[p.hi.shard()] && g.needs(p.ends, hiEnd, p.hi.shard(), p.hi.local())
	return lo, hi
}
