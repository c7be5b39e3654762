package report

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/ledger"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
)

// position is how far the destination of an output has got.
type position struct {
	cursor    uint64
	ledger    *ledger.Ledger
	storedAs  string // the output's name, or its former one
	isNew     bool   // the destination has got nothing yet
	isAssumed bool   // nothing says what it has got
}

// position returns that of an output under a configuration that may have changed. It writes nothing.
func (s Store) position(name string, cfg Config, st *state) (p position, err error) {
	out := cfg.Outputs[name]
	header := ledger.Header{Destination: out.Destination()}
	p.storedAs = s.storedName(name, cfg)
	p.cursor = s.cursor(p.storedAs, st.Seq)
	p.ledger, err = s.ledger(p.storedAs)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		p.ledger = ledger.New(header)
		p.isNew = !s.hasCursor(name) || out.Mail != "" // release 0.7.0 had neither ledgers nor mail
	case errors.Is(err, ledger.ErrDamaged):
		p.ledger.Header = header
	case err != nil:
		return p, err
	case p.ledger.Destination != header.Destination:
		header.Former = p.ledger.Destination
		p.ledger = ledger.New(header)
		p.isNew = true
	default:
		p.ledger.Since = min(p.ledger.Since, st.Seq) // a restored state may be older
		return p, nil
	}
	if !p.isNew {
		p.isAssumed = true
		assumeDelivered(p.ledger, out, st)
		return p, nil
	}
	p.ledger.Since = st.Seq
	if out.Garden != nil && st.Garden != "" { // it replaces that garden, whatever its name
		p.ledger.Former = s.destination(st.Garden)
	}
	return p, nil
}

// storedName returns the name under which the store knows an output. A renamed one is known by its destination.
func (s Store) storedName(name string, cfg Config) string {
	destination, stored := cfg.Outputs[name].Destination(), s.destination(name)
	predatesLedgers := stored == "" && s.hasCursor(name)
	if stored == destination || predatesLedgers {
		return name
	}
	files, _ := os.ReadDir(string(s)) // a dry run may have no store
	for _, f := range files {
		former, isLedger := strings.CutSuffix(f.Name(), ledgerSuffix)
		isStillThere := cfg.Outputs[former].Destination() == destination
		if isLedger && !isStillThere && s.destination(former) == destination {
			return former
		}
	}
	return name
}

// destination returns the one that is stored for an output, "" if none is.
func (s Store) destination(name string) string {
	l, err := s.ledger(name)
	if err != nil {
		return ""
	}
	return l.Destination
}

// assumeDelivered stands in for a ledger that is missing or damaged, so that nothing is sent again and no end is withheld.
func assumeDelivered(l *ledger.Ledger, out output.Config, st *state) {
	for _, q := range st.Queue {
		if _, isTaken := out.Take(q.Event); isTaken || out.Garden != nil {
			l.Assume(entryOf(&q.Event))
		}
	}
	takesAll := len(out.Kinds) == 0 || out.Garden != nil // a garden may have been a plain output with other kinds
	isTaken := func(kind string) bool { return takesAll || slices.Contains(out.Kinds, kind) }
	for _, c := range st.Customers {
		if c.Garden.IsWalled() && out.Garden != nil {
			l.Assume(entryOf(c.Garden.Last))
		}
		for _, in := range c.Incidents {
			if in.Last != nil && slices.ContainsFunc(in.Kinds, isTaken) {
				l.Assume(entryOf(in.Last))
			}
		}
	}
}

// setPosition writes the ledger first, since a cursor alone stands for a destination that has everything.
func (s Store) setPosition(name string, cfg Config, p position) error {
	if err := p.ledger.Save(s.path(name + ledgerSuffix)); err != nil {
		return err
	}
	if err := s.setCursor(name, p.cursor); err != nil {
		return err
	}
	if _, isInUse := cfg.Outputs[p.storedAs]; isInUse {
		return nil
	}
	return errors.Join(os.RemoveAll(s.path(p.storedAs+cursorSuffix)), os.RemoveAll(s.path(p.storedAs+ledgerSuffix)))
}

// restoreCursors writes them back, since a cursor beyond the state would skip future events.
func (s *Service) restoreCursors(st *state, keys *keyring) (err error) {
	positions := map[string]position{} // all are read first, since outputs may have swapped their names
	for name := range s.cfg.Outputs {
		if positions[name], err = s.deps.Store.position(name, s.cfg, st); err != nil {
			return err
		}
	}
	s.adoptGarden(st, keys)
	for _, c := range s.couriers {
		p := positions[c.name]
		if err := s.deps.Store.setPosition(c.name, s.cfg, p); err != nil {
			return err
		}
		c.cursor.Store(p.cursor)
		c.ledger = p.ledger
		if p.isAssumed {
			s.deps.Logger.Info("an output has no ledger, and is taken to have the open incidents; if its destination is new, see docs/manual/report-reference.md#new-destinations", "output", c.name)
		}
		if p.isNew {
			c.inherit(st)
		}
	}
	return nil
}

// inherit looks through what a new destination finds waiting. The next poll deals with the open incidents.
func (c *courier) inherit(st *state) {
	if c.name != st.Garden {
		st.WarnClosedAgain(time.Now())
	}
	audience := c.audience()
	skipped := slices.Clone(st.SetAside)
	for _, q := range after(st.Queue, c.cursor.Load()) {
		if !audience.admit(q) {
			skipped = append(skipped, q)
		} else if q.Type.Accuses() {
			st.WarnAgain(q.Pseudonym, time.Now())
		}
	}
	if c.ledger.Former == "" {
		return
	}
	for _, q := range skipped {
		if _, isTaken := audience.take(q); isTaken && q.Type.Ends() {
			c.deps.Logger.Warn("the former destination lacks the end of an incident, so close it there", "output", c.name, "incident", q.Incident, "type", q.Type)
		}
	}
}
