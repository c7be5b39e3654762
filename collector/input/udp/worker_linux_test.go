package udp

import (
	"testing"
	"time"
)

// Datagrams gather between two reads only where the buffer has room for them.
func TestIntervalFor(t *testing.T) {
	f := func(buffer int, want time.Duration) {
		t.Helper()
		if got := intervalFor(buffer); got != want {
			t.Errorf("buffer of %d bytes: got %v, want %v", buffer, got, want)
		}
	}
	f(212_992, 0) // Linux's default
	f(1_000_000, 200*time.Microsecond)
	f(64<<20, time.Millisecond)
}
