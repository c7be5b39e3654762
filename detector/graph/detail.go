package graph

import (
	"math"
	"slices"
	"unsafe"

	"github.com/flowhound/flowhound/internal/flow"
)

// Detail is what few pairs have beside their entry: bursts, the targets that the collector skipped, or
// further services of a listed server. It has a fixed size. Unlike the rest of a pair it depends on the order of contacts, which
// is that of the log on every node.
type Detail struct {
	Scan  Scan
	Slice flow.Slice // of the newest contact with a burst or skipped targets
	// Packets are those of all contacts since the first of these, from the lesser and from the greater
	// host. What came before is estimated.
	Packets [2]uint64
	Flags   uint8 // TCP flags of the same contacts, ORed
	// Newest is the burst that may go on, and Largest the one before it with the most packets.
	Newest, Largest Burst
	Uses            [3]Use // of a listed server, once the pair has had more than one service
}

// Scan counts the further targets of a scan that a pair stands for. The pair may have another service
// and another caller by now.
type Scan struct {
	flow.Skipped
	Port     uint16
	Proto    uint8
	Backward bool         // the greater host scans
	Flow     flow.OwnFlow // the newest one to these targets
}

const (
	// detailBytes is the most memory of a detail with its place in a map.
	detailBytes = uint64(unsafe.Sizeof(Detail{})) + 32
	// maxDetails bounds those with one home: 300 MB in all. A slice begins with keptDetails at most.
	maxDetails, keptDetails = 1 << 12, 1 << 11
	// leastPacket is the size of a bare TCP ACK.
	leastPacket = 40
)

// home returns the shard against whose bound the detail of a pair counts: that of its customer. One node has
// all pairs of these customers with outside hosts, so a ring keeps the details that a single node keeps.
func (g *Graph) home(r ref) flow.Shard {
	p := g.pairEntry(r)
	customer := p.lo
	if isOutside(p.ends, loEnd) {
		customer = p.hi
	}
	if g.cfg.UnevenShards {
		key := &g.hostEntry(customer).key
		return flow.Shard(priority(key, key))
	}
	return customer.shard()
}

// admitsDetail reports whether there is room for the detail of a pair that has none, and counts it if so.
func (g *Graph) admitsDetail(r ref) bool {
	home := g.home(r)
	if g.details[home] >= maxDetails {
		return false
	}
	g.details[home]++
	return true
}

// noteDetail enters a contact into the detail of a pair, which has the contact already.
func (g *Graph) noteDetail(r ref, l *lookup) {
	c := *l.contact
	if l.lo != &l.contact.Local {
		c = c.Flip()
	}
	ps := &g.pairs[r.shard()]
	var d Detail
	if !ps.loadDetail(r.local(), &d) {
		if inbound(&c) || !g.admitsDetail(r) {
			return
		}
		d = newDetail(g.pairEntry(r), &c)
	}
	d.Packets = [2]uint64{satAdd(d.Packets[forward], c.Out.Packets), satAdd(d.Packets[backward], c.In.Packets)}
	if c.Proto == tcp {
		d.Flags |= c.Flags
	}
	if c.Skipped != (flow.Skipped{}) {
		d.Scan.add(&c, l.gen)
		d.Slice = max(d.Slice, c.Slice)
	}
	if c.Listed && d.Uses[0].Port != 0 && !goesOn(&c) {
		d.addUse(useOf(&c, l.gen))
	}
	d.Largest.accompany(&c)
	d.Newest.accompany(&c)
	if b := burstOf(&c, l.gen); hasBurst(&c) && b.Packets > 0 {
		d.add(b, l.before)
		d.Slice = max(d.Slice, c.Slice)
	}
	ps.storeDetail(r.local(), &d)
}

// add adds the skipped targets of a contact of the lesser host. Those of another scan replace the
// ones until now.
func (s *Scan) add(c *flow.Contact, gen flow.Generation) {
	if backward := c.Bits&flow.BitServes != 0; s.Port != c.Port || s.Proto != c.Proto || s.Backward != backward {
		*s = Scan{Port: c.Port, Proto: c.Proto, Backward: backward}
	}
	sent := c.OutFlow
	if s.Backward {
		sent = c.InFlow
	}
	// The collector goes on skipping when the address has another holder, who finds a dead server now and then.
	const least, slowestMS = 8, 10_000 // targets in a contact; from one to the next
	if n := int64(c.Skipped.Silent); n >= least && n*slowestMS > c.LastMS-c.FirstMS {
		s.Flow = s.Flow.Newer(c.Own(sent, gen))
	}
	s.Skipped = s.Skipped.Add(c.Skipped)
}

// inbound reports whether a contact's burst goes from an outside host to a customer.
func inbound(c *flow.Contact) bool {
	target := uint8(flow.BitRemoteCustomer)
	if c.Sender() == flow.BitIn {
		target = flow.BitCustomer
	}
	return c.Skipped == (flow.Skipped{}) && c.Bits&(flow.BitCustomer|flow.BitRemoteCustomer) == target
}

