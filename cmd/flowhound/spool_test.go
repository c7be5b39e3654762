package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// startRole runs one role of the appliance with a configuration file, at the
// addresses of a. The test's end kills it.
func startRole(t *testing.T, role, config string, a appliance) *appliance {
	t.Helper()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	a.t = t
	a.start(exec.Command("flowhound", role, "--config", config))
	return &a
}

// pair is a detector with its log on a loopback port, and a POP's collector.
type pair struct {
	t         *testing.T
	detector  string // configuration files
	collector string
	ring      appliance // addresses
	pop       appliance
	log       string // address that the detector's log listens on
	ringDir   string // state directories
	popDir    string
}

// add appends settings to a configuration file.
func add(t *testing.T, path, text string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString(text); err != nil {
		t.Fatal(err)
	}
}

func newPair(t *testing.T) *pair {
	p := &pair{t: t, ringDir: t.TempDir(), popDir: t.TempDir()}
	p.log = peer.FreeTCP(t)
	p.detector, p.ring.http, _ = writeConfig(t, p.ringDir)
	add(t, p.detector, fmt.Sprintf("log: {listen: %q}\n", p.log))
	p.collector, p.pop.http, p.pop.udp = writeConfig(t, p.popDir)
	add(t, p.collector, fmt.Sprintf("  name: pop-1\nlog: {url: \"nats://%s\"}\n", p.log))
	refused(t, "collector", p.collector, "flowhound keys create --key "+filepath.Join(p.popDir, "keys"))
	createKeys(t, p.popDir)
	return p
}

// createKeys does what an operator does before the first POP's start.
func createKeys(t *testing.T, dir string) {
	t.Helper()
	if out, err := exec.Command("flowhound", "keys", "create", "--key", filepath.Join(dir, "keys")).CombinedOutput(); err != nil {
		t.Fatalf("keys create: %v\n%s", err, out)
	}
}

func (p *pair) startDetector() *appliance { return startRole(p.t, "detector", p.detector, p.ring) }

// admit lets a POP in: the detector's machine invites it, and its next start has the
// invitation.
func (p *pair) admit(pop string) { p.invite(pop, "--collector", "pop-1") }

// invite lets a machine in whose state directory is given.
func (p *pair) invite(dir string, who ...string) {
	p.t.Helper()
	invitation, err := exec.Command("flowhound", append([]string{"invite", "--config", p.detector}, who...)...).Output()
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "identity.pem"), invitation, 0o600)
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	b, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, b, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// tap lets the collector come to the log over a wire that can be read.
func (p *pair) tap() *peer.Wire {
	p.t.Helper()
	address, wire := peer.Tap(p.t, p.log)
	text, err := os.ReadFile(p.collector)
	if err == nil {
		err = os.WriteFile(p.collector, bytes.ReplaceAll(text, []byte(p.log), []byte(address)), 0o600)
	}
	if err != nil {
		p.t.Fatal(err)
	}
	return wire
}

func (p *pair) startCollector() *appliance {
	c := startRole(p.t, "collector", p.collector, p.pop)
	c.await("readiness of the collector", hangTimeout, c.ready)
	return c
}

// spoolState is what the tests read of a collector's /api/v1/status.
type spoolState struct {
	Ready bool
	Spool struct {
		RemoteUp          bool   `json:"remote_up"`
		Reason            string `json:"reason"`
		WaitingMessages   uint64 `json:"waiting_messages"`
		ForwardedContacts uint64 `json:"forwarded_contacts"`
		LostFlushes       uint64 `json:"lost_flushes"`
	}
}

func (a *appliance) spool() (s spoolState) {
	a.t.Helper()
	if err := json.Unmarshal(a.get("/api/v1/status"), &s); err != nil {
		a.t.Fatal(err)
	}
	return s
}

