// Package publish writes what a collector flushes into the log. Each flush is
// one transaction: a batch of contacts for each shard, in packs if the detectors
// read those, and the commit that makes them count. A crash leaves all of it
// there, or nothing.
package publish

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/huge"
)

// Log is what a collector needs of the log. Its methods are safe for concurrent
// use; see federation/log for what they promise.
type Log interface {
	Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error)
	Last(ctx context.Context, key string) (wire.Entry, error)
}

// ErrReplaced occurs when another collector of the same name has started: its
// commits have taken over.
var ErrReplaced = errors.New("another collector runs under this name")

// Pauses between attempts while the log does not answer, and how often that is
// logged.
const (
	firstPause = 50 * time.Millisecond
	lastPause  = 5 * time.Second
	logEvery   = 30 * time.Second
)

// maxTransaction is the most contacts of one transaction, so that even the
// widest fit into the log's bounds, and twice if need be. A larger flush takes several.
const maxTransaction = 3 << 17

// Config says whose flushes are written, and how.
type Config struct {
	Collector string
	Queue     int // contacts that may wait for the log
	// Written is told how long each flush took to write, unless it is nil.
	Written func(took time.Duration)
	// Ending is called before a flush is written that ends a slice or is the last one, unless
	// it is nil. What it writes is in the log before the slice is closed.
	Ending func(context.Context)
	// Closed is told the log's newest Close before each transaction, unless it is nil. The entry is zero if
	// the log has none.
	Closed func(wire.Entry)
}

// Publisher writes flushes, one after the other, in a goroutine of its own. Its
// methods are safe for concurrent use.
type Publisher struct {
	log      Log
	logger   *slog.Logger
	cfg      Config
	queue    *queue
	released chan *Flush // as many as one being filled while one is written
	batcher  batcher
	arena    []byte       // payloads of the transaction at hand
	last     uint64       // sequence of the newest commit
	pushed   atomic.Int32 // flushes that are neither written nor dropped

	newestClose []byte // the payload that readers was decoded from
	readers     wire.Readers

	mu     sync.Mutex // guards all below
	commit wire.Commit
	stats  Stats
}

// Stats are cumulative, except where they say otherwise.
type Stats struct {
	Commits           uint64
	Contacts, Records uint64 // in the log; contacts as in [wire.Commit]
	Errors            uint64 // failed attempts to write
	DroppedFlushes    uint64
	DroppedContacts   uint64
	DroppedRecords    uint64
	QueuedFlushes     int       // now
	QueuedContacts    int       // now
	FailingSince      time.Time // since when the log does not answer, zero when it does
}

// New returns a publisher that writes nothing before Begin and Run.
func New(log Log, logger *slog.Logger, cfg Config) *Publisher {
	return &Publisher{log: log, logger: logger, cfg: cfg, queue: newQueue(cfg.Queue),
		released: make(chan *Flush, 2)}
}

// Begin takes the collector's name over, by a commit that covers nothing: one
// that still runs under it notices at its next flush. keys is the fingerprint of
// the key file. It returns the newest slice that was over at the commit before, 0
// without one.
func (p *Publisher) Begin(ctx context.Context, keys string, nowMS int64) (flow.Slice, error) {
	newest, err := p.log.Last(ctx, wire.AnyCommitKey)
	if err == nil {
		err = wire.CheckKeys(newest, keys)
	}
	if err != nil {
		return 0, err
	}
	const attempts = 5 // others may be starting, too
	var lastErr error
	for range attempts {
		last, err := p.log.Last(ctx, wire.CommitKey(p.cfg.Collector))
		if err != nil {
			return 0, fmt.Errorf("last commit of %q: %w", p.cfg.Collector, err)
		}
		c := wire.Commit{Collector: p.cfg.Collector, Keys: keys, StartedMS: nowMS, Flush: 1, AtMS: nowMS}
		if last.Seq > 0 {
			before, err := wire.ReadControl(last.Message)
			if err != nil {
				return 0, fmt.Errorf("last commit of %q: %w", p.cfg.Collector, err)
			}
			c.Ended = before.(wire.Commit).Ended
			c.SilentSinceMS = before.(wire.Commit).SilentSinceMS
		}
		if p.last, lastErr = p.log.Append(ctx, last.Seq, c.Message()); lastErr == nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.commit = c
			return c.Ended, nil
		}
	}
	return 0, fmt.Errorf("begin as %q: %w", p.cfg.Collector, lastErr)
}

