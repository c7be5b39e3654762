package files

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// softflowdExport lets softflowd meter a capture, and returns its IPFIX messages.
func softflowdExport(t *testing.T, capture string, flows int) []byte {
	t.Helper()
	softflowd := peer.Need(t, "softflowd")
	sink, err := net.Listen("tcp4", "127.0.0.1:0") // where nothing is lost on a busy machine
	if err != nil {
		t.Fatal(err)
	}
	defer sink.Close()
	sent := make(chan []byte, 1)
	go func() {
		var all []byte
		if conn, err := sink.Accept(); err == nil {
			all, _ = io.ReadAll(conn)
		}
		sent <- all
	}()
	// Why these options: see testbench/exporter's test of softflowd.
	options := []string{
		"-P", "tcp", "-r", capture, "-n", sink.Addr().String(), "-v", "10", "-d", "-A", "milli",
		"-m", strconv.Itoa(2 * flows), "-p", capture + ".pid", "-c", "none",
	}
	if out, err := exec.CommandContext(t.Context(), softflowd, options...).CombinedOutput(); err != nil {
		t.Fatalf("softflowd: %v\n%s", err, out)
	}
	return <-sent
}

// nfcapdFiles lets nfcapd collect IPFIX messages, and returns its directory.
func nfcapdFiles(t *testing.T, messages []byte) string {
	t.Helper()
	peer.Need(t, "nfcapd")
	dir := t.TempDir()
	nfcapd, err := peer.StartNfcapd(t.Context(), peer.FreeUDP(t), dir, "-t", "3600")
	if err != nil {
		t.Fatal(err)
	}
	for len(messages) > 0 && err == nil {
		length := binary.BigEndian.Uint16(messages[2:])
		err = nfcapd.Send(messages[:length])
		messages = messages[length:]
	}
	if err := errors.Join(err, nfcapd.Stop()); err != nil {
		t.Fatal(err)
	}
	return dir
}

// nfdumpListing returns nfdump's CSV of a directory with so many flows.
func nfdumpListing(t *testing.T, dir string, flows int) string {
	t.Helper()
	listing, err := exec.CommandContext(t.Context(), peer.Need(t, "nfdump"), "-R", dir, "-o", "csv").Output()
	if err != nil {
		t.Fatal(err)
	}
	if summary := fmt.Sprintf("\n%d,", flows); !strings.Contains(string(listing), summary) {
		t.Fatalf("nfdump lists %d lines, want %d flows", strings.Count(string(listing), "\n"), flows)
	}
	return string(listing)
}
