package checklist

import (
	"time"

	"github.com/flowhound/flowhound/collector"
)

// NextAnalysis returns the time of day at which the collector closes its next slice.
func NextAnalysis(now time.Time, slice time.Duration, c collector.Config) string {
	delay := c.Grace + c.Flush
	elapsed := time.Duration(now.Add(-delay).UnixNano()) % slice // slices count from the Unix epoch
	return now.Add(slice - elapsed).Format("15:04:05 MST")
}
