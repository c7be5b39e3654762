// Package report is the key holder's service that follows the infected list and tells an abuse
// desk's tools which customers are infected, and which are quiet again.
//
// One goroutine reads the list, steps the state machine of package notice, writes the audit lines
// and saves the events with the state. Only then do the outputs see them, each in a goroutine and
// at a pace of its own. Stored events have pseudonyms and encrypted names.
package report

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/lifecycle"
)

// auditCase stands in the audit lines in place of a case.
const auditCase = "report"

// The errors of [New] for a configuration that is not complete yet.
var (
	ErrNoOutputs   = errors.New("report.outputs is empty")
	ErrNoCustomers = errors.New("collector.customers is empty: only customers are reported, so list their prefixes")
)

// OutputError is returned by [New] if an output's secrets or certificates cannot be read.
type OutputError struct {
	Name string
	Err  error
}

func (e *OutputError) Error() string { return "output " + e.Name + ": " + e.Err.Error() }
func (e *OutputError) Unwrap() error { return e.Err }

// Deps is what the service needs beside its configuration.
type Deps struct {
	Appliance Appliance
	Store     Store
	KeyFile   string
	AuditFile string
	User      string // for the audit lines
	Customers []netip.Prefix
	Logger    *slog.Logger
	// SubscribersFile is the collector's table of subscribers, which need not exist.
	SubscribersFile string
	// Console is the URL at which people open the console, without a slash at its end.
	Console string
	// Desk shows the same store in this process. It may be nil.
	Desk *Desk
}

// Service is flowhound report. It is safe for concurrent use.
type Service struct {
	cfg       Config
	deps      Deps
	customers atomic.Pointer[[]netip.Prefix]
	automatic atomic.Pointer[[]string] // replaces that of cfg
	backlog   atomic.Pointer[backlog]  // as it is on disk; never changed
	texts     atomic.Pointer[advice.Texts]
	inUse     atomic.Pointer[advice.Texts] // by the outputs: those of the stored letters
	couriers  []*courier
	metrics   *Metrics
	pollNow   chan struct{}

	isInAppliance bool                  // a [Sender] runs it
	metricsFault  atomic.Pointer[error] // only then: why report.listen is not served

	claim  io.Closer
	health *healthLog
	group  *lifecycle.Group
	news   again.News          // of the goroutine that follows the list
	lines  *subscribers.Reader // likewise
	dates  *dates              // likewise

	mustTellWalled, mayWall bool // likewise, see [Service.tellWalled]
}

// New validates the configuration and reads the texts and the outputs' secrets.
func New(cfg Config, deps Deps) (*Service, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if len(cfg.Outputs) == 0 {
		return nil, ErrNoOutputs
	}
	names := slices.Sorted(maps.Keys(cfg.Outputs))
	s := &Service{cfg: cfg, deps: deps, metrics: NewMetrics(names...), news: again.News{}}
	s.pollNow = make(chan struct{}, 1)
	s.lines = subscribers.NewReader(deps.SubscribersFile)
	s.dates = &dates{started: time.Now()}
	s.SetAutomatic(cfg.Automatic)
	if err := s.ReloadTexts(cfg); err != nil {
		return nil, err
	}
	for _, name := range names {
		out, err := output.New(cfg.Outputs[name])
		if err != nil {
			return nil, &OutputError{name, err}
		}
		s.couriers = append(s.couriers, newCourier(s, name, out))
	}
	return s, s.SetCustomers(deps.Customers)
}

// SetCustomers replaces the customers' prefixes.
func (s *Service) SetCustomers(prefixes []netip.Prefix) error {
	if len(prefixes) == 0 {
		return ErrNoCustomers
	}
	s.customers.Store(&prefixes)
	return nil
}

// SetAutomatic replaces [Config.Automatic] from the next poll on.
func (s *Service) SetAutomatic(kinds []string) { s.automatic.Store(&kinds) }

// Start checks keys, state and audit file, and begins to work. Neither the appliance nor a
// receiver has to be up.
func (s *Service) Start(ctx context.Context) (err error) {
	keys, err := openKeyring(s.deps.KeyFile)
	if err != nil {
		return err
	}
	keys.Wipe()
	if s.claim, err = s.deps.Store.claim(); err != nil {
		return err
	}
	// A person starts this service after a restore, and that is the decision for which a pause waits.
	if err := s.deps.Store.unpause(); err != nil {
		return err
	}
	return s.begin(ctx)
}

