package detector

import (
	"reflect"
	"sync"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// decisions are what people have told the log for the cases, up to some place.
type decisions struct {
	logged  []wire.Decision         // in the log's order
	renamed map[wire.Name]wire.Name // the hosts' new names
}

func decisionsOf(t *ingest.Told) decisions { return decisions{t.DecisionsAfter(0), t.Renamed.Now} }

// appliedTo returns a copy of some cases that has had the decisions. ignored is as in [cases.Cases.Replay].
func (told decisions) appliedTo(c *cases.Cases, ignored func(uint64, error)) *cases.Cases {
	c = c.Copy()
	c.Rename(told.renamed)
	c.Replay(told.logged, ignored)
	return c
}

// concernsAll reports whether the log has said anything between two places that is not about single customers. That
// is quick: the lists and maps are the same ones unless it has.
func concernsAll(before, now *ingest.Told) bool {
	hasVerdicts := !reflect.DeepEqual(before.Verdicts, now.Verdicts)
	hasRules := !reflect.DeepEqual(before.Rules, now.Rules)
	hasNames := !reflect.DeepEqual(before.Renamed.Now, now.Renamed.Now)
	return hasVerdicts || hasRules || hasNames
}

// decidedCache keeps the cases of the newest epoch with the decisions since, so that a wave of decisions is not
// replayed for each of them.
type decidedCache struct {
	mu       sync.Mutex   // guards what follows
	ofEpoch  *cases.Cases // that it began with
	revision uint64       // of the status then
	at       uint64       // the place up to which the cases have the decisions
	cases    *cases.Cases // never changed, only replaced
}

// decidedCases returns [Detector.Cases] without the allowlist rules. The caller must not change them.
func (d *Detector) decidedCases() *cases.Cases {
	cache := &d.decided
	cache.mu.Lock()
	defer cache.mu.Unlock()
	ofEpoch, s := d.cases.Load(), d.status.Load()
	if ofEpoch != cache.ofEpoch || s.Revision != cache.revision {
		cache.ofEpoch, cache.revision = ofEpoch, s.Revision
		cache.cases = decisionsOf(&s.Told).appliedTo(ofEpoch, nil)
	} else if later := s.Told.DecisionsAfter(cache.at); len(later) > 0 {
		cache.cases = cache.cases.Copy()
		cache.cases.Replay(later, nil)
	}
	cache.at = s.At
	return cache.cases
}

// Cases implements [api.Detector]. Decisions and rules act at once on what is shown; the next epoch gives the
// decisions to the cases that last.
func (d *Detector) Cases() *cases.Cases {
	shown := d.decidedCases().Copy()
	shown.Rule(d.status.Load().Rules)
	return shown
}

// Decided returns what the API needs for a decision about one customer, without scoring all of them again after the
// last one. The lists may lack the newest of these decisions. The cases have them all, but not the allowlist rules.
// The caller must change neither.
func (d *Detector) Decided() (*score.Lists, *cases.Cases) { return d.recentScores(), d.decidedCases() }
