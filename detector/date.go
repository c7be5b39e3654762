package detector

import (
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/steady"
)

// dateOf returns when an epoch ends. It asks the log and not this node's clock, so all detectors agree.
func (h *history) dateOf(e *epoch.Epoch) steady.Date {
	length := 24 * time.Hour / time.Duration(h.day)
	return steady.Median(func(ago time.Duration) time.Time {
		slices := min(flow.Slice(ago/length), e.Slice)
		rest := ago - time.Duration(slices)*length
		return e.End(e.Slice - slices).Add(-rest)
	})
}
