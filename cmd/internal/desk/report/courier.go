package report

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/ledger"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/internal/again"
)

const (
	// batchSize bounds the events that a crash makes an output get twice.
	batchSize = 100
	// Pauses between attempts double from firstRetry to lastRetry, unless the receiver asks for more.
	firstRetry = time.Second
	lastRetry  = time.Minute
	// probeEvery is how often an output that works is tested.
	probeEvery = 15 * time.Minute
)

// courier delivers the queue to one output, in order. It never gives an event up.
type courier struct {
	*Service
	name   string
	out    *output.Output
	cursor atomic.Uint64 // sequence number of the last event that was delivered
	ledger *ledger.Ledger
	wake   chan struct{}

	// These belong to its goroutine.
	retries   []ledger.Entry // the refused mails that are due
	retried   time.Time
	nextProbe time.Time
}

func newCourier(s *Service, name string, out *output.Output) *courier {
	return &courier{Service: s, name: name, out: out, wake: make(chan struct{}, 1)}
}

func (c *courier) audience() audience { return newAudience(c.name, c.cfg, c.ledger) }

func (c *courier) pending() []queued { return after(c.backlog.Load().Queue, c.cursor.Load()) }

// due returns the events to send next.
func (c *courier) due() []queued {
	if retries := c.nextRetries(); len(retries) > 0 {
		return retries
	}
	return c.pending()
}

// notify says that the queue may have changed.
func (c *courier) notify() {
	c.metrics.pending.WithLabelValues(c.name).Set(float64(len(c.pending())))
	c.metrics.refused.WithLabelValues(c.name).Set(float64(c.ledger.CountRefusals()))
	signal(c.wake)
}

func (c *courier) run(ctx context.Context) error {
	for {
		c.planRetries()
		for len(c.due()) > 0 {
			if err := c.insist(ctx); err != nil {
				return err
			}
		}
		c.probe(ctx)
		select {
		case <-c.wake:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// probe lets the checklist name a broken output before a notice needs it. The separate service contacts
// a receiver only with an event.
func (c *courier) probe(ctx context.Context) {
	if !c.isInAppliance || time.Now().Before(c.nextProbe) {
		return
	}
	err := c.out.Probe(ctx)
	if ctx.Err() != nil {
		return
	}
	c.health.noteDelivery(c.name, err)
	if err == nil { // else the next poll tries again
		c.nextProbe = time.Now().Add(probeEvery)
	}
}

// insist tries until a whole batch is delivered, or ctx ends.
func (c *courier) insist(ctx context.Context) error {
	seldom := again.Every(10 * time.Minute)
	first := min(firstRetry, c.cfg.Interval)
	backoff := first
	for failures := 0; ; failures++ {
		sent, err := c.deliver(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		c.health.noteDelivery(c.name, err)
		if err == nil {
			if failures > 0 {
				c.deps.Logger.Info("events delivered again", "output", c.name, "failures", failures)
			}
			return nil
		}
		c.metrics.errors.WithLabelValues(c.name).Inc()
		refusal := refusalOf(err)
		if refusal.Gone() {
			c.deps.Logger.Error("receiver is gone, its events stay queued until a restart", "output", c.name, "pending", len(c.pending()), "err", err)
			<-ctx.Done()
			return ctx.Err()
		}
		if sent > 0 {
			backoff = first
		}
		pause := max(jitter(backoff), refusal.RetryAfter)
		if seldom.Due() {
			c.deps.Logger.Warn("events not delivered, will retry", "output", c.name, "pending", len(c.pending()), "pause", pause, "err", err)
		}
		if err := again.Sleep(ctx, pause); err != nil {
			return err
		}
		backoff = min(2*backoff, lastRetry)
	}
}

// refusalOf returns the answer of a webhook that an error is about, the zero value for any other error.
func refusalOf(err error) *output.Refusal {
	if refusal, ok := errors.AsType[*output.Refusal](err); ok {
		return refusal
	}
	return new(output.Refusal)
}

// jitter returns a pause between half of d and d, so that the senders of a receiver that was down
// do not all return at once.
func jitter(d time.Duration) time.Duration { return d - rand.N(d/2+1) }
