package download

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
)

// The schedule of each feed. The pause after a failure doubles.
const (
	interval     = time.Hour
	firstRetry   = 15 * time.Second
	longestRetry = 30 * time.Minute
)

// Service keeps feeds up to date, each in a goroutine of its own. No method waits for a download. It is
// safe for concurrent use.
type Service struct {
	logger   *slog.Logger
	replaced func()
	update   func(context.Context, seeds.Feed) error
	running  sync.WaitGroup

	mu      sync.Mutex // guards workers and their states
	workers map[string]*worker
}

// State is how the downloads of one feed go.
type State struct {
	Name     string
	Feed     seeds.Feed
	Err      error // of the last download
	HasTried bool  // a download has ended, or none was needed
}

// worker downloads one subscription.
type worker struct {
	subscription
	state State
	wake  chan struct{}
	end   context.CancelFunc
}

// NewService returns a service without feeds. It calls replaced when the file of a feed is new.
func NewService(logger *slog.Logger, replaced func()) *Service {
	u := Updater{Timeout: DefaultTimeout, reserve: 256 << 20, longestRead: 30 * time.Second}
	return &Service{logger: logger, replaced: replaced, update: u.Update, workers: map[string]*worker{}}
}

// Use makes some feeds those of the service. It downloads each at once, unless its last download is
// less than an hour old, has succeeded, and was made with the same settings and key file.
func (s *Service) Use(feeds seeds.Feeds) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, w := range s.workers {
		if w.subscription != subscriptionOf(feeds[name]) {
			w.end()
			delete(s.workers, name)
			continue
		}
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
	for name, f := range feeds {
		if !f.IsDownloaded() || s.workers[name] != nil {
			continue
		}
		ctx, end := context.WithCancel(context.Background())
		w := &worker{subscription: subscriptionOf(f), state: State{Name: name, Feed: f}, wake: make(chan struct{}, 1), end: end}
		s.workers[name] = w
		s.running.Go(func() { s.follow(ctx, w) })
	}
}

// Stop ends all downloads. The check of a huge file cannot be interrupted, so it waits only a second.
// The next download removes what is left.
func (s *Service) Stop() {
	s.Use(nil)
	ended := make(chan struct{})
	go func() {
		s.running.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(time.Second):
	}
}

// States returns those of all feeds, ordered by name.
func (s *Service) States() (states []State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(s.workers)) {
		states = append(states, s.workers[name].state)
	}
	return states
}

func (s *Service) follow(ctx context.Context, w *worker) {
	known, retry := lastSuccess(w.feed), firstRetry
	for ctx.Err() == nil {
		key := versionOf(w.feed.KeyFile)
		pause, err := s.refresh(ctx, w.feed)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			pause = retry
			retry = min(2*retry, longestRetry)
			s.logger.Warn("cannot download a feed", "feed", w.state.Name, "err", err, "retry", pause)
		} else {
			retry = firstRetry
		}
		// The download may also be that of flowhound feeds update.
		if last := lastSuccess(w.feed); err == nil && !last.Equal(known) {
			known = last
			s.logger.Info("feed downloaded", "feed", w.state.Name)
			if isInbox := w.feed.Source != ""; !isInbox { // which the collector watches itself
				s.replaced()
			}
		}
		s.note(w, err)
		w.rest(ctx, pause, key)
	}
}

// rest ends early at a reload, and when the key file changes, so that a wrong key shows at once.
func (w *worker) rest(ctx context.Context, pause time.Duration, key fileVersion) {
	const lookEvery = 5 * time.Second
	over := time.After(pause)
	for versionOf(w.feed.KeyFile) == key {
		select {
		case <-ctx.Done():
			return
		case <-w.wake:
			return
		case <-over:
			return
		case <-time.After(lookEvery):
		}
	}
}

// refresh downloads a feed unless it is fresh, and returns for how long it is fresh then.
func (s *Service) refresh(ctx context.Context, f seeds.Feed) (fresh time.Duration, err error) {
	defer func() {
		if cause := recover(); cause != nil { // whose value may quote a report
			err = fmt.Errorf("a bug in FlowHound: panic of the type %T; flowhound feeds update shows where", cause)
		}
	}()
	if age := time.Since(lastSuccess(f)); age >= 0 && age < interval {
		return interval - age, nil
	}
	return interval, s.update(ctx, f)
}

func (s *Service) note(w *worker, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.state.Err = err
	w.state.HasTried = true
}
