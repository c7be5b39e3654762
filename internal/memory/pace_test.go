package memory

import (
	"runtime"
	"runtime/debug"
	"testing"
	"time"
)

const mb = 1 << 20

func TestLimitFollowsThePeak(t *testing.T) {
	begin := time.Unix(1_800_000_000, 0)
	p := pacer{percent: 10, most: 3000 * mb, began: begin}
	f := func(at time.Duration, live, wantHeap uint64) {
		t.Helper()
		const overhead = 50 * mb
		got := p.limit(live*mb, overhead, begin.Add(at))
		if heap := (got - overhead) / mb; heap != wantHeap {
			t.Errorf("%d MB after %v: got a heap of %v MB, want %d", live, at, heap, wantHeap)
		}
	}
	end := Burst()
	f(0, 10, 74)
	end()
	f(0, 10, 18)
	f(time.Minute, 1000, 1100)
	f(2*time.Minute, 600, 1100)
	f(90*time.Minute, 600, 1100)
	f(150*time.Minute, 500, 660)
	if got := p.limit(2900*mb, 0, begin.Add(151*time.Minute)); got != p.most {
		t.Errorf("near the end of the memory: got %d, want %d", got, p.most)
	}
}

var garbage []byte

// After a peak, garbage takes its place: the heap is collected seldom, and gets no larger.
func TestPace(t *testing.T) {
	const base, peak, piece, pieces = 100 * mb, 160 * mb, mb / 4, 2400
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	defer debug.SetMemoryLimit(given())
	defer pacing.Store(nil)
	Pace(10)
	kept, passing := make([]byte, base), make([]byte, peak-base)
	for deadline := time.Now().Add(time.Minute); debug.SetMemoryLimit(-1) < peak; runtime.GC() {
		if time.Now().After(deadline) {
			t.Fatal("the limit does not follow the live heap")
		}
	}
	runtime.KeepAlive(passing)
	var before, now runtime.MemStats
	runtime.ReadMemStats(&before)
	var largest uint64
	for range pieces {
		garbage = make([]byte, piece)
		runtime.ReadMemStats(&now)
		largest = max(largest, now.HeapAlloc)
	}
	runtime.KeepAlive(kept)
	const plain = pieces * piece / (base / 10) // collections with GOGC=10
	if cycles := now.NumGC - before.NumGC; cycles > plain/2 || largest > peak*12/10 {
		t.Errorf("got %d collections and a heap of %d MB, want at most %d and %d", cycles, largest/mb, plain/2, peak*12/10/mb)
	}
}
