package exporters

import (
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
)

// The history fills within minutes, keeps a day, and shows an outage where it was.
func TestRateHistory(t *testing.T) {
	r := New(nil)
	senders := make([]decode.Exporter, 1)
	nowMS := day.Milliseconds()
	send := func(rate uint64, d time.Duration) *RateHistory {
		for range d / (10 * time.Second) {
			senders[0].Records += 10 * rate
			nowMS += 10_000
			r.Sample(senders, nowMS)
		}
		return r.RateHistory()
	}
	if got := send(70, 10*time.Second); got != nil {
		t.Errorf("got %+v from a single sample", got)
	}
	if got := send(70, time.Hour); !slices.Equal(got.Rates, slices.Repeat([]float64{70}, 32)) {
		t.Errorf("after an hour: got %+v, want 32 times 70", got)
	}
	send(100, day)
	send(0, 45*time.Minute)
	got := send(100, 45*time.Minute)
	want := append(slices.Repeat([]float64{100}, 45), 0, 50, 100)
	if got.StepSeconds != 1800 || !slices.Equal(got.Rates, want) {
		t.Errorf("got %+v, want %v in half hours", got, want)
	}
}
