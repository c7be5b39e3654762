package detector

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The nodes of a full ring keep the same slices, those for which the smallest node has room. So the ring
// has the bits of a single detector without a bound that reads the same log.
func TestFullRing(t *testing.T) {
	// The smallest node has room for about five of the window's twelve slices.
	for nodes, smallest := range map[int]uint64{3: 1900, 6: 1050} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			t.Parallel()
			cfg := testConfig()
			cfg.Window = 12 * cfg.Slice
			l := newMemLog()
			ring := bootBoundedRing(t, l, cfg, nodes, smallest)
			c := newFakeCollector(l, "pop")
			rng := rand.New(rand.NewPCG(3, 3))
			bots := botLinks(rng, choose(rng, 300, 24))
			const last = firstSlice + 8
			for s := firstSlice; s <= last; s++ {
				c.flush(s, slices.Concat(backgroundLinks(rng, 300)[:600], bots), s)
				awaitEpoch(t, ring, s)
			}

			alone := boot(t, &memLog{Log: l.Prefix(ring[0].newest.Load().Close)}, t.TempDir(), cfg)
			settled(t, alone)
			held := alone.Status().WindowHeldSeconds
			if held < 3 || held > 7 {
				t.Errorf("the single detector holds %v slices, want about 5 of 9", held)
			}
			for _, d := range ring {
				name := d.members.self.Name
				if s := d.Status(); !s.WindowLimited || s.WindowHeldSeconds != held {
					t.Errorf("%s holds %v slices, limited %v: want %v, limited", name, s.WindowHeldSeconds, s.WindowLimited, held)
				}
			}
			for _, path := range []string{"/api/v1/scores", "/api/v1/links"} {
				if got, want := streamed(t, ring[1], path), streamed(t, alone, path); got != want {
					t.Errorf("%s has\n%.300s\nwant\n%.300s", path, got, want)
				}
			}
		})
	}
}

// bootBoundedRing starts a ring whose first node has room for so many links, and the others for twice as many.
func bootBoundedRing(t *testing.T, l Log, cfg Config, nodes int, smallest uint64) (ring []*Detector) {
	t.Helper()
	cfg.Listen = "127.0.0.1:0"
	cfg.Patience = time.Minute
	cfg.MaxLinks = smallest
	for i := range nodes {
		cfg.Name = fmt.Sprintf("box%d", i)
		d, err := tryBoot(t, l, t.TempDir(), cfg, farFuture)
		if err != nil {
			t.Fatal(err)
		}
		ring = append(ring, d)
		cfg.MaxLinks = 2 * smallest
	}
	for _, d := range ring {
		wait(t, "greetings", func() bool { return len(d.members.ready().Members) == nodes })
	}
	return ring
}

// awaitEpoch waits until all nodes have the result of a slice, and know from each other what fits next.
func awaitEpoch(t *testing.T, ring []*Detector, s flow.Slice) {
	t.Helper()
	for _, d := range ring {
		wait(t, "the epoch", func() bool { return d.rankedSlice() == s && d.status.Load().Closed == s })
	}
	since := time.Now().UnixMilli()
	isOld := func(g wire.Greeting) bool { return g.AtMS <= since }
	for _, d := range ring {
		wait(t, "new greetings", func() bool { return !slices.ContainsFunc(d.members.ready().Greeted, isOld) })
	}
}
