package graph

import (
	"cmp"
	"math/bits"

	"github.com/flowhound/flowhound/internal/flow"
)

// Apply takes the contacts of one batch, whose pseudonyms are of generation
// gen. It never fails: what it refuses is counted by reason in [Stats].
// Applying a contact again, or its other half, leaves the topology as it is.
// Flows and bytes are evidence only; of a contact whose both shards are this
// node's, the half told to the lesser host carries them.
func (g *Graph) Apply(gen flow.Generation, contacts []flow.Contact) {
	g.mu.Lock()
	defer g.mu.Unlock()
	var batch [group]lookup
	for len(contacts) > 0 {
		n := min(group, len(contacts))
		g.applyGroup(gen, contacts[:n], batch[:0])
		contacts = contacts[n:]
	}
}

// applyGroup takes up to group contacts, stage by stage: each stage asks for the
// memory that the next one reads.
func (g *Graph) applyGroup(gen flow.Generation, contacts []flow.Contact, batch []lookup) {
	for i := range contacts {
		c := &contacts[i]
		if reason := g.admissible(c); reason != Reasons {
			g.stats.Drops[reason]++
			continue
		}
		if c.Unsolicited() && !g.solicited(c) {
			g.await(gen, c)
			continue
		}
		if c.Folded != (flow.Folded{}) {
			g.noteFolded(c)
		}
		if c.OnlyCounts() {
			continue
		}
		batch = append(batch, g.orient(c))
		batch[len(batch)-1].gen = gen
	}
	g.stats.Contacts += uint64(len(batch))
	for i := range batch {
		g.guessHosts(&batch[i])
	}
	for i := range batch {
		g.checkHosts(&batch[i])
	}
	for i := range batch {
		g.guessPair(&batch[i])
	}
	unlinks := g.unlinks
	for i := range batch {
		l := &batch[i]
		if !l.known || unlinks != g.unlinks {
			g.locate(l)
		}
		if !l.known || !g.refresh(l) {
			g.link(l, gen)
		}
	}
}

// admissible returns why a contact is refused, or Reasons if it is not.
func (g *Graph) admissible(c *flow.Contact) Reason {
	switch {
	case !g.owned[c.Local.Shard]:
		return NotOwned
	case c.Bits&(flow.BitOut|flow.BitIn) == 0 && !c.OnlyCounts():
		return Empty
	case c.Local == c.Remote:
		return SelfLink
	}
	if !g.started {
		g.start(c.Slice)
	}
	switch {
	case c.Slice < g.oldest:
		return TooOld
	case c.Slice-g.oldest >= maxSpan:
		return TooNew
	}
	g.newest = max(g.newest, c.Slice)
	return Reasons
}

// start sets the window of a graph that nobody told its oldest slice.
func (g *Graph) start(s flow.Slice) {
	g.started = true
	g.oldest = s - min(s, maxSpan/2)
}

// refresh updates a pair all of whose directions in the contact are live
// already, and reports whether it is such a pair. It notes where the pair is.
func (g *Graph) refresh(l *lookup) bool {
	ps := &g.pairs[l.lo.Shard]
	if !ps.holds(l.place, l.refLo, l.refHi) {
		var ok bool
		if l.place, ok = ps.find(l.hash, l.refLo, l.refHi); !ok {
			return false
		}
	}
	p := &ps.entries[l.place]
	if l.bits&^p.bits != 0 {
		return false
	}
	if p.isOtherUse(l.contact) {
		g.keepUse(makeRef(l.lo.Shard, l.place))
	}
	g.notePort(p, l)
	g.note(makeRef(l.lo.Shard, l.place), l)
	return true
}

// note enters a contact into its pair, whose live bits include the contact's.
func (g *Graph) note(r ref, l *lookup) {
	p, c := g.pairEntry(r), l.contact
	g.pairs[r.shard()].touch(r.local())
	for dir := forward; dir <= backward; dir++ {
		if l.bits&(1<<dir) != 0 && c.Slice > wide(g.oldest, p.seen[dir]) {
			p.seen[dir] = uint16(c.Slice)
		}
	}
	counts := p.preferCounted(c)
	if counts && c.Bits&flow.BitAnswered != 0 || c.Folded.Answered {
		p.bits |= answeredBit
	}
	if c.Traits.Private {
		p.notes |= privateBit
	}
	p.noteDuration(c)
	g.noteCustomers(p)
	g.pairs[r.shard()].noteFlows(r.local(), l)
	if l.count {
		if isOfNetwork := c.Traits.Sprayed > 0; counts && !isOfNetwork {
			g.pairs[r.shard()].count(r.local(), l)
		}
		g.pairs[r.shard()].chains.note(p, r.local(), c)
		if p.ends&detailBit != 0 || c.HasCounts() || c.Traits.IsBurst() {
			g.noteDetail(r, l)
		}
	}
}

// preferCounted lets records with counters decide whether a pair was answered, and how many flows it had. A
// NAT's event only says that there may have been an answer, and comes before or after the flow that tells. It
// reports whether a contact has a say.
func (p *pair) preferCounted(c *flow.Contact) bool {
	flows, bytes := p.unpack()
	if c.Out.Bytes|c.In.Bytes == 0 {
		isEvent := c.Uncounted() && c.Out.Flows|c.In.Flows != 0 // a duplicate has no flows either
		return !isEvent || bytes == 0
	}
	if hasOnlyEvents := bytes == 0 && flows > 0 && p.bits&answeredBit != 0; hasOnlyEvents {
		p.bits &^= answeredBit
		p.packed = 0
	}
	return true
}

