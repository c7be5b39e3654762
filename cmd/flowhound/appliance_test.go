package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// appliance is the real program, run as a user would, on loopback.
type appliance struct {
	t    *testing.T
	cmd  *exec.Cmd
	log  *peer.Said
	http string         // host:port
	udp  netip.AddrPort // where it listens for export packets
	// sampling is the rate that the test's exporter declares; 0 means 1.
	sampling uint32
	aheadMS  int64 // of the routers' clocks
}

// settings are what the tests change of the configuration, as YAML. Slices are
// short, so that epochs come fast.
const settings = `
state_dir: %q
slice: 1s
window: 1h
http: {listen: %q}
collector:
  listen: [%q]
  flush: 200ms
  grace: 100ms
`

// writeConfig writes a configuration for a state directory and free ports.
func writeConfig(t *testing.T, dir string) (path, httpAddress string, udp netip.AddrPort) {
	t.Helper()
	httpAddress, udp = peer.FreeTCP(t), peer.FreeUDP(t)
	path = filepath.Join(t.TempDir(), "flowhound.yaml")
	if err := os.WriteFile(path, fmt.Appendf(nil, settings, dir, httpAddress, udp), 0o600); err != nil {
		t.Fatal(err)
	}
	return path, httpAddress, udp
}

// startAppliance runs "flowhound run" on a state directory and waits until it
// is ready. The test's end kills it.
func startAppliance(t *testing.T, dir string) *appliance {
	t.Helper()
	return startConfigured(t, dir, func(config string) string { return config })
}

// startConfigured is startAppliance with another configuration than the tests' own.
func startConfigured(t *testing.T, dir string, change func(string) string) *appliance {
	t.Helper()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	return startEvenIfShort(t, dir, change)
}

// startEvenIfShort is startConfigured for the one end-to-end test of make test.
func startEvenIfShort(t *testing.T, dir string, change func(string) string) *appliance {
	t.Helper()
	config, httpAddress, udp := writeConfig(t, dir)
	text, err := os.ReadFile(config)
	if err == nil {
		err = os.WriteFile(config, []byte(change(string(text))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	a := &appliance{t: t, http: httpAddress, udp: udp}
	a.start(exec.Command("flowhound", "run", "--config", config))
	a.await("readiness", hangTimeout, a.ready)
	return a
}

// start runs a command that is the appliance or a role of it. The test's end kills it.
func (a *appliance) start(cmd *exec.Cmd) {
	a.t.Helper()
	a.cmd, a.log = cmd, new(peer.Said)
	cmd.Stderr = a.log
	if err := cmd.Start(); err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if a.t.Failed() {
			a.t.Logf("log of %s:\n%s", cmd, a.log)
		}
	})
}

func (a *appliance) ready() bool {
	resp, err := http.Get("http://" + a.http + "/readyz")
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}

// hangTimeout ends a wait for what will never happen. It is no limit on speed: the machine
// may be busy.
const hangTimeout = 2 * time.Minute

// await polls until done, or fails the test.
func (a *appliance) await(what string, limit time.Duration, done func() bool) {
	a.t.Helper()
	for end := time.Now().Add(limit); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			a.t.Fatalf("no %s within %v", what, limit)
		}
	}
}

// get returns the body of an answer of the API.
func (a *appliance) get(path string) []byte {
	a.t.Helper()
	resp, err := http.Get("http://" + a.http + path)
	if err != nil {
		a.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		a.t.Fatal(err)
	}
	return body
}

// state is what the tests read of /api/v1/status.
type state struct {
	Roles struct {
		Collector struct {
			Packets uint64 `json:"packets"`
			Records uint64 `json:"records"`
			Flush   uint64 `json:"flush"`
		} `json:"collector"`
		Detector struct {
			Contacts uint64 `json:"contacts"`
			Missing  uint64 `json:"missing_messages"`
			Epoch    *struct {
				Slice, Hosts, Links, Suspects int
			} `json:"epoch"`
		} `json:"detector"`
	} `json:"roles"`
}

