package udp

import (
	"testing"
	"time"
)

// Datagrams gather between two reads as long as they may, but only where the buffer has room for them.
func TestInterval(t *testing.T) {
	f := func(buffer int, gather, want time.Duration) {
		t.Helper()
		w, err := newWorker(0, []*socket{{buffer: buffer}}, gather)
		if err != nil {
			t.Fatal(err)
		}
		defer w.stop()
		if w.interval != want {
			t.Errorf("buffer of %d bytes, up to %v: got %v, want %v", buffer, gather, w.interval, want)
		}
	}
	f(212_992, time.Millisecond, 0) // Linux's default
	f(1_000_000, time.Millisecond, 200*time.Microsecond)
	f(64<<20, time.Millisecond, time.Millisecond)
	f(64<<20, 10*time.Millisecond, 10*time.Millisecond)
	f(5_000_000, 10*time.Millisecond, time.Millisecond)
}
