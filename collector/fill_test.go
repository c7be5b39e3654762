package collector

import (
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
)

// The tables' fill and the time of flushes, which the dashboard of release 633de26 shows, follow what
// the collector does.
func TestFillAndPublishDuration(t *testing.T) {
	r := startRig(t, setup{config: func(c *Config) { c.Flush = time.Minute }})
	if got := r.metric("table_fill_ratio"); got != 0 {
		t.Errorf("empty tables: got a fill of %v", got)
	}
	r.sources[0].feed(r.v5("192.0.2.200", record{src: "10.9.9.9", dst: "10.8.8.8"}))
	if got := r.metric("table_fill_ratio"); got <= 0 || got > 1./256 {
		t.Errorf("one contact: got a fill of %v", got)
	}
	r.stop()
	var m dto.Metric
	if err := r.metrics.published.Write(&m); err != nil || m.GetHistogram().GetSampleCount() == 0 {
		t.Errorf("after a flush: got %v, %v", &m, err)
	}
}
