// Package bitset implements a set of small integers, such as the vertices of a view, with a bit for each.
// That of 16 M hosts takes 2 MB and fits the processor's cache.
package bitset

import (
	"math/bits"
	"sync/atomic"
)

// Set is a set of integers below the limit given to [New]. The nil Set is empty, and has room for none.
// Loops over all links call its methods, so they must stay small enough to inline.
//
// Goroutines may add at the same time with [Set.AddAtomic], or in ranges that begin and end at multiples of 64.
type Set[T ~uint32] []uint64

// New returns an empty set for 0 ≤ x < limit.
func New[T ~uint32](limit int) Set[T] { return make(Set[T], limit/64+1) }

// Add puts x into the set.
func (s Set[T]) Add(x T) { s[x/64] |= 1 << (x % 64) }

// AddIf puts x into the set if ok is true, without a branch that could be mispredicted.
func (s Set[T]) AddIf(x T, ok bool) {
	var bit uint64
	if ok {
		bit = 1
	}
	s[x/64] |= bit << (x % 64)
}

// AddAtomic is [Set.Add] for many goroutines. Nobody may read the set before all are done.
func (s Set[T]) AddAtomic(x T) {
	if bit := uint64(1) << (x % 64); atomic.LoadUint64(&s[x/64])&bit == 0 { // a load costs less
		atomic.OrUint64(&s[x/64], bit)
	}
}

// Has reports whether x is in the set.
func (s Set[T]) Has(x T) bool { return s[x/64]>>(x%64)&1 != 0 }

// Bit returns 1 if x is in the set, else 0.
func (s Set[T]) Bit(x T) int64 { return int64(s[x/64] >> (x % 64) & 1) }

// Count returns how many integers are in the set. It reads all of it.
func (s Set[T]) Count() (n int) {
	for _, word := range s {
		n += bits.OnesCount64(word)
	}
	return n
}

// All yields the integers in the set, ascending.
func (s Set[T]) All(yield func(T) bool) {
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			if !yield(T(64*i + bits.TrailingZeros64(word))) {
				return
			}
		}
	}
}

// Bytes returns the memory of the set.
func (s Set[T]) Bytes() uint64 { return 8 * uint64(len(s)) }
