package inbox

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/internal/reportfile"
)

func TestRowsReturnWithTheClock(t *testing.T) {
	for _, off := range []time.Duration{10 * day, 40 * day} {
		w := watch(t)
		w.write("a.csv", bots(1, 2))
		w.after(settle, "1 2")
		w.after(off, "")
		w.after(-off, "1 2")
		w.after(8*day, "")
	}
}

func TestDiscreditedRowsGoByTheExpiry(t *testing.T) {
	now := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)
	d := Discredited{Rows: []reportfile.Row{{Time: now}}}
	for i, expiry := range []time.Time{now, now.Add(9 * day)} {
		d.Expiry = expiry
		d.Check(abuse.Report{}, now.Add(40*day))
		if want := 1 - i; len(d.Rows) != want {
			t.Errorf("by %v: got %d rows, want %d", expiry, len(d.Rows), want)
		}
	}
}
