// Package cidr has sets and tables of IP prefixes, on the tries of github.com/gaissmai/bart.
//
// The tries stay behind interfaces, and their constructors are not inlined. Go compiles all methods of a
// generic type again in each package that can reach it through a field, and those of a trie take seconds.
package cidr

import (
	"net/netip"

	"github.com/gaissmai/bart"
)

// Set is a set of prefixes. The zero value is empty. It is safe for concurrent readers.
type Set struct {
	trie setTrie // nil while it is empty
}

type setTrie interface {
	Insert(netip.Prefix)
	Size() int
	Contains(netip.Addr) bool
	OverlapsPrefix(netip.Prefix) bool
}

//go:noinline
func newSetTrie() setTrie { return new(bart.Lite) }

// Insert adds a prefix.
func (s *Set) Insert(p netip.Prefix) {
	if s.trie == nil {
		s.trie = newSetTrie()
	}
	s.trie.Insert(p)
}

// Size returns the number of different prefixes.
func (s *Set) Size() int {
	if s.trie == nil {
		return 0
	}
	return s.trie.Size()
}

// Contains reports whether an address is in any of the prefixes.
func (s *Set) Contains(a netip.Addr) bool { return s.trie != nil && s.trie.Contains(a) }

// OverlapsPrefix reports whether p shares an address with any of the prefixes.
func (s *Set) OverlapsPrefix(p netip.Prefix) bool { return s.trie != nil && s.trie.OverlapsPrefix(p) }
