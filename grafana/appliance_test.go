package grafana_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// program is the real binary, built once for all tests, beside the key file that
// all collectors of a ring need.
var program = sync.OnceValues(func() (string, error) {
	path := filepath.Join(scratch, "flowhound")
	if out, err := exec.Command("go", "build", "-ldflags=-w", "-o", path, "../cmd/flowhound").CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, out)
	}
	if out, err := exec.Command(path, "keys", "create", "--key", keyFile()).CombinedOutput(); err != nil {
		return "", fmt.Errorf("keys create: %w\n%s", err, out)
	}
	return path, nil
})

func keyFile() string { return filepath.Join(scratch, "keys") }

var scratch string // directory that outlives a test

func TestMain(m *testing.M) {
	var err error
	if scratch, err = os.MkdirTemp("", "grafana"); err != nil {
		panic(err)
	}
	// With heaps as small as here, appliances and promtool spend most CPU time on garbage collection.
	_ = os.Setenv("GOGC", "400")
	code := m.Run()
	_ = os.RemoveAll(scratch)
	os.Exit(code)
}

// appliance is a running flowhound on free loopback ports.
type appliance struct {
	dir, http string
	netflow   netip.AddrPort
	cmd       *exec.Cmd
	stop      func()
}

// settings hold for all appliances. Their slices are short, so that epochs come fast.
const settings = `state_dir: %q
http: {listen: %q}
`

// startAppliance starts flowhound in a role and waits until HTTP answers.
func startAppliance(t *testing.T, role, config string) *appliance {
	t.Helper()
	a := newAppliance(t, role, config)
	a.start(t)
	return a
}