func (a *appliance) state() (s state) {
	a.t.Helper()
	if err := json.Unmarshal(a.get("/api/v1/status"), &s); err != nil {
		a.t.Fatal(err)
	}
	return s
}

// awaitGraph waits for an epoch with exactly so many hosts and links. More records of those links may
// be in the next slice and change the scores: call awaitRanked before comparing these.
func (a *appliance) awaitGraph(hosts, links int) {
	a.t.Helper()
	var got string
	defer func() {
		if a.t.Failed() {
			a.t.Logf("the last epoch was %s, want %d hosts and %d links", got, hosts, links)
		}
	}()
	a.await("complete epoch", hangTimeout, func() bool {
		e := a.state().Roles.Detector.Epoch
		if e != nil {
			got = fmt.Sprintf("%+v", *e)
		}
		return e != nil && e.Hosts == hosts && e.Links == links
	})
}

// awaitRanked waits until all that the appliance was sent is ranked: for an epoch whose slice ended after
// the collector's last record.
func (a *appliance) awaitRanked() {
	a.t.Helper()
	records, since := uint64(0), time.Now()
	a.await("whole graph", hangTimeout, func() bool {
		var s struct {
			Roles struct {
				Collector struct{ Records uint64 }
				Detector  api.Status
			}
		}
		if err := json.Unmarshal(a.get("/api/v1/status"), &s); err != nil {
			a.t.Fatal(err)
		}
		if s.Roles.Collector.Records != records {
			records, since = s.Roles.Collector.Records, time.Now()
		}
		e := s.Roles.Detector.Epoch
		return records > 0 && e != nil && e.End.After(since)
	})
}

// stop ends the appliance as Ctrl-C does and expects that it ends well.
func (a *appliance) stop() {
	a.t.Helper()
	if err := a.cmd.Process.Signal(syscall.SIGINT); err != nil {
		a.t.Fatal(err)
	}
	if err := a.cmd.Wait(); err != nil {
		a.t.Errorf("after SIGINT: %v", err)
	}
}

// kill ends the appliance as a power switch does.
func (a *appliance) kill() {
	a.t.Helper()
	if err := a.cmd.Process.Kill(); err != nil {
		a.t.Fatal(err)
	}
	_ = a.cmd.Wait()
}

// send exports records to the appliance, as IPFIX, from a loopback address of
// its own, and stops early without an error when the appliance goes away.
func (a *appliance) send(ctx context.Context, source string, records iter.Seq[flow.Record]) (sent uint64) {
	return a.sendAt(ctx, 4000, source, records)
}

// sendAt is send with a pace in packets per second.
func (a *appliance) sendAt(ctx context.Context, pace float64, source string, records iter.Seq[flow.Record]) (sent uint64) {
	enc, err := exporter.New(exporter.Config{Protocol: exporter.IPFIX, Domain: 1, Sampling: a.sampling, BootMS: time.Now().Add(-time.Hour).UnixMilli()})
	if err != nil {
		a.t.Fatal(err)
	}
	out, err := exporter.OpenSender(exporter.SenderConfig{Target: a.udp, Source: netip.MustParseAddr(source), Pace: exporter.NewPace(pace)})
	if err != nil {
		a.t.Fatal(err)
	}
	defer out.Close()
	emit := func(packet []byte) error { return out.Send(ctx, packet) }
	for r := range records {
		r.StartMS, r.EndMS = r.StartMS+a.aheadMS, r.EndMS+a.aheadMS
		if enc.Add(&r, time.Now().UnixMilli()+a.aheadMS, emit) != nil {
			return enc.Sent().Records
		}
	}
	if enc.Flush(time.Now().UnixMilli()+a.aheadMS, emit) == nil {
		_ = out.Flush(ctx)
	}
	return enc.Sent().Records
}

// lastLine returns the last line of a program's complaint.
func lastLine(text string) string {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	return lines[len(lines)-1]
}
