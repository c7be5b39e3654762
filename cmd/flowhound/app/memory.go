package app

import (
	"math"
	"os"
	"runtime/debug"

	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/internal/memory"
)

// Shares of the process's memory, one in so many: what the graph and its ranking
// may take, and the tables and queues of the collector. The rest is for the log's
// server, for garbage, and for the pages of files that the kernel keeps. A size
// that the configuration names is none of these.
const (
	detectorShare  = 2
	collectorShare = 4
)

// shareMemory tells the components what they may take.
func (c *Config) shareMemory() {
	limit, _ := memory.Limit()
	c.Detector.Memory = limit / detectorShare
	c.Collector.Memory = limit / collectorShare
}

// SaveMemory sets how much garbage may pile up on the live heap, unless GOGC says
// it. The appliance's state is a few large arrays without pointers, which cost the
// garbage collector nothing to pass over; Go's default of 100 would double its
// memory. A detector's graph may be gigabytes, and the rest is small beside it.
// From nine tenths of the process's memory on, the garbage collector works harder,
// unless GOMEMLIMIT says when.
func SaveMemory(role Role) {
	percent := detector.GCPercent
	if role == CollectorOnly {
		percent = 25
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
	if limit, _ := memory.Limit(); limit > 0 && debug.SetMemoryLimit(-1) == math.MaxInt64 {
		debug.SetMemoryLimit(int64(limit / 10 * 9))
	}
}
