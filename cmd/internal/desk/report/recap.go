package report

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/ledger"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
)

// A destination gets an incident from its first event to its end, or not at all. Each poll compares the ledger with
// the state, and queues a recap of what is missing for that output alone. So it does not matter whether the destination
// is new, takes other kinds, or was removed for a while.

// audience decides which of the pending events an output gets. It is good for one pass through them.
type audience struct {
	name   string
	out    output.Config
	ledger *ledger.Ledger
	passed map[string]string // what this pass adds to the ledger
}

func newAudience(name string, cfg Config, l *ledger.Ledger) audience {
	return audience{name: name, out: cfg.Outputs[name], ledger: l, passed: map[string]string{}}
}

// entryOf returns what a ledger notes of any delivery.
func entryOf(e *notice.Event) ledger.Entry {
	entry := ledger.Entry{Incident: e.Incident}
	if e.Type.Ends() {
		entry.End = string(e.Type)
	}
	return entry
}

// lookup is [ledger.Ledger.Lookup] after the events of this pass.
func (a audience) lookup(incident string) (end string, isKnown bool) {
	if end, isKnown = a.passed[incident]; isKnown {
		return end, true
	}
	return a.ledger.Lookup(incident)
}

// take is [output.Config.Take] for a queued event.
func (a audience) take(q queued) (_ notice.Event, ok bool) {
	e, isTaken := a.out.Take(q.Event)
	return e, isTaken && q.isFor(a.name)
}

// admit passes the next event, and reports whether the output gets it.
func (a audience) admit(q queued) bool {
	isWanted := a.wants(q)
	if isWanted {
		a.passed[q.Incident] = entryOf(&q.Event).End
	}
	return isWanted
}

func (a audience) wants(q queued) bool {
	e, isTaken := a.take(q)
	_, isKnown := a.lookup(q.Incident)
	switch {
	case !isTaken:
		return false
	case e.Type == notice.Walled: // an older one may follow the warning of a trial, so a recap decides
		return q.Seq > a.ledger.Since
	case e.Type == notice.Freed: // it may be the same garden at another URL, where the line would stay walled for good
		return isKnown || output.IsWebhook(a.ledger.Former)
	}
	return isKnown || e.Type.Opens()
}

// lacks reports whether the output needs a recap.
func (a audience) lacks(recap notice.Event) bool {
	end, isKnown := a.lookup(recap.Incident)
	isMissing := !isKnown
	if recap.Type.Ends() {
		hasEnded := end == string(recap.Type) || end == string(notice.Retracted)
		isMissing = isKnown && !hasEnded
	}
	if !isMissing {
		return false
	}
	_, isTaken := a.out.Take(recap)
	return isTaken
}

// recaps returns those that the output needs beside the events after its cursor.
func (a audience) recaps(st *state, cursor uint64, h notice.Holders, now time.Time) []notice.Event {
	for _, q := range after(st.Queue, cursor) {
		a.admit(q)
	}
	return st.Recaps(a.lacks, h, now)
}

// catchUp queues the recaps. It follows a step, so that none is about a finding that has been withdrawn meanwhile.
func (s *Service) catchUp(st *state, keys *keyring, h notice.Holders) {
	now := time.Now()
	recaps := map[string][]notice.Event{}
	for _, c := range s.couriers {
		recaps[c.name] = c.audience().recaps(st, c.cursor.Load(), h, now)
	}
	for _, e := range respectWarning(recaps, st, s.cfg, now) {
		s.deps.Logger.Warn("a line gets a new warning time, so check that the former garden frees it", "incident", e.Incident)
	}
	for _, c := range s.couriers {
		if events := recaps[c.name]; len(events) > 0 {
			s.enqueue(st, keys, c.name, events)
			s.deps.Logger.Info("an output has missed incidents or their ends, and gets them now", "output", c.name, "incidents", len(events))
		}
	}
}

// respectWarning restarts the warning time for the notices among the outputs' recaps. It removes the walls that must
// wait for it, and returns them.
func respectWarning(recaps map[string][]notice.Event, st *state, cfg Config, now time.Time) (withheld []notice.Event) {
	garden := cfg.garden()
	if garden == "" {
		return nil
	}
	for _, events := range recaps {
		for _, e := range events {
			if e.Type.Accuses() {
				st.WarnAgain(e.Pseudonym, now)
			}
		}
	}
	var walls []notice.Event
	for _, e := range recaps[garden] {
		if st.Customers[e.Pseudonym].Garden.Move(cfg.Outputs[garden].Garden.Warning, now) {
			walls = append(walls, e)
		} else {
			withheld = append(withheld, e)
		}
	}
	recaps[garden] = walls
	return withheld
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
