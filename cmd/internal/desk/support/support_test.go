package support

import (
	"cmp"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

var start = time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)

func customer(n int) flow.Addr {
	return flow.AddrFrom(netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}))
}

// For three shifts, a call comes every two minutes. Each takes three searches, and shows a similar name too.
func TestCallsStayWithinBudget(t *testing.T) {
	l := NewLedger(slog.New(slog.DiscardHandler))
	for call := range 3 * 240 {
		now := start.AddDate(0, 0, call/240).Add(time.Duration(call%240) * 2 * time.Minute)
		for range 3 {
			found := []flow.Addr{customer(2 * call), customer(2*call + 1)}
			if err := cmp.Or(l.Search("sam", "call", now), l.Grant("sam", found, now)); err != nil {
				t.Fatalf("call %d: %v", call, err)
			}
		}
	}
}

func TestWalkMeetsLimit(t *testing.T) {
	f := func(pause time.Duration, want, wantLines int) {
		t.Helper()
		var log strings.Builder
		l := NewLedger(slog.New(slog.NewTextHandler(&log, nil)))
		for n := range want + 10 {
			now := start.Add(time.Duration(n) * pause)
			err := l.Grant("sam", []flow.Addr{customer(n)}, now)
			isAllowed := n < want
			if (err == nil) != isAllowed || l.HasFound("sam", customer(n), now) != isAllowed {
				t.Fatalf("every %s, customer %d: got %v, want a limit of %d", pause, n, err, want)
			}
		}
		if got := strings.Count(log.String(), "\n"); got != wantLines {
			t.Errorf("every %s: got %d log lines, want %d", pause, got, wantLines)
		}
	}
	f(time.Second, CustomersPerHour, 1)
	f(time.Minute, CustomersPerDay, 10)
}

func TestAccessEnds(t *testing.T) {
	l := NewLedger(slog.New(slog.DiscardHandler))
	if err := l.Grant("sam", []flow.Addr{customer(1)}, start); err != nil {
		t.Fatal(err)
	}
	for after, want := range map[time.Duration]bool{AccessTime - time.Second: true, AccessTime: false} {
		if got := l.HasFound("sam", customer(1), start.Add(after)); got != want {
			t.Errorf("after %s: got %t, want %t", after, got, want)
		}
	}
}
