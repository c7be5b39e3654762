package epoch

import (
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/profile"
)

// computation is an epoch while [Compute] works on it. It holds what the steps hand to each other, and
// what is freed when the last step is done.
//
// The nodes of a ring trust each other's findings, but a node with a bug or bad memory must not crash
// the others, nor leave cases that cannot be saved. So each step checks the values in a message that could
// do so, and a bad message ends the epoch. FuzzRingMessages finds missing checks.
type computation struct {
	*Epoch
	cfg     Config // with the smallest MaxSuspects of all nodes, once they have counted the graph
	cadence Cadence
	ring    round.Ring
	in      finding.Window // what the detections read
	flows   *graph.Flows   // of the Activity, which is freed before the groups are known

	versions []version // by node, of the newest search that it has for this epoch
	due      *Search   // that is to follow the epoch, or nil
}

// Compute ranks a window and searches it, together with the other members of a ring. It reads the
// clock only to measure its stages.
func Compute(w Window, cfg Config, clock func() time.Time) (*Epoch, error) {
	e, _, err := ComputeAt(Cadence{}, w, cfg, clock)
	if err != nil {
		return nil, err
	}
	e.AddEvidence(e.Suspects)
	return e, nil
}

// ComputeAt is [Compute] with a cadence. If a search is due after the epoch, it returns that too. All nodes
// must then run it, and give its result to their next epochs in [Window.Earlier]. They get [Epoch.Described]
// in [Window.LastDescribed].
//
// The Suspects have no Evidence, since few are ever read. A reader calls [result.Result.AddEvidence] on its copy.
func ComputeAt(cadence Cadence, w Window, cfg Config, clock func() time.Time) (*Epoch, *Search, error) {
	defer w.hold()()
	e := &Epoch{Window: w, Took: map[string]time.Duration{}}
	c := &computation{Epoch: e, cfg: cfg, cadence: cadence, ring: w.Ring.round(), flows: w.Activity.Flows()}
	c.ring.Leader = cadence.Leader(w.Slice, c.ring.Members)
	if err := c.run(clock); err != nil {
		return nil, nil, err
	}
	e.Ring.Round = nil
	e.Ring.Seeds = nil
	e.Usual = nil
	e.Earlier = nil
	e.LastDescribed = nil
	e.repeated = nil
	c.flows = nil // a search refers to the computation
	return e, c.due, nil
}

// run takes the steps of an epoch.
func (e *computation) run(clock func() time.Time) error {
	profile.Stage("rank")
	begin := clock()
	finish := func(stage string) {
		now := clock()
		e.Took[stage] += now.Sub(begin)
		begin = now
	}
	if err := e.agree(); err != nil {
		return err
	}
	if err := e.count(); err != nil {
		return err
	}
	search := e.newSearch()
	ruled, err := e.applyRules(search)
	if err != nil {
		return err
	}
	finish("rules")
	if err := e.takeSearched(search, clock); err != nil {
		return err
	}
	finish("group")
	e.Took["chain"] = search.chainsTook
	e.Took["group"] -= search.chainsTook
	if e.cadence.Applies(e.Links) { // readers keep the view while the next one is made
		e.View = e.View.Lean()
	}
	profile.Stage("rank")
	sentBefore := e.ring.Sent
	if err := e.rank(); err != nil {
		return err
	}
	e.Sent = e.ring.Sent - sentBefore
	finish("rank")
	profile.Stage("group")
	drafts, err := e.newDrafts(e.groups(ruled))
	if err != nil {
		return err
	}
	if err := e.gatherFacts(drafts); err != nil {
		return err
	}
	if err := e.gatherMembers(drafts); err != nil {
		return err
	}
	e.keepDescriptions(drafts)
	e.indexSuspects()
	finish("group")
	return nil
}

// indexSuspects sets Suspects, and what [Epoch.Place] needs.
func (e *computation) indexSuspects() {
	e.Suspects, e.LeftOut = e.Strongest(e.cfg.MaxSuspects)
	e.places = make(map[graph.Vertex]int, len(e.Suspects))
	for i, s := range e.Suspects {
		if x, ok := e.View.Find(s.Host); ok {
			e.places[x] = i
		}
	}
}
