package files

import (
	"context"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// simulated is a running collector and detector with the default slice, flush and grace, and their
// router. The test sets the clock, which stands still until they have done what is due.
// Their log is in memory: a day has 8,640 flushes, and on disk each takes milliseconds.
type simulated struct {
	collector *collector.Collector
	detector  *detector.Detector
	t         *testing.T
	cfg       collector.Config
	nowMS     atomic.Int64
	flushes   chan func(bool)
	router    *exporter.Encoder
	input     directInput
}

// directInput hands packets to the collector's one worker. With a socket, the time at which a packet is
// read would depend on the machine's load, and the collector corrects the times of flows by it.
type directInput struct {
	packets chan []udp.Packet
	handled chan struct{}
}

func (directInput) Workers() int                   { return 1 }
func (in directInput) Source(int) collector.Source { return in }
func (directInput) Stats() []udp.SocketStats       { return nil }
func (directInput) Refused() error                 { return nil }
func (directInput) Close() error                   { return nil }

func (in directInput) Receive(ctx context.Context, handle func([]udp.Packet)) error {
	for {
		select {
		case batch := <-in.packets:
			handle(batch)
			in.handled <- struct{}{}
		case <-ctx.Done():
			return nil
		}
	}
}

func startSimulated(t *testing.T, cfg collector.Config, nowMS int64) *simulated {
	a := &simulated{t: t, cfg: cfg, flushes: make(chan func(bool))}
	cryptotest.SetGlobalRandom(t, 1) // the key orders the hosts, which can decide a group at the limit of chance
	a.nowMS.Store(nowMS)
	a.input = directInput{packets: make(chan []udp.Packet), handled: make(chan struct{})}
	now, log, dir := func() time.Time { return time.UnixMilli(a.nowMS.Load()) }, memlog.New(), t.TempDir()
	a.cfg.Contacts = 1 << 14
	a.cfg.ContactsIPv6 = 256
	a.cfg.Keys.File, a.cfg.Templates.File = filepath.Join(dir, "keys"), "none"
	var err error
	a.collector, err = collector.New(a.cfg, collector.Deps{
		Log: log, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: now, Flushes: a.flushes, Input: a.input,
	})
	a.check(err)
	a.check(a.collector.Start(t.Context()))
	t.Cleanup(func() { a.check(a.collector.Stop(context.Background())) })

	detecting := detector.DefaultConfig()
	detecting.Window, detecting.SnapshotSlices = 48*time.Hour, 1000 // longer than the files
	a.detector, err = detector.New(detecting, detector.Deps{Log: log, Registerer: prometheus.NewRegistry(), Dir: dir, Now: now})
	a.check(err)
	a.check(a.detector.Start(t.Context()))
	t.Cleanup(func() { a.check(a.detector.Stop(context.Background())) })

	a.router, err = exporter.New(exporter.Config{Protocol: exporter.IPFIX})
	a.check(err)
	return a
}

func (a *simulated) check(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a *simulated) await(what string, done func() bool) {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), 2*time.Minute)
	defer cancel()
	if err := again.Until(ctx, 20*time.Microsecond, time.Millisecond, done); err != nil {
		a.t.Fatalf("%s: %v", what, err)
	}
}

// send returns when the collector has handled a packet.
func (a *simulated) send(packet []byte) error {
	data := slices.Grow(slices.Clone(packet), udp.Slack)
	a.input.packets <- []udp.Packet{{From: netip.MustParseAddrPort("127.0.0.1:2055"), Data: data}}
	<-a.input.handled
	return nil
}

// advance sets the clock, with all flushes and epochs that are due until then.
func (a *simulated) advance(toMS int64) {
	every, slice := a.cfg.Flush.Milliseconds(), a.cfg.Slice.Milliseconds()
	for at := (a.nowMS.Load()/every + 1) * every; at <= toMS; at += every {
		a.check(a.router.Flush(a.nowMS.Load(), a.send))
		a.nowMS.Store(at)
		written := make(chan struct{})
		a.flushes <- func(bool) { close(written) }
		<-written
		if over := at - a.cfg.Grace.Milliseconds(); over%slice == 0 {
			a.await("the slice is ranked", func() bool {
				e, _ := a.detector.Epoch()
				return e != nil && e.Slice == flow.SliceOf(over-1, slice)
			})
		}
	}
	a.nowMS.Store(toMS)
}

// endSlice advances the clock until the open slice is ranked.
func (a *simulated) endSlice() {
	slice := a.cfg.Slice.Milliseconds()
	a.advance((a.nowMS.Load()/slice+1)*slice + a.cfg.Grace.Milliseconds())
}
