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
	cursor   uint64
	ledger   *ledger.Ledger
	storedAs string // the output's name, or its former one
	isNew    bool   // the destination has got nothing yet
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
		return p, nil
	}
	if !p.isNew {
		assumeDelivered(p.ledger, out, st)
	}
	return p, nil
}

// storedName returns the name under which the store knows an output. A renamed one is known by its destination.
func (s Store) storedName(name string, cfg Config) string {
	if s.hasCursor(name) {
		return name
	}
	files, _ := os.ReadDir(string(s)) // a dry run may have no store
	for _, f := range files {
		former, isLedger := strings.CutSuffix(f.Name(), ledgerSuffix)
		if _, isInUse := cfg.Outputs[former]; isInUse || !isLedger {
			continue
		}
		if l, err := s.ledger(former); err == nil && l.Destination == cfg.Outputs[name].Destination() {
			return former
		}
	}
	return name
}

// assumeDelivered stands in for a ledger that is missing or damaged, so that nothing is sent again and no end is withheld.
func assumeDelivered(l *ledger.Ledger, out output.Config, st *state) {
	for _, q := range st.Queue {
		if _, isTaken := out.Take(q.Event); isTaken || out.Garden != nil {
			l.Assume(q.Incident)
		}
	}
	isTaken := func(kind string) bool { return len(out.Kinds) == 0 || slices.Contains(out.Kinds, kind) }
	for _, c := range st.Customers {
		if c.Garden.IsWalled() && out.Garden != nil {
			l.Assume(c.Garden.Last.Incident)
		}
		for _, in := range c.Incidents {
			if in.Last != nil && slices.ContainsFunc(in.Kinds, isTaken) {
				l.Assume(in.Last.Incident)
			}
		}
	}
}

// setPosition writes the ledger first, since a cursor alone stands for a destination that has everything.
func (s Store) setPosition(name string, p position) error {
	if err := p.ledger.Save(s.path(name + ledgerSuffix)); err != nil {
		return err
	}
	if err := s.setCursor(name, p.cursor); err != nil || p.storedAs == name {
		return err
	}
	return errors.Join(os.RemoveAll(s.path(p.storedAs+cursorSuffix)), os.Remove(s.path(p.storedAs+ledgerSuffix)))
}

// restoreCursors writes them back, since a cursor beyond the state would skip future events.
func (s *Service) restoreCursors(st *state, keys *keyring) error {
	s.adoptGarden(st, keys)
	for _, c := range s.couriers {
		p, err := s.deps.Store.position(c.name, s.cfg, st)
		if err != nil {
			return err
		}
		if err := s.deps.Store.setPosition(c.name, p); err != nil {
			return err
		}
		c.cursor.Store(p.cursor)
		c.ledger = p.ledger
		if p.isNew {
			c.inheritQueue(st, p.ledger.Former != "")
		}
	}
	return nil
}

// inheritQueue looks through the events that a new destination finds waiting.
func (c *courier) inheritQueue(st *state, replacesAnother bool) {
	audience := c.audience()
	for _, q := range after(st.Queue, c.cursor.Load()) {
		e, isTaken := audience.take(q)
		isAdmitted := audience.admit(q)
		switch {
		case isAdmitted && e.Type.Accuses():
			st.WarnAgain(e.Pseudonym, time.Now())
		case replacesAnother && isTaken && !isAdmitted && !e.Type.Accuses():
			c.deps.Logger.Warn("the former destination lacks the end of an incident, so close it there", "output", c.name, "incident", e.Incident, "type", e.Type)
		}
	}
}
