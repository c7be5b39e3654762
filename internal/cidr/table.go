package cidr

import (
	"iter"
	"net/netip"

	"github.com/gaissmai/bart"
)

// Table maps prefixes to values. The zero value is empty. It is safe for concurrent readers.
type Table[V any] struct {
	trie   indexTrie // nil while it is empty
	values []V
}

// indexTrie has for each prefix the index of its value.
type indexTrie interface {
	Insert(netip.Prefix, int)
	Get(netip.Prefix) (int, bool)
	Contains(netip.Addr) bool
	OverlapsPrefix(netip.Prefix) bool
	Lookup(netip.Addr) (int, bool)
	LookupPrefixLPM(netip.Prefix) (netip.Prefix, int, bool)
	All() iter.Seq2[netip.Prefix, int]
	Supernets(netip.Prefix) iter.Seq2[netip.Prefix, int]
	Subnets(netip.Prefix) iter.Seq2[netip.Prefix, int]
}

//go:noinline
func newIndexTrie() indexTrie { return new(bart.Table[int]) }

// emptyTrie answers for all empty tables. It is never changed.
var emptyTrie = newIndexTrie()

func (t *Table[V]) indexes() indexTrie {
	if t.trie == nil {
		return emptyTrie
	}
	return t.trie
}

// Insert sets the value of a prefix. It ignores an invalid prefix.
func (t *Table[V]) Insert(p netip.Prefix, value V) {
	if !p.IsValid() {
		return
	}
	if t.trie == nil {
		t.trie = newIndexTrie()
	}
	if i, isKnown := t.trie.Get(p); isKnown {
		t.values[i] = value
		return
	}
	t.trie.Insert(p, len(t.values))
	t.values = append(t.values, value)
}

// Size returns the number of different prefixes.
func (t *Table[V]) Size() int { return len(t.values) }

// Contains reports whether an address is in any of the prefixes.
func (t *Table[V]) Contains(a netip.Addr) bool { return t.indexes().Contains(a) }

// OverlapsPrefix reports whether p shares an address with any of the prefixes.
func (t *Table[V]) OverlapsPrefix(p netip.Prefix) bool { return t.indexes().OverlapsPrefix(p) }

// Get returns the value of exactly this prefix.
func (t *Table[V]) Get(p netip.Prefix) (V, bool) { return t.valueAt(t.indexes().Get(p)) }

// Lookup returns the value of the longest prefix that contains an address.
func (t *Table[V]) Lookup(a netip.Addr) (V, bool) { return t.valueAt(t.indexes().Lookup(a)) }

// LongestMatch returns the longest prefix that contains an address, or the zero prefix if none does.
func (t *Table[V]) LongestMatch(a netip.Addr) netip.Prefix {
	match, _, _ := t.indexes().LookupPrefixLPM(netip.PrefixFrom(a, a.BitLen()))
	return match
}

// All returns all prefixes with their values.
func (t *Table[V]) All() iter.Seq2[netip.Prefix, V] { return t.withValues(t.indexes().All()) }

// Supernets returns the prefixes that contain p, the longest first.
func (t *Table[V]) Supernets(p netip.Prefix) iter.Seq2[netip.Prefix, V] {
	return t.withValues(t.indexes().Supernets(p))
}

// Subnets returns the prefixes that p contains, in the order of their addresses.
func (t *Table[V]) Subnets(p netip.Prefix) iter.Seq2[netip.Prefix, V] {
	return t.withValues(t.indexes().Subnets(p))
}

func (t *Table[V]) valueAt(i int, isFound bool) (value V, ok bool) {
	if !isFound {
		return value, false
	}
	return t.values[i], true
}

func (t *Table[V]) withValues(indexes iter.Seq2[netip.Prefix, int]) iter.Seq2[netip.Prefix, V] {
	return func(yield func(netip.Prefix, V) bool) {
		for p, i := range indexes {
			if !yield(p, t.values[i]) {
				return
			}
		}
	}
}
