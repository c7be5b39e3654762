package report

import (
	"testing"
	"testing/synctest"
	"time"
)

// To the service, a downtime looks like a start with a wrong date.
func TestForgetsAnHourAfterTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		b.infect("198.51.100.1")
		b.must(b.poll(0, 1))
		b.list.Hosts = nil
		for range 3 {
			b.must(b.poll(1, 1))
		}
		time.Sleep(40 * 24 * time.Hour)
		s, err := New(b.cfg, b.deps)
		b.must(err)
		b.must(s.update(s.restoreCursors))
		for _, want := range []int{1, 1, 0} {
			b.must(s.poll(t.Context()))
			st, _, err := b.deps.Store.load()
			b.must(err)
			if len(st.Customers) != want {
				t.Errorf("after %v: got %d customers, want %d", time.Since(s.dates.started), len(st.Customers), want)
			}
			time.Sleep(30 * time.Minute)
		}
	})
}
