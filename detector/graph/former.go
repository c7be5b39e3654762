package graph

import "github.com/flowhound/flowhound/internal/flow"

// Narrow gives all shards away but some; nil keeps all.
//
// Deprecated: use [Graph.Keep].
func (g *Graph) Narrow(owned []flow.Shard) { g.Keep(listed(owned)) }

// listed returns the set of some shards, where nil means all.
func listed(owned []flow.Shard) flow.ShardSet {
	if owned == nil {
		return flow.AllShards()
	}
	return flow.SomeShards(owned...)
}
