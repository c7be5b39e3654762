// Package process runs programs that are measured, and tells the CPU time that they take,
// their children's included.
package process

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// Process is a program that was started.
type Process struct {
	cmd   *exec.Cmd
	said  peer.Said
	ended chan struct{} // closed when it has ended
}

// Start starts a command and keeps what it says.
func Start(cmd *exec.Cmd) (*Process, error) {
	p := &Process{cmd: cmd, ended: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = &p.said, &p.said
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		defer close(p.ended)
		_ = cmd.Wait() // how it exits on a signal is its own affair
	}()
	return p, nil
}

// PID returns the process's number.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Said returns what the process has printed up to now.
func (p *Process) Said() string { return p.said.String() }

// Ended reports whether the process has ended.
func (p *Process) Ended() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// Fault adds what the process said last to an error about it.
func (p *Process) Fault(err error) error {
	text := strings.TrimSpace(p.Said())
	return fmt.Errorf("%s: %w: %q", filepath.Base(p.cmd.Path), err, text[max(0, len(text)-300):])
}

// Signal sends a signal to the process, if it has not ended.
func (p *Process) Signal(s os.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}

// stopTime is how long a process may take to end after a signal.
const stopTime = 30 * time.Second

// Stop ends the process by a signal, and returns all the CPU time of it and of the
// children that it waited for.
func (p *Process) Stop(s os.Signal) (time.Duration, error) {
	if err := p.Signal(s); err != nil {
		return 0, p.Fault(err)
	}
	select {
	case <-p.ended:
	case <-time.After(stopTime):
		p.Kill()
		return 0, p.Fault(errors.New("it did not end"))
	}
	return p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime(), nil
}

// Kill ends the process and its children at once, as a power cut does.
func (p *Process) Kill() {
	if p.Ended() {
		return // its number may be somebody else's
	}
	all := p.Tree()
	_ = p.cmd.Process.Kill() // it may have ended
	<-p.ended
	for _, pid := range all[1:] {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
}

// CPU returns the CPU time of the process and its living descendants.
func (p *Process) CPU() (total time.Duration) {
	for _, pid := range p.Tree() {
		if f := statFields(pid); f != nil {
			total += ticks(f[11]) + ticks(f[12]) // utime and stime of proc(5)
		}
	}
	return total
}

// Tree returns the process and its descendants, itself first.
func (p *Process) Tree() []int {
	children := map[int][]int{}
	names, _ := filepath.Glob("/proc/[0-9]*")
	for _, name := range names {
		pid, _ := strconv.Atoi(filepath.Base(name))
		if f := statFields(pid); f != nil {
			parent, _ := strconv.Atoi(f[1])
			children[parent] = append(children[parent], pid)
		}
	}
	all := []int{p.PID()}
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}

// ticks turns clock ticks into time: USER_HZ is 100 on every architecture that
// Go runs on.
func ticks(s string) time.Duration {
	n, _ := strconv.ParseInt(s, 10, 64)
	return time.Duration(n) * 10 * time.Millisecond
}

// statFields returns the fields of /proc/<pid>/stat from the state on, which
// follow the parenthesised name; nil if there is no such process.
func statFields(pid int) []string {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return nil
	}
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	if len(fields) < 13 {
		return nil
	}
	return fields
}
