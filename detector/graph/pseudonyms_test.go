package graph

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// Few pseudonyms are searched for, and many are found in one pass. Both ways find the hosts that are there,
// also beside empty shards.
func TestFindPseudonyms(t *testing.T) {
	random := rand.NewChaCha8([32]byte{1})
	newHost := func() (h flow.Host) {
		_, _ = random.Read(h.Pseudonym[:])
		h.Shard = flow.Shard(h.Pseudonym[0] &^ 1)
		return h
	}
	contacts := make([]flow.Contact, 25_000)
	for i := range contacts {
		contacts[i] = flow.Contact{Local: newHost(), Remote: newHost(), Slice: 1, Bits: flow.BitOut}
	}
	g := New(DefaultConfig())
	g.Apply(1, contacts)
	v := g.Freeze()
	for _, n := range []int{0, 2, 3000} {
		var asked []flow.Pseudonym
		var want, got []flow.Host
		for _, c := range contacts[:n] {
			asked = append(asked, c.Local.Pseudonym, newHost().Pseudonym)
			want = append(want, c.Local)
		}
		for _, x := range v.FindPseudonyms(asked) {
			got = append(got, v.Host(x))
		}
		slices.SortFunc(got, flow.Host.Compare)
		slices.SortFunc(want, flow.Host.Compare)
		if !slices.Equal(got, want) {
			t.Errorf("%d hosts that are there and %d that are not: got %d hosts, or other ones", n, n, len(got))
		}
	}
}
