package epoch

import (
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/rank"
)

// fiveDigits ends a ranking whose ranks change by so much together. On 16 million hosts the
// worst one is then off by 0.02 %, after half of the supersteps that nine digits take.
const fiveDigits = 1e-5

// seeded are the ranks from the known bots: those with all of the weight W on them. They take
// as long as the others, and hardly anybody looks at them.
type seeded struct {
	asked sync.Once
	how   *rank.Params                // of ranks that are made when somebody asks, else nil
	ranks atomic.Pointer[rank.Result] // nil as long as there are none
}

// rank computes the ranks with the weight W uniform. A ring makes those from the known bots at the
// same time, for all members have to take part; a detector alone waits until somebody asks.
func (e *computation) rank(damping float64) error {
	p := rank.DefaultParams()
	p.Damping, p.Weights, p.Tolerance = damping, []rank.Weight{{}}, fiveDigits
	fromBots := rank.Weight{Seeds: e.Seeds, Lambda: 1}
	if len(e.Bots) > 0 && !e.Ring.alone() {
		p.Weights = append(p.Weights, fromBots)
	}
	before := e.ring.Sent
	results, err := rank.Together(e.View, p, &e.ring)
	if err != nil {
		return err
	}
	e.Ranks, e.Sent = results[0], e.ring.Sent-before
	if len(results) > 1 {
		e.seeded.ranks.Store(&results[1])
	} else if len(e.Bots) > 0 {
		p.Weights = []rank.Weight{fromBots}
		e.seeded.how = &p
	}
	return nil
}

// Seeded returns the ranks from the known bots, nothing if there are none. The first call may take
// as long as the ranking of the epoch.
func (e *Epoch) Seeded() rank.Result {
	e.seeded.asked.Do(e.rankFromBots)
	if r := e.seeded.ranks.Load(); r != nil {
		return *r
	}
	return rank.Result{}
}

func (e *Epoch) rankFromBots() {
	if e.seeded.how == nil {
		return
	}
	defer e.hold()()
	results, err := rank.Run(e.View, *e.seeded.how)
	if err != nil {
		panic("BUG: a window that was ranked before: " + err.Error())
	}
	e.seeded.ranks.Store(&results[0])
	debug.FreeOSMemory()
}

// SeededSupersteps returns how many supersteps the ranks from the known bots took, 0 as long as
// nobody asked for them.
func (e *Epoch) SeededSupersteps() int {
	if r := e.seeded.ranks.Load(); r != nil {
		return r.Supersteps
	}
	return 0
}

// hold waits until no other epoch of this detector is computed, and returns what lets the next one
// begin.
func (w *Window) hold() (release func()) {
	if w.Room == nil {
		return func() {}
	}
	w.Room.Lock()
	return w.Room.Unlock
}

// Multiples returns the client rank and the server rank of a host as multiples of
// the average.
func (e *Epoch) Multiples(x graph.Vertex) (client, server float64) {
	n := float64(e.Hosts)
	return n * e.Ranks.Client[x], n * e.Ranks.Server[x]
}
