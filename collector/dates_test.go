package collector

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
)

// A report from the future is refused for good, so feeds are not read by a clock that has just gone back.
func TestFeedsAreReadByTheTrustedDate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		defer r.stop()
		time.Sleep(61 * time.Minute)
		synctest.Wait()
		r.clock.Store(int64(-40 * 24 * time.Hour))
		r.reports.mu.Lock()
		defer r.reports.mu.Unlock()
		l := r.loader(r.cfg, seeds.Loaded{})
		if time.Since(l.Now) > time.Minute || l.Expiry.IsZero() || !l.Discredited.Expiry.Equal(l.Expiry) {
			t.Errorf("at %v: got %v and the expiries %v and %v", time.Now(), l.Now, l.Expiry, l.Discredited.Expiry)
		}
	})
}
