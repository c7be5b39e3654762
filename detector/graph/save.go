package graph

import (
	"math/bits"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/internal/flow"
)

// Window is the part of the traffic that a graph holds: a span of slices, and the
// contacts of the hosts in its node's shards.
type Window struct {
	Oldest, Newest flow.Slice
	Started        bool // false until the first contact or Expire
	Owned          [flow.Shards]bool
}

// SavedHost is a host as a [Saver] gives it out. Its number in the saved state is
// its place among its shard's hosts, from 0 on.
type SavedHost struct {
	Pseudonym  flow.Pseudonym
	Generation flow.Generation
}

// SavedPair is a pair of hosts Lo < Hi as a [Saver] gives it out. It belongs to the
// shard of Lo.
type SavedPair struct {
	Lo, Hi    uint32 // numbers within their shards
	Bytes     uint64
	Flows     uint32
	Seen      [2]flow.Slice // newest slice by direction; 0 if not live
	Due       flow.Slice    // at most the least of Seen
	Port      uint16
	Proto     uint8
	HiShard   flow.Shard
	Live      uint8 // bit 0: Lo → Hi is live, bit 1: Hi → Lo
	Answered  bool
	LoServes  bool         // Port is that of Lo
	Customers uint8        // bit 0: Lo is a customer, bit 1: Hi is
	Refused   uint8        // those of Live that carried nothing but TCP resets or ICMP errors
	Slices    uint8        // in which it called, up to 2; then it has a chain from the next one on
	Chain     chain.State  // zero if it has none
	Period    chain.Period // of the chain
	Opened    uint8        // bit 0: Lo was the client beyond doubt, bit 1: Hi was
	Syn, Ack  bool         // these TCP flags were seen
	Private   bool         // see [flow.Traits]
	Renewed   bool         // the pair is older than the window; else Due is its first slice
	Rate      flow.Rate
	Detail    *Detail         // nil if it has none
	Last      [2]flow.OwnFlow // the newest flow by direction; zero if it is not live, or if none is known

	Surplus int64    // the payload that Lo sent, less that of Hi
	Partial bool     // Surplus leaves out some of the contacts
	Longest Duration // of its contacts
}

// Saver gives out the state of a graph or of one of its shards. The graph can be read
// meanwhile but not changed. Calls since the last Expire are not in it. Its methods may be
// called at the same time.
type Saver struct {
	g            *Graph
	owned        flow.ShardSet
	number       [flow.Shards]placeNumbers // of the hosts that are given out
	refs         []ref                     // the pairs of one shard; nil for all
	hosts, pairs []stretch
	withFlow     *linksWithFlow
}

// stretch is the places first ≤ i < end of a shard, or those in Saver.refs.
type stretch struct {
	shard      flow.Shard
	first, end int
}

// savedChunk bounds the hosts or pairs given out at once.
const savedChunk = 1024

// NewSaver returns a saver of g. The caller closes it.
func NewSaver(g *Graph) *Saver {
	g.mu.RLock()
	s := &Saver{g: g, owned: g.owned, withFlow: g.linksWithFlow()}
	inParallel(flow.Shards, func(shard int) { s.number[shard] = g.hosts[shard].placeNumbers() })
	for shard := range flow.Shards {
		places := len(g.pairs[shard].entries)
		for first := 0; first < places; first += savedChunk {
			s.pairs = append(s.pairs, stretch{flow.Shard(shard), first, min(places, first+savedChunk)})
		}
	}
	s.dealHosts()
	return s
}

// dealHosts divides the hosts into chunks.
func (s *Saver) dealHosts() {
	for shard, numbers := range s.number {
		first := 0
		for i, b := range numbers {
			if b.before-numbers[first].before > savedChunk-64 {
				s.hosts = append(s.hosts, stretch{flow.Shard(shard), first, i})
				first = i
			}
		}
		if len(numbers) > 0 {
			s.hosts = append(s.hosts, stretch{flow.Shard(shard), first, len(numbers)})
		}
	}
}

// Close lets the graph change again. The saver must not be used any more.
func (s *Saver) Close() { s.g.mu.RUnlock() }

// Window returns the graph's window.
func (s *Saver) Window() Window { return Window{s.g.oldest, s.g.newest, s.g.started, s.owned} }

// HostChunks returns the number of chunks of hosts, shards ascending.
func (s *Saver) HostChunks() int { return len(s.hosts) }

