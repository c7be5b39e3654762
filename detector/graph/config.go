package graph

import (
	"fmt"

	"github.com/flowhound/flowhound/internal/flow"
)

// Config bounds what a graph holds.
type Config struct {
	// Owned lists the shards that [New] gives to the graph; nil means all.
	//
	// Deprecated: use [Of].
	Owned []flow.Shard
	// MaxOutDegree bounds the links that one source may have, at least 1 and
	// by default 2^20. Beyond it a fixed pseudo-random choice of the source's
	// links stays, the same in whatever order they arrive.
	MaxOutDegree uint32
	// MaxLinks bounds the directed links of the whole graph; 0, the default,
	// is no bound. Above it Expire forgets the oldest slices. Within a
	// slice there may be a quarter more; then no new pair of hosts enters.
	MaxLinks uint64
	// MaxBytes bounds the memory that the graph and its ranking need, likewise,
	// by the numbers of its hosts and pairs.
	MaxBytes uint64
	// PairsOnce leaves a pair of a customer and an outside host to the graph that owns the customer.
	// Without it, a graph has all pairs of all hosts in its shards.
	PairsOnce bool
	// UnevenShards says that the customers may all be in one shard, as in a replay. Its bound on bursts is then that of
	// all shards.
	UnevenShards bool
	// Seed keys the hash of pseudonyms, so that nobody can choose colliding
	// ones. It changes no result.
	Seed uint64
}

// DefaultConfig returns the configuration that bounds the out-degree only.
func DefaultConfig() Config { return Config{MaxOutDegree: 1 << 20} }

// Validate reports a configuration that no graph can have.
func (c Config) Validate() error {
	if c.MaxOutDegree < 1 {
		return fmt.Errorf("graph: max out-degree %d: want at least 1", c.MaxOutDegree)
	}
	return nil
}

// What a host and a pair take in bytes, the ranking of the graph included: in
// the store, in two views, in the ranks of two epochs and in the work on one. A
// pair has two links, and three of ten have an access chain. `testbench rank` measures it, but for the
// 15 bytes of an [Activity]: at an edge half of the pairs are in it. And 4 are for evidence flows: one pair
// in twelve has one, which takes 26 bytes in the store and 20 in [Flows].
const (
	hostBytes = 165
	pairBytes = 127
)

// Bounds of every graph, whatever its memory: with roomWithinSlice, a view can still number it.
const (
	mostHosts = 100_000_000
	mostPairs = 1_500_000_000
)

// gatheredLinkBytes is what a link of another node takes, at most, on the node that searches for groups.
const gatheredLinkBytes = 12

// Shares of the bounds of Config. At 1 Expire begins to forget slices early, so
// that the next slice finds room. Until then new pairs go on to enter, those that
// only strangers tell of as long as there is plenty.
const (
	roomForStrangers = 0.5
	roomWithinSlice  = 1.25
	// roomToRestore is more than a graph of the same configuration ever takes:
	// the store itself is a quarter of what hosts and pairs are counted with.
	roomToRestore = 2
)

// taken returns the share of the bounds that a graph takes, 1 for all of it.
func (c *Config) taken(hosts, pairs, links, otherBytes uint64) (share float64) {
	share = max(float64(hosts)/mostHosts, float64(pairs)/mostPairs)
	if c.MaxLinks > 0 {
		share = max(share, float64(links)/float64(c.MaxLinks))
	}
	if c.MaxBytes > 0 {
		share = max(share, float64(hostBytes*hosts+pairBytes*pairs+otherBytes)/float64(c.MaxBytes))
	}
	return share
}

func (g *Graph) taken() float64 {
	return g.cfg.taken(g.stats.Hosts, g.stats.Pairs, g.stats.Links, g.stats.FoldedBytes)
}

// Taken returns the share of its bounds that the graph takes while it is searched together with so many
// links of other nodes: 1 for all of it.
func (g *Graph) Taken(foreignLinks uint64) float64 {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.cfg.taken(g.stats.Hosts, g.stats.Pairs, g.stats.Links, g.stats.FoldedBytes+gatheredLinkBytes*foreignLinks)
}

// refuses returns why a contact may not begin a new pair, or Reasons if it may.
func (g *Graph) refuses(c *flow.Contact) Reason {
	switch taken := g.taken(); {
	case taken >= roomWithinSlice:
		return LinkLimit
	case taken >= roomForStrangers && c.Bits&flow.BitStranger != 0:
		return Stranger
	}
	return Reasons
}
