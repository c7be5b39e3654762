package memory

import (
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"
)

// A detector's live heap is largest for some seconds of a search, and a machine must have memory for that
// peak. At all other times garbage may fill the difference, which makes collections rare at no cost.

const (
	// peakLasts is the least time for which a peak is remembered. It spans two searches.
	peakLasts = time.Hour
	// leastGarbage keeps a small heap from being collected all the time, in bytes.
	leastGarbage = 8 << 20
	// burstGarbage takes its place during a [Burst].
	burstGarbage = 64 << 20
)

// pacer sets Go's memory limit after each collection.
type pacer struct {
	percent uint64 // of garbage on the largest live heap
	most    uint64 // the limit never exceeds it

	peak, former uint64 // the largest live heap since began, and in the time before
	began        time.Time
}

// pacing is the pacer in force.
var pacing atomic.Pointer[pacer]

// Pace lets garbage pile up until the heap is some percent larger than the largest live heap of the last hour
// or two. It sets Go's memory limit for that, to at most [Most]. A later call replaces an earlier one.
func Pace(percent int) {
	p := &pacer{percent: uint64(percent), most: Most(), began: time.Now()}
	pacing.Store(p)
	p.pace()
}

var bursts atomic.Int32

// Burst allows more garbage on a small heap, from the next collection until end is called. It is for work that
// builds many small objects at once, which each collection would scan again.
func Burst() (end func()) {
	bursts.Add(1)
	return func() { bursts.Add(-1) }
}

// Most returns the size of the process at which garbage must be collected whatever that costs, in bytes: what
// GOMEMLIMIT says, or else nine tenths of [Limit].
func Most() uint64 {
	limit, _ := Limit()
	switch {
	case given() < math.MaxInt64:
		return uint64(given())
	case limit == 0:
		return math.MaxInt64
	}
	return limit / 10 * 9
}

// pace sets the limit, and runs again after the next collection.
func (p *pacer) pace() {
	if pacing.Load() != p {
		return
	}
	live, overhead := measure()
	debug.SetMemoryLimit(int64(p.limit(live, overhead, time.Now())))
	const notTiny = 16 // bytes; smaller objects share a block that may stay alive
	runtime.AddCleanup(new([notTiny]byte), (*pacer).pace, p)
}

// limit takes the result of a collection, and returns the size of the process at which the next one is due.
func (p *pacer) limit(live, overhead uint64, now time.Time) uint64 {
	if now.Sub(p.began) >= peakLasts {
		p.former, p.peak = p.peak, 0
		p.began = now
	}
	p.peak = max(p.peak, live)
	largest := max(p.peak, p.former)
	heap := largest + max(largest*p.percent/100, leastGarbage, uint64(bursts.Load())*burstGarbage)
	return min(overhead+heap, p.most)
}

// measure returns the live heap as of the last collection, and the memory that holds neither objects nor
// free pages, in bytes.
func measure() (live, overhead uint64) {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	overhead = samples[1].Value.Uint64()
	for _, heap := range samples[2:] {
		overhead -= heap.Value.Uint64()
	}
	return samples[0].Value.Uint64(), overhead
}