// Hosts appends the hosts of a chunk, which may be none.
func (s *Saver) Hosts(to []SavedHost, chunk int) (flow.Shard, []SavedHost) {
	c := s.hosts[chunk]
	entries := s.g.hosts[c.shard].entries
	for i, b := range s.number[c.shard][c.first:c.end] {
		for live := b.live; live != 0; live &= live - 1 {
			e := &entries[64*(c.first+i)+bits.TrailingZeros64(live)]
			to = append(to, SavedHost{e.key, e.gen})
		}
	}
	return c.shard, to
}

// PairChunks returns the number of chunks of pairs, shards ascending.
func (s *Saver) PairChunks() int { return len(s.pairs) }

// Pairs appends the pairs of a chunk, which may be none.
func (s *Saver) Pairs(to []SavedPair, chunk int) (flow.Shard, []SavedPair) {
	c := s.pairs[chunk]
	entries := s.g.pairs[c.shard].entries
	for i := c.first; i < c.end; i++ {
		at := uint32(i)
		if s.refs != nil {
			at = s.refs[i].local()
		}
		if p := &entries[at]; p.bits&liveBits != 0 {
			to = append(to, SavedPair{})
			saved, ps := &to[len(to)-1], &s.g.pairs[c.shard]
			s.pair(saved, c.shard, p)
			saved.Surplus = ps.surplus(at)
			if p.ends&detailBit != 0 {
				saved.Detail = new(Detail)
				ps.loadDetail(at, saved.Detail)
			}
			for dir := range saved.Last {
				if link := linkAt(at, dir); s.withFlow[c.shard].has(link) {
					saved.Last[dir] = ps.flows.of(link)
				}
			}
		}
	}
	return c.shard, to
}

// pair sets saved, which is zero, to a pair.
func (s *Saver) pair(saved *SavedPair, shard flow.Shard, p *pair) {
	saved.Lo = s.number[shard].of(p.lo.local())
	saved.HiShard, saved.Hi = p.hi.shard(), s.number[p.hi.shard()].of(p.hi.local())
	saved.Live, saved.Answered, saved.LoServes = p.bits&liveBits, p.bits&answeredBit != 0, p.bits&loServesBit != 0
	calls := s.g.pairs[shard].chains.state(p.chain())
	saved.Slices, saved.Chain, saved.Period = min(p.slices(), recurring), calls.State, calls.period
	saved.Customers, saved.Refused = p.ends&customerBits, p.refused()
	saved.Opened, saved.Syn, saved.Ack, saved.Rate = p.ends&openedBits>>openedShift, p.rate&synBit != 0, p.ends&ackBit != 0, p.sampling()
	saved.Flows, saved.Bytes = p.unpack()
	saved.Private = p.notes&privateBit != 0
	saved.Renewed = p.notes&renewedBit != 0
	saved.Partial = p.notes&partialBit != 0
	saved.Longest = p.longest()
	saved.Due, saved.Port, saved.Proto = wide(s.g.oldest, p.due), p.port, p.proto
	for dir := forward; dir <= backward; dir++ {
		if p.live(dir) {
			saved.Seen[dir] = wide(s.g.oldest, p.seen[dir])
		}
	}
}

// placeNumbers tells the number of a host among its shard's of its place, by
// counting. It is small, so that looking both hosts of every pair up is cheap.
type placeNumbers []placeBlock

// placeBlock covers 64 places.
type placeBlock struct {
	live   uint64 // a bit for each place that has a host
	before uint32 // hosts before the first
}

func (hs *hosts) placeNumbers() placeNumbers {
	blocks := make(placeNumbers, (len(hs.entries)+63)/64)
	for i := range blocks {
		for bit, e := range hs.entries[64*i : min(64*i+64, len(hs.entries))] {
			if e.pairs > 0 {
				blocks.add(uint32(64*i + bit))
			}
		}
	}
	blocks.count()
	return blocks
}

// add says that a place has a host.
func (n placeNumbers) add(local uint32) { n[local/64].live |= 1 << (local % 64) }

// count numbers the hosts when the places that have one are known.
func (n placeNumbers) count() {
	next := uint32(0)
	for i := range n {
		n[i].before = next
		next += uint32(bits.OnesCount64(n[i].live))
	}
}

func (n placeNumbers) of(local uint32) uint32 {
	b := &n[local/64]
	return b.before + uint32(bits.OnesCount64(b.live&(1<<(local%64)-1)))
}

// has reports whether a place has a host. It may be beyond the last one.
func (n placeNumbers) has(local uint32) bool {
	return int(local/64) < len(n) && n[local/64].live>>(local%64)&1 != 0
}
