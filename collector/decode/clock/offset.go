package clock

const (
	// confirmStep is how long a new offset must hold before it replaces the old one. A replay that is
	// faster than real time never holds an offset for that long.
	confirmStep = 5 * second
	// confirmDelay replaces confirmStep if the offset fell although the export time never went back.
	// That is more likely a queue on the way than a step.
	confirmDelay = 5 * minute
	// coast is for how long, in export time, an offset stays valid without a message that is on time.
	coast = 10 * minute

	// An offset may fall by one part in driftRatio, the 500 ppm that NTP allows a clock to drift
	// (RFC 5905 §7.2). It is lowered once per driftEvery.
	driftRatio = 2000
	driftEvery = 10 * second
)

// offset is by how much an exporter's clock is ahead of the collector's steady clock.
//
//	unknown ── a prompt message ──► known ── a sample that does not fit ──► candidate
//	                                  ▲                                         │
//	                                  └── a sample fits, or the candidate holds ┘
type offset struct {
	known   bool
	ms      int64
	sinceMS int64 // steady time at which it was adopted

	anchorMS   int64 // ms at anchoredMS: samples cannot creep away from it
	anchoredMS int64 // steady time

	onTimeMS int64 // export time of the last message that was on time, 0 if the clock went back since
	lastMS   int64 // export time of the last message that fitted

	candidate candidate
	step      step // the last one
}

// candidate is an offset that the latest messages agree on. dueMS is 0 if there is none.
type candidate struct {
	ms       int64
	exportMS int64 // of its first message
	dueMS    int64 // steady time from which it counts as a step
}

// isSteady reports whether the offset has held for long enough to rule out a fast replay.
func (o *offset) isSteady() bool { return o.known && o.anchoredMS-o.sinceMS >= confirmStep }

// take takes a message into account. It returns None if the offset applies to the message.
func (o *offset) take(r *Reading) Fault {
	sampleMS := r.sampleMS()
	agreesWithCollector := within(r.apparentSkewMS(), tolerance)
	isHigher := sampleMS > o.anchorMS+tolerance
	isLower := sampleMS < o.ms-tolerance
	switch {
	case !o.known && (r.receipt.isPrompt() || agreesWithCollector):
		o.adopt(sampleMS, r)
	case !o.known && isSlowStart(r):
		o.adopt(r.receipt.StepMS, r)
	case !o.known:
		return Queued
	case !isHigher && !isLower:
		o.follow(r)
	case isHigher && agreesWithCollector: // a delay cannot cause this: the clock was set right
		o.stepTo(candidate{ms: sampleMS, exportMS: r.exportMS}, r)
	case !r.receipt.isPrompt():
		return o.takeQueued(r)
	default:
		return o.takeCandidate(r)
	}
	return None
}

// isSlowStart reports whether the first message of a session is only as late as setting the session
// up can make it. The exporter's clock is then taken to be right, until the offset has coasted too long.
func isSlowStart(r *Reading) bool {
	const mostSetup = 10 * second
	lateMS := -r.apparentSkewMS()
	return r.receipt.WaitedMS == Unbounded && lateMS > 0 && lateMS <= mostSetup
}

func (o *offset) adopt(ms int64, r *Reading) {
	*o = offset{
		known: true, ms: ms, sinceMS: r.steadyMS(),
		anchorMS: ms, anchoredMS: r.steadyMS(),
		onTimeMS: r.exportMS, lastMS: r.exportMS,
	}
}

// follow takes a message that is on time.
func (o *offset) follow(r *Reading) {
	o.ms = max(o.ms, r.sampleMS())
	o.onTimeMS = r.exportMS
	o.lastMS = r.exportMS
	o.candidate = candidate{}
	elapsedMS := r.steadyMS() - o.anchoredMS
	if elapsedMS < driftEvery {
		return
	}
	if r.receipt.isPrompt() {
		o.ms = max(o.ms-elapsedMS/driftRatio, r.sampleMS())
	}
	o.anchorMS = o.ms
	o.anchoredMS = r.steadyMS()
}

// takeQueued takes a message that is not on time and may have waited. The offset applies if the wait
// explains the difference, and the exporter's clock went on from where it was last measured.
func (o *offset) takeQueued(r *Reading) Fault {
	if o.wentBack(r) {
		o.onTimeMS = 0
	}
	delayMS := o.ms - r.sampleMS()
	isExplained := delayMS > 0 && delayMS <= r.receipt.WaitedMS+tolerance
	isRecent := r.exportMS-o.onTimeMS <= coast
	if !isExplained || !isRecent {
		return Queued
	}
	o.lastMS = r.exportMS
	return None
}

func (o *offset) wentBack(r *Reading) bool { return r.exportMS < o.lastMS-tolerance }

// takeCandidate takes a prompt message that does not fit the offset. One such message proves no
// step: it may be delayed, replayed or forged.
func (o *offset) takeCandidate(r *Reading) Fault {
	sampleMS := r.sampleMS()
	c := &o.candidate
	if c.dueMS == 0 || !within(sampleMS-c.ms, tolerance) {
		*c = candidate{ms: sampleMS, exportMS: r.exportMS, dueMS: r.steadyMS() + confirmStep}
		mayBeDelay := sampleMS < o.ms && !o.wentBack(r)
		if mayBeDelay {
			c.dueMS = r.steadyMS() + confirmDelay
		}
	}
	if r.steadyMS() < c.dueMS {
		return Stepped
	}
	o.stepTo(*c, r)
	return None
}

// stepTo replaces the offset by a candidate.
func (o *offset) stepTo(c candidate, r *Reading) {
	s := step{fromMS: c.exportMS - (c.ms - o.ms), toMS: c.exportMS}
	o.adopt(max(c.ms, r.sampleMS()), r)
	o.step = s
}

// step is a step of an exporter's clock. The flows that were in the exporter's cache then may have
// times of the old clock. The zero value is no step.
type step struct{ fromMS, toMS int64 }

// isRecent reports whether a message may still have flows from before the step.
func (s step) isRecent(exportMS int64) bool { return s != step{} && exportMS < s.toMS+mostAge }

// mayPrecede reports whether a flow's end may be a time of the old clock.
func (s step) mayPrecede(endMS int64) bool {
	fitsOldClock := endMS > s.fromMS-mostAge && endMS <= s.fromMS
	fitsNewClock := endMS >= s.toMS-tolerance
	return fitsOldClock || !fitsNewClock
}
