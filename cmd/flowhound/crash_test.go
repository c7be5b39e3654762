package main

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// An appliance that is aborted while it decodes, as systemd's watchdog does, says where
// it was, and tells the journal nothing of its subscribers.
func TestCrashUnderTraffic(t *testing.T) {
	t.Parallel()
	a := startAppliance(t, t.TempDir())
	const network = 0xcb007100 // 203.0.113.0/24
	records := func(yield func(flow.Record) bool) {
		for i := range 200_000 {
			now := time.Now().UnixMilli()
			src, dst := flow.Addr{10: 0xff, 11: 0xff, 12: 203, 14: 113, 15: byte(i)}, flow.Addr{10: 0xff, 11: 0xff, 12: 203, 14: 113, 15: byte(i >> 8)}
			if !yield(flow.Record{Src: src, Dst: dst, SrcPort: 40000, DstPort: 443, Proto: 6, Packets: 3, Bytes: 300, StartMS: now, EndMS: now, Sampling: 1, Version: 10}) {
				return
			}
			if i == 100_000 {
				_ = a.cmd.Process.Signal(syscall.SIGABRT)
			}
		}
	}
	a.sendAt(t.Context(), 50_000, "127.0.0.9", records)
	_ = a.cmd.Wait()
	said := a.log.String()
	if !strings.Contains(said, "SIGABRT") || !strings.Contains(said, "goroutine 1 ") {
		t.Errorf("the appliance did not say where it was: %s", said)
	}
	for _, leak := range []string{"203.0.113.", fmt.Sprintf("%x", network>>8), "0xffff"} {
		if i := strings.Index(said, leak); i >= 0 {
			t.Errorf("it said %q: %s", leak, said[max(0, i-80):min(len(said), i+80)])
		}
	}
}
