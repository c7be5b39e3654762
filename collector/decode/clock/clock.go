// Package clock corrects flow times for the error of an exporter's clock, and marks the records
// whose time cannot be trusted, so that they never become evidence flows.
//
// A message's export time is when it left the exporter (RFC 3954 §5.1, RFC 7011 §3.1). Export time
// minus receive time is therefore the offset of the exporter's clock, less the delay on the way.
// Delay only lowers such a sample, so the offset is the highest recent one.
//
// [Clock.Read] takes each message's export time, and [Clock.Correct] then takes its records. [Own]
// says when the collector's clock is itself in doubt. [Survey] measures a clock by stored flows, which
// have no export time. All times are in milliseconds.
package clock

import "math"

const (
	second = 1000
	minute = 60 * second
	hour   = 60 * minute

	// tolerance is how far two readings of one clock may differ: export times are whole seconds, and
	// a message may wait for mostWait.
	tolerance = 2 * second
	// mostWait is how long a message may have waited for its receive time to measure a clock.
	mostWait = 1 * second
	// mostSkew is the largest error that is trusted after correction: a day, and a daylight saving
	// hour. An export that is further off may be a replay, whose addresses have other subscribers now.
	mostSkew = 25 * hour
)

// Unbounded is the [Receipt.WaitedMS] of a message over TCP or TLS, which may have waited in its
// sender for any time.
const Unbounded = math.MaxInt64 / 4

// Receipt says what the receive time of a message is worth.
type Receipt struct {
	// WaitedMS is the longest time that the message can have spent in a queue before it was read.
	WaitedMS int64
	// StepMS is the sum of the steps of the collector's clock since the collector started.
	StepMS int64
	// Doubted says that the collector's clock may be wrong.
	Doubted bool
	// Recorded says that the message is read from a capture. Its times are then left alone, unless the
	// capture shows an error of the exporter's clock that can be corrected.
	Recorded bool
}

// isPrompt reports whether the receive time is the time of arrival.
func (r Receipt) isPrompt() bool { return r.WaitedMS <= mostWait }

// Reading is what a message's header says about the times of its records.
type Reading struct {
	receipt    Receipt
	exportMS   int64
	receivedMS int64
	skewMS     int64 // to subtract from flow times
	fault      Fault
}

// SkewMS returns what is to be subtracted from the times in the message.
func (r *Reading) SkewMS() int64 { return r.skewMS }

// steadyMS returns the receive time by a clock that is never stepped.
func (r *Reading) steadyMS() int64 { return r.receivedMS - r.receipt.StepMS }

// sampleMS returns the export time relative to the steady clock.
func (r *Reading) sampleMS() int64 { return r.exportMS - r.steadyMS() }

// apparentSkewMS returns the export time relative to the collector's clock.
func (r *Reading) apparentSkewMS() int64 { return r.exportMS - r.receivedMS }

// Clock follows the clock of one observation domain. The zero value knows nothing. It is not safe
// for concurrent use.
type Clock struct {
	offset offset
	flows  flowClock
}

// Read takes the times of a message, both in Unix milliseconds, and writes its reading to r: to
// return the reading would double the cost. exportMS is 0 if the message has none, as in sFlow.
func (c *Clock) Read(r *Reading, exportMS, receivedMS int64, receipt Receipt) {
	r.receipt = receipt
	r.exportMS = exportMS
	r.receivedMS = receivedMS
	r.skewMS, r.fault = c.measure(r)
}

// measure returns the skew of a message, and why its times cannot be trusted.
func (c *Clock) measure(r *Reading) (skewMS int64, fault Fault) {
	if r.exportMS == 0 {
		r.exportMS = r.receivedMS
		return 0, faultOfReceiveTime(r.receipt)
	}
	if r.receipt.Recorded && IsReplay(r.exportMS, r.receivedMS) {
		return 0, None
	}
	if fault = c.offset.take(r); fault != None {
		return c.roughSkew(r), fault
	}
	skewMS = c.offset.ms - r.receipt.StepMS
	switch {
	case within(skewMS, tolerance):
		return 0, None
	case r.receipt.Doubted:
		return skewMS, OwnClock
	case !within(skewMS, mostSkew):
		return skewMS, TooFar
	}
	return skewMS, None
}

// faultOfReceiveTime returns why the receive time cannot stand in for an export time.
func faultOfReceiveTime(receipt Receipt) Fault {
	switch {
	case receipt.Doubted:
		return OwnClock
	case !receipt.isPrompt():
		return Queued
	}
	return None
}

// roughSkew returns the skew for a message that does not fit the measured offset. The records of
// such a message are still analysed, so they should keep their intervals and reach a current slice.
func (c *Clock) roughSkew(r *Reading) int64 {
	const mostAhead, mostBehind = 5 * minute, 24 * hour
	isDelayed := c.offset.isSteady() && within(r.sampleMS()-c.offset.ms, minute)
	switch apparentMS := r.apparentSkewMS(); {
	case isDelayed:
		return c.offset.ms - r.receipt.StepMS
	case apparentMS > mostAhead, apparentMS < -mostBehind:
		return apparentMS
	}
	return 0
}

// within reports whether ms is between -most and most.
func within(ms, most int64) bool { return ms >= -most && ms <= most }
