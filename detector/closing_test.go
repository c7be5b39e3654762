package detector

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// standing is a log that takes nothing while it stands still.
type standing struct {
	*memLog
	still atomic.Bool
	asked atomic.Int32 // while it did
}

// Append implements [Log].
func (l *standing) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	if l.still.Load() {
		l.asked.Add(1)
		return 0, errors.New("no responders")
	}
	return l.memLog.Append(ctx, last, messages...)
}

// While the log stands still, the detector says so once, and again when that happens anew.
// It closes slices although the log has dropped the last Close.
func TestLogStandsStill(t *testing.T) {
	peer.Slow(t, "waits for a stalled log")
	l, said := &standing{memLog: newMemLog()}, make(chan string, 1000)
	d, err := New(testConfig(), Deps{Log: l, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.NewTextHandler(lineWriter(said), nil)), Dir: t.TempDir(), Now: farFuture})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer stop(t, d)
	slices := 0
	l.still.Store(true) // before there is anything to close
	for _, e := range scenario(4).Entries() {
		if e.Key != wire.CloseKey {
			l.put(t, e.Message)
			continue
		}
		if slices++; slices > 2 {
			break
		}
		wait(t, "some attempts to close a slice", func() bool { return l.asked.Load() >= 3 })
		before := d.rankedSlice()
		l.still.Store(false)
		wait(t, "the slice to be ranked", func() bool { return d.rankedSlice() > before })
		_, last, _ := l.Bounds(t.Context())
		l.Drop(last + 1)
		l.asked.Store(0)
		l.still.Store(slices == 1)
	}
	stop(t, d)
	lines := 0
	for len(said) > 0 {
		if strings.Contains(<-said, "cannot close the slice") {
			lines++
		}
	}
	if lines != 2 {
		t.Errorf("the log stood still twice: got %d warnings", lines)
	}
}

// A collector that sends again after a long pause is left out, and the status tells that from silence.
func TestCollectorAfterPause(t *testing.T) {
	l := newMemLog()
	c := newFakeCollector(l, "pop")
	c.flush(firstSlice, nil, firstSlice)
	l.close(firstSlice)
	c.flush(firstSlice+1000, nil, firstSlice+1000)
	d := boot(t, l, t.TempDir(), testConfig())
	_, last, _ := l.Bounds(t.Context())
	wait(t, "the log to be read", func() bool { return d.Status().Position == last })
	if got := d.Status().Collectors; len(got) != 1 || !got[0].LeftOut || !got[0].WrongClock {
		t.Errorf("got %+v, want one that is left out for its clock", got)
	}
}
