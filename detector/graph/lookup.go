package graph

import "github.com/flowhound/flowhound/internal/flow"

// group is the number of contacts whose look-ups are done stage by stage, so
// that the cache misses of many overlap instead of following each other. What
// they touch, some eight cache lines each, stays in half of a first-level cache.
const group = 32

// lookup is a contact on its way into the store.
type lookup struct {
	contact *flow.Contact
	lo, hi  *flow.Host
	// bits are the contact's directions as lo and hi see them.
	bits           uint8
	loServes       uint8 // loServesBit if the port is that of lo
	gen            flow.Generation
	count          bool    // this half carries the counters
	known          bool    // both hosts are in the store
	before         prelude // set only for a contact with a burst
	hashLo, hashHi uint32
	hash           uint32 // of the pair
	refLo, refHi   ref
	// placeLo, placeHi and place are where the hosts and the pair probably
	// are, or absent. The hosts are there once they were looked up.
	placeLo, placeHi, place uint32
}

// orient turns a contact to lo < hi.
func (g *Graph) orient(c *flow.Contact) lookup {
	l := lookup{contact: c, lo: &c.Local, hi: &c.Remote, count: true, place: absent}
	out, in := c.Bits&flow.BitOut != 0, c.Bits&flow.BitIn != 0
	if l.hi.Less(l.lo) {
		l.lo, l.hi, out, in = l.hi, l.lo, in, out
		l.count = !g.owned[c.Remote.Shard]
	}
	if (l.lo == &c.Local) == (c.Bits&flow.BitServes != 0) {
		l.loServes = loServesBit
	}
	if out {
		l.bits |= 1 << forward
	}
	if in {
		l.bits |= 1 << backward
	}
	l.hashLo, l.hashHi = g.hashHost(&l.lo.Pseudonym), g.hashHost(&l.hi.Pseudonym)
	g.hosts[l.lo.Shard].fetch(l.hashLo)
	g.hosts[l.hi.Shard].fetch(l.hashHi)
	return l
}

// guessHosts notes where both hosts probably are.
func (g *Graph) guessHosts(l *lookup) {
	lo, hi := &g.hosts[l.lo.Shard], &g.hosts[l.hi.Shard]
	l.placeLo, l.placeHi = lo.candidate(l.hashLo), hi.candidate(l.hashHi)
	lo.fetchKey(l.placeLo)
	hi.fetchKey(l.placeHi)
}

// checkHosts is locate with the guess at hand.
func (g *Graph) checkHosts(l *lookup) {
	if l.placeLo == absent || l.placeHi == absent {
		return
	}
	lo, hi := &g.hosts[l.lo.Shard], &g.hosts[l.hi.Shard]
	if lo.entries[l.placeLo].key != l.lo.Pseudonym || hi.entries[l.placeHi].key != l.hi.Pseudonym {
		g.locate(l)
		return
	}
	l.found()
	g.pairs[l.lo.Shard].fetch(l.hash)
}

// locate looks both hosts up.
func (g *Graph) locate(l *lookup) {
	l.placeLo, _ = g.hosts[l.lo.Shard].find(l.hashLo, &l.lo.Pseudonym)
	l.placeHi, _ = g.hosts[l.hi.Shard].find(l.hashHi, &l.hi.Pseudonym)
	if l.known = l.placeLo != absent && l.placeHi != absent; l.known {
		l.found()
	}
}

// found notes that both hosts are at their places.
func (l *lookup) found() {
	l.known = true
	l.refLo, l.refHi = makeRef(l.lo.Shard, l.placeLo), makeRef(l.hi.Shard, l.placeHi)
	l.hash = hashPair(l.refLo, l.refHi)
}

// guessPair notes where the pair of known hosts probably is.
func (g *Graph) guessPair(l *lookup) {
	if l.known {
		ps := &g.pairs[l.lo.Shard]
		l.place = ps.candidate(l.hash)
		ps.fetchEntry(l.place)
	}
}