// notePort keeps the lowest service of the newest slice, so that the order of
// contacts does not matter. One that does not show who called never replaces one
// that does.
func (g *Graph) notePort(p *pair, l *lookup) {
	c := l.contact
	newest := flow.Slice(0)
	for dir := forward; dir <= backward; dir++ {
		if p.live(dir) {
			newest = max(newest, wide(g.oldest, p.seen[dir]))
		}
	}
	if hasBurst(c) {
		l.before = p.preludeOf(c, g.oldest, newest)
	}
	p.noteEnds(l, newest)
	known := p.port|uint16(p.proto) != 0
	if known && (goesOn(c) || p.isSampledReply(l)) {
		if c.Slice > newest { // the service is of an older slice
			p.bits |= staleBit
		}
		return
	}
	order := cmp.Or(cmp.Compare(c.Port, p.port), cmp.Compare(c.Proto, p.proto), cmp.Compare(l.loServes, p.bits&loServesBit))
	if c.Slice < newest || c.Slice == newest && known && p.bits&staleBit == 0 && order >= 0 {
		return
	}
	p.port, p.proto, p.bits = c.Port, c.Proto, p.bits&^(loServesBit|staleBit)|l.loServes
	if goesOn(c) {
		p.bits |= staleBit
	}
}

// goesOn reports whether a contact does not show who called: it has a ping, or goes on with
// a TCP connection, of which the lower port was taken for the service's.
func goesOn(c *flow.Contact) bool {
	return c.Proto == 1 || c.Proto == 58 || c.Proto == 6 && c.Flags != 0 && c.Flags&flow.TCPSyn == 0
}

// isSampledReply reports whether a contact has only taken a pair's server for the caller. Without TCP flags, whoever
// sent a lone sampled packet passes for that.
func (p *pair) isSampledReply(l *lookup) bool {
	c := l.contact
	if isGuess := c.Rate != 0 && !c.Opened; !isGuess {
		return false
	}
	knowsClient := p.ends>>openedShift>>p.calling()&1 != 0
	goesToClient := l.loServes != p.bits&loServesBit && c.Proto == p.proto && c.Port > p.port
	return knowsClient && goesToClient
}

// satAdd adds without wrapping.
func satAdd(a, b uint64) uint64 {
	sum, carry := bits.Add64(a, b, 0)
	if carry != 0 {
		return 1<<64 - 1
	}
	return sum
}

// link enters a contact of which at least one direction is new.
func (g *Graph) link(l *lookup, gen flow.Generation) {
	p, r, fresh, ok := g.pairFor(l, gen)
	if !ok {
		return
	}
	if p.isOtherUse(l.contact) {
		g.keepUse(r)
	}
	g.notePort(p, l)
	added := l.bits &^ p.bits
	slice := uint16(l.contact.Slice)
	for dir := forward; dir <= backward; dir++ {
		if added&(1<<dir) == 0 {
			continue
		}
		p.bits |= 1 << dir
		p.seen[dir] = slice
		g.hostEntry(p.source(dir)).out++
		g.stats.Links++
	}
	g.note(r, l)
	if fresh || wide(g.oldest, p.due) > l.contact.Slice {
		p.due = slice
		g.due[l.contact.Slice] = append(grow(g.due[l.contact.Slice]), r)
	}
	for dir := forward; dir <= backward; dir++ {
		if added&(1<<dir) != 0 {
			g.trim(r, dir)
		}
	}
}

// pairFor returns the pair of a contact, creating it and its hosts if needed,
// after taking the directions that the degree cap refuses out of l.bits. ok is
// false if nothing is left to enter.
func (g *Graph) pairFor(l *lookup, gen flow.Generation) (p *pair, r ref, fresh, ok bool) {
	if l.known && l.place != absent {
		r = makeRef(l.lo.Shard, l.place)
		p = g.pairEntry(r)
		l.bits = l.bits&p.bits | g.admit(l, l.bits&^p.bits)
		return p, r, false, true
	}
	if !g.wants(l) {
		return nil, 0, false, false
	}
	if reason := g.refuses(l.contact); reason != Reasons {
		g.stats.Drops[reason]++
		return nil, 0, false, false
	}
	if l.bits = g.admit(l, l.bits); l.bits == 0 {
		return nil, 0, false, false
	}
	if r, ok = g.newPairOf(l, gen, gen); !ok {
		return nil, 0, false, false
	}
	return g.pairEntry(r), r, true, true
}

// newPairOf adds a pair of located hosts without a live direction, which the caller sets
// at once, and the hosts if needed. ok is false if there is no number left for one of them.
func (g *Graph) newPairOf(l *lookup, genLo, genHi flow.Generation) (r ref, ok bool) {
	a, ok := g.hold(l.lo, genLo, l.hashLo, l.placeLo)
	if !ok {
		g.stats.Drops[Full]++
		return 0, false
	}
	b, ok := g.hold(l.hi, genHi, l.hashHi, l.placeHi)
	if !ok {
		g.stats.Drops[Full]++
		g.release(a)
		return 0, false
	}
	if r, ok = g.newPair(a, b); !ok {
		g.stats.Drops[Full]++
		g.release(a)
		g.release(b)
	}
	return r, ok
}
