package bitset

import (
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
)

// check compares a set with a sorted list of its integers.
func check(t *testing.T, s Set[uint32], limit int, want []uint32) {
	t.Helper()
	if got := slices.Collect(s.All); !slices.Equal(got, want) {
		t.Errorf("limit %d: got %v, want %v", limit, got, want)
	}
	if got := s.Count(); got != len(want) {
		t.Errorf("limit %d: got count %d, want %d", limit, got, len(want))
	}
	for x := range uint32(limit) {
		wantBit := int64(0)
		if slices.Contains(want, x) {
			wantBit = 1
		}
		if s.Bit(x) != wantBit || s.Has(x) != (wantBit == 1) {
			t.Errorf("limit %d integer %d: got bit %d and %t, want bit %d", limit, x, s.Bit(x), s.Has(x), wantBit)
		}
	}
}

func TestAgainstList(t *testing.T) {
	f := func(name string, add func(Set[uint32], uint32)) {
		t.Run(name, func(t *testing.T) {
			for _, limit := range []int{0, 1, 63, 64, 65, 128, 1000} {
				random := rand.New(rand.NewPCG(1, uint64(limit)))
				s := New[uint32](limit)
				var want []uint32
				for range limit { // some come twice
					x := uint32(random.IntN(limit))
					add(s, x)
					want = append(want, x)
				}
				slices.Sort(want)
				check(t, s, limit, slices.Compact(want))
			}
		})
	}
	f("Add", Set[uint32].Add)
	f("AddAtomic", Set[uint32].AddAtomic)
	f("AddIf", func(s Set[uint32], x uint32) {
		s.AddIf(x, true)
		s.AddIf(x/2, false) // neither adds nor removes
	})
}

func TestNilIsEmpty(t *testing.T) { check(t, nil, 0, nil) }

func TestAllStops(t *testing.T) {
	s := New[uint32](100)
	s.Add(3)
	s.Add(99)
	var got []uint32
	s.All(func(x uint32) bool {
		got = append(got, x)
		return false
	})
	if want := []uint32{3}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// All goroutines write to every word.
func TestAddAtomicLosesNothing(t *testing.T) {
	const limit, goroutines = 1 << 20, 4
	s := New[uint32](limit)
	var wg sync.WaitGroup
	for first := range uint32(goroutines) {
		wg.Go(func() {
			for x := first; x < limit; x += goroutines {
				s.AddAtomic(x)
			}
		})
	}
	wg.Wait()
	if got := s.Count(); got != limit {
		t.Errorf("got %d integers, want %d", got, limit)
	}
}

func TestBytes(t *testing.T) {
	if got, want := New[uint32](1000).Bytes(), uint64(128); got != want {
		t.Errorf("limit 1000: got %d bytes, want %d", got, want)
	}
}
