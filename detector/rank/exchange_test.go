package rank

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
)

// Whatever a member takes for a message has the length that it should have, and its numbers
// come out as they were.
func FuzzHear(f *testing.F) {
	rng := rand.New(rand.NewPCG(1, 1))
	members := newMembers(rng, 2, randomContacts(rng, 40, 80), Params{Damping: 0.5, Iterations: 1, Tolerance: 1e-5}, nil)
	err := together(members, func(ring *round.Ring) {
		exchange, n := ring.Exchange, 0
		ring.Exchange = func(out [][]byte) ([][]byte, error) {
			if n++; n > 1 && ring.Self == 1 { // the first one is the greeting
				f.Add(append([]byte{}, out[0]...))
				f.Add(append([]byte{}, out[0][:len(out[0])/2]...))
			}
			return exchange(out)
		}
	})
	if err != nil {
		f.Fatal(err)
	}
	m := members[0]
	r := &run{Params: m.params, ring: &m.ring, view: m.view, plan: newPlan(m.view, &m.ring, 1), weights: make([]weight, 1), hosts: 40}
	r.Workers = 1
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

// Shares and sums of any size come out as they went in, also sums that four bytes do not hold.
func TestNumbers(t *testing.T) {
	testNumbers(t, []float32{0, 1, 1<<24 - 1, 1 << 31, 1 << 31, 3 << 40, 7})
	testNumbers(t, []float64{0, 1, 1<<53 - 1, 1 << 31, 1 << 31, 3 << 40, finest})
}

func testNumbers[T share](t *testing.T, shares []T) {
	n := len(shares)
	var src, dst []uint32 // each host links to the next two
	for x := range n {
		src, dst = append(src, uint32(x), uint32(x)), append(dst, uint32((x+1)%n), uint32((x+2)%n))
	}
	l := links{Rows: graph.FromLinks(n, src, dst).Rows, entering: graph.In, senders: n}
	told := border{shares: []uint32{5, 0, 2, 6}, sums: l.put(n, 1, 2)}
	k := kernel[T]{workers: 2, values: make([]T, len(src)), sums: make([][1 << maxTileBits]int64, 2)}
	b := k.tellBorder(nil, &told, append(slices.Clone(shares), make([]T, 1<<maxTileBits)...))
	heard, sums := make([]T, len(told.shares)), make([]int64, n)
	if rest, ok := hearBorder(append(b, 99), heard, sums); !ok || len(rest) != 1 {
		t.Fatalf("%T: got %v, %v after %d bytes", shares, rest, ok, len(b))
	}
	for i, x := range told.shares {
		if heard[i] != shares[x] {
			t.Errorf("share of host %d: got %v, want %v", x, heard[i], shares[x])
		}
	}
	for x, got := range sums {
		if want := int64(shares[(x+n-1)%n]) + int64(shares[(x+n-2)%n]); got != want {
			t.Errorf("%T, sum of host %d: got %d, want %d", shares, x, got, want)
		}
	}
}
