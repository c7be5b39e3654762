package ring

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// mountDisk gives a member a file system of its own, in memory.
func (m *member) mountDisk() error {
	if err := syscall.Mount("none", m.state, "tmpfs", 0, "mode=700"); err != nil {
		return fmt.Errorf("mount %s: %w", m.state, err)
	}
	return nil
}

// fillDisk makes a member's file system as small as what is in it, until the returned
// function is called.
func (m *member) fillDisk() (mend func() error, err error) {
	resize := func(size string) error {
		return syscall.Mount("none", m.state, "tmpfs", syscall.MS_REMOUNT, "size="+size)
	}
	for range 100 { // it may grow just now
		var s syscall.Statfs_t
		if err := syscall.Statfs(m.state, &s); err != nil {
			return nil, err
		}
		if err = resize(strconv.FormatUint((s.Blocks-s.Bfree)*uint64(s.Bsize), 10)); !errors.Is(err, syscall.EINVAL) {
			break
		}
	}
	return func() error { return resize("50%") }, err
}

// failSync lets every fsync of a member fail, until the returned function is called.
func (m *member) failSync() (mend func() error, err error) {
	ctx, cancel := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, "strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace=fsync,fdatasync",
		"-e", "inject=fsync,fdatasync:error=EIO", "-p", strconv.Itoa(m.PID()))
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // it leaves the member as it was
	cmd.WaitDelay = 5 * time.Second
	return func() error {
		cancel()
		_ = cmd.Wait() // the member may have ended, and strace with it
		return nil
	}, cmd.Start()
}

// damageSnapshot changes a byte in the middle of a member's newest snapshot, if it has
// one.
func (m *member) damageSnapshot() error {
	names, err := filepath.Glob(filepath.Join(m.state, "snapshots", "*.snapshot"))
	if err != nil || len(names) == 0 {
		return err
	}
	newest := names[len(names)-1] // their names are places in the log
	b, err := os.ReadFile(newest)
	if err != nil {
		return err
	}
	b[len(b)/2] ^= 1
	return os.WriteFile(newest, b, 0o600)
}