// begin starts the work on a store that is claimed.
func (s *Service) begin(ctx context.Context) (err error) {
	if err := pseudonym.CheckAudit(s.deps.AuditFile); err != nil {
		return err
	}
	if err := s.update(s.restoreCursors); err != nil {
		return err
	}
	if s.health, err = s.startHealthLog(); err != nil {
		return err
	}
	s.group = lifecycle.NewGroup(context.WithoutCancel(ctx))
	s.spawn("list", s.follow)
	for _, c := range s.couriers {
		s.spawn("output "+c.name, c.run)
	}
	return s.serveMetrics()
}

// Stop ends all work. What is not delivered stays in the store.
func (s *Service) Stop(context.Context) (err error) {
	if s.claim != nil {
		s.end()
		err, s.claim = s.claim.Close(), nil
	}
	return err
}

// end undoes begin, also one that has failed.
func (s *Service) end() {
	if s.group != nil {
		s.group.Stop()
	}
	if s.health != nil {
		s.health.noteStop()
	}
}

// Failed yields the error of a goroutine that died.
func (s *Service) Failed() <-chan error { return s.group.Failed() }

func (s *Service) follow(ctx context.Context) error {
	retry := firstRetry
	for {
		err := s.poll(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		s.notePoll(err)
		pause := s.cfg.Interval
		if err != nil && s.isInAppliance { // it starts with the detector, which is soon ready
			pause = min(retry, pause)
			retry = 2 * pause
		}
		select {
		case <-time.After(pause):
		case <-s.pollNow:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *Service) notePoll(err error) {
	if _, isEarly := errors.AsType[earlyError](err); isEarly && s.isInAppliance {
		err = nil // every new appliance begins so, and there is nothing to repair
	}
	s.health.notePoll(err)
	if err != nil && s.news.Due(err.Error()) {
		s.deps.Logger.Warn("cannot poll the infected list", "err", err)
	}
}

// poll reads the list once, and queues the events that follow from it.
func (s *Service) poll(ctx context.Context) error {
	cfg := s.cfg
	cfg.Automatic = *s.automatic.Load()
	deps := s.deps
	deps.Customers = *s.customers.Load()
	var p progress
	err := s.update(func(st *state, keys *keyring) (err error) {
		st.UseDate(s.dates.read())
		// The list is read under the lock: it must be newer than a verdict that preceded a resume.
		if p, err = advance(ctx, st, keys, cfg, deps, s.lines, s.mayWall); err != nil {
			return err
		}
		s.dropDelivered(st)
		s.enqueue(st, keys, "", p.events)
		s.catchUp(st, keys, p.holders)
		return nil
	})
	if err != nil {
		// The queue must outlive a key rotation, also while the appliance is down.
		_ = s.update(func(*state, *keyring) error { return nil })
		return err
	}
	s.dates.wrongSince = time.Time{}
	s.metrics.count(p)
	for _, e := range p.events {
		s.deps.Logger.Debug("event queued", "id", e.ID, "type", e.Type, "host", e.Pseudonym)
	}
	if p.stopped {
		s.deps.Logger.Error("too many notices, stopped: see flowhound report status", "max_per_hour", s.cfg.MaxPerHour)
	}
	if p.blind != "" && s.news.Due(p.blind) {
		s.deps.Logger.Warn("no customer is reported as quiet while flows are missing", "reason", p.blind)
	}
	s.tellWalled(ctx, p.walled)
	return nil
}

// update changes the stored state, and then shows it to the outputs and the metrics.
func (s *Service) update(change func(*state, *keyring) error) error {
	keys, err := openKeyring(s.deps.KeyFile)
	if err != nil {
		return err
	}
	defer keys.Wipe()
	keys.useReportFile(s.deps.SubscribersFile)
	texts := s.texts.Load()
	var dropped int
	st, err := s.deps.Store.update(func(st *state) (err error) {
		st.desk = s.deps.Desk
		if dropped, err = keys.adopt(st); err != nil {
			return err
		}
		if err := change(st, keys); err != nil {
			return err
		}
		s.keepLetters(st, keys, texts)
		return nil
	})
	if err != nil {
		return err
	}
	if dropped > 0 {
		s.deps.Logger.Warn("customers and events dropped: their key generation is erased", "dropped", dropped)
	}
	s.metrics.show(st, dropped)
	s.inUse.Store(texts)
	s.backlog.Store(&st.backlog)
	for _, c := range s.couriers {
		err := errors.Join(c.ledger.ForgetRefusals(st.isOverAt(c.name)), c.ledger.Compact(st.idsInUse))
		if err != nil && s.news.Due(err.Error()) {
			s.deps.Logger.Warn("cannot save the ledger", "output", c.name, "err", err)
		}
		c.notify()
	}
	return nil
}
