package process

import (
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// CPUClock returns the CPU time of a living process without its children. Unlike [Process.CPU], it
// is exact to the nanosecond.
func CPUClock(pid int) (time.Duration, error) {
	const scheduled = 2                 // Linux's CPUCLOCK_SCHED
	clock := ^int32(pid)<<3 | scheduled // as clock_getcpuclockid(3) makes it
	var used unix.Timespec
	if err := unix.ClockGettime(clock, &used); err != nil {
		return 0, fmt.Errorf("CPU time of process %d: %w", pid, err)
	}
	return time.Duration(used.Nano()), nil
}

// PeakRSS returns the largest resident set that the living process has had, in bytes.
func (p *Process) PeakRSS() (uint64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID()))
	if err != nil {
		return 0, p.Fault(err)
	}
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kibibytes uint64
	if _, err := fmt.Sscan(rest, &kibibytes); err != nil {
		return 0, p.Fault(fmt.Errorf("peak RSS: %w", err))
	}
	return kibibytes << 10, nil
}
