package rank

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/detector/round"
)

// Whatever a member takes for a message has the length that it should have, and its numbers
// come out as they were.
func FuzzHear(f *testing.F) {
	rng := rand.New(rand.NewPCG(1, 1))
	members := newMembers(rng, 2, randomContacts(rng, 40, 80), Params{Damping: 0.5, Iterations: 1, Tolerance: 1e-5}, nil)
	var r *run
	err := together(members, func(ring *round.Ring) {
		prepared := &run{Params: members[ring.Self].params, ring: ring}
		prepared.Workers = 1
		if err := prepared.prepare(members[ring.Self].view); err != nil {
			f.Error(err)
		}
		if ring.Self == 0 {
			r = prepared
			return
		}
		message := newKernel[float32](prepared).tell(nil, 0, []*update{{}}, make([]totals, 1))
		f.Add(message)
		f.Add(message[:len(message)/2])
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		updates := []*update{{}}
		k := newKernel[float32](r)
		if k.hear(b, 1, updates, make([]totals, 1)) != nil {
			return
		}
		if k.hear(b[:len(b)-1], 1, updates, make([]totals, 1)) == nil || k.hear(append(b, 0), 1, updates, make([]totals, 1)) == nil {
			t.Fatal("a message of another length is taken, too")
		}
	})
}

// Sums of any size come out as they went in, also those that four bytes do not hold.
func TestSums(t *testing.T) {
	sums := []int64{0, 1, 1<<32 - 2, 1<<32 - 1, 1 << 32, 3 << 40, finest}
	b := appendSums(nil, sums, []uint32{0, 1, 2, 3, 4, 5, 6})
	heard, rest, ok := cutSums(append(b, 99), len(sums))
	if !ok || len(rest) != 1 {
		t.Fatalf("got %v and a rest of %v, want one byte", ok, rest)
	}
	for place, want := range sums {
		got := int64(binary.LittleEndian.Uint32(heard.small[sumSize*place:]))
		if got == largeSum {
			got = heard.largeAt(uint32(place))
		}
		if got != want {
			t.Errorf("sum %d: got %d, want %d", place, got, want)
		}
	}
}
