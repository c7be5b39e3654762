package log

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
)

// ErrReplaced occurs when another collector of the same name writes into the
// remote log.
var ErrReplaced = errors.New("another collector runs under this name")

// Bounds of the forwarder's waiting.
const (
	connectTime   = 5 * time.Second // one attempt to reach the remote log
	firstPause    = 50 * time.Millisecond
	lastPause     = 2 * time.Second
	complainEvery = time.Minute // between two warnings
	drainTime     = 5 * time.Second
	askReaders    = time.Minute     // between two looks at who reads the remote log
	answerReaders = 3 * time.Second // for the answer
)

// Forwarder moves what a collector writes from a log of its own, its spool, into
// the log of a ring: each transaction is appended there, in the form that the
// ring's detectors read at that time. The remote log itself says how far that went,
// for a flush is known by its commit: whatever is killed, the next forwarder goes on
// behind the newest flush here that is also there. Its methods are safe for
// concurrent use.
type Forwarder struct {
	collector string
	local     *Log
	remote    Config
	logger    *slog.Logger
	deps      Deps
	unhook    func()
	failed    chan error

	wrote    bool            // something into the remote log; this and the next two are the task's
	former   bool            // the remote log does not tell, as that of release ec259b1
	ask      *again.Seldom   // for the newest Close
	life     context.Context // ends with Stop
	end      context.CancelFunc
	task     sync.WaitGroup
	stopping sync.Once

	mu      sync.Mutex // guards all below
	done    uint64     // the last local message that is forwarded, or lost
	lost    uint64     // flushes
	trouble error      // why nothing moves, nil while it does
	closing wire.Entry // the remote log's newest Close, which says what its detectors read
}

// NewForwarder returns a forwarder of the collector's messages in local to the
// log at remote.URL. It does nothing until Start. Its metrics are registered
// until Stop.
func NewForwarder(local *Log, collector string, remote Config, deps Deps) (*Forwarder, error) {
	if err := remote.Validate(); err != nil {
		return nil, err
	}
	if deps.Logger == nil {
		deps.Logger = slog.Default()
	}
	remote.Dir = "" // the high-water mark there is the spool's
	f := &Forwarder{collector: collector, local: local, remote: remote, logger: deps.Logger, deps: deps,
		unhook: func() {}, failed: make(chan error, 1), trouble: errors.New("remote log: not connected yet"), ask: again.Every(askReaders)}
	f.life, f.end = context.WithCancel(context.Background())
	if deps.Registerer != nil {
		if err := deps.Registerer.Register(spoolCollector{f}); err != nil {
			return nil, fmt.Errorf("log spool: metrics: %w", err)
		}
		f.unhook = func() { deps.Registerer.Unregister(spoolCollector{f}) }
	}
	return f, nil
}

// Start begins to forward. It does not wait for the remote log.
func (f *Forwarder) Start() {
	f.task.Go(func() {
		defer close(f.failed)
		if err := f.run(f.life); f.life.Err() == nil {
			f.note(err)
			f.failed <- err
		}
	})
}

// Failed yields the error that ended the forwarder on its own: another collector
// writes under the same name, or with another key. It is closed when the
// forwarder has ended.
func (f *Forwarder) Failed() <-chan error { return f.failed }

// Stop forwards what is left, for as long as ctx lasts but a few seconds at most
// and only if the remote log answers, and ends. The rest stays in the local log
// for the next start. It may be called twice, and without Start.
func (f *Forwarder) Stop(ctx context.Context) {
	f.stopping.Do(func() {
		ctx, cancel := context.WithTimeout(ctx, drainTime)
		defer cancel()
		for {
			if s := f.Status(ctx); !s.RemoteUp || s.WaitingMessages == 0 || again.Sleep(ctx, 5*time.Millisecond) != nil {
				break
			}
		}
		f.end()
		f.task.Wait()
		f.unhook()
	})
}

// run forwards until ctx ends or an error that no repetition mends.
func (f *Forwarder) run(ctx context.Context) error {
	remote, err := f.connect(ctx)
	if err != nil {
		return err
	}
	defer remote.Close()
	f.logger.Info("remote log is reachable", "collector", f.collector)
	for {
		p, err := f.seek(ctx, remote)
		if err != nil {
			return err
		}
		if err := f.forward(ctx, remote, p); !errors.Is(err, wire.ErrConflict) {
			return err
		}
		f.logger.Warn("the remote log changed unexpectedly, checking again where to resume", "collector", f.collector)
	}
}

