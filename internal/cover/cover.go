// Package cover proposes an operator's own prefixes from the links at its edge.
//
// There nearly every link has one customer end, so the customers' address blocks are a small
// vertex cover of the graph of blocks. A block counts by the number of other blocks that it
// has links with, not by its links: a scanner or a CDN has many links, but with the
// customers' blocks only, while a customers' block has links with the whole Internet.
package cover

import (
	"encoding/binary"
	"maps"
	"math"
	"net/netip"
)

// block is an IPv4 /24 or an IPv6 /32: the first 32 bits of its addresses, and the bit ipv6.
// An IPv6 /48 would often be a single subscriber.
type block uint64

const ipv6 block = 1 << 32

// blockOf returns the block of an address, and of IPv6 which /48 of the block it is in.
func blockOf(a netip.Addr) (b block, site uint16) {
	bytes := a.As16()
	if a.Unmap().Is4() {
		return block(binary.BigEndian.Uint32(bytes[12:]) &^ 0xff), 0
	}
	return ipv6 | block(binary.BigEndian.Uint32(bytes[:])), binary.BigEndian.Uint16(bytes[4:])
}

// address returns the first address of a block, of IPv6 that of one of its /48.
func (b block) address(site uint16) netip.Addr {
	var bytes [16]byte
	binary.BigEndian.PutUint32(bytes[:], uint32(b))
	if b < ipv6 {
		return netip.AddrFrom4([4]byte(bytes[:4]))
	}
	binary.BigEndian.PutUint16(bytes[4:], site)
	return netip.AddrFrom16(bytes)
}

// pair is two blocks, the lower one first.
type pair [2]block

// hash mixes the bits of a pair with the finaliser of SplitMix64.
func (p pair) hash() uint64 {
	x := uint64(p[0])*0x9e3779b97f4a7c15 + uint64(p[1])
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// span is the first and the last /48 in use of an IPv6 block.
type span struct{ first, last uint16 }

var noSpan = span{first: math.MaxUint16}

func (s span) with(t span) span { return span{min(s.first, t.first), max(s.last, t.last)} }

// traffic is what is known of the links of a pair. Arrays are in the order of the pair.
type traffic struct {
	links    uint32
	sites    [2]span
	sent     [2]bool
	answered bool
}

// maxPairs bounds the memory of [Links] to some 200 MB.
const maxPairs = 1 << 21

// Links sums up links by pairs of blocks, and keeps no address. Beyond 2 million pairs it
// keeps a sample of them, chosen by hash (Wegman's adaptive sampling). It is not safe for
// concurrent use.
type Links struct {
	pairs map[pair]traffic
	limit int    // of len(pairs)
	mask  uint64 // a pair is in the sample if its hash has none of these bits
	added int
}

// New returns Links without any.
func New() *Links { return &Links{pairs: map[pair]traffic{}, limit: maxPairs} }

// Add takes note that one host sent to another. Answered says that the called one of the two
// answered, with more than a refusal.
func (l *Links) Add(from, to netip.Addr, answered bool) {
	l.added++
	a, siteA := blockOf(from)
	b, siteB := blockOf(to)
	p, sender := pair{a, b}, 0
	if b < a {
		p, sender = pair{b, a}, 1
	}
	if p.hash()&l.mask != 0 {
		return
	}
	t, known := l.pairs[p]
	if !known {
		t.sites = [2]span{noSpan, noSpan}
	}
	t.links++
	t.sent[sender], t.answered = true, t.answered || answered
	t.sites[sender] = t.sites[sender].with(span{siteA, siteA})
	t.sites[sender^1] = t.sites[sender^1].with(span{siteB, siteB})
	l.pairs[p] = t
	for len(l.pairs) > l.limit {
		l.mask = l.mask<<1 | 1
		maps.DeleteFunc(l.pairs, func(p pair, _ traffic) bool { return p.hash()&l.mask != 0 })
	}
}

// Proposal is the prefixes that look like the customers', and how well they fit. Shares are
// of 1, and estimates if [Links] keeps a sample.
type Proposal struct {
	Prefixes   []Prefix `json:"prefixes"`          // ascending and disjoint
	Links      int      `json:"links"`             // how many were added
	Covered    float64  `json:"covered_share"`     // of links with an end in a prefix
	NoCustomer float64  `json:"no_customer_share"` // of all others
}

// Prefix is a proposed prefix, never longer than /24 (IPv4) or /48 (IPv6).
type Prefix struct {
	Prefix netip.Prefix `json:"prefix"`
	Share  float64      `json:"share"` // of links with an end in it
}

// Propose returns the customers' prefixes. The order of the links does not matter.
func (l *Links) Propose() Proposal {
	g := newBlocks(l.pairs)
	g.cover()
	g.prune()
	g.addProbed()
	g.prune()
	prefixes := aggregate(g.prefixes())

	var all, covered float64
	links := make([]float64, len(prefixes))
	for p, t := range l.pairs {
		n := float64(t.links)
		a, b := find(prefixes, p[0].address(t.sites[0].first)), find(prefixes, p[1].address(t.sites[1].first))
		all += n
		if a >= 0 || b >= 0 {
			covered += n
		}
		if a >= 0 {
			links[a] += n
		}
		if b >= 0 && b != a {
			links[b] += n
		}
	}
	proposal := Proposal{Prefixes: make([]Prefix, len(prefixes)), Links: l.added}
	for i, p := range prefixes {
		proposal.Prefixes[i] = Prefix{p, links[i] / all}
	}
	if all > 0 {
		proposal.Covered, proposal.NoCustomer = covered/all, (all-covered)/all
	}
	return proposal
}
