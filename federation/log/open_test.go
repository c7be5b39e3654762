package log

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"go.uber.org/goleak"

	"github.com/flowhound/flowhound/internal/peer"
)

func TestOpenErrors(t *testing.T) {
	within := func(ctx context.Context, what string, c Config, wantErr string) {
		t.Helper()
		l, err := Open(ctx, c, quiet())
		if err == nil {
			l.Close()
			t.Fatalf("%s: no error", what)
		}
		if !strings.Contains(err.Error(), wantErr) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %q, want one line with %q", what, err, wantErr)
		}
	}
	f := func(what string, c Config, wantErr string) {
		t.Helper()
		within(limit(t), what, c, wantErr)
	}
	dir := t.TempDir()
	l := open(t, testConfig(dir))
	f("second process", testConfig(dir), fmt.Sprintf("state directory %s is used by another process (pid %d)", dir, os.Getpid()))
	if err := l.Health(limit(t)); err != nil {
		t.Errorf("health beside a refused second process: %v", err)
	}

	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	c := startRing(t).cfg
	c.Dir, c.Listen = t.TempDir(), port.Addr().String()
	f("busy port", c, "log: listen on "+c.Listen+": address already in use")
	c.Listen = ""
	open(t, c).Close() // the directory was given up again

	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	f("file as directory", testConfig(filepath.Join(file, "state")), "state directory "+file+"/state: not a directory")
	f("read-only directory", testConfig("/proc/flowhound"), "state directory /proc/flowhound: ")
	blocked := t.TempDir()
	if err := os.MkdirAll(filepath.Join(blocked, "log"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(blocked, "log", "jetstream"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	f("a file where JetStream wants a directory", testConfig(blocked), "log: embedded server in "+blocked)

	remote := DefaultConfig()
	unused := peer.FreeTCP(t)
	remote.URL = "nats://user:secret@" + unused
	ended, cancel := context.WithCancel(t.Context()) // Open tries until its context ends, and at least once
	cancel()
	within(ended, "no server", remote, "log nats://user:xxxxx@"+unused+": ")

	for _, change := range []func(*Config){
		func(c *Config) { c.Dir = "" },
		func(c *Config) { c.URL, c.Listen = "nats://x", "127.0.0.1:0" },
		func(c *Config) { c.MaxBytes = 5 },
		func(c *Config) { c.MaxAge = -1 },
		func(c *Config) { c.Replicas = 3 },
		func(c *Config) { c.Replicas = 0 },
		func(c *Config) { c.Listen = "4222" },
		func(c *Config) { c.Listen = "127.0.0.1:0" },
		func(c *Config) { c.Listen, c.Cluster = "127.0.0.1:1", []string{"127.0.0.1:2"} },
		func(c *Config) {
			c.Listen, c.Cluster = "127.0.0.4:1", []string{"127.0.0.1:2", "127.0.0.2:2", "127.0.0.3:2"}
		},
		func(c *Config) {
			c.Listen, c.Cluster = "127.0.0.1:1", []string{"127.0.0.1:2", "127.0.0.1:3", "127.0.0.3:2"}
		},
	} {
		c := testConfig(t.TempDir())
		change(&c)
		f(fmt.Sprintf("%+v", c), c, "log: ")
	}
}

func TestClose(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	l := startRing(t).l
	next := func() error {
		for _, err := range l.Read(limit(t), 1) {
			return err
		}
		return nil
	}
	waiting := make(chan error)
	go func() { waiting <- next() }()
	time.Sleep(20 * time.Millisecond)
	l.Close()
	l.Close()
	if err := <-waiting; !errors.Is(err, ErrClosed) {
		t.Errorf("reader waiting at close: got %v, want %v", err, ErrClosed)
	}
	if err := next(); !errors.Is(err, ErrClosed) {
		t.Errorf("reader after close: got %v, want %v", err, ErrClosed)
	}
	if _, err := l.Append(limit(t), 0, messagesOf("close 1")...); err == nil {
		t.Error("append after close: no error")
	}
	if err := l.Health(limit(t)); !errors.Is(err, ErrClosed) {
		t.Errorf("health after close: got %v, want %v", err, ErrClosed)
	}
}

// The streams of release 633de26 are shown to whoever carries them over.
func TestFormerLog(t *testing.T) {
	dir := t.TempDir()
	l := open(t, testConfig(dir))
	if l.Former(limit(t)) != nil {
		t.Error("a new log has streams of old")
	}
	for name, subject := range formerStreams {
		if _, err := l.js.CreateStream(limit(t), jetstream.StreamConfig{Name: name, Subjects: []string{subject}}); err != nil {
			t.Fatal(err)
		}
	}
	l.Close()
	if l = open(t, testConfig(dir)); l.Former(limit(t)) == nil {
		t.Error("the streams of old are not shown")
	}
}

func TestMetrics(t *testing.T) {
	reg := prometheus.NewPedanticRegistry()
	deps := Deps{Registerer: reg, Logger: slog.New(slog.DiscardHandler)}
	l, err := Open(limit(t), testConfig(t.TempDir()), deps)
	if err != nil {
		t.Fatal(err)
	}
	f, err := NewForwarder(l, collectorName, startRing(t).pop(), deps)
	if err != nil {
		t.Fatal(err)
	}
	const wantText = `
# HELP flowhound_log_stored_bytes Disk space used by the contact log.
# TYPE flowhound_log_stored_bytes gauge
flowhound_log_stored_bytes 0
`
	if err := testutil.GatherAndCompare(reg, strings.NewReader(wantText), "flowhound_log_stored_bytes"); err != nil {
		t.Error(err)
	}
	problems, err := testutil.GatherAndLint(reg)
	if err != nil || len(problems) > 0 {
		t.Errorf("lint: %v, %v", problems, err)
	}
	f.Stop(limit(t))
	l.Close()
	if n, err := testutil.GatherAndCount(reg); n != 0 || err != nil {
		t.Errorf("after close: got %d series, %v, want none", n, err)
	}
}

// The server's own messages name clients by address; none may pass.
func TestScrub(t *testing.T) {
	f := func(text, wantText string) {
		t.Helper()
		want(t, text, scrub(text), wantText)
	}
	f("192.0.2.7:4222 - cid:5 - closed", "[address]:4222 - cid:5 - closed")
	f("dial tcp [2001:db8::1]:4222: refused", "dial tcp [address]:4222: refused")
	f("route fe80::1%eth0 gone", "route [address] gone")
	f("from ::ffff:192.0.2.7 to ::1", "from [address] to [address]")
	f("Starting nats-server", "Starting nats-server")
}
