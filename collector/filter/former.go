package filter

import "github.com/flowhound/flowhound/internal/flow"

// Shift moves the times of records whose exporter's clock is ahead by skewMS, if that is more than five
// minutes ahead or a day behind.
//
// Deprecated: the decoder corrects clocks, see package collector/decode/clock.
func Shift(records []flow.Record, skewMS int64) {
	if skewMS <= maxFuture.Milliseconds() && skewMS >= -maxPast.Milliseconds() {
		return
	}
	for i := range records {
		records[i].StartMS -= skewMS
		records[i].EndMS -= skewMS
	}
}