// Take returns an empty flush to be filled. Released ones are used again: to
// fault their memory in anew costs as much as to encode what goes there.
func (p *Publisher) Take() *Flush {
	select {
	case f := <-p.released:
		*f = Flush{Contacts: f.Contacts[:0]}
		return f
	default:
		return new(Flush)
	}
}

// Release gives a flush back that is not to be written.
func (p *Publisher) Release(f *Flush) { p.release(f, false) }

func (p *Publisher) release(f *Flush, written bool) {
	for _, tell := range f.Waiting {
		tell(written)
	}
	needed := max(f.asked, len(f.Contacts))
	if cap(f.Contacts) > max(4*needed, maxTransaction) {
		return // it has grown while the log was away
	}
	select {
	case p.released <- f:
	default:
	}
}

// Push queues a flush. It never waits: if too much does, the oldest flush goes.
func (p *Publisher) Push(f *Flush) {
	p.pushed.Add(1)
	for _, old := range p.queue.push(f) {
		p.logger.Error("flush dropped: the contact log has been unavailable for too long",
			"contacts", len(old.Contacts), "records", old.Records, "ended", old.Ended)
		p.count(func(s *Stats) {
			s.DroppedFlushes++
			s.DroppedContacts += uint64(len(old.Contacts))
			s.DroppedRecords += old.Records
		})
		p.pushed.Add(-1)
		p.release(old, false)
	}
}

// Busy reports whether a flush that was pushed is not in the log yet.
func (p *Publisher) Busy() bool { return p.pushed.Load() > 0 }

// End says that no flush follows.
func (p *Publisher) End() { p.queue.close() }

// Run writes flushes until End was called and all are written (nil), ctx ends,
// or another collector took the name over.
func (p *Publisher) Run(ctx context.Context) error {
	for {
		f := p.queue.pop(ctx)
		if f == nil {
			return ctx.Err()
		}
		if p.cfg.Ending != nil && (f.Last || f.Ended != p.commit.Ended) {
			p.cfg.Ending(ctx)
		}
		begin := time.Now()
		if err := p.write(ctx, f); err != nil {
			return err
		}
		if p.cfg.Written != nil {
			p.cfg.Written(time.Since(begin))
		}
		p.pushed.Add(-1)
		p.release(f, true)
	}
}

// write appends a flush, in as many transactions as it needs. Slices are ended after all
// contacts, and one by one: a commit that ends several is one of a clock that has stepped.
func (p *Publisher) write(ctx context.Context, f *Flush) error {
	contacts := f.Contacts
	for len(contacts) > maxTransaction {
		part := *f
		part.Contacts, part.Ended, part.Records, part.Late = contacts[:maxTransaction], p.commit.Ended, 0, 0
		if err := p.transact(ctx, &part); err != nil {
			return err
		}
		contacts = contacts[maxTransaction:]
	}
	rest := *f
	rest.Contacts = contacts
	for _, rest.Ended = range append(f.Passed, f.Ended) {
		if err := p.transact(ctx, &rest); err != nil {
			return err
		}
		rest.Contacts, rest.Records, rest.Late = nil, 0, 0
	}
	return nil
}

