// Package collector receives export packets from routers and writes into a log
// which hosts talked. This folder has the wiring, the configuration and the API;
// each step of the way has a package of its own:
//
//	input → decode → subscribers → transition → quality → probe → filter → contact → pseudonym → publish
//
// No plain address leaves it.
package collector

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/collector/input/kafka"
	"github.com/flowhound/flowhound/collector/input/tcp"
	"github.com/flowhound/flowhound/collector/intake"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/collector/repeat"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/lifecycle"
	"github.com/flowhound/flowhound/internal/secret"
)

// Deps are what a collector needs from its process.
type Deps struct {
	Log        publish.Log
	Registerer prometheus.Registerer
	Logger     *slog.Logger
	// Now is the clock; nil means time.Now.
	Now func() time.Time
	// Flushes replaces the timer of Config.Flush where Now is simulated. Each function asks for one
	// flush, and is called when that is in the log, or was empty or dropped.
	Flushes <-chan func(written bool)
	// Input is what Listen opened before, or what replaces sockets in tests and
	// replays; the collector closes it. nil means that Start listens.
	Input Input
	// Accounting replaces the socket of RADIUS accounting, unless it is nil.
	Accounting radius.Socket
	// NewestClose returns the newest Close of the detectors' log, zero if none is known. It is set if Log is
	// a spool, which has none.
	NewestClose func() wire.Entry
}

// Collector is one collector of the ring. Its exported methods are safe for
// concurrent use once Start has returned.
//
//	sources ──► workers: decode, table of contacts      one goroutine each
//	               │ tables, every Config.Flush or when one is full
//	            flusher: pseudonyms                     never waits for the log
//	               │ queue of flushes, bounded
//	            publisher                               waits for the log
type Collector struct {
	cfg        Config
	deps       Deps
	exporters  *exporters.Registry
	firstCome  *filter.FirstCome // nil in the other modes of dedup
	flusher    *flusher
	publisher  *publish.Publisher
	known      *seeds.Known
	feeds      atomic.Pointer[seeds.Loaded] // as they were read last
	reports    reports
	metrics    *metrics
	failed     chan error
	noCustomer recentShare
	closeAt    uint64         // the Close whose confirmed servers are in use; only the publisher touches it
	questions  wire.Questions // of that Close; likewise

	// Set by Start.
	permuter   *pseudonym.Permuter // each user has a clone
	former     *pseudonym.Permuter // of the generation before; nil without
	sockets    Input
	repeater   *repeat.Repeater // nil without
	sessions   *tcp.Server      // nil without
	kafka      *kafka.Consumer  // nil without
	kafkaRead  *kafka.Position  // behind the last batch; its worker owns it until the stop
	templates  *templateKeeper
	heard      *heardFile
	holders    *holders
	releaseKey func()      // lets the permuter's generation be erased; nil before Start
	running    atomic.Bool // from the end of Start on

	// In the order in which they end.
	receiving, flushing, publishing *task

	written  chan struct{} // closed when the publisher has ended
	writeErr error         // then: why, nil if it had written everything
	stopOnce sync.Once
	stopErr  error
}

// New returns a collector that does nothing until Start, but whose metrics are
// registered.
func New(cfg Config, deps Deps) (*Collector, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("collector: %w", err)
	}
	cfg = cfg.sized()
	if deps.Now == nil {
		deps.Now = time.Now
	}
	c := &Collector{
		cfg: cfg, deps: deps,
		receiving: newTask(), flushing: newTask(), publishing: newTask(),
		written: make(chan struct{}), failed: make(chan error, 1),
	}
	list, err := exporters.NewList(cfg.Exporters)
	if err != nil {
		return nil, fmt.Errorf("collector: %w", err)
	}
	c.exporters = exporters.New(list)
	if cfg.Window > 0 {
		c.exporters.SetWindow(cfg.Window)
	}
	c.firstCome = cfg.Dedup.Table(secret.Seed(), secret.Seed())
	c.metrics = newMetrics(c)
	c.publisher = publish.New(deps.Log, deps.Logger, publish.Config{
		Collector: cfg.Name, Queue: cfg.Queue,
		Ending:  c.endSlice,
		Closed:  c.useClose,
		Written: func(took time.Duration) { c.metrics.published.Observe(took.Seconds()) },
	})
	c.known = seeds.NewKnown(deps.Log, cfg.Name)
	c.flusher = &flusher{cfg: cfg, deps: deps, exporters: c.exporters, publisher: c.publisher, known: c.known,
		full: make(chan struct{}, 1), asked: make(chan func(bool)), pipeline: intake.NewPipeline(secret.Seed(), cfg.visits())}
	c.flusher.clock = newOwnClock(deps.Now())
	c.useCustomers(cfg)
	if err := deps.Registerer.Register(c.metrics); err != nil {
		return nil, fmt.Errorf("collector: register metrics: %w", err)
	}
	return c, nil
}

// endSlice writes what must be durable before a commit ends a slice.
func (c *Collector) endSlice(ctx context.Context) {
	c.tellSeen(ctx)
	c.tellReports(ctx)
	c.tellTenures(ctx)
	c.heard.save()
}

func orEnded(err error) error {
	if err == nil {
		return errors.New("stopped unexpectedly")
	}
	return err
}

func (c *Collector) fail(err error) {
	select {
	case c.failed <- err:
	default:
	}
}

// Failed yields the error that ended the collector on its own, once.
func (c *Collector) Failed() <-chan error { return c.failed }

// Reload takes over exporters, customers, static lines, feeds, what is harmless and the certificates
// of sessions from cfg; everything else needs a restart. An invalid cfg changes nothing. If the
// log fails, the error says that lines, certificates, feeds and what is harmless may be new.
func (c *Collector) Reload(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return fmt.Errorf("collector: %w", err)
	}
	list, err := exporters.NewList(cfg.Exporters)
	if err != nil {
		return fmt.Errorf("collector: %w", err)
	}
	static, err := cfg.Subscribers.readLines(c.deps.Now())
	if err != nil {
		return fmt.Errorf("collector: %w", err)
	}
	if c.sessions != nil {
		if err := c.sessions.Reload(cfg.Sessions.TLS); err != nil {
			return err
		}
	}
	c.holders.useLines(static)
	if err := c.useFeeds(ctx, cfg); err != nil {
		return fmt.Errorf("%w: %w", lifecycle.ErrPartlyReloaded, err)
	}
	ctx, cancel := context.WithTimeout(ctx, seedsTime)
	defer cancel()
	if err := c.known.UseRules(ctx, cfg.Harmless, c.permuter.Clone(), c.formerPermuters()...); err != nil {
		return fmt.Errorf("%w: %w", lifecycle.ErrPartlyReloaded, err)
	}
	c.exporters.Use(list)
	c.useCustomers(cfg)
	c.noCustomer.restart(c.probeCounts)
	for _, w := range c.flusher.workers {
		w.decoder.SetSampling(list.Sampling)
	}
	return nil
}
