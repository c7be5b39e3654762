package app

import (
	"context"
	"encoding/binary"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
)

// netflow5 returns a packet with one flow record.
func netflow5(now time.Time) []byte {
	b := make([]byte, 24+48)
	binary.BigEndian.PutUint16(b, 5)
	binary.BigEndian.PutUint16(b[2:], 1)
	binary.BigEndian.PutUint32(b[4:], 60_000) // uptime
	binary.BigEndian.PutUint32(b[8:], uint32(now.Unix()))
	r := b[24:]
	copy(r, []byte{192, 0, 2, 1})
	copy(r[4:], []byte{198, 51, 100, 1})
	binary.BigEndian.PutUint32(r[16:], 3)      // packets
	binary.BigEndian.PutUint32(r[20:], 300)    // bytes
	binary.BigEndian.PutUint32(r[24:], 59_000) // first
	binary.BigEndian.PutUint32(r[28:], 59_500) // last
	binary.BigEndian.PutUint16(r[32:], 40_000)
	binary.BigEndian.PutUint16(r[34:], 443)
	r[38] = 6
	return b
}

// A ranking may last longer than the process has to stop: what was received until then is
// in the log all the same.
func TestStopDuringRanking(t *testing.T) {
	cfg := testConfig(t)
	a, err := New(cfg, All, Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	signals, ended := make(chan os.Signal), make(chan error, 1)
	p := a.Process()
	p.Signals, p.Notifier = signals, quiet{}
	var stopping sync.WaitGroup // Run does not wait for the parts whose time is over
	for i, part := range p.Parts {
		if part.Stop == nil {
			continue
		}
		stopping.Add(1)
		p.Parts[i].Stop = func(ctx context.Context) error {
			defer stopping.Done()
			switch part.Name {
			case "collector": // it has the default time, and the parts after it next to none
				defer func() { p.StopTimeout = time.Millisecond }()
			case "detector":
				defer part.Stop(context.Background())
				<-ctx.Done()
				return context.Cause(ctx)
			}
			return part.Stop(ctx)
		}
	}
	go func() { ended <- p.Run(t.Context()) }()
	for a.Ready() != nil {
		time.Sleep(10 * time.Millisecond)
	}
	router, err := net.Dial("udp", a.Collector().Listening()[0])
	if err != nil {
		t.Fatal(err)
	}
	defer router.Close()
	const records = 10
	for range records {
		if _, err := router.Write(netflow5(time.Now())); err != nil {
			t.Fatal(err)
		}
	}
	for end := time.Now().Add(time.Minute); a.Collector().Status().Records < records; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the collector has %d of %d records", a.Collector().Status().Records, records)
		}
	}
	signals <- syscall.SIGTERM
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "stop detector: not done after 1ms") {
		t.Errorf("got %v, want the part that did not stop", err)
	}
	stopping.Wait()

	l, err := log.Open(t.Context(), cfg.log(), log.Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	written := uint64(0)
	for e, err := range l.Read(t.Context(), 1, wire.AnyCommitKey) {
		if err != nil {
			t.Fatal(err)
		}
		c, err := wire.ReadControl(e.Message)
		if err != nil {
			t.Fatal(err)
		}
		written += c.(wire.Commit).Records
		if newest, err := l.Last(t.Context(), wire.AnyCommitKey); err != nil || e.Seq >= newest.Seq {
			break
		}
	}
	if written != records {
		t.Errorf("%d records are in the log, want %d", written, records)
	}
}
