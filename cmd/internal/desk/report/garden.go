package report

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/api"
)

// garden returns the name of the output that is a walled garden, "" if none is.
func (c Config) garden() string {
	for _, name := range slices.Sorted(maps.Keys(c.Outputs)) {
		if c.Outputs[name].Garden != nil {
			return name
		}
	}
	return ""
}

// warningFor returns the garden's warning time if one of some kinds can wall a line, or else 0.
func (c Config) warningFor(kinds []string) time.Duration {
	out, hasGarden := c.Outputs[c.garden()]
	walls := func(kind string) bool { return slices.Contains(out.TakenKinds(), kind) }
	if !hasGarden || !slices.ContainsFunc(kinds, walls) {
		return 0
	}
	return out.Garden.Warning
}

// checkGarden refuses a second garden, and one that would wall a line whose notice nobody gets.
func (c Config) checkGarden() error {
	garden := c.garden()
	if garden == "" {
		return nil
	}
	var told []string
	for name, out := range c.Outputs {
		switch {
		case out.Garden == nil:
			told = append(told, out.TakenKinds()...)
		case name != garden:
			return fmt.Errorf("outputs: %q and %q: want one garden at most", garden, name)
		}
	}
	for _, kind := range c.Outputs[garden].TakenKinds() {
		if !slices.Contains(told, kind) {
			return fmt.Errorf("outputs: %q: a garden gets no notices, so another output must take all its kinds to warn the customer", garden)
		}
	}
	return nil
}

// addToView gives a view what only the garden needs: the events that outputs lack, and the cleanups that await proof.
func (s Store) addToView(v *notice.View, st *state, cfg Config, h holders) error {
	if cfg.garden() == "" {
		return nil
	}
	v.AwaitsNotice = map[string]bool{}
	v.AwaitsGarden = map[string]bool{}
	for name, out := range cfg.Outputs {
		awaits := v.AwaitsNotice
		if out.Garden != nil {
			awaits = v.AwaitsGarden
		}
		for _, q := range after(st.Queue, s.cursor(name, st.Seq)) {
			if _, isTaken := out.Take(q.Event); isTaken && q.isFor(name) {
				awaits[q.Pseudonym] = true
			}
		}
	}
	for _, m := range s.refusedMails(st, cfg) { // after the cursors, which pass a mail once its refusal is noted
		v.AwaitsNotice[m.Pseudonym] = true
	}
	waiting := cleanup.Store{StateDir: filepath.Dir(string(s)), Keys: h.keys.Keys}
	presumed, err := waiting.Presumed(h.table, v.Now)
	v.PresumedCleanups = h.keys.cleanups(presumed, v.Undone)
	return err
}

// adoptGarden notes which output is the garden, when the service starts. If that has had notices so far, it may
// have walled their customers. It will not get the ends of these incidents, so they are released now.
func (s *Service) adoptGarden(st *state, keys *keyring) {
	name, before := s.cfg.garden(), st.Garden
	st.Garden = name
	s.mustTellWalled = name != "" || before != ""
	if name == "" {
		return
	}
	storedAs := s.deps.Store.storedName(name, s.cfg)
	if storedAs == before || !s.deps.Store.hasCursor(storedAs) {
		return
	}
	var releases []notice.Event
	for _, e := range unfinished(st, s.deps.Store.cursor(storedAs, st.Seq)) {
		releases = append(releases, e.Release(notice.Unfounded, time.Now()))
	}
	s.enqueue(st, keys, "", releases)
}

// unfinished returns the last event of each incident that is open for an output with a cursor.
func unfinished(st *state, cursor uint64) (events []notice.Event) {
	for _, q := range after(st.Queue, cursor) {
		if !q.Type.Accuses() {
			events = append(events, q.Event)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(st.Customers)) {
		for _, in := range st.Customers[name].Incidents {
			if in.IsOpen() {
				events = append(events, *in.Last)
			}
		}
	}
	return events
}

// tellWalled gives the detector the walled lines, so that it does not take the garden's effects for a botnet's.
// While that fails, no further line is walled.
func (s *Service) tellWalled(ctx context.Context, walled []string) {
	if !s.mustTellWalled {
		return
	}
	name := s.cfg.garden()
	err := putGarden(ctx, s.deps.Appliance, walled)
	s.mayWall = err == nil
	s.mustTellWalled = name != "" || err != nil
	if name == "" || ctx.Err() != nil {
		return
	}
	s.health.noteGarden(err)
	if err == nil {
		return
	}
	s.metrics.errors.WithLabelValues(name).Inc()
	if s.news.Due(err.Error()) {
		s.deps.Logger.Warn("no line is walled while the detector cannot be told, which needs the role triage", "output", name, "err", err)
	}
}

func putGarden(ctx context.Context, a Appliance, walled []string) error {
	body, err := json.Marshal(api.Garden{Walled: walled})
	if err != nil {
		return err
	}
	answer, err := a.Open(ctx, http.MethodPut, "/api/v1/garden", bytes.NewReader(body))
	if err != nil {
		return err
	}
	return answer.Close()
}

// markObsolete marks the events [notice.Walled] of a batch whose release is pending too, as after an outage of the garden.
// The batch is the beginning of the pending events.
func markObsolete(batch []output.Event, pending []queued) {
	isWall := func(e output.Event) bool { return e.Type == notice.Walled }
	if !slices.ContainsFunc(batch, isWall) {
		return
	}
	lastRelease := map[string]int{}
	for i := range pending {
		if pending[i].Type == notice.Freed {
			lastRelease[pending[i].Incident] = i
		}
	}
	for i, e := range batch {
		if isWall(e) && i < lastRelease[e.Incident] {
			batch[i].IsObsolete = true
		}
	}
}

// gardenOf returns what a ticket says of the garden, nil if its line cannot be walled.
func gardenOf(g *notice.Garden, now time.Time) *api.TicketGarden {
	if g == nil {
		return nil
	}
	t := &api.TicketGarden{Since: g.Since, Claimed: g.Claimed, ClaimsLeft: notice.MaxProbations - g.Probations}
	switch end := g.WarningEnd(); {
	case g.IsWalled():
		t.State = api.GardenWalled
	case now.Before(g.ProbationEnd):
		t.State = api.GardenProbation
		t.Until = g.ProbationEnd.UTC().Truncate(time.Second)
	case end.IsZero() || now.Before(end):
		t.State = api.GardenWarned
		t.Until = end
	default:
		t.State = api.GardenFree
	}
	return t
}
