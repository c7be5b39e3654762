package download

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
)

// One feed keeps its schedule while another hangs and a third panics.
func TestSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin, times := time.Now(), []time.Duration{}
		s := NewService(slog.New(slog.DiscardHandler), func() {})
		s.update = func(ctx context.Context, f seeds.Feed) error {
			switch f.URL {
			case "hangs":
				<-ctx.Done()
				return ctx.Err()
			case "panics":
				panic("192.0.2.1")
			}
			times = append(times, time.Since(begin))
			if n := len(times); n <= 3 || n == 5 {
				return errors.New("no network")
			}
			return nil
		}
		s.Use(seeds.Feeds{"a": {URL: "panics"}, "b": {URL: "hangs"}, "c": {URL: "works"}, "own": {Path: "own"}})
		time.Sleep(2 * time.Hour)
		states := s.States()
		s.Stop()
		if got, want := fmt.Sprint(times), "[0s 15s 45s 1m45s 1h1m45s 1h2m0s]"; got != want {
			t.Errorf("got downloads after %s, want %s", got, want)
		}
		if got := fmt.Sprint(states[0].Err); !strings.Contains(got, "panic") || strings.Contains(got, "192.0.2.1") {
			t.Errorf("got %q, want a panic without its value", got)
		}
	})
}

func TestFreshFeedIsNotDownloaded(t *testing.T) {
	p, list := newPublisher(t, ""), servers(1, 3)
	p.body.Store(&list)
	p.feed.URL += "/{key}"
	p.feed.KeyFile = filepath.Join(t.TempDir(), "key")
	put(t, p.feed.KeyFile, "first")
	f := func(what string, want bool) {
		t.Helper()
		var got atomic.Bool
		s := NewService(slog.New(slog.DiscardHandler), func() {})
		s.update = func(ctx context.Context, f seeds.Feed) error {
			got.Store(true)
			return Updater{Timeout: time.Minute}.Update(ctx, f)
		}
		if _, err := s.refresh(t.Context(), p.feed); err != nil || got.Load() != want {
			t.Errorf("%s: got %v and a download: %t, want %t", what, err, got.Load(), want)
		}
	}
	f("first start", true)
	f("restart", false)
	put(t, p.feed.KeyFile, "another")
	f("new key", true)
	p.feed.URL += "/full"
	f("new URL", true)
	put(t, p.feed.Path, "damaged")
	f("damaged file", true)
	for _, age := range []time.Duration{interval, -interval} {
		if err := os.Chtimes(lockPath(p.feed), time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
		f(fmt.Sprint("age ", age), true)
	}
}

func TestNewKeyIsTriedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var downloads atomic.Int32
		s := NewService(slog.New(slog.DiscardHandler), func() {})
		defer s.Stop()
		s.update = func(context.Context, seeds.Feed) error {
			downloads.Add(1)
			return nil
		}
		key := filepath.Join(t.TempDir(), "key")
		s.Use(seeds.Feeds{"a": {URL: "works", KeyFile: key}})
		time.Sleep(time.Second)
		put(t, key, "new")
		time.Sleep(time.Minute)
		if got := downloads.Load(); got != 2 {
			t.Errorf("got %d downloads, want one for each key", got)
		}
	})
}
