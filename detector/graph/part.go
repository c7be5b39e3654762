package graph

import (
	"iter"

	"github.com/flowhound/flowhound/internal/flow"
)

// Owned tells which shards are the graph's.
func (g *Graph) Owned() [flow.Shards]bool {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.owned
}

// Parts yields a saver of each of some owned shards, which has what a graph of that shard stores. The
// caller closes it, and changes the graph only when the last one is closed.
func (g *Graph) Parts(shards []flow.Shard) iter.Seq2[flow.Shard, *Saver] {
	return func(yield func(flow.Shard, *Saver) bool) {
		g.mu.RLock()
		refs, withFlow := g.pairsOf(shards), g.linksWithFlow()
		g.mu.RUnlock()
		for _, s := range shards {
			if !yield(s, g.part(s, refs[s], withFlow)) {
				return
			}
			refs[s] = nil
		}
	}
}

// pairsOf returns the pairs that are stored for each of some shards, ascending.
func (g *Graph) pairsOf(shards []flow.Shard) (refs [flow.Shards][]ref) {
	wanted := flow.SomeShards(shards...)
	for s := range g.pairs {
		for local := range g.pairs[s].entries {
			p := &g.pairs[s].entries[local]
			lo, hi := p.lo.shard(), p.hi.shard()
			if p.bits&liveBits == 0 || !wanted[lo] && !wanted[hi] {
				continue
			}
			forLo, forHi := g.storesFor(&wanted, p)
			if forLo {
				refs[lo] = append(grow(refs[lo]), makeRef(flow.Shard(s), uint32(local)))
			}
			isListed := forLo && hi == lo
			if forHi && !isListed {
				refs[hi] = append(grow(refs[hi]), makeRef(flow.Shard(s), uint32(local)))
			}
		}
	}
	return refs
}

// part returns a saver of a shard, whose pairs are given.
func (g *Graph) part(shard flow.Shard, pairs []ref, withFlow *linksWithFlow) *Saver {
	g.mu.RLock()
	s := &Saver{g: g, refs: pairs, withFlow: withFlow}
	s.owned[shard] = true
	for i := range s.number {
		s.number[i] = make(placeNumbers, (len(g.hosts[i].entries)+63)/64)
	}
	for i, r := range pairs {
		p := g.pairEntry(r)
		s.number[p.lo.shard()].add(p.lo.local())
		s.number[p.hi.shard()].add(p.hi.local())
		if n := len(s.pairs); n > 0 && s.pairs[n-1].shard == r.shard() && i-s.pairs[n-1].first < savedChunk {
			s.pairs[n-1].end++
		} else {
			s.pairs = append(s.pairs, stretch{r.shard(), i, i + 1})
		}
	}
	for _, numbers := range s.number {
		numbers.count()
	}
	s.dealHosts()
	return s
}

// Join adds the shards of another graph, which was made of the same contacts. A pair that both
// have stays as it is here.
func (g *Graph) Join(part *Graph) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.started {
		g.oldest, g.newest, g.started = part.oldest, part.newest, part.started
	}
	part.Expire(g.oldest)
	had := g.owned
	for s := range g.owned {
		g.owned[s] = had[s] || part.owned[s]
	}
	for s := range part.pairs {
		for local := range part.pairs[s].entries {
			p := &part.pairs[s].entries[local]
			if p.bits&liveBits != 0 {
				g.copyPair(part, makeRef(flow.Shard(s), uint32(local)))
			}
		}
	}
	g.joinFolded(part, had)
	g.newest = max(g.newest, part.newest)
	clear(g.capped) // built anew when a cap is reached
}

// copyPair adds a pair of another graph, unless this one has it.
func (g *Graph) copyPair(from *Graph, other ref) {
	p := from.pairEntry(other)
	a, b := from.hostEntry(p.lo), from.hostEntry(p.hi)
	lo, hi := flow.Host{Pseudonym: a.key, Shard: p.lo.shard()}, flow.Host{Pseudonym: b.key, Shard: p.hi.shard()}
	l := lookup{lo: &lo, hi: &hi, hashLo: g.hashHost(&a.key), hashHi: g.hashHost(&b.key)}
	g.locate(&l)
	if l.known {
		if _, has := g.pairs[lo.Shard].find(l.hash, l.refLo, l.refHi); has {
			return
		}
	}
	r, ok := g.newPairOf(&l, a.gen, b.gen)
	if !ok {
		return
	}
	added := g.pairEntry(r)
	lower, higher := added.lo, added.hi
	*added = *p
	added.lo, added.hi = lower, higher
	g.noteCustomers(added)
	added.setChain(g.pairs[r.shard()].chains.add(from.pairs[other.shard()].chains.state(p.chain())))
	g.pairs[r.shard()].setCounters(r.local(), from.pairs[other.shard()].counters(other.local()))
	var d Detail
	if from.pairs[other.shard()].loadDetail(other.local(), &d) {
		g.pairs[r.shard()].storeDetail(r.local(), &d)
		g.details[g.home(r)]++
	}
	for dir := forward; dir <= backward; dir++ {
		if added.live(dir) {
			g.pairs[r.shard()].flows.add(linkAt(r.local(), dir), from.pairs[other.shard()].flows.of(linkAt(other.local(), dir)))
			g.hostEntry(added.source(dir)).out++
			g.stats.Links++
		}
	}
	due := wide(from.oldest, p.due)
	g.due[due] = append(grow(g.due[due]), r)
}
