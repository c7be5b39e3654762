package report

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/ledger"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
)

// A destination gets an incident from its first event on, or not at all. If it has missed that event and the incident
// is open, a poll queues a recap for it alone. So it does not matter whether the destination is new or takes more kinds.

// audience decides which of the pending events an output gets. It is good for one pass through them.
type audience struct {
	name   string
	out    output.Config
	ledger *ledger.Ledger
	opened map[string]bool // the incidents that this pass has begun
}

func newAudience(name string, cfg Config, l *ledger.Ledger) audience {
	return audience{name: name, out: cfg.Outputs[name], ledger: l, opened: map[string]bool{}}
}

func (a audience) knows(incident string) bool { return a.opened[incident] || a.ledger.Has(incident) }

// take is [output.Config.Take] for a queued event.
func (a audience) take(q queued) (_ notice.Event, ok bool) {
	e, isTaken := a.out.Take(q.Event)
	return e, isTaken && q.isFor(a.name)
}

// admit passes the next event, and reports whether the output gets it.
func (a audience) admit(q queued) bool {
	e, isTaken := a.take(q)
	switch {
	case !isTaken:
		return false
	case e.Type.Opens():
		a.opened[e.Incident] = true
	case e.Type == notice.Freed && output.IsWebhook(a.ledger.Former):
		return true // it may be the same garden at another URL, where the line would stay walled for good
	}
	return a.knows(e.Incident)
}

// recaps returns those that the output needs beside the events after its cursor.
func (a audience) recaps(st *state, cursor uint64, h notice.Holders, now time.Time) []notice.Event {
	for _, q := range after(st.Queue, cursor) {
		a.admit(q)
	}
	lacks := func(e notice.Event) bool {
		if a.knows(e.Incident) {
			return false
		}
		_, isTaken := a.out.Take(e)
		return isTaken
	}
	return st.Recaps(lacks, h, now)
}

// catchUp queues the recaps. It follows a step, so that none is about a finding that has been withdrawn meanwhile.
func (s *Service) catchUp(st *state, keys *keyring, h notice.Holders) {
	now := time.Now()
	recaps := map[string][]notice.Event{}
	for _, c := range s.couriers {
		recaps[c.name] = c.audience().recaps(st, c.cursor.Load(), h, now)
	}
	respectWarning(recaps, st, s.cfg, now)
	for _, c := range s.couriers {
		if events := recaps[c.name]; len(events) > 0 {
			s.enqueue(st, keys, c.name, events)
			s.deps.Logger.Info("an output lacks open incidents, and gets them now", "output", c.name, "incidents", len(events))
		}
	}
}

// respectWarning restarts the warning time for the notices among the outputs' recaps, and removes the walls that must wait for it.
func respectWarning(recaps map[string][]notice.Event, st *state, cfg Config, now time.Time) {
	garden := cfg.garden()
	if garden == "" {
		return
	}
	for name, events := range recaps {
		for _, e := range events {
			if name != garden {
				st.WarnAgain(e.Pseudonym, now)
			}
		}
	}
	var walls []notice.Event
	for _, e := range recaps[garden] {
		if st.Customers[e.Pseudonym].Garden.Move(cfg.Outputs[garden].Garden.Warning, now) {
			walls = append(walls, e)
		}
	}
	recaps[garden] = walls
}

// countRecaps returns how many each output would get after a step, for a dry run.
func (s Store) countRecaps(st *state, cfg Config, p progress) (map[string]int, error) {
	now := time.Now()
	st.push("", p.events)
	recaps := map[string][]notice.Event{}
	for name := range cfg.Outputs {
		at, err := s.position(name, cfg, st)
		if err != nil {
			return nil, err
		}
		recaps[name] = newAudience(name, cfg, at.ledger).recaps(st, at.cursor, p.holders, now)
	}
	respectWarning(recaps, st, cfg, now)
	counts := map[string]int{}
	for name, events := range recaps {
		if len(events) > 0 {
			counts[name] = len(events)
		}
	}
	return counts, nil
}

// idsInUse returns those of the incidents and threads that can still have an event.
func (st *state) idsInUse() map[string]bool {
	ids := map[string]bool{}
	add := func(e *notice.Event) {
		if e != nil {
			ids[e.Incident] = true
			ids[e.Thread()] = true
		}
	}
	for _, q := range slices.Concat(st.Queue, st.SetAside) {
		add(&q.Event)
	}
	for _, c := range st.Customers {
		if c.Garden != nil {
			add(c.Garden.Last)
		}
		for _, in := range c.Incidents {
			add(in.Last)
		}
	}
	return ids
}
