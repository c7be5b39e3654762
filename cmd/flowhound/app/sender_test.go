package app

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/peer"
)

func senderConfig(t *testing.T) Config {
	loaded, err := LoadConfig(write(t, t.TempDir(), "flowhound.yaml", "collector: {customers: [198.51.100.0/24]}"), nil)
	if err != nil {
		t.Fatal(err)
	}
	cfg := testConfig(t)
	cfg.Services = []string{ReportService}
	cfg.Collector.Customers = loaded.Collector.Customers
	cfg.Report.Listen = ""
	cfg.Report.Outputs = map[string]output.Config{"desk": {Format: "flowhound", File: filepath.Join(t.TempDir(), "tickets")}}
	return cfg
}

// awaitSenderProblem waits for a problem with want in its text or command, or for none if want is "".
func awaitSenderProblem(t *testing.T, a *App, want string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		got := ""
		for _, p := range a.senderProblems() {
			got += p.Text + " " + p.Command
		}
		if got == want || want != "" && strings.Contains(got, want) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("got the problem %q, want %q", got, want)
		}
	}
}

func TestSenderProblems(t *testing.T) {
	cfg := senderConfig(t)
	a := runWith(t, cfg, new(peer.Said), func() (Config, error) { return cfg, nil })
	afterReload := func(want string) {
		t.Helper()
		if err := a.reload(t.Context()); err != nil {
			t.Fatal(err)
		}
		awaitSenderProblem(t, a, want)
	}
	missing := filepath.Join(t.TempDir(), "secret")
	cfg.Report.Outputs = map[string]output.Config{"desk": {Format: "flowhound", URL: "https://desk.invalid/", SecretFile: missing}}
	afterReload("secret: no such file or directory. flowhound setup desk")
	cfg.Report.Outputs = nil
	afterReload("")
	if err := report.StoreIn(cfg.StateDir).Pause(); err != nil {
		t.Fatal(err)
	}
	afterReload("flowhound report resume")
	cfg.Services = nil
	afterReload("")
}

func TestDetectorSendsNoNotices(t *testing.T) {
	a := runRole(t, senderConfig(t), DetectorOnly, Deps{Logger: slog.New(slog.DiscardHandler)})
	awaitSenderProblem(t, a, "on a node with a collector")
}

// A command that hangs with the store's lock blocks the sender in a system call.
func TestHangingSenderHoldsNothingUp(t *testing.T) {
	cfg := senderConfig(t)
	store := string(report.StoreIn(cfg.StateDir))
	if err := os.Mkdir(store, 0o700); err != nil {
		t.Fatal(err)
	}
	dir, err := os.Open(store)
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	if err := atomicfile.Lock(dir); err != nil {
		t.Fatal(err)
	}
	a := runWith(t, cfg, new(peer.Said), func() (Config, error) { return cfg, nil })
	for range 3 {
		cfg.Report.MaxPerHour++
		if err := a.reload(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if err := a.alive(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestSenderAwaitsTheFirstSlice(t *testing.T) {
	cfg := senderConfig(t)
	cfg.Report.Interval = 10 * time.Millisecond
	now := time.Now()
	a := runRole(t, cfg, All, Deps{Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return now }})
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		page, err := a.desk.Tickets(report.Selection{})
		if !page.Service.Polled.IsZero() && page.Service.Error == "" {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("got %+v, %v, want a poll without an error", page.Service, err)
		}
	}
}
