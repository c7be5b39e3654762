package detector

import (
	"sync"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
)

// scoreCache keeps the lists of one [Detector.Version].
type scoreCache struct {
	mu      sync.Mutex // guards what follows, and is held while lists are computed
	version string
	basis   basis
	lists   *score.Lists
}

// basis names all that the lists depend on, apart from the decisions about single customers.
type basis struct{ epoch, revision uint64 }

func (d *Detector) basis() basis { return basis{d.epochNumber(), d.status.Load().Revision} }

// Scores implements [api.Detector]. The first reader after an epoch, a verdict or new rules
// computes the lists; the others wait for that.
func (d *Detector) Scores() *score.Lists {
	d.scores.mu.Lock()
	defer d.scores.mu.Unlock()
	if d.scores.version != d.Version() {
		d.computeScores()
	}
	return d.scores.lists
}

// recentScores is Scores, but keeps lists that lack only decisions about single customers.
func (d *Detector) recentScores() *score.Lists {
	d.scores.mu.Lock()
	defer d.scores.mu.Unlock()
	if d.scores.lists == nil || d.scores.basis != d.basis() {
		d.computeScores()
	}
	return d.scores.lists
}

// computeScores fills the cache, whose mutex the caller holds.
func (d *Detector) computeScores() {
	version, basis := d.Version(), d.basis()
	lists := new(score.Lists)
	if e := d.newest.Load(); e != nil {
		lists = score.Compute(&e.Result, d.Cases())
	}
	d.scores.version, d.scores.basis, d.scores.lists = version, basis, lists
}

// collectScores shows the lengths of the lists, and the highest bot scores.
func (m *metrics) collectScores(out emitter, e *epoch.Epoch, lists *score.Lists) {
	out.gauge(descInfected, float64(len(lists.Infected)))
	out.gauge(descWatchList, float64(len(lists.Watch)))
	out.gauge(descListed, float64(len(lists.Infected)), score.Infected)
	out.gauge(descListed, float64(len(lists.Watch)), score.Watch)
	for _, kind := range score.Kinds() {
		out.gauge(descFindings, float64(lists.Count(score.Infected, kind)), score.Infected, kind)
		out.gauge(descFindings, float64(lists.Count(score.Watch, kind)), score.Watch, kind)
	}
	var first []result.Suspect
	for _, h := range lists.Infected[:min(m.bots.near(), len(lists.Infected))] {
		first = append(first, result.Suspect{Pseudonym: h.Pseudonym(), BotScore: h.Score})
	}
	for _, s := range m.bots.choose(e, first) {
		out.gauge(descBotScore, float64(s.BotScore), s.Pseudonym)
	}
}
