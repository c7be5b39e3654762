package report

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
)

// receiver is a webhook that notes when its requests arrive.
type receiver struct {
	mu       sync.Mutex // guards arrivals
	arrivals []time.Time
}

// listen gives the bench the output "desk". answer gets the number of each request, from 1.
func (b *bench) listen(answer func(w http.ResponseWriter, request int)) *receiver {
	r := new(receiver)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.arrivals = append(r.arrivals, time.Now())
		answer(w, len(r.arrivals))
	}))
	b.t.Cleanup(server.Close)
	b.cfg.Outputs["desk"] = output.Config{Format: "flowhound", URL: server.URL + "/s3cr3t"}
	return r
}

func (r *receiver) requests() []time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.arrivals)
}

// serve starts a service that polls and retries fast, until stop or the end of the test.
func (b *bench) serve() (stop func()) {
	b.cfg.Interval = 5 * time.Millisecond
	s, err := New(b.cfg, b.deps)
	b.must(err)
	stop = sync.OnceFunc(func() { b.must(s.Stop(b.t.Context())) })
	b.t.Cleanup(stop)
	b.must(s.Start(b.t.Context()))
	return stop
}

// awaitStatus returns the first status that fits.
func (b *bench) awaitStatus(fits func(*Status) bool) *Status {
	b.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		status, err := b.deps.Store.Status(b.cfg)
		b.must(err)
		if fits(status) {
			return status
		}
		if time.Now().After(end) {
			b.t.Fatalf("got the status %+v", status)
		}
	}
}

// The pause is also kept in the middle of a batch.
func TestRetryAfterIsHeeded(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.1", "198.51.100.2")
	desk := b.listen(func(w http.ResponseWriter, request int) {
		if request == 2 {
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	b.serve()
	b.awaitStatus(func(s *Status) bool { return s.Infected == 2 && s.Pending["desk"] == 0 })
	got := desk.requests()
	if len(got) != 3 || got[2].Sub(got[1]) < time.Second {
		t.Errorf("got requests at %v, want three, the last after a pause of a second", got)
	}
}

func TestGoneReceiverLosesNothing(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.1", "198.51.100.2")
	desk := b.listen(func(w http.ResponseWriter, request int) {
		if request == 1 {
			w.WriteHeader(http.StatusGone)
		}
	})
	// This output is retried six times after the other one was told to stop.
	refusals := 0
	gone := b.cfg.Outputs["desk"]
	b.listen(func(w http.ResponseWriter, _ int) {
		if len(desk.requests()) > 0 {
			refusals++
		}
		if refusals <= 6 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	b.cfg.Outputs["gone"] = gone
	stop := b.serve()
	status := b.awaitStatus(func(s *Status) bool { return s.Infected == 2 && s.Pending["desk"] == 0 })
	stop()
	if got := len(desk.requests()); got != 1 || status.Pending["gone"] != 2 {
		t.Errorf("got %d requests and %d pending events, want 1 and 2", got, status.Pending["gone"])
	}
	b.serve()
	b.awaitStatus(func(s *Status) bool { return s.Pending["gone"] == 0 })
	if got := len(desk.requests()); got != 3 {
		t.Errorf("got %d requests with those after the restart, want 3", got)
	}
}

func TestJitter(t *testing.T) {
	seen := map[time.Duration]bool{}
	for range 100 {
		pause := jitter(time.Minute)
		if pause < 30*time.Second || pause > time.Minute {
			t.Fatalf("got %v, want 30s to 1m", pause)
		}
		seen[pause] = true
	}
	if len(seen) == 1 {
		t.Error("all pauses are the same")
	}
}
