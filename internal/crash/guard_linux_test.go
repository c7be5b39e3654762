package crash

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// When a program crashes at its start, systemd sends SIGTERM to the filter at once. The filter
// still prints the reason.
func TestFilterOutlivesEarlyFailure(t *testing.T) {
	const reason = "panic: too early\n"
	in, stderr, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	journal, log, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer journal.Close()

	filter, err := startFilter(in, log)
	if err != nil {
		t.Fatal(err)
	}
	if err := filter.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	_, _ = stderr.WriteString(reason)
	_ = stderr.Close()
	_ = log.Close()
	if got, err := io.ReadAll(journal); err != nil || string(got) != reason {
		t.Errorf("got %q, %v, want %q", got, err, reason)
	}
}

// When the program has exited, its last words are written: nothing depends on the filter any more.
func TestExitWaitsForFilter(t *testing.T) {
	journal, err := os.Create(filepath.Join(t.TempDir(), "journal"))
	if err != nil {
		t.Fatal(err)
	}
	defer journal.Close()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), "CRASH=exit")
	cmd.Stderr = journal // a file, so that Run waits for the program only
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("got %v, want exit status 1", err)
	}
	if got, err := os.ReadFile(journal.Name()); err != nil || !strings.Contains(string(got), "listens on") {
		t.Errorf("got %q, %v, want the program's last line", got, err)
	}
}
