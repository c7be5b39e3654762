package radius

import (
	"context"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/config"
)

const (
	secret   = "s3cret of the test"
	patience = 2 * time.Minute
)

// arrival is the time on a test server's clock.
var arrival = time.Unix(1_772_719_200, 0) // 2026-03-05 14:00:00 UTC

func prefixes(texts ...string) (all []netip.Prefix) {
	for _, s := range texts {
		all = append(all, netip.MustParsePrefix(s))
	}
	return all
}

func writeFile(t testing.TB, path, content string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func testConfig(t testing.TB) Config {
	return Config{
		Listen:     "127.0.0.1:0",
		From:       []config.Prefix{{Prefix: netip.MustParsePrefix("127.0.0.1/32")}},
		SecretFile: writeFile(t, filepath.Join(t.TempDir(), "secret"), secret+"\n"),
	}
}

// running is a server with what it has stored and logged.
type running struct {
	*Server
	stop func() // ends Serve and waits for it

	mu      sync.Mutex // guards updates, log
	updates []subscribers.Update
	log     strings.Builder
}

// serve starts a server whose clock stands at arrival. A batch is stored unless disk, if set, fails.
func serve(t testing.TB, c Config, disk func([]subscribers.Update) error) *running {
	return serveAt(t, c, func() time.Time { return arrival }, disk)
}

func serveAt(t testing.TB, c Config, now func() time.Time, disk func([]subscribers.Update) error) *running {
	t.Helper()
	r := &running{}
	var err error
	if r.Server, err = Listen(c, slog.New(slog.NewTextHandler(r, nil))); err != nil {
		t.Fatal(err)
	}
	store := func(updates []subscribers.Update) error {
		if disk != nil {
			if err := disk(updates); err != nil {
				return err
			}
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.updates = append(r.updates, updates...)
		return nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- r.Serve(ctx, now, store) }()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("Serve: %v", err)
		}
		if err := r.Close(); err != nil {
			t.Errorf("Close: %v", err)
		}
	})
	t.Cleanup(r.stop)
	return r
}

func (r *running) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.Write(p)
}

func (r *running) logged() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.String()
}

func (r *running) stored() []subscribers.Update {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.updates)
}

func waitFor(t testing.TB, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !done(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited %v for %s", patience, what)
		}
	}
}

func patient(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

func readFile(t testing.TB, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func readDetail(content, name string) (updates []subscribers.Update, err error) {
	err = ReadDetail(strings.NewReader(content), name, func(u subscribers.Update) { updates = append(updates, u) })
	return updates, err
}
