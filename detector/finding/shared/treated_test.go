package shared_test

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Treated bots lead only to the servers that they may have used before. Their links begin in slice 1000.
func TestTreatedBots(t *testing.T) {
	f := func(name string, oldest, treated flow.Slice, seed func(*edge), want bool) {
		t.Run(name, func(t *testing.T) {
			e := newEdge(1000, false)
			e.oldest = oldest
			e.run(with(oneServer, func(p *program) { p.port = 80 }))
			seed(e)
			e.verdicts.Treated = map[flow.Pseudonym]graph.Period{}
			for bot := range 8 {
				e.verdicts.Treated[host(bot).Pseudonym] = graph.Period{From: treated, To: 1100}
			}
			for _, nodes := range []int{1, 3} {
				got := slices.ContainsFunc(e.compute(nodes)[0].Groups, func(g result.Group) bool { return g.Campaign != nil })
				if got != want {
					t.Errorf("%d nodes: found the server: got %t, want %t", nodes, got, want)
				}
			}
		})
	}
	listed := func(e *edge) { e.list(0, 8, wire.Infected) }
	f("link after the treatment", 990, 995, listed, false)
	f("link before the treatment", 990, 1001, listed, true)
	f("link as old as the window", 1000, 995, listed, true)
	f("link as old as the attack", 990, 995, func(e *edge) { e.scan(0, 8) }, true)
}
