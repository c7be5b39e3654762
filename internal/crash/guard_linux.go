package crash

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// filterTimeout bounds the waits for the filter's start and end. A slower one still filters.
const filterTimeout = 20 * time.Second

// filters counts the filter processes that run.
var filters sync.WaitGroup

// Guard starts the filter, and gives it what the runtime of this process prints from now
// on. It returns the standard error of before, for the program's own log. Call it once.
func Guard() (*os.File, error) {
	before, err := unix.FcntlInt(2, unix.F_DUPFD_CLOEXEC, 3)
	if err != nil {
		return nil, fmt.Errorf("crash filter: keep standard error: %w", err)
	}
	log := os.NewFile(uintptr(before), os.Stderr.Name())
	in, out, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("crash filter: %w", err)
	}
	defer in.Close()
	defer out.Close()
	if _, err := startFilter(in, log); err != nil {
		return nil, fmt.Errorf("crash filter: %w", err)
	}
	if err := unix.Dup3(int(out.Fd()), 2, 0); err != nil {
		return nil, fmt.Errorf("crash filter: replace standard error: %w", err)
	}
	return log, nil
}

// Exit ends the program after the filter, if there is one, has passed on its last words.
// Once the program is gone, systemd or a container engine may kill the filter.
func Exit(code int) {
	// The filter ends with the pipe. A closed descriptor 2 would go to the next file opened.
	if null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0); err == nil {
		_ = unix.Dup3(int(null.Fd()), 2, 0)
	}
	ended := make(chan struct{})
	go func() {
		filters.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(filterTimeout):
	}
	os.Exit(code)
}

// startFilter returns the filter's process once that ignores signals. If the program crashes
// at once, systemd sends SIGTERM to the rest of the unit, and a filter that is still
// starting would take the reason with it.
func startFilter(in, log *os.File) (*os.Process, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	ready, readyWriter, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer ready.Close()
	filter := exec.Command(program, Command)
	filter.Args[0] = os.Args[0] // by which some binaries know what they are
	filter.Stdin, filter.Stdout, filter.Stderr = in, log, readyWriter
	// A group of its own: Ctrl-C is for the program. It ends when the pipe does.
	filter.SysProcAttr = &unix.SysProcAttr{Setpgid: true}
	err = filter.Start()
	_ = readyWriter.Close()
	if err != nil {
		return nil, err
	}
	filters.Go(func() { _ = filter.Wait() })

	_ = ready.SetReadDeadline(time.Now().Add(filterTimeout))
	if _, err := ready.Read(make([]byte, 1)); errors.Is(err, io.EOF) {
		return nil, errors.New("exited at its start")
	}
	return filter.Process, nil
}