// newDetail returns the detail of a pair before a contact of its lesser host. If the target has sent,
// all earlier bytes may be its replies: a router exports the two directions at different times.
func newDetail(p *pair, c *flow.Contact) (d Detail) {
	back := backward
	if c.Sender() == flow.BitIn {
		back = forward
	}
	onlyRefused := p.refused()&(1<<back) != 0 && (c.Flags != 0 || !p.mayHaveAsked(c.Proto))
	if _, bytes := p.unpack(); p.live(back) && !onlyRefused {
		size := uint64(leastPacket)
		if b := burstOf(c, 0); LayerOf(c.Proto, 0) == Ping && b.Packets > 0 { // an echo is as large as its request
			size = max(size, b.Bytes/b.Packets)
		}
		d.Packets[back] = (bytes - min(bytes, satAdd(c.Out.Bytes, c.In.Bytes))) / size
	}
	return d
}

// expireDetails forgets the details and bursts that ended before the window, and makes room for the next slice.
func (g *Graph) expireDetails() {
	for s := range g.pairs {
		g.pairs[s].expireDetails(g.oldest)
	}
	g.countDetails()
	g.limitDetails(keptDetails)
}

// limitDetails makes room if a home has more than so many details.
func (g *Graph) limitDetails(most int) {
	if slices.Max(g.details[:]) > most {
		g.evictDetails()
		g.countDetails()
	}
}

func (ps *pairs) expireDetails(oldest flow.Slice) {
	for local, d := range ps.details {
		if d.slice < oldest {
			ps.removeDetail(local)
		} else if d.rest != nil && d.rest.largest.Slice < oldest {
			d.rest.largest = Burst{}
		}
	}
	if len(ps.details) == 0 {
		ps.details = nil // a map keeps its memory
	}
}

// allDetails yields each detail with its pair.
func (g *Graph) allDetails(yield func(ref, *storedDetail) bool) {
	for s := range g.pairs {
		for local, d := range g.pairs[s].details {
			if !yield(makeRef(flow.Shard(s), local), d) {
				return
			}
		}
	}
}

func (g *Graph) countDetails() {
	clear(g.details[:])
	for r := range g.allDetails {
		g.details[g.home(r)]++
	}
}

// evictDetails leaves each home keptDetails at most: where one direction is exported, every upload and video
// call has a detail. Those of equal worth go together, so that the store's layout does not matter.
func (g *Graph) evictDetails() {
	var worths [flow.Shards][]uint64 // of the homes that have too many
	for r, d := range g.allDetails {
		if home := g.home(r); g.details[home] > keptDetails {
			worths[home] = append(worths[home], d.worth())
		}
	}
	for _, all := range worths {
		slices.Sort(all)
	}
	for r, d := range g.allDetails {
		all := worths[g.home(r)]
		if len(all) > 0 && d.worth() <= all[len(all)-keptDetails-1] {
			g.pairs[r.shard()].removeDetail(r.local())
		}
	}
}

// worth orders details by what they may show: scans and bursts of TCP and ICMP are rare, and come
// before UDP and TCP uploads without replies, the fastest first.
func (s *storedDetail) worth() (worth uint64) {
	const rare, minuteMS = 1 << 32, 60_000
	var d Detail
	s.load(&d)
	if d.Scan.Skipped != (flow.Skipped{}) {
		worth = rare + uint64(d.Scan.Silent)
	}
	if d.Uses[0].Port != 0 {
		worth = max(worth, rare)
	}
	for _, b := range [...]*Burst{&d.Newest, &d.Largest} {
		sent, back := d.Packets[forward], d.Packets[backward]
		if b.Backward {
			sent, back = back, sent
		}
		mayBeUpload := b.Flags&flow.TCPPsh != 0 && b.Syns <= 1
		switch {
		case b.Packets == 0:
		case b.Proto != udp && (b.Proto != tcp || d.Flags != 0) && !mayBeUpload:
			worth = max(worth, rare+min(b.Packets, rare))
		case back < sent/10:
			minutes := 1 + uint64(b.LastMS-b.FirstMS)/minuteMS
			worth = max(worth, min(b.Packets/minutes, rare-1))
		}
	}
	return worth
}

// possible reports whether contacts can lead to a saved detail.
func (d *Detail) possible() bool {
	possible := func(b *Burst) bool {
		return 0 <= b.FirstMS && b.FirstMS <= b.LastMS && b.LastMS <= lastMS && b.Rate <= flow.UnknownRate
	}
	return possible(&d.Newest) && possible(&d.Largest)
}

func satAdd32(a, b uint32) uint32 { return uint32(min(uint64(a)+uint64(b), math.MaxUint32)) }
