package systemd

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// machine is a container in which systemd runs as on a machine of its own: with
// own processes, files, network and control groups.
type machine struct {
	t   *testing.T
	pid int // of its systemd, as this machine counts
}

// boot starts a machine that sees source as /mnt, and waits until it is up. The
// test's end switches it off.
func boot(t *testing.T, source string) *machine {
	t.Helper()
	if testing.Short() {
		t.Skip("boots a container")
	}
	if os.Geteuid() != 0 {
		peer.Missing(t, "only root can boot a container")
	}
	nsenter := peer.Need(t, "nsenter")
	peer.Need(t, "systemctl")
	group := "flowhound-test-" + strconv.Itoa(os.Getpid())
	var output bytes.Buffer
	cmd := exec.Command("/bin/sh", "testdata/boot.sh", t.TempDir(), source, group)
	cmd.Stdout, cmd.Stderr = &output, &output
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
		Pdeathsig:  syscall.SIGKILL,
	}
	if err := cmd.Start(); err != nil {
		peer.Missing(t, fmt.Sprintf("no container can be made: %v", err))
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	m := &machine{t: t, pid: cmd.Process.Pid}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-ended
		removeGroup(t, group)
	})
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		select {
		case err := <-ended:
			ended <- err
			peer.Missing(t, fmt.Sprintf("the container does not boot: %v\n%s", err, output.String()))
		default:
		}
		state, _ := exec.Command(nsenter, m.enter("systemctl is-system-running")...).Output()
		if s := strings.TrimSpace(string(state)); s == "running" || s == "degraded" {
			return m
		}
		if time.Now().After(end) {
			t.Fatalf("the container is not up after a minute: %s\n%s", state, output.String())
		}
	}
}

// removeGroup removes the control groups that a machine left empty.
func removeGroup(t *testing.T, group string) {
	cmd := exec.Command("/bin/sh", "-c", `mount -t cgroup2 cgroup2 "$0" && find "$0/$1" -depth -type d -exec rmdir {} +`, t.TempDir(), group)
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Logf("control group %s: %v\n%s", group, err, out)
	}
}

// enter returns the arguments of nsenter(1) for a command of root's shell.
func (m *machine) enter(command string) []string {
	return []string{"-t", strconv.Itoa(m.pid), "-m", "-p", "-n", "-u", "-i", "--",
		"env", "-i", "HOME=/root", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
		"bash", "-c", "cd /mnt && " + command}
}

// try runs a command of root's shell and returns what it printed.
func (m *machine) try(command string) (string, error) {
	out, err := exec.Command("nsenter", m.enter(command)...).CombinedOutput()
	return string(out), err
}

// run is try for a command that must succeed.
func (m *machine) run(command string) string {
	m.t.Helper()
	out, err := m.try(command)
	if err != nil {
		m.t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return out
}

// path returns where this machine finds a file of m.
func (m *machine) path(file string) string {
	return filepath.Join("/proc", strconv.Itoa(m.pid), "root", file)
}

// await repeats a command until it prints want.
func (m *machine) await(command, want string) string {
	m.t.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		out, err := m.try(command)
		if strings.Contains(out, want) {
			return out
		}
		if time.Now().After(end) {
			m.t.Fatalf("%s: %v, want %q, got\n%s", command, err, want, out)
		}
	}
}
