package subscribers

// index is an open-addressed hash table of references. Their keys stay where the references point, so each
// collision costs a cache miss, and most slots stay free.
type index[R ~uint32] struct {
	slots []R // 0 is free
	used  int
	// sparseness is the least number of slots for each reference.
	sparseness int
}

// find returns the slot with the reference that is accepted, or the free slot where it belongs.
func (x *index[R]) find(hash uint64, accepts func(R) bool) *R {
	mask := uint64(len(x.slots) - 1)
	for ; ; hash++ {
		if slot := &x.slots[hash&mask]; *slot == 0 || accepts(*slot) {
			return slot
		}
	}
}

// first returns the slot at which find begins.
func (x *index[R]) first(hash uint64) *R { return &x.slots[hash&uint64(len(x.slots)-1)] }

// filled notes that a free slot was given a reference. Slots found before are invalid afterwards.
func (x *index[R]) filled(hashOf func(R) uint64) {
	x.used++
	if x.used <= len(x.slots)/x.sparseness {
		return
	}
	old := x.slots
	x.slots = make([]R, 2*len(old))
	for _, ref := range old {
		if ref != 0 {
			*x.free(hashOf(ref)) = ref
		}
	}
}

// free returns the slot for a key that the index lacks.
func (x *index[R]) free(hash uint64) *R { return x.find(hash, func(R) bool { return false }) }

// reset removes all references.
func (x *index[R]) reset() {
	clear(x.slots)
	x.used = 0
}

// insert puts back a reference after a reset, so the index has room for it.
func (x *index[R]) insert(hash uint64, ref R) {
	*x.free(hash) = ref
	x.used++
}
