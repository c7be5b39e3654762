package flow

import "iter"

// Shards is the number of shards of the host graph. It is fixed when a ring
// is created: a contact carries the shard of each end.
const Shards = 256

// Shard names one of the [Shards] parts of the host graph.
type Shard uint8

// ShardSet is a set of shards: set[s] tells whether it has s. The zero value is empty.
type ShardSet [Shards]bool

// AllShards returns the set of all shards.
func AllShards() (all ShardSet) {
	for s := range all {
		all[s] = true
	}
	return all
}

// SomeShards returns the set of the given shards.
func SomeShards(shards ...Shard) (set ShardSet) {
	for _, s := range shards {
		set[s] = true
	}
	return set
}

// All yields the shards of the set, ascending.
func (set ShardSet) All() iter.Seq[Shard] {
	return func(yield func(Shard) bool) {
		for s, has := range set {
			if has && !yield(Shard(s)) {
				return
			}
		}
	}
}

// Len returns the number of shards in the set.
func (set ShardSet) Len() (n int) {
	for range set.All() {
		n++
	}
	return n
}