// transact appends the batches of a flush and its commit.
func (p *Publisher) transact(ctx context.Context, f *Flush) error {
	c := p.commit
	c.Flush++
	c.Generation, c.Ended, c.AtMS = f.Generation, f.Ended, f.AtMS
	c.Records, c.Late, c.Contacts = f.Records, f.Late, 2*uint64(len(f.Contacts))
	c.SilentSinceMS = f.SilentSinceMS
	messages := p.batches(f.Contacts)
	c.Batches = len(messages)
	messages, err := p.forReaders(ctx, append(messages, c.Message()))
	if err != nil {
		return err
	}
	err = p.retry(ctx, func() (err error) {
		p.last, err = p.append(ctx, messages)
		return err
	})
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.commit = c
	p.stats.Commits++
	p.stats.Contacts += c.Contacts
	p.stats.Records += c.Records
	return nil
}

// forReaders returns a flush in the form that the log's detectors read.
func (p *Publisher) forReaders(ctx context.Context, flush []wire.Message) ([]wire.Message, error) {
	var newest wire.Entry
	err := p.retry(ctx, func() (err error) {
		newest, err = p.log.Last(ctx, wire.CloseKey)
		return err
	})
	if err != nil {
		return nil, err
	}
	if p.cfg.Closed != nil {
		p.cfg.Closed(newest)
	}
	if !bytes.Equal(newest.Payload, p.newestClose) {
		p.newestClose = newest.Payload
		p.readers = wire.ReadersOf(newest)
	}
	return p.readers.Convert(flush), nil
}

func (p *Publisher) append(ctx context.Context, messages []wire.Message) (uint64, error) {
	seq, err := p.log.Append(ctx, p.last, messages...)
	if errors.Is(err, wire.ErrConflict) {
		return p.afterConflict(ctx)
	}
	if err != nil {
		return p.last, err
	}
	return seq, nil
}

// afterConflict returns why the newest commit of this name is not the last one written, and
// behind which to try again. Another collector's comes later in the log.
func (p *Publisher) afterConflict(ctx context.Context) (uint64, error) {
	newest, err := p.log.Last(ctx, wire.CommitKey(p.cfg.Collector))
	if err != nil {
		return p.last, err
	}
	if newest.Seq >= p.last {
		return p.last, fmt.Errorf("collector %q: %w", p.cfg.Collector, ErrReplaced)
	}
	return newest.Seq, fmt.Errorf("the log was rolled back: it has lost this collector's flushes after message %d, up to %d", newest.Seq, p.last)
}

// batches encodes the batches of all shards. They are valid until the next call.
func (p *Publisher) batches(contacts []flow.Contact) (messages []wire.Message) {
	if n := wire.BatchBytes(len(contacts)); n > cap(p.arena) {
		p.arena = huge.Make[byte](n + n/8) // with room for headers and a larger flush
	}
	p.arena = p.arena[:0]
	origin := wire.OriginOf(contacts)
	p.batcher.deal(contacts, func(s flow.Shard, places []place) {
		start := len(p.arena)
		p.arena = p.batcher.encode(p.arena, s, origin, contacts, places)
		messages = append(messages, wire.Message{Key: wire.BatchKey(s), Payload: p.arena[start:len(p.arena):len(p.arena)]})
	})
	return messages
}

// retry calls f until it succeeds, the collector was replaced or ctx ends, with
// growing pauses.
func (p *Publisher) retry(ctx context.Context, f func() error) error {
	warning := again.Every(logEvery)
	var err error
	_ = again.Until(ctx, firstPause, lastPause, func() bool {
		err = f()
		p.count(func(s *Stats) {
			switch {
			case err == nil:
				s.FailingSince = time.Time{}
				return
			case s.FailingSince.IsZero():
				s.FailingSince = time.Now()
			}
			s.Errors++
		})
		if err == nil || errors.Is(err, ErrReplaced) {
			return true
		}
		if warning.Due() {
			p.logger.Warn("cannot write a flush to the contact log, retrying", "err", err)
		}
		return false
	})
	return err
}

func (p *Publisher) count(f func(*Stats)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(&p.stats)
}

// State returns the newest commit and the counts.
func (p *Publisher) State() (wire.Commit, Stats) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.stats
	s.QueuedFlushes, s.QueuedContacts = p.queue.depth()
	return p.commit, s
}
