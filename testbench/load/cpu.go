package load

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/testbench/process"
)

// threadCPU returns the CPU time of the calling thread, to which the caller is
// locked.
func threadCPU() time.Duration {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t); err != nil {
		panic("BUG: CLOCK_THREAD_CPUTIME_ID: " + err.Error())
	}
	return time.Duration(t.Nano())
}

// cores returns the CPUs that receiver and sender shall run on: the last and
// the first of those that this process may use. ok is false if there is one
// only, or they are unknown.
func cores() (receiver, sender int, ok bool) {
	var set unix.CPUSet
	if unix.SchedGetaffinity(0, &set) != nil || set.Count() < 2 {
		return 0, 0, false
	}
	sender = -1
	for i := range 8 * len(set) * 8 {
		if set.IsSet(i) {
			if sender < 0 {
				sender = i
			}
			receiver = i
		}
	}
	return receiver, sender, true
}

// pinned calls f on a thread that is bound to a CPU, which the threads and
// processes that f starts inherit. A thread that was bound is not used again.
func pinned(core int, f func() error) error {
	done := make(chan error, 1)
	go func() {
		runtime.LockOSThread() // and never unlocked: the thread ends with us
		var set unix.CPUSet
		set.Set(core)
		if err := unix.SchedSetaffinity(0, &set); err != nil {
			done <- fmt.Errorf("bind to CPU %d: %w", core, err)
			return
		}
		done <- f()
	}()
	return <-done
}

// startProcess starts a command on one core, if there is one to spare.
func startProcess(cmd *exec.Cmd) (p *process.Process, err error) {
	start := func() (err error) { p, err = process.Start(cmd); return err }
	if core, _, ok := cores(); ok {
		err = pinned(core, start)
	} else {
		err = start()
	}
	return p, err
}

// quiet waits until the process has done what it had to do: until its CPU time
// stands still for a while.
func quiet(ctx context.Context, p *process.Process) (time.Duration, error) {
	const still = 300 * time.Millisecond
	last, since := p.CPU(), time.Now()
	for time.Since(since) < still {
		if err := again.Sleep(ctx, 20*time.Millisecond); err != nil {
			return 0, err
		}
		// One tick is housekeeping.
		if now := p.CPU(); now > last+10*time.Millisecond {
			last, since = now, time.Now()
		}
	}
	return p.CPU(), nil
}
