package main

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// floodMemory is the memory that the appliance has in TestForgedFlood, and
// floodPairs are forged pairs of hosts that would need more than half of it, without
// anything else.
const (
	floodMemory = 384 << 20
	floodPairs  = 500_000
)

// forged yields flow records of hosts that are never seen again.
func forged(n int) iter.Seq[flow.Record] {
	rng := rand.New(rand.NewPCG(uint64(n), 5))
	host := func() flow.Addr {
		return flow.AddrFrom(netip.AddrFrom4([4]byte{11 + byte(rng.IntN(100)), byte(rng.Uint32()), byte(rng.Uint32()), byte(rng.Uint32())}))
	}
	return func(yield func(flow.Record) bool) {
		for range n {
			now := time.Now().UnixMilli()
			if !yield(flow.Record{Src: host(), Dst: host(), SrcPort: 40000, DstPort: 443, Proto: 6, Packets: 3, Bytes: 300,
				StartMS: now - 100, EndMS: now, Sampling: 1, Version: 10}) {
				return
			}
		}
	}
}

// Whoever forges flows cannot fill the memory that the process has, neither while
// they come nor when the log that holds them is replayed.
func TestForgedFlood(t *testing.T) {
	useDefaultGC(t)
	t.Setenv("GOMEMLIMIT", fmt.Sprint(floodMemory))
	dir := t.TempDir()
	a := startAppliance(t, dir)
	// Half of the memory is the graph's, half of that strangers may fill, at
	// 415 bytes for two hosts and their link.
	const most = floodMemory / 4 / 415.
	isFull := func() bool { return a.metrics()["flowhound_detector_links"] >= 0.9*most }
	check := func(when string) {
		t.Helper()
		a.await("epoch with what fits "+when, hangTimeout, func() bool { return isFull() && a.ready() })
		if got := a.metrics()["flowhound_detector_links"]; got > 1.01*most { // a few have a host in common
			t.Errorf("%s: %v links, want at most %v", when, got, most)
		}
		t.Logf("%s: %d MB resident at most", when, a.peakBytes()>>20)
		if got := a.peakBytes(); got > floodMemory*5/4 { // it does not only have Go's memory
			t.Errorf("%s: %d MB were resident, want about %d", when, got>>20, floodMemory>>20)
		}
	}
	a.sendAt(t.Context(), 5000, "127.0.0.9", forged(floodPairs))
	// On a busy machine the collector drops flushes, so the flood goes on slowly until enough has arrived.
	more := floodPairs / 50
	a.await("full graph", hangTimeout, func() bool {
		if isFull() {
			return true
		}
		more++ // another seed
		a.sendAt(t.Context(), 500, "127.0.0.9", forged(more))
		return false
	})
	check("after the flood")
	a.kill()
	a = startAppliance(t, dir)
	check("after the restart")
	a.stop()
}

// useDefaultGC lets a test's appliances manage their memory as in production, without the settings of .ci/exec.
func useDefaultGC(t *testing.T) {
	t.Setenv("GOGC", "")
	t.Setenv("GODEBUG", "")
}

// peakBytes returns the most memory that the appliance had resident.
func (a *appliance) peakBytes() (peak int64) {
	a.t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", a.cmd.Process.Pid))
	if err != nil {
		a.t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(text), "VmHWM:")
	if _, err := fmt.Sscan(after, &peak); err != nil {
		a.t.Fatal(err)
	}
	return peak << 10
}
