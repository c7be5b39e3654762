package main

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/testbench/exporter"
)

// Who gives a command what another one takes is told that one.
func TestSpelling(t *testing.T) {
	t.Parallel()
	f := func(want string, args ...string) {
		t.Helper()
		if out, err := exec.Command("flowhound", args...).CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%v: got %s, %v, want %q", args, out, err, want)
		}
	}
	f("flowhound lookup 192.0.2.1", "explain", "192.0.2.1")
	f("flowhound lookup 2001:db8::1", "reveal", "2001:db8::1", "--case", "1", "--reason", "x")
	f("flowhound case 1", "cases", "1")
	f("--config my.yaml", "run", "my.yaml")
}

// A capture and raw exports come through a pipe as from a file.
func TestDecodeStandardInput(t *testing.T) {
	t.Parallel()
	file := exportFile(t, exporter.IPFIX, 30)
	want, err := exec.Command("flowhound", "decode", file).Output()
	if err != nil || bytes.Count(want, []byte("\n")) != 30 {
		t.Fatalf("from a file: %d lines, %v", bytes.Count(want, []byte("\n")), err)
	}
	if got, err := exec.Command("sh", "-c", `gzip -c "$0" | flowhound decode -`, file).Output(); err != nil || !bytes.Equal(got, want) {
		t.Errorf("through a pipe: %d lines, %v, want those of the file", bytes.Count(got, []byte("\n")), err)
	}
	if got, err := exec.Command("sh", "-c", `cat "$0" | flowhound decode --count -`, file).Output(); err != nil || !strings.Contains(string(got), "30") {
		t.Errorf("--count: got %s, %v", got, err)
	}
}