// connect waits for the remote log.
func (f *Forwarder) connect(ctx context.Context) (remote *Log, err error) {
	err = f.persist(ctx, func() error {
		attempt, cancel := context.WithTimeout(ctx, connectTime)
		defer cancel()
		remote, err = Open(attempt, f.remote, Deps{Logger: f.logger.With("log", "remote")})
		return err
	})
	return remote, err
}

// place is where forwarding goes on.
type place struct {
	done  uint64  // the newest local message that is settled
	last  uint64  // the newest commit of the collector in the remote log, 0 for none
	flush flushID // which that ends
}

// flushID names a flush in every log.
type flushID struct {
	startedMS int64
	flush     uint64
}

func idOf(c wire.Commit) flushID { return flushID{c.StartedMS, c.Flush} }

// missing returns how many flushes there were between id and a later one.
func (id flushID) missing(later flushID) uint64 {
	if id.startedMS == later.startedMS {
		return later.flush - id.flush - 1
	}
	return later.flush - 1
}

// seek finds the newest flush here that is also there.
func (f *Forwarder) seek(ctx context.Context, remote *Log) (p place, err error) {
	if err := f.checkKeys(ctx, remote); err != nil {
		return p, err
	}
	newest, err := f.last(ctx, remote, wire.CommitKey(f.collector))
	if err != nil || newest.Seq == 0 {
		return p, err
	}
	c, _ := control(newest).(wire.Commit)
	p.last, p.flush = newest.Seq, idOf(c)
	// Ordinarily it is here, too, where the log was at that time.
	since, err := f.local.since(ctx, time.UnixMilli(c.AtMS).Add(-time.Minute))
	if err == nil {
		err = f.commits(ctx, f.local, since, func(seq uint64, id flushID) {
			if id == p.flush {
				p.done = seq
			}
		})
	}
	if err != nil || p.done > 0 {
		return p, err
	}
	if f.wrote { // before that, another's commits are to be taken over
		return p, fmt.Errorf("log: collector %q: %w", f.collector, ErrReplaced)
	}
	// This log is a new one, or went back to an older state.
	there := map[flushID]bool{}
	if err := f.commits(ctx, remote, 1, func(_ uint64, id flushID) { there[id] = true }); err != nil {
		return p, err
	}
	return p, f.commits(ctx, f.local, 1, func(seq uint64, id flushID) {
		if there[id] {
			p.done = seq
		}
	})
}

// checkKeys refuses a remote log whose pseudonyms are of another key file.
func (f *Forwarder) checkKeys(ctx context.Context, remote *Log) error {
	ours, err := f.last(ctx, f.local, wire.CommitKey(f.collector))
	if err != nil || ours.Seq == 0 {
		return err
	}
	theirs, err := f.last(ctx, remote, wire.AnyCommitKey)
	if err != nil {
		return err
	}
	c, _ := control(ours).(wire.Commit)
	return wire.CheckKeys(theirs, c.Keys)
}

func (f *Forwarder) last(ctx context.Context, l *Log, key string) (e wire.Entry, err error) {
	err = f.persist(ctx, func() error {
		e, err = l.Last(ctx, key)
		return err
	})
	return e, err
}

// commits calls use for each commit of the collector that a log holds from a
// message on.
func (f *Forwarder) commits(ctx context.Context, l *Log, from uint64, use func(uint64, flushID)) error {
	key := wire.CommitKey(f.collector)
	newest, err := f.last(ctx, l, key)
	if err != nil || newest.Seq < from {
		return err
	}
	for e, err := range l.Read(ctx, from, key) {
		if err != nil {
			return err
		}
		if c, ok := control(e).(wire.Commit); ok {
			use(e.Seq, idOf(c))
		}
		if e.Seq >= newest.Seq {
			break
		}
	}
	return nil
}

// control returns what a control message says, nil if it cannot be read.
func control(e wire.Entry) wire.Control {
	c, _ := wire.ReadControl(e.Message)
	return c
}