// The ring's detector is not there when the collector starts, comes, is killed
// while traffic flows, and comes back; then the collector is killed with a full
// spool. The graph at the end is the traffic's: nothing is lost.
func TestSpool(t *testing.T) {
	t.Parallel()
	records, hosts, links := ispDay(t)
	p := newPair(t)
	pop := p.startCollector()
	third := len(records) / 3
	send := func(a *appliance, part int) {
		t.Helper()
		rs := records[part*third : min((part+1)*third, len(records))]
		if part == 2 {
			rs = records[2*third:]
		}
		before := a.state().Roles.Collector.Records
		if sent := a.sendAt(context.Background(), 500, "127.0.0.2", slices.Values(rs)); sent != uint64(len(rs)) {
			t.Fatalf("sent %d of %d records", sent, len(rs))
		}
		a.await("record", hangTimeout, func() bool { return a.state().Roles.Collector.Records == before+uint64(len(rs)) })
	}
	send(pop, 0)
	pop.await("spooled flush", hangTimeout, func() bool { return pop.spool().Spool.WaitingMessages > 100 })
	if s := pop.spool(); !s.Ready || s.Spool.RemoteUp {
		t.Errorf("without a detector: got %+v, want ready, and a remote log that is not up", s)
	}
	ring := p.startDetector()
	ring.await("readiness of the detector", hangTimeout, ring.ready)
	pop.await("refusal", hangTimeout, func() bool {
		return strings.Contains(pop.spool().Spool.Reason, "flowhound invite")
	})
	pop.stop()
	p.admit(p.popDir)
	pop = p.startCollector()
	pop.await("empty spool", hangTimeout, func() bool { s := pop.spool().Spool; return s.RemoteUp && s.WaitingMessages == 0 })

	killed := make(chan struct{})
	go func() { // in the middle of the traffic
		defer close(killed)
		time.Sleep(100 * time.Millisecond)
		_ = ring.cmd.Process.Kill()
		_ = ring.cmd.Wait()
	}()
	send(pop, 1)
	<-killed
	pop.await("messages that wait while the detector is away", hangTimeout, func() bool {
		s := pop.spool()
		return s.Ready && !s.Spool.RemoteUp && s.Spool.WaitingMessages > 0
	})
	// A kill loses what no flush has taken yet.
	flush := pop.state().Roles.Collector.Flush
	pop.await("two flushes", hangTimeout, func() bool { return pop.state().Roles.Collector.Flush >= flush+2 })
	pop.kill()
	pop = p.startCollector()
	ring = p.startDetector()
	send(pop, 2)
	ring.await("readiness of the detector", hangTimeout, ring.ready)
	ring.awaitGraph(hosts, links)
	pop.await("empty spool", hangTimeout, func() bool { return pop.spool().Spool.WaitingMessages == 0 })
	if missing := ring.state().Roles.Detector.Missing; missing != 0 {
		t.Errorf("%d messages are missing in the log", missing)
	}
	if s := pop.spool().Spool; s.LostFlushes != 0 {
		t.Errorf("%d flushes are lost", s.LostFlushes)
	}
	for _, want := range []string{"flowhound_log_spool_remote_up 1", "flowhound_log_spool_lag_seconds 0"} {
		// A flush may be on its way just now.
		pop.await(want, hangTimeout, func() bool { return strings.Contains(string(pop.get("/metrics")), want+"\n") })
	}
	pop.stop()
	ring.stop()
}

// A second machine of the same name takes over; the first ends with one line
// that says why.
func TestSpoolNameConflict(t *testing.T) {
	t.Parallel()
	p := newPair(t)
	ring := p.startDetector()
	ring.await("readiness of the detector", hangTimeout, ring.ready)
	p.admit(p.popDir)
	first := p.startCollector()
	first.await("connection", hangTimeout, func() bool { s := first.spool().Spool; return s.RemoteUp && s.WaitingMessages == 0 })
	text, err := os.ReadFile(p.collector)
	if err != nil {
		t.Fatal(err)
	}
	other := *p
	dir := t.TempDir()
	copyFile(t, filepath.Join(p.popDir, "keys"), filepath.Join(dir, "keys"))
	p.admit(dir)
	config, httpAddress, udp := writeConfig(t, dir)
	mine, err := os.ReadFile(config)
	if err != nil {
		t.Fatal(err)
	}
	_, tail, _ := strings.Cut(string(text), "  name: pop-1")
	other.collector = filepath.Join(t.TempDir(), "second.yaml")
	if err := os.WriteFile(other.collector, []byte(string(mine)+"  name: pop-1"+tail), 0o600); err != nil {
		t.Fatal(err)
	}
	other.pop = appliance{http: httpAddress, udp: udp}
	second := other.startCollector()
	ended := make(chan error, 1)
	go func() { ended <- first.cmd.Wait() }()
	select {
	case err := <-ended:
		if line := lastLine(first.log.String()); err == nil || !strings.Contains(line, "another collector runs under this name") {
			t.Errorf("the first ends with %v and %q", err, line)
		}
	case <-time.After(hangTimeout):
		t.Fatal("the first collector goes on")
	}
	second.stop()
	ring.stop()
}