// newAppliance returns an appliance that is not started yet.
func newAppliance(t *testing.T, role, config string) *appliance {
	t.Helper()
	bin, err := program()
	if err != nil {
		t.Fatal(err)
	}
	a := &appliance{dir: t.TempDir(), http: peer.FreeTCP(t), netflow: peer.FreeUDP(t)}
	a.cmd = exec.Command(bin, role, "--config", filepath.Join(t.TempDir(), "flowhound.yaml"))
	a.configure(t, config)
	keys, err := os.ReadFile(keyFile())
	if err == nil {
		err = os.WriteFile(filepath.Join(a.dir, "keys"), keys, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// configure writes the configuration for the next start. In it LISTEN stands for the
// address that takes NetFlow.
func (a *appliance) configure(t *testing.T, config string) {
	t.Helper()
	text := fmt.Sprintf(settings, a.dir, a.http) + strings.ReplaceAll(config, "LISTEN", strconv.Quote(a.netflow.String()))
	if err := os.WriteFile(a.cmd.Args[3], []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (a *appliance) start(t *testing.T) {
	t.Helper()
	a.stop = start(t, a.cmd.Args[1], a.cmd, "http://"+a.http+"/metrics")
}

// restart stops the process and starts it again on the same state.
func (a *appliance) restart(t *testing.T) {
	t.Helper()
	a.stop()
	a.cmd = exec.Command(a.cmd.Path, a.cmd.Args[1:]...)
	a.start(t)
}

// judge judges a case as a person does.
func (a *appliance) judge(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(a.cmd.Path, append([]string{"judge", "--server", a.http}, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("judge: %v\n%s", err, out)
	}
}

// invite gives another appliance a certificate of a's ring.
func (a *appliance) invite(t *testing.T, other *appliance, id identity.ID, life time.Duration) {
	t.Helper()
	invitation, err := identity.Invite(a.dir, id, "", life)
	if err == nil {
		err = identity.Join(other.dir, invitation)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// admit lets another appliance in to a's log, and starts it anew as one that is.
func (a *appliance) admit(t *testing.T, other *appliance, id identity.ID) {
	t.Helper()
	a.invite(t, other, id, identity.Life)
	other.restart(t)
}

// expire makes everything in the own log of a stopped appliance too old to be kept.
// The newest message always stays.
func (a *appliance) expire(t *testing.T) {
	t.Helper()
	cfg := log.DefaultConfig()
	cfg.Dir, cfg.MaxAge = a.dir, time.Second
	l, err := log.Open(t.Context(), cfg, log.Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for first, last := uint64(0), uint64(1); first < last; time.Sleep(10 * time.Millisecond) {
		if first, last, err = l.Bounds(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// startPair starts an appliance, and a collector at a POP that forwards to its
// log, which is at the URL. The detector may have more settings.
func startPair(t *testing.T, detector string) (whole, pop *appliance, url string) {
	t.Helper()
	listen := peer.FreeTCP(t)
	url = "nats://" + listen
	whole = startAppliance(t, "run", fmt.Sprintf(`
slice: 1s
window: 10m
collector: {listen: [LISTEN], flush: 200ms, grace: 0s, exporters: [{name: lab, from: [127.0.0.1]}]}
detector: {snapshot_slices: 2, %s}
log: {listen: %q}
`, detector, listen))
	pop = startAppliance(t, "collector", fmt.Sprintf(popConfig, url))
	whole.admit(t, pop, identity.ID{Role: identity.Collector, Name: "pop"})
	return whole, pop, url
}

// startPrometheus starts a Prometheus with our rules, which scrapes the targets every second.
func startPrometheus(t *testing.T, targets ...string) *prometheus {
	t.Helper()
	rules, err := filepath.Abs("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	return runPrometheus(t, map[string]string{"15s": "1s", "alerts.yml": rules, "127.0.0.1:8470": strings.Join(targets, ", ")})
}

// runPrometheus starts a Prometheus with our example of its configuration, in which some
// texts are others.
func runPrometheus(t *testing.T, changes map[string]string, flags ...string) *prometheus {
	t.Helper()
	dir := t.TempDir()
	example, err := os.ReadFile("prometheus.yml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(example)
	for old, now := range changes {
		if !strings.Contains(text, old) {
			t.Fatalf("prometheus.yml has no %s", old)
		}
		text = strings.ReplaceAll(text, old, now)
	}
	config := filepath.Join(dir, "prometheus.yml")
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	address := peer.FreeTCP(t)
	cmd := exec.Command(peer.Need(t, "prometheus"), append(flags, "--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"),
		"--web.listen-address="+address, "--log.level=warn")...)
	start(t, "prometheus", cmd, "http://"+address+"/-/ready")
	return &prometheus{url: "http://" + address}
}

// start runs cmd until stop or the end of the test, and waits for probe to
// answer 200.
func start(t *testing.T, name string, cmd *exec.Cmd, probe string) (stop func()) {
	t.Helper()
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		select {
		case <-ended:
		case <-time.After(time.Minute):
			_ = cmd.Process.Kill()
			<-ended
		}
	})
	t.Cleanup(func() {
		if stop(); t.Failed() {
			t.Logf("%s said:\n%s", name, output.String())
		}
	})
	for range 1200 {
		resp, err := http.Get(probe)
		if err == nil {
			_ = resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return stop
			}
		}
		select {
		case err := <-ended:
			ended <- err
			t.Fatalf("%s ended: %v\n%s", name, err, output.String())
		case <-time.After(100 * time.Millisecond):
		}
	}
	t.Fatalf("%s does not answer", name)
	return nil
}

// router exports flow records to an appliance as NetFlow v9.
type router struct {
	t       *testing.T
	target  *appliance
	encoder *exporter.Encoder
	sender  *exporter.Sender
	packets int
	lossy   bool          // every tenth packet gets lost
	ahead   time.Duration // its clock
}

// newRouter returns a router with an address of its own, such as 127.0.0.2.
func newRouter(t *testing.T, address string, target *appliance) *router {
	t.Helper()
	sender, err := exporter.OpenSender(exporter.SenderConfig{Target: target.netflow, Source: netip.MustParseAddr(address)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sender.Close() })
	encoder, err := exporter.New(exporter.Config{Protocol: exporter.NetFlow9, BootMS: time.Now().Add(-time.Hour).UnixMilli(), TemplateEvery: 20})
	if err != nil {
		t.Fatal(err)
	}
	return &router{t: t, target: target, encoder: encoder, sender: sender}
}

// export sends flow records as flows of now, and no faster than they are read.
func (r *router) export(records []flow.Record) {
	r.t.Helper()
	sent := 0.0
	emit := func(packet []byte) error {
		if r.packets++; !r.lossy || r.packets%10 != 0 {
			r.send(packet)
			sent++
		}
		return nil
	}
	const read = "flowhound_collector_datagrams_total"
	r.target.wait(r.t, "counts", func(sum func(string) float64) bool { sent = sum(read); return true })
	for part := range slices.Chunk(records, 200) {
		now := time.Now().Add(r.ahead).UnixMilli() // the wait for the last part may have been long
		for _, record := range part {
			record.StartMS, record.EndMS = now-300, now-100
			if err := r.encoder.Add(&record, now, emit); err != nil {
				r.t.Fatal(err)
			}
		}
		if err := r.encoder.Flush(now, emit); err != nil {
			r.t.Fatal(err)
		}
		r.target.wait(r.t, "the datagrams to be read", func(sum func(string) float64) bool {
			return sum(read) >= sent
		})
	}
}

// appear brings hosts that become a case, and returns its number.
func (r *router) appear(records []flow.Record, hosts float64) (number string) {
	r.t.Helper()
	r.export(records)
	r.target.wait(r.t, fmt.Sprint("a case of ", hosts, " hosts"), func(func(string) float64) bool {
		for series, v := range r.target.metrics() {
			if rest, ok := strings.CutPrefix(series, `flowhound_detector_case_hosts{case="`); ok && v == hosts {
				number, _, _ = strings.Cut(rest, `"`)
			}
		}
		return number != ""
	})
	return number
}

// send sends one packet.
func (r *router) send(packet []byte) {
	r.t.Helper()
	if err := r.sender.Send(r.t.Context(), packet); err != nil {
		r.t.Fatal(err)
	}
}

// talk returns the flow records of two hosts that talk, both directions.
func talk(src, dst [4]byte, sport, dport uint16) []flow.Record {
	there := flow.Record{
		Src: flow.AddrFrom(netip.AddrFrom4(src)), Dst: flow.AddrFrom(netip.AddrFrom4(dst)), SrcPort: sport, DstPort: dport,
		Proto: 6, TCPFlags: flow.TCPSyn | flow.TCPAck, Packets: 5, Bytes: 700, Sampling: 1,
	}
	back := there
	back.Src, back.Dst, back.SrcPort, back.DstPort = there.Dst, there.Src, dport, sport
	return []flow.Record{there, back}
}

// clients returns the flow records of n clients of 100 servers.
func clients(n int) (records []flow.Record) {
	rnd := rand.New(rand.NewPCG(1, 2))
	for c := range n {
		for range 2 {
			s := rnd.IntN(10) * rnd.IntN(11)
			records = append(records, talk([4]byte{10, 0, byte(c >> 8), byte(c)}, [4]byte{198, 51, 100, byte(s)}, uint16(30000+c), 443)...)
		}
	}
	return records
}

// peers returns the flow records of n hosts in 10.(100+group).0.0/16, each of which talks to
// eight of the others.
func peers(group byte, n int, port uint16, bytes uint64) (records []flow.Record) {
	host := func(i int) [4]byte { return [4]byte{10, 100 + group, byte(i >> 8), byte(i)} }
	for i := range n {
		rnd := rand.New(rand.NewPCG(uint64(i), uint64(group)))
		for range 8 {
			for _, r := range talk(host(i), host((i+1+rnd.IntN(n-1))%n), uint16(40000+i), port) {
				r.Bytes, r.Packets = bytes, max(5, bytes/1000)
				records = append(records, r)
			}
		}
	}
	return records
}
