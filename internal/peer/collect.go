package peer

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// libfaketime is where Debian has the library. The dynamic linker expands $LIB.
const libfaketime = "/usr/$LIB/faketime/libfaketimeMT.so.1"

// Datagram is an export packet with its time of receipt, in Unix milliseconds.
type Datagram struct {
	Payload    []byte
	ReceivedMS int64
}

// Collect returns a folder with the files that program, nfcapd or sfcapd, writes for the datagrams of
// one exporter. The program's clock stands still at each datagram's time of receipt.
func Collect(t testing.TB, program string, datagrams []Datagram) string {
	t.Helper()
	Need(t, "faketime")
	clock := &fakeClock{path: filepath.Join(t.TempDir(), "clock")}
	if err := clock.set(datagrams[0].ReceivedMS); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), Need(t, program))
	cmd.Env = clock.environment()
	dir := t.TempDir()
	collector, err := startCollector(cmd, FreeUDP(t), dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(collector.replay(datagrams, clock), collector.Stop()); err != nil {
		t.Fatal(err)
	}
	return dir
}

// replay sends datagrams. It moves the clock only when nfcapd has dated all earlier ones.
func (n *Nfcapd) replay(datagrams []Datagram, clock *fakeClock) error {
	for _, d := range datagrams {
		if d.ReceivedMS != clock.nowMS {
			if err := errors.Join(n.awaitProcessed(), clock.set(d.ReceivedMS)); err != nil {
				return err
			}
		}
		if err := n.Send(d.Payload); err != nil {
			return err
		}
	}
	return nil
}

// fakeClock is a file from which libfaketime reads the time whenever a process asks for it.
type fakeClock struct {
	path  string
	nowMS int64
}

// environment returns the variables of a process that has this clock.
func (c *fakeClock) environment() []string {
	return []string{"LD_PRELOAD=" + libfaketime, "FAKETIME_TIMESTAMP_FILE=" + c.path, "FAKETIME_NO_CACHE=1", "TZ=UTC"}
}

// set replaces the file, so that no process reads half of it.
func (c *fakeClock) set(nowMS int64) error {
	c.nowMS = nowMS
	now := time.UnixMilli(nowMS).Add(time.Microsecond) // the library rounds the fraction down
	text := now.UTC().Format("2006-01-02 15:04:05.000000\n")
	if err := os.WriteFile(c.path+".new", []byte(text), 0o600); err != nil {
		return err
	}
	return os.Rename(c.path+".new", c.path)
}
