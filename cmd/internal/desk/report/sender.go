package report

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/internal/again"
)

// lastRestart is the longest pause between two attempts to start the service. The first is firstRetry.
const lastRestart = 15 * time.Second

// ErrNoKey is the fault of a [Sender] whose settings name no key file.
var ErrNoKey = errors.New("a detector alone has no pseudonymisation key")

// Sender runs a [Service] inside the appliance, and does for it what systemd does for flowhound report:
// it starts the service again after a fault, and when its settings change. Only Run touches files or
// waits, so no fault reaches the callers of the other methods. It is safe for concurrent use.
type Sender struct {
	logger   *slog.Logger
	wanted   atomic.Pointer[Settings] // nil: no service shall run
	reloaded chan struct{}
	service  atomic.Pointer[Service] // nil unless one runs
	fault    atomic.Pointer[error]   // why none runs

	// These belong to Run. The claim outlasts each service, so that flowhound report cannot take over
	// a store that is paused.
	claim   io.Closer
	claimed Deps
	news    again.News
}

// NewSender returns a sender that is off.
func NewSender(logger *slog.Logger) *Sender {
	return &Sender{logger: logger, reloaded: make(chan struct{}, 1), news: again.News{}}
}

// Configure replaces the settings; nil turns the sender off. All settings must have the same store.
func (s *Sender) Configure(settings *Settings) {
	s.wanted.Store(settings)
	signal(s.reloaded)
}

// Poll makes the service read the infected list now, and so send the notices that a person has released.
func (s *Sender) Poll() {
	if service := s.service.Load(); service != nil {
		signal(service.pollNow)
	}
}

// Fault returns why no service runs although one is wanted, or nil. [Redact] makes it fit to be shown.
func (s *Sender) Fault() error { return loadError(&s.fault) }

// MetricsFault returns why a running service does not serve its metrics, or nil.
func (s *Sender) MetricsFault() error {
	if service := s.service.Load(); service != nil {
		return loadError(&service.metricsFault)
	}
	return nil
}

// Run keeps a service running until ctx ends.
func (s *Sender) Run(ctx context.Context) {
	defer s.release()
	pause := firstRetry
	for ctx.Err() == nil {
		err := catchPanic(s.logger, func() error { return s.attempt(ctx) })
		s.noteFault(err)
		if err == nil || errors.Is(err, ErrPaused) { // flowhound report resume sends no signal
			pause = firstRetry
		}
		if err == nil {
			continue
		}
		select {
		case <-ctx.Done():
		case <-s.reloaded:
			pause = firstRetry
		case <-time.After(pause):
			pause = min(2*pause, lastRestart)
		}
	}
}

// attempt follows the current settings. It returns nil when they are outdated, or ctx has ended.
func (s *Sender) attempt(ctx context.Context) error {
	settings := s.wanted.Load()
	if settings == nil {
		s.stayOff(ctx)
		return nil
	}
	if settings.Deps.KeyFile == "" {
		return ErrNoKey
	}
	if err := s.acquire(settings.Deps); err != nil {
		return err
	}
	isPaused, err := settings.Deps.Store.IsPaused()
	if err != nil {
		return err
	}
	if isPaused {
		return ErrPaused
	}
	return s.serve(ctx, settings)
}

// stayOff leaves the store to flowhound report until the next reload.
func (s *Sender) stayOff(ctx context.Context) {
	if s.claim != nil {
		s.noteIdle(health{})
	}
	s.release()
	s.noteFault(nil)
	select {
	case <-ctx.Done():
	case <-s.reloaded:
	}
}

func (s *Sender) serve(ctx context.Context, settings *Settings) error {
	built := settings.version() // first, so that the next reload sees a file that changes meanwhile
	service, err := New(settings.Config, settings.Deps)
	if err != nil {
		return err
	}
	service.isInAppliance = true
	defer service.end()
	if err := service.begin(ctx); err != nil {
		return err
	}
	s.service.Store(service)
	defer s.service.Store(nil)
	s.noteFault(nil)
	s.logger.Info("sender of notices started", "outputs", len(service.couriers))
	for {
		select {
		case <-ctx.Done():
			return nil
		case err := <-service.Failed():
			return err
		case <-s.reloaded:
		}
		if wanted := s.wanted.Load(); wanted == nil || !wanted.version().equal(built) {
			return nil
		}
		if !settings.Deps.Store.hasLockFile() { // the store was moved away
			return nil
		}
		if service.health.hasGoneOutput() { // only a new service tries it again
			return nil
		}
	}
}

func (s *Sender) acquire(deps Deps) (err error) {
	if s.claim != nil && deps.Store.hasLockFile() {
		return nil
	}
	s.release() // of a damaged store that the operator has moved away
	s.claimed = deps
	s.claim, err = deps.Store.claim()
	return err
}

func (s *Sender) release() {
	if s.claim != nil {
		_ = s.claim.Close() // nothing was written to it
		s.claim = nil
	}
}

func (s *Sender) noteFault(err error) {
	defer s.fault.Store(&err)
	if err == nil {
		return
	}
	cause := Redact(err)
	if s.news.Due(cause) {
		s.logger.Warn("no notices are sent: see flowhound status", "err", cause)
	}
	if s.claim != nil {
		s.noteIdle(health{InAppliance: true, Fault: cause})
	}
}

func (s *Sender) noteIdle(h health) {
	if err := saveIdleHealth(h, s.claimed); err != nil && s.news.Due(err.Error()) {
		s.logger.Warn("cannot save the health of the service", "err", err)
	}
}

// signal wakes the reader of a channel of capacity 1, and never waits.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func loadError(p *atomic.Pointer[error]) error {
	if err := p.Load(); err != nil {
		return *err
	}
	return nil
}
