package cover

import (
	"cmp"
	"maps"
	"math/bits"
	"net/netip"
	"slices"
)

// minPeers is with how many blocks that are no customers' a customers' block has links at
// least. With fewer, a client cannot be told from its server.
const minPeers = 8

// vertex is a block with the other blocks that it has links with, each as its index.
type vertex struct {
	block    block
	peers    []int32 // with an answered link
	probers  []int32 // that sent to it, and have no answered link with it
	sites    span
	customer bool
}

// blocks is the graph of blocks, in ascending order.
type blocks []vertex

func newBlocks(pairs map[pair]traffic) blocks {
	index := map[block]int32{}
	for p := range pairs {
		index[p[0]], index[p[1]] = 0, 0
	}
	g := make(blocks, len(index))
	for i, b := range slices.Sorted(maps.Keys(index)) {
		index[b], g[i] = int32(i), vertex{block: b, sites: noSpan}
	}
	for p, t := range pairs {
		if p[0] == p[1] {
			continue
		}
		for end := range p {
			v, other := &g[index[p[end]]], index[p[end^1]]
			v.sites = v.sites.with(t.sites[end])
			if t.answered {
				v.peers = append(v.peers, other)
			} else if t.sent[end^1] {
				v.probers = append(v.probers, other)
			}
		}
	}
	return g
}

// outside counts those of some blocks that are not taken for customers'.
func (g blocks) outside(some []int32) (n int) {
	for _, i := range some {
		if !g[i].customer {
			n++
		}
	}
	return n
}

// cover takes, again and again, the block with the most peers that are not taken. Probes do
// not count here: a scanner would cover those of unused addresses best.
func (g blocks) cover() {
	byGain := make([][]int32, len(g)) // a block waits at its gain or above, as gains only fall
	for i, v := range g {
		byGain[len(v.peers)] = append(byGain[len(v.peers)], int32(i))
	}
	for gain := len(g) - 1; gain >= minPeers; gain-- {
		for _, i := range byGain[gain] {
			if now := g.outside(g[i].peers); now < gain {
				byGain[now] = append(byGain[now], i)
			} else {
				g[i].customer = true
			}
		}
	}
}

// prune gives up blocks whose peers are mostly customers, the clearest first: popular servers
// that were taken before their clients.
func (g blocks) prune() {
	share := make([]float64, len(g)) // of peers outside
	var taken []int
	for i, v := range g {
		if v.customer && len(v.peers) >= minPeers {
			taken, share[i] = append(taken, i), float64(g.outside(v.peers))/float64(len(v.peers))
		}
	}
	slices.SortStableFunc(taken, func(a, b int) int { return cmp.Compare(share[a], share[b]) })
	for _, i := range taken {
		g[i].customer = 2*g.outside(g[i].peers) > len(g[i].peers)
	}
}

// addProbed takes the blocks that answer little or nothing but are probed from outside: the
// edge would not see those probes unless the addresses were behind it. A prober is known to be
// outside by its links with the customers found so far.
func (g blocks) addProbed() {
	outside := make([]bool, len(g))
	for _, v := range g {
		if v.customer {
			for _, i := range slices.Concat(v.peers, v.probers) {
				outside[i] = !g[i].customer
			}
		}
	}
	for i, v := range g {
		probers := 0
		for _, p := range v.probers {
			if outside[p] {
				probers++
			}
		}
		if !outside[i] && probers >= minPeers {
			g[i].customer = true
		}
	}
}

// prefixes returns the customers' blocks, ascending; of an IPv6 block the part that is in use.
func (g blocks) prefixes() (list []netip.Prefix) {
	for _, v := range g {
		length := 24
		if v.block >= ipv6 {
			length = 32 + bits.LeadingZeros16(v.sites.first^v.sites.last)
		}
		if first := v.block.address(v.sites.first); v.customer && first.IsGlobalUnicast() {
			list = append(list, netip.PrefixFrom(first, length).Masked())
		}
	}
	return list
}

// aggregate joins the halves of a prefix, in a list that is ascending and disjoint. It adds no
// address: what lies between two prefixes may be somebody else's.
func aggregate(list []netip.Prefix) (joined []netip.Prefix) {
	for _, p := range list {
		for len(joined) > 0 {
			last, whole := joined[len(joined)-1], netip.PrefixFrom(p.Addr(), p.Bits()-1).Masked()
			if last.Bits() != p.Bits() || last.Addr() != whole.Addr() {
				break
			}
			joined, p = joined[:len(joined)-1], whole
		}
		joined = append(joined, p)
	}
	return joined
}

// find returns the index of the prefix that holds an address, -1 if none does, in a list that
// is ascending and disjoint.
func find(list []netip.Prefix, a netip.Addr) int {
	i, found := slices.BinarySearchFunc(list, a, func(p netip.Prefix, a netip.Addr) int { return p.Addr().Compare(a) })
	switch {
	case found:
		return i
	case i > 0 && list[i-1].Contains(a):
		return i - 1
	}
	return -1
}
