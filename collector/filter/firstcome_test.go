package filter

import (
	"math/rand/v2"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

func addr4(a, b, c, d byte) flow.Addr { return flow.AddrFrom(netip.AddrFrom4([4]byte{a, b, c, d})) }

// The table says what a map without bounds says while it has room.
func TestFirstComeAgainstMap(t *testing.T) {
	type owner struct {
		who       netip.Addr
		direction uint8
		last      int64
	}
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 1))
		f := NewFirstCome(1<<12, 10*time.Second, rng.Uint64(), rng.Uint64())
		model := make(map[flow.Record]owner)
		ms := int64(1_700_000_000_000)
		for step := range 3000 {
			ms += rng.Int64N(400)
			who := netip.AddrFrom4([4]byte{192, 0, 2, byte(rng.IntN(3))})
			r := flow.Record{Src: addr4(10, 0, 0, byte(rng.IntN(5))), Dst: addr4(10, 0, 1, byte(rng.IntN(5))), SrcPort: uint16(rng.IntN(5)), Proto: uint8(rng.IntN(2))}
			want, direction := false, uint8(rng.IntN(2)) // egress is another exporter
			if o, ok := model[r]; ok && (o.who != who || o.direction != direction) && ms/1000-o.last <= 10 {
				want = true
			} else {
				model[r] = owner{who, direction, ms / 1000}
			}
			got := []flow.Record{r}
			got[0].Direction = direction
			f.Mark(got, who, ms)
			if got[0].Duplicate != want {
				t.Fatalf("seed %d step %d: duplicate %t, want %t", seed, step, got[0].Duplicate, want)
			}
		}
		if f.Evicted() != 0 {
			t.Errorf("seed %d: %d evictions of %d flows in 4096 slots", seed, f.Evicted(), len(model))
		}
	}
}

// A full table forgets and counts, and keeps its size; workers may share it.
func TestFirstComeBounds(t *testing.T) {
	f := NewFirstCome(1<<10, time.Minute, 0x243f6a8885a308d3, 0x13198a2e03707344)
	var workers sync.WaitGroup
	for w := range 2 {
		workers.Go(func() {
			from := netip.AddrFrom4([4]byte{192, 0, 2, byte(w)})
			for i := range 20_000 {
				r := []flow.Record{{Src: addr4(10, byte(w), byte(i>>8), byte(i))}}
				if f.Mark(r, from, 1_700_000_000_000); r[0].Duplicate {
					t.Errorf("flow %d of exporter %d is not its own", i, w)
				}
			}
		})
	}
	workers.Wait()
	if n := f.Evicted(); n < 38_000 || n > 39_000 || len(f.slots) != 1<<10 {
		t.Errorf("%d forgotten of 40000 flows in %d slots, want all but the slots", n, len(f.slots))
	}
}

func BenchmarkFirstCome(b *testing.B) {
	f := NewFirstCome(1<<20, time.Minute, 0x243f6a8885a308d3, 0x13198a2e03707344)
	rng := rand.New(rand.NewPCG(1, 2))
	records := make([]flow.Record, 1<<16)
	for i := range records {
		records[i] = flow.Record{Src: addr4(10, byte(rng.Uint32()), byte(rng.Uint32()), 1), Dst: addr4(10, byte(rng.Uint32()), byte(rng.Uint32()), 2), SrcPort: 9, Proto: 6}
	}
	from := netip.MustParseAddr("192.0.2.1")
	b.ResetTimer()
	for i := 0; i < b.N; i += 24 {
		at := i % (len(records) - 24)
		f.Mark(records[at:at+24], from, 1_700_000_000_000)
	}
}
