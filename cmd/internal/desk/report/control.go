package report

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
)

// Status is the stored state as an operator sees it.
type Status struct {
	Paused   bool              `json:"paused,omitempty"` // see [Store.Pause]
	Stopped  time.Time         `json:"stopped,omitzero"` // when the limit was exceeded
	Epoch    time.Time         `json:"epoch,omitzero"`   // the end of the last one that was read
	Blind    string            `json:"blind,omitempty"`  // why no customer becomes quiet
	Outage   Outage            `json:"outage,omitzero"`  // which keeps some customers from becoming quiet
	Infected int               `json:"infected"`         // customers with an open incident
	Quiet    int               `json:"quiet"`            // customers who are remembered as quiet
	Walled   int               `json:"walled"`           // subscribers in the garden
	Pending  map[string]int    `json:"pending"`          // events that each output lacks
	Refused  []RefusedMail     `json:"refused,omitempty"`
	Held     []notice.Event    `json:"held"`   // notices that the limit holds back
	Review   []api.Ticket      `json:"review"` // customers who wait for a person
	Service  api.ReportService `json:"service"`

	InAppliance bool `json:"-"` // a [Sender] has the store
}

func statusOf(st *state) Status {
	s := Status{Stopped: st.Stopped, Epoch: st.Clock.End, Blind: st.Clock.Blind, Pending: map[string]int{}, Held: append([]notice.Event{}, st.Held()...)}
	s.Review = reviewQueue(st)
	s.Walled = len(st.Walled())
	s.Outage = st.Clock.Outage
	for _, c := range st.Customers {
		if c.State().Accuses() {
			s.Infected++
		} else if c.State() == notice.Quiet {
			s.Quiet++
		}
	}
	return s
}

// exists tells a wrong state directory from one without news.
func (s Store) exists() error {
	if _, err := os.Stat(s.path(stateName)); err != nil {
		return fmt.Errorf("%w; has flowhound report run with this configuration? (reading the service's state directory needs root)", err)
	}
	return nil
}

// Status returns the status, whether the service runs or not.
func (s Store) Status(cfg Config) (*Status, error) {
	if err := s.exists(); err != nil {
		return nil, err
	}
	return s.status(cfg, s.health())
}

// HasSender reports whether the store was last used by a [Sender], for a command without a configuration.
func (s Store) HasSender() bool { return s.health().InAppliance }

// SenderStatus is [Store.Status] for the store of a [Sender], which may be paused or have no state yet.
func (s Store) SenderStatus(cfg Config) (*Status, error) {
	isPaused, err := s.IsPaused()
	if err != nil {
		return nil, fmt.Errorf("%w (reading the service's state directory needs root)", err)
	}
	h := s.health()
	if !h.isRunning(time.Now()) { // else flowhound report may still have the store
		h.InAppliance = true
	}
	if isPaused {
		h.Fault = ErrPaused.Error()
	} else if h.Fault == ErrPaused.Error() { // the sender has not seen the resume yet
		h.Fault = ""
	}
	status, err := s.status(cfg, h)
	if err != nil {
		return nil, err
	}
	status.Paused = isPaused
	return status, nil
}

func (s Store) status(cfg Config, h health) (*Status, error) {
	st, _, err := s.load()
	if err != nil {
		return nil, err
	}
	status := statusOf(st)
	pending := func(name string) int { return len(after(st.Queue, s.cursor(name, st.Seq))) }
	for name := range cfg.Outputs {
		status.Pending[name] = pending(name)
	}
	status.Refused = s.refusedMails(st, cfg)
	status.InAppliance = h.InAppliance
	status.Service = h.describe(st.Stopped, st.Clock, time.Now())
	status.Service.Garden = st.Garden
	status.Service.Outputs = h.outputs(pending)
	return &status, nil
}

// Resume ends a stop as [notice.State.Resume] does, unless more than limit notices are held.
func Resume(deps Deps, limit int) (int, error) {
	return decide(deps, "flowhound report resume", func(st *state) (int, error) {
		if held := len(st.Held()); held > limit {
			return 0, fmt.Errorf("%d notices are held, more than --max %d: check flowhound report status again", held, limit)
		}
		return st.Resume(), nil
	})
}

// Discard drops held notices as [notice.State.Discard] does.
func Discard(deps Deps, number uint32) (int, error) {
	return decide(deps, "flowhound report discard", func(st *state) (int, error) {
		if n := st.Discard(number); n > 0 {
			return n, nil
		}
		return 0, errors.New("no such notice is held: see flowhound report status")
	})
}

// decide applies an operator's decision about held notices, with a line in the audit file.
func decide(deps Deps, command string, apply func(*state) (int, error)) (n int, err error) {
	if err := deps.Store.exists(); err != nil {
		return 0, err
	}
	_, err = deps.Store.update(func(st *state) (err error) {
		if st.Stopped.IsZero() {
			return errors.New("notices are not stopped")
		}
		if n, err = apply(st); err != nil {
			return err
		}
		r := pseudonym.Request{Time: time.Now(), User: deps.User, Case: auditCase, Reason: command}
		outcome := fmt.Sprintf("held notices: %d", n)
		st.audit = func() error { return pseudonym.Note(deps.AuditFile, r, outcome) }
		return nil
	})
	return n, err
}
