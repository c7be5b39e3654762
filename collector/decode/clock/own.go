package clock

import "slices"

// doubtFor is how long the collector's clock is in doubt after a step that is not taken back.
const doubtFor = 10 * minute

// Own decides whether the collector's clock may correct other clocks. It may not for a while after
// a step, because nothing says whether the time before or after the step is right. It may not either
// while the exporters outvote it. The zero value is a clock at the collector's start. Own is not safe
// for concurrent use.
type Own struct {
	stepMS    int64 // the sum of all steps
	steppedMS int64 // steady time of the last step
	trustedMS int64 // stepMS when the clock was last trusted
	outvoted  bool
}

// Receipt returns the receipt for messages that are read at nowMS, in Unix milliseconds. stepMS is
// how much further the collector's clock has advanced since the start than a monotonic clock.
func (o *Own) Receipt(nowMS, stepMS, waitedMS int64) Receipt {
	steadyMS := nowMS - stepMS
	if !within(stepMS-o.stepMS, tolerance) {
		o.stepMS = stepMS
		o.steppedMS = steadyMS
	}
	if steadyMS-o.steppedMS > doubtFor {
		o.trustedMS = o.stepMS
	}
	isStepped := !within(o.stepMS-o.trustedMS, tolerance)
	return Receipt{WaitedMS: waitedMS, StepMS: stepMS, Doubted: isStepped || o.outvoted}
}

// Compare compares the collector's clock with those of the exporters that are sending now. If none
// agrees with it, it is outvoted by two exporters that agree with each other, or by one exporter that
// agrees with the time that the collector started with.
func (o *Own) Compare(exporters []Status) {
	var offsets []int64
	for i := range exporters {
		if exporters[i].measured {
			offsets = append(offsets, exporters[i].offsetMS)
		}
	}
	o.outvoted = isOutvoted(offsets, o.stepMS, tolerance)
}

// isOutvoted applies the rule of [Own.Compare] to the exporters' offsets from the steady clock.
func isOutvoted(offsets []int64, stepMS, toleranceMS int64) bool {
	offsets = slices.Sorted(slices.Values(offsets))
	hasMajority := false
	for i, ms := range offsets {
		if within(ms-stepMS, toleranceMS) {
			return false
		}
		agreesWithStart := within(ms, toleranceMS)
		agreesWithAnother := i > 0 && within(ms-offsets[i-1], toleranceMS)
		if agreesWithStart || agreesWithAnother {
			hasMajority = true
		}
	}
	return hasMajority
}
