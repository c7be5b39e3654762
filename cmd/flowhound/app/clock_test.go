package app

import (
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// Whatever the clock of an appliance does before a start and while it runs,
// epochs go on, no host leaves the window, and /readyz and the log say what
// happened.
func TestClockSteps(t *testing.T) {
	peer.Slow(t, "waits for several slices")
	const hour, month = time.Hour, 30 * 24 * time.Hour
	cfg := testConfig(t)
	cfg.Slice, cfg.Window = time.Second, hour
	cfg.Collector.Flush, cfg.Collector.Grace = 100*time.Millisecond, 0
	cfg.Detector.Patience, cfg.Detector.SnapshotSlices = 300*time.Millisecond, 1
	var off atomic.Int64
	hosts := 0
	run := func(offsets ...time.Duration) {
		t.Helper()
		log := new(peer.Said)
		off.Store(int64(offsets[0]))
		a, err := New(cfg, All, Deps{Logger: slog.New(slog.NewTextHandler(log, nil)),
			Now: func() time.Time { return time.Now().Add(time.Duration(off.Load())) }})
		if err != nil {
			t.Fatal(err)
		}
		stop, err := a.Background(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for i, by := range offsets {
			off.Store(int64(by))
			hosts += 2
			talk(t, a, byte(hosts))
			awaitHosts(t, a, hosts)
			if i == 0 {
				continue
			}
			if got := readyz(t, a); !strings.HasPrefix(got, "ready\n") || !strings.Contains(got, "the system clock jumped ") {
				t.Errorf("after a step by %v: /readyz says %q, want that it is ready and what happened", by, got)
			}
		}
		if err := stop(); err != nil {
			t.Error(err)
		}
		if n := strings.Count(log.String(), "system clock stepped"); n < len(offsets)-1 {
			t.Errorf("the log tells %d steps of the clock, want %d\n%s", n, len(offsets)-1, log)
		}
	}
	run(0)
	run(month, 0, -hour)
	run(0, hour)
}

// talk sends a flow record of two hosts that nobody has seen before.
func talk(t *testing.T, a *App, host byte) {
	t.Helper()
	enc, err := exporter.New(exporter.Config{Protocol: exporter.NetFlow5, BootMS: time.Now().Add(-time.Hour).UnixMilli()})
	if err != nil {
		t.Fatal(err)
	}
	out, err := exporter.OpenSender(exporter.SenderConfig{Target: netip.MustParseAddrPort(a.Collector().Listening()[0])})
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	now := time.Now().UnixMilli()
	r := flow.Record{Src: flow.AddrFrom(netip.AddrFrom4([4]byte{10, 0, 0, host})), Dst: flow.AddrFrom(netip.AddrFrom4([4]byte{10, 0, 0, host + 1})),
		SrcPort: 40000, DstPort: 443, Proto: 6, Packets: 5, Bytes: 700, Sampling: 1, StartMS: now - 100, EndMS: now}
	emit := func(packet []byte) error { return out.Send(t.Context(), packet) }
	if err := enc.Add(&r, now, emit); err != nil {
		t.Fatal(err)
	}
	if err := enc.Flush(now, emit); err != nil {
		t.Fatal(err)
	}
	if err := out.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// awaitHosts waits for an epoch with so many hosts.
func awaitHosts(t *testing.T, a *App, want int) {
	t.Helper()
	got := 0
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if e := a.Detector().Status().Epoch; e != nil {
			if got = e.Hosts; got == want {
				return
			}
		}
	}
	t.Fatalf("the last epoch within two minutes has %d hosts, want %d", got, want)
}

func readyz(t *testing.T, a *App) string {
	t.Helper()
	resp, err := http.Get("http://" + a.HTTPAddress() + "/readyz")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}
