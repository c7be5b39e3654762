package report

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/internal/peer"
)

// runSender runs a sender until the end of the test.
func (b *bench) runSender() *Sender {
	s := NewSender(b.deps.Logger)
	b.configure(s)
	var running sync.WaitGroup
	running.Go(func() { s.Run(b.t.Context()) })
	b.t.Cleanup(running.Wait)
	return s
}

func (b *bench) configure(s *Sender) {
	cfg := b.cfg
	cfg.Outputs = maps.Clone(cfg.Outputs)
	s.Configure(&Settings{cfg, b.deps})
}

// awaitRestart lets a sender on a virtual clock make its next attempt.
func awaitRestart() {
	time.Sleep(lastRestart)
	synctest.Wait()
}

// signedOutput adds a webhook that gets no event of a scan, and returns the path of its missing secret.
func (b *bench) signedOutput() string {
	path := filepath.Join(b.t.TempDir(), "secret")
	b.write(path+".yml", "{}") // so that it is not probed
	b.cfg.Outputs["noc"] = output.Config{Format: "flowhound", URL: "https://noc.invalid/", SecretFile: path, HTTPConfig: path + ".yml", Kinds: []string{"flood"}}
	return path
}

func (b *bench) write(path, text string) { b.must(os.WriteFile(path, []byte(text), 0o600)) }

func TestSenderOutlastsFaults(t *testing.T) {
	f := func(cause string, spoil func(*bench) (mend func())) {
		t.Run(cause, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBench(t)
				said := new(peer.Said)
				b.deps.Logger = slog.New(slog.NewTextHandler(said, nil))
				b.infect("198.51.100.7")
				mend := spoil(b)
				s := b.runSender()
				awaitRestart()
				if got := Redact(s.Fault()); !strings.Contains(got, cause) {
					t.Errorf("got the fault %q", got)
				}
				b.want("prompt")

				mend()
				b.configure(s)
				synctest.Wait()
				b.must(s.Fault())
				b.want("prompt", "infected 198.51.100.7")
				for _, private := range []string{"198.51.100.7", "(0x", "s3cr3t"} {
					if strings.Contains(said.String(), private) {
						t.Errorf("got %s in the log\n%s", private, said)
					}
				}
			})
		})
	}
	f("output noc: secret_file", func(b *bench) func() {
		path := b.signedOutput()
		return func() { b.write(path, strings.Repeat("A", 32)) }
	})
	f("output noc: http_config", func(b *bench) func() {
		path := filepath.Join(b.t.TempDir(), "http.yml")
		b.write(path, "authorization: s3cr3t")
		b.cfg.Outputs["noc"] = output.Config{Format: "flowhound", URL: "https://noc.invalid/", HTTPConfig: path, Kinds: []string{"flood"}}
		return func() { delete(b.cfg.Outputs, "noc") }
	})
	f("running already", func(b *bench) func() {
		claim, err := b.deps.Store.claim()
		b.must(err)
		return func() { b.must(claim.Close()) }
	})
	f("restore it, or move", func(b *bench) func() {
		b.write(b.deps.Store.path(stateName), "{")
		return func() { b.must(os.RemoveAll(string(b.deps.Store))) }
	})
	f("crashed", func(b *bench) func() {
		b.onPage = func() { panic("198.51.100.7") }
		return func() { b.onPage = nil }
	})
}

func TestSenderIsRebuiltOnlyForAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		b.infect("198.51.100.7")
		secret := b.signedOutput()
		b.write(secret, strings.Repeat("A", 32))
		s := b.runSender()
		synctest.Wait()
		f := func(what string, want bool, change func()) {
			t.Helper()
			before := s.service.Load()
			change()
			b.configure(s)
			synctest.Wait()
			b.must(s.Fault())
			if got := s.service.Load() != before; got != want {
				t.Errorf("%s: got rebuilt %v, want %v", what, got, want)
			}
			b.want("prompt", "infected 198.51.100.7")
		}
		f("nothing", false, func() {})
		f("a key", true, func() { b.cfg.MaxPerHour++ })
		f("customers", true, func() { b.deps.Customers = b.deps.Customers[:1] })
		f("a secret", true, func() { b.write(secret, strings.Repeat("B", 32)) })
		f("status 410", true, func() { s.service.Load().health.noteDelivery("noc", &output.Refusal{Status: http.StatusGone}) })

		s.Configure(nil)
		synctest.Wait()
		b.serve() // the store is free for the separate service
	})
}

func TestPausedSenderDoesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		b.cfg.MaxPerHour = 1
		b.infect("198.51.100.1")
		b.must(b.poll(0, 1)) // queued for "late"
		b.infect("198.51.100.2")
		b.must(b.poll(1, 1)) // held
		b.infect("198.51.100.3")
		b.must(os.Mkdir(filepath.Dir(b.cfg.Outputs["late"].File), 0o700))
		b.must(b.deps.Store.Pause())
		_, before, _ := b.deps.Store.load()

		b.runSender()
		awaitRestart()
		separate, err := New(b.cfg, b.deps)
		b.must(err)
		if err := separate.Start(t.Context()); !errors.Is(err, ErrClaimed) {
			t.Errorf("the separate service: got %v, want ErrClaimed", err)
		}
		audit, err := os.ReadFile(b.deps.AuditFile)
		b.must(err)
		b.write(b.deps.AuditFile, "broken\n")
		if EndPause(b.deps) == nil {
			t.Error("the pause ended without an audit line")
		}
		b.write(b.deps.AuditFile, string(audit))
		awaitRestart()
		b.want("late")
		if _, after, _ := b.deps.Store.load(); string(after) != string(before) {
			t.Error("the state changed during the pause")
		}

		b.must(EndPause(b.deps))
		awaitRestart()
		b.want("late", "infected 198.51.100.1")
	})
}

func TestSeparateServiceEndsAPause(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.7")
	b.must(os.Remove(string(b.deps.Store)))
	b.must(b.deps.Store.Pause())
	b.serve()
	b.awaitStatus(func(s *Status) bool { return s.Infected == 1 })
	if isPaused, err := b.deps.Store.IsPaused(); isPaused || err != nil {
		t.Errorf("got paused %v, %v", isPaused, err)
	}
}

// The receiver has the first event when the service is told to end, and answers only then.
func TestStopAwaitsTheAnswer(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.1", "198.51.100.2")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	clear(b.cfg.Outputs)
	desk := b.listen(func(http.ResponseWriter, int) { stop() })
	s, err := New(b.cfg, b.deps)
	b.must(err)
	b.must(s.update(s.restoreCursors))
	b.must(s.poll(ctx))
	if sent, _ := s.couriers[0].deliver(ctx); sent != 1 || len(desk.requests()) != 1 {
		t.Errorf("got %d events done of %d posted, want 1 of 1", sent, len(desk.requests()))
	}
}

func TestTakenMetricsPortHoldsNoNotice(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.must(b.poll(0, 1))
	b.infect("198.51.100.7")
	b.cfg.Listen = peer.FreeTCP(t)
	taken, err := net.Listen("tcp", b.cfg.Listen)
	b.must(err)
	s := b.runSender()
	b.awaitStatus(func(*Status) bool { return s.MetricsFault() != nil && len(b.events("prompt")) == 1 })
	b.must(taken.Close())
	b.awaitStatus(func(*Status) bool { return s.MetricsFault() == nil })
}