// forward appends one local transaction after the other to the remote log.
func (f *Forwarder) forward(ctx context.Context, remote *Log, p place) error {
	f.settle(p.done, 0)
	var flush []wire.Message // under way
	next := p.done + 1
	for e, err := range f.local.Read(ctx, next) {
		if err != nil {
			return err
		}
		if e.Seq != next {
			flush = nil // its beginning is gone
		}
		next = e.Seq + 1
		flush = append(flush, e.Message)
		if _, ok := e.Shard(); ok {
			continue
		}
		lost := uint64(0)
		switch c := control(e).(type) {
		case wire.Commit:
			lost = p.flush.missing(idOf(c))
			if others, whole := c.Before(len(flush) - 1); !whole {
				lost++
			} else if p.last, err = f.append(ctx, remote, p.last, f.forReaders(ctx, remote, flush[others:])); err != nil {
				return err
			}
			p.flush = idOf(c)
			if lost > 0 {
				f.logger.Error("the spool dropped flushes before they were forwarded", "collector", f.collector, "flushes", lost)
			}
		case wire.Seeds, wire.Rules:
			if err := f.tell(ctx, remote, e.Message); err != nil {
				return err
			}
		case wire.Tenures, wire.Reports, wire.ReportChanges:
			if err := f.tellIfPermitted(ctx, remote, e.Message); err != nil {
				return err
			}
		}
		flush = nil
		f.settle(e.Seq, lost)
	}
	return nil
}

// forReaders returns a flush in the form that the remote log's detectors read. If the log does not
// permit the question, as that of release ec259b1 does not, it is the former one, which all of them
// read. A log that is down, or has no leader, is asked again.
func (f *Forwarder) forReaders(ctx context.Context, remote *Log, flush []wire.Message) []wire.Message {
	if f.ask.Due() {
		_ = f.persist(ctx, func() error { // only ctx ends it, and then nothing is appended
			ctx, cancel := context.WithTimeout(ctx, answerReaders)
			defer cancel()
			newest, err := remote.Last(ctx, wire.CloseKey)
			f.noteClose(newest)
			f.former = err != nil
			if errors.Is(remote.conn.LastError(), nats.ErrPermissionViolation) {
				return nil
			}
			return err
		})
	}
	if f.former {
		return wire.ForFormerRing(flush)
	}
	return wire.ForReaders(f.NewestClose(), flush)
}

// NewestClose returns the remote log's newest Close, zero if none is known. While flushes are forwarded, it
// is at most a minute old.
func (f *Forwarder) NewestClose() wire.Entry {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.closing
}

func (f *Forwarder) noteClose(newest wire.Entry) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closing = newest
}

func (f *Forwarder) append(ctx context.Context, remote *Log, last uint64, flush []wire.Message) (seq uint64, err error) {
	err = f.persist(ctx, func() error {
		seq, err = remote.Append(ctx, last, flush...)
		return err
	})
	f.wrote = f.wrote || err == nil
	return seq, err
}

// tell forwards seeds, rules, tenures or reports, unless they are there. Nobody else writes under
// their key, so that a conflict is an earlier forwarder's append: the next try sees
// it.
func (f *Forwarder) tell(ctx context.Context, remote *Log, m wire.Message) error {
	return f.persist(ctx, func() error {
		have, err := remote.Last(ctx, m.Key)
		if err != nil || bytes.Equal(have.Payload, m.Payload) {
			return err
		}
		if _, err = remote.Append(ctx, have.Seq, m); errors.Is(err, wire.ErrConflict) {
			return errors.New(m.Key + " was written concurrently")
		}
		return err
	})
}

// tellIfPermitted is tell for a message that the log of an earlier release refuses. The flushes behind
// it must not wait for an upgrade.
func (f *Forwarder) tellIfPermitted(ctx context.Context, remote *Log, m wire.Message) error {
	isRefused := false
	err := f.persist(ctx, func() error {
		ctx, cancel := context.WithTimeout(ctx, answerReaders)
		defer cancel()
		_, err := remote.Last(ctx, m.Key)
		isRefused = err != nil && errors.Is(remote.conn.LastError(), nats.ErrPermissionViolation)
		if isRefused {
			return nil
		}
		return err
	})
	if err != nil || isRefused {
		return err
	}
	return f.tell(ctx, remote, m)
}

// persist calls op until it succeeds or fails for good: with ctx, or because
// somebody else wrote under the key.
func (f *Forwarder) persist(ctx context.Context, op func() error) error {
	warning := again.Every(complainEvery)
	var err error
	stopped := again.Until(ctx, firstPause, lastPause, func() bool {
		err = op()
		if err == nil || ctx.Err() != nil || errors.Is(err, wire.ErrConflict) || errors.Is(err, ErrClosed) {
			f.note(nil)
			return true
		}
		f.note(err)
		if warning.Due() {
			f.logger.Warn("cannot forward the spool to the remote log", "err", scrub(err.Error()))
		}
		return false
	})
	return cmp.Or(stopped, err)
}

func (f *Forwarder) note(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.trouble = err
}

func (f *Forwarder) settle(seq, lost uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.done, f.lost = seq, f.lost+lost
}
