package detector

import (
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

// Six iBGP routers in full mesh and the three time servers that they ask are a case
// as long as nobody declared them. Rules act at once, are taken back, and are known
// after a restart.
func TestInfrastructure(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	links := backgroundLinks(rng, 2000)
	var own []wire.Host // routers, then time servers
	for i := range uint32(9) {
		own = append(own, wire.Host{Host: host(5000 + i), Generation: 1})
		for j := range min(i, 6) {
			links = append(links, [2]uint32{5000 + i, 5000 + j}, [2]uint32{5000 + j, 5000 + i})
		}
		for range 10 {
			if client := rng.Uint32N(2000); i >= 6 {
				links = append(links, [2]uint32{client, 5000 + i}, [2]uint32{5000 + i, client})
			}
		}
	}
	l, dir := newMemLog(), t.TempDir()
	newFakeCollector(l, "pop").flush(firstSlice, links, firstSlice)
	l.append(wire.Close{Slice: firstSlice}, 0)
	d := boot(t, l, dir, testConfig())
	settled(t, d)
	at := uint64(0)
	f := func(r wire.Rules, open, ruled int) {
		t.Helper()
		r.Collector = "pop"
		at = l.append(r, at)
		wait(t, "the rules", func() bool { return d.Status().Position == at })
		if c := d.Cases(); c.CountOpen() != open || c.CountRuled() != ruled {
			t.Errorf("%+v: got %d open cases, %d ruled, want %d and %d", r, c.CountOpen(), c.CountRuled(), open, ruled)
		}
	}
	f(wire.Rules{}, 1, 0)
	f(wire.Rules{Infrastructure: own}, 0, 1)
	f(wire.Rules{Ports: []wire.Port{{Number: 4672, Proto: 17}}}, 0, 1)
	f(wire.Rules{FileSharing: true}, 1, 0)
	f(wire.Rules{Infrastructure: own}, 0, 1)
	stop(t, d)
	d = boot(t, l, dir, testConfig())
	settled(t, d)
	if c := d.Cases(); c.CountOpen() != 0 || c.CountRuled() != 1 {
		t.Errorf("after a restart: got %d open cases, %d ruled", c.CountOpen(), c.CountRuled())
	}
}
