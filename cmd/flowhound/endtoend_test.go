package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// smallISP returns a network of so many hosts, of which one in fifty is a bot.
func smallISP(t *testing.T, hosts int) *traffic.Network {
	t.Helper()
	cfg, err := traffic.Background("isp", hosts)
	if err != nil {
		t.Fatal(err)
	}
	n, err := traffic.Generate(cfg.Infect(botnet.Kademlia, 0.02), 7)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// ispDay returns a small ISP with a botnet in it, its flow records of the last
// seconds, and the size of its graph.
func ispDay(t *testing.T) (records []flow.Record, hosts, links int) {
	t.Helper()
	return dayOf(smallISP(t, 2000))
}

// dayWithOneCase is ispDay without its file sharers, whose swarm is a case of its own.
func dayWithOneCase(t *testing.T) (records []flow.Record, hosts, links int) {
	t.Helper()
	n := smallISP(t, 2000)
	n.Calls = slices.DeleteFunc(n.Calls, func(c traffic.Call) bool { return c.Kind == traffic.Share })
	return dayOf(n)
}

// dayOf returns a network's flow records of the last seconds, and the size of its graph.
func dayOf(n *traffic.Network) (records []flow.Record, hosts, links int) {
	now := time.Now().UnixMilli()
	records = oneServicePerPair(slices.Collect(n.Records(traffic.Span{FromMS: now - 10_000, ToMS: now})))
	src, dst := n.Links()
	seen := map[uint32]bool{}
	for i := range src {
		seen[src[i]], seen[dst[i]] = true, true
	}
	return records, len(seen), len(src)
}

// oneServicePerPair drops the records of a pair's second kind of service. The graph keeps the service
// of a pair's newest contact, so with two of them the scores would depend on when the collector flushes.
func oneServicePerPair(records []flow.Record) []flow.Record {
	first := map[[2]flow.Addr]graph.Layer{}
	return slices.DeleteFunc(records, func(r flow.Record) bool {
		layer := graph.LayerOf(r.Proto, min(r.SrcPort, r.DstPort))
		if known, ok := first[[2]flow.Addr{r.Src, r.Dst}]; ok {
			return layer != known
		}
		first[[2]flow.Addr{r.Src, r.Dst}], first[[2]flow.Addr{r.Dst, r.Src}] = layer, layer
		return false
	})
}

// A real exporter meters generated traffic and exports it: every flow that it
// says it sent is counted, and the graph is the traffic's.
func TestRealExporter(t *testing.T) {
	t.Parallel()
	softflowd := peer.Need(t, "softflowd")
	records, hosts, links := ispDay(t)
	records = slices.DeleteFunc(records, func(r flow.Record) bool { return r.Proto != 6 && r.Proto != 17 })
	dir := t.TempDir()
	file := filepath.Join(dir, "traffic.pcap")
	written, err := exporter.WriteTraffic(file, records, 3)
	if err != nil {
		t.Fatal(err)
	}
	a := startAppliance(t, t.TempDir())
	for i, version := range []string{"9", "10"} {
		ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
		defer cancel()
		out, err := exec.CommandContext(ctx, softflowd, "-r", file, "-n", a.udp.String(), "-v", version, "-d",
			"-A", "milli", "-m", strconv.Itoa(len(records)), "-p", filepath.Join(dir, "pid"+version), "-c", "none").CombinedOutput()
		if err != nil {
			t.Fatalf("softflowd -v %s: %v\n%s", version, err, out)
		}
		want := uint64(i+1) * written.Records
		a.await("record of every flow", hangTimeout, func() bool { return a.state().Roles.Collector.Records >= want })
		if got := a.state().Roles.Collector.Records; got != want {
			t.Errorf("softflowd -v %s: got %d flow records, want %d", version, got, want)
		}
	}
	a.awaitGraph(hosts, links)
	a.stop()
}

// Killed at any moment and fed again what the router still has, the appliance
// ends with the same graph and the same scores, to the last bit, as one that
// nothing happened to. Killed once more when all is done, it has them at once.
func TestKill(t *testing.T) {
	t.Parallel()
	records, hosts, links := ispDay(t)
	calmDir, roughDir := t.TempDir(), t.TempDir()
	calm := startAppliance(t, calmDir)
	if sent := calm.send(t.Context(), "127.0.0.2", slices.Values(records)); sent != uint64(len(records)) {
		t.Fatalf("sent %d of %d records", sent, len(records))
	}
	calm.awaitRanked()
	calm.awaitGraph(hosts, links)
	want := calm.get("/api/v1/scores")
	calm.stop()

	// The same keys make the same pseudonyms.
	keys, err := os.ReadFile(filepath.Join(calmDir, "keys"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(roughDir, "keys"), keys, 0o600); err != nil {
		t.Fatal(err)
	}
	seed := peer.Seed(t)
	random := rand.New(rand.NewPCG(seed, 0))
	for range 4 {
		a := startAppliance(t, roughDir)
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { a.sendAt(ctx, 400, "127.0.0.2", slices.Values(records)); close(done) }()
		time.Sleep(time.Duration(random.Int64N(int64(1500 * time.Millisecond))))
		a.kill()
		cancel()
		<-done
	}
	rough := startAppliance(t, roughDir)
	rough.send(t.Context(), "127.0.0.2", slices.Values(records))
	rough.awaitRanked()
	rough.awaitGraph(hosts, links)
	// The bot score counts flows, and those that were sent again count again.
	botScore, after := regexp.MustCompile(`,"bot_score":\d+`), rough.get("/api/v1/scores")
	if got, want := botScore.ReplaceAll(after, nil), botScore.ReplaceAll(want, nil); !bytes.Equal(got, want) {
		t.Errorf("seed %d: scores after four kills differ from the undisturbed run's: %s", seed, firstDifference(got, want))
	}
	if missing := rough.state().Roles.Detector.Missing; missing != 0 {
		t.Errorf("seed %d: %d messages are missing in the log", seed, missing)
	}
	rough.kill()
	again := startAppliance(t, roughDir)
	if got := again.get("/api/v1/scores"); !bytes.Equal(botScore.ReplaceAll(got, nil), botScore.ReplaceAll(after, nil)) {
		t.Errorf("seed %d: scores right after a kill and restart differ: %s", seed, firstDifference(got, after))
	}
	again.stop()
}

// firstDifference shows where two lists of lines part.
func firstDifference(got, want []byte) string {
	g, w := strings.Split(string(got), "\n"), strings.Split(string(want), "\n")
	for i := range min(len(g), len(w)) {
		if g[i] != w[i] {
			return "line " + strconv.Itoa(i+1) + ": got " + g[i] + ", want " + w[i]
		}
	}
	return "got " + strconv.Itoa(len(g)) + " lines, want " + strconv.Itoa(len(w))
}

// What a clean stop has received is on disk: the next start ranks it.
func TestStopLosesNothing(t *testing.T) {
	t.Parallel()
	records, hosts, links := ispDay(t)
	dir := t.TempDir()
	a := startAppliance(t, dir)
	sent := a.send(t.Context(), "127.0.0.3", slices.Values(records))
	a.await("record", hangTimeout, func() bool { return a.state().Roles.Collector.Records == sent })
	a.stop()
	b := startAppliance(t, dir)
	b.awaitGraph(hosts, links)
	b.stop()
}

// pages are what the appliance shows of hosts over HTTP.
var pages = []string{"/", "/customers", "/cases", "/metrics", "/api/v1/status", "/api/v1/cases", "/api/v1/cases/1", "/api/v1/suspects?top=10000", "/api/v1/scores", "/api/v1/epochs", "/debug/pprof/heap", "/debug/pprof/goroutine?debug=2"}

// No plain address of a host or an exporter shows anywhere outside the
// collector's memory: not on disk, not over HTTP, not in the log. Only the list
// of exporters names the exporter, and the key holder's command the hosts.
func TestNoPlainAddress(t *testing.T) {
	t.Parallel()
	records, hosts, links := ispDay(t)
	dir := t.TempDir()
	a := startAppliance(t, dir)
	a.send(t.Context(), "127.0.0.77", slices.Values(records))
	a.awaitGraph(hosts, links)
	var seen bytes.Buffer
	for _, path := range pages {
		seen.Write(a.get(path))
	}
	exporters := a.get("/api/v1/exporters")
	if !bytes.Contains(exporters, []byte(`"127.0.0.77"`)) {
		t.Errorf("exporters: %s", exporters)
	}
	seen.Write(bytes.ReplaceAll(exporters, []byte("127.0.0.77"), nil))
	revealed, err := exec.Command("flowhound", "reveal", "--case", "1", "--reason", "test", "--server", a.http, "--key", filepath.Join(dir, "keys"), "--output", "csv").Output()
	if n := plainHosts(revealed, records); err != nil || n == 0 || n != bytes.Count(revealed, []byte("\n"))-1 {
		t.Errorf("found %d hosts in what the key holder sees, want one a line (%v):\n%s", n, err, revealed)
	}
	a.stop()
	seen.WriteString(a.log.String())
	seen.Write(filesIn(t, dir))
	if bytes.Contains(seen.Bytes(), []byte("127.0.0.77")) {
		t.Error("the exporter's address shows")
	}
	if n := plainHosts(seen.Bytes(), records); n > 0 {
		t.Errorf("the addresses of %d hosts show", n)
	}
}

// Nor does one show at a ring of two detectors elsewhere, or on the way to it. What these
// tell each other is encrypted, but it is in their memory before: there is none either. The
// same search finds hosts in the collector's memory.
func TestNoPlainAddressElsewhere(t *testing.T) {
	t.Parallel()
	records, hosts, links := ispDay(t)
	p := newPair(t)
	ring, second := p.startRing()
	p.admit(p.popDir)
	wire := p.tap()
	pop := p.startCollector()
	pop.send(t.Context(), "127.0.0.2", slices.Values(records))
	var seen bytes.Buffer
	for _, member := range ring {
		member.awaitGraph(hosts, links)
		member.await("epoch of two members", hangTimeout, func() bool {
			return bytes.Contains(member.get("/metrics"), []byte("\nflowhound_detector_members 2\n"))
		})
		for _, path := range pages {
			seen.Write(member.get(path))
		}
		if n := member.hostsInMemory(records); n > 0 {
			t.Errorf("the addresses of %d hosts are in a detector's memory", n)
		}
	}
	if n := pop.hostsInMemory(records); n == 0 {
		t.Error("the search finds no host in the collector's memory")
	}
	pop.stop()
	seen.WriteString(pop.log.String())
	for _, member := range ring {
		member.stop()
		seen.WriteString(member.log.String())
	}
	for _, dir := range []string{p.popDir, p.ringDir, second} {
		seen.Write(filesIn(t, dir))
	}
	said := wire.String()
	if len(said) < 10_000 {
		t.Errorf("%d bytes went over the wire only", len(said))
	}
	seen.WriteString(said)
	if n := plainHosts(seen.Bytes(), records); n > 0 {
		t.Errorf("the addresses of %d hosts show", n)
	}
}

// startRing starts the detector and another one that shares its graph, and returns the
// other's state directory, too.
func (p *pair) startRing() (ring []*appliance, second string) {
	p.t.Helper()
	listen := func(config, name string) {
		add(p.t, config, fmt.Sprintf("detector: {name: %s, listen: %q}\n", name, peer.FreeTCP(p.t)))
	}
	listen(p.detector, "box1")
	one := p.startDetector()
	one.await("readiness of the detector", hangTimeout, one.ready)
	second = p.t.TempDir()
	p.invite(second, "box2")
	config, address, _ := writeConfig(p.t, second)
	listen(config, "box2")
	add(p.t, config, fmt.Sprintf("log: {url: \"nats://%s\"}\n", p.log))
	return []*appliance{one, startRole(p.t, "detector", config, appliance{http: address})}, second
}

// hostsInMemory returns how many hosts of the records have their address in the process's
// memory.
func (a *appliance) hostsInMemory(records []flow.Record) int {
	a.t.Helper()
	proc := fmt.Sprintf("/proc/%d/", a.cmd.Process.Pid)
	maps, err := os.ReadFile(proc + "maps")
	if err != nil {
		a.t.Fatal(err)
	}
	f, err := os.Open(proc + "mem")
	if err != nil {
		a.t.Fatal(err)
	}
	defer f.Close()
	var part, all []byte
	for line := range strings.Lines(string(maps)) {
		var from, to int64
		var rights string
		if _, err := fmt.Sscanf(line, "%x-%x %s", &from, &to, &rights); err == nil && rights == "rw-p" {
			part = slices.Grow(part[:0], int(to-from))[:to-from]
			read, _ := f.ReadAt(part, from) // it may be gone
			all = appendUsed(all, part[:read])
		}
	}
	return plainHosts(all, records)
}

// appendUsed appends memory without its pages of zeros, which are most of it. Of each run of
// them one stays: an address may begin or end in it.
func appendUsed(b, memory []byte) []byte {
	zeros := make([]byte, 4096)
	for page := range slices.Chunk(memory, len(zeros)) {
		if !bytes.Equal(page, zeros) || !bytes.HasSuffix(b, zeros) {
			b = append(b, page...)
		}
	}
	return b
}

// filesIn returns all that lies in a state directory, but for the keys.
func filesIn(t *testing.T, dir string) []byte {
	t.Helper()
	var all bytes.Buffer
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || filepath.Base(path) == "keys" {
			return err
		}
		b, err := os.ReadFile(path)
		all.Write(b)
		return err
	})
	if err != nil || all.Len() < 10_000 {
		t.Fatalf("read %d bytes only: %v", all.Len(), err)
	}
	return all.Bytes()
}

// plainHosts returns how many hosts of the records have their address in a text. A lone
// IPv4 address has four bytes, which random data holds by chance: the 16-byte form and
// the text do not occur so.
func plainHosts(text []byte, records []flow.Record) (n int) {
	words, hidden := map[string]flow.Addr{}, map[flow.Addr]bool{}
	var middle [1 << 16]bool // bytes 10 and 11 of an address
	for _, r := range records {
		for _, h := range []flow.Addr{r.Src, r.Dst} {
			words[h.NetIP().String()], hidden[h] = h, true
			middle[binary.LittleEndian.Uint16(h[10:])] = true
		}
	}
	hosts := len(hidden)
	for i := range max(0, len(text)-len(flow.Addr{})+1) {
		if middle[binary.LittleEndian.Uint16(text[i+10:])] && flow.Addr(text[i:i+16]) != (flow.Addr{}) {
			delete(hidden, flow.Addr(text[i:i+16]))
		}
	}
	begin := 0 // of the word at hand
	for end := range len(text) + 1 {
		if end < len(text) && ofAddress[text[end]] {
			continue
		}
		if end-begin >= len("1.1.1.1") {
			if h, ok := words[string(text[begin:end])]; ok {
				delete(hidden, h)
			}
		}
		begin = end + 1
	}
	return hosts - len(hidden)
}

// ofAddress says which characters an address is written with.
var ofAddress = func() (is [256]bool) {
	for _, c := range []byte("0123456789.:abcdef") {
		is[c] = true
	}
	return is
}()

// The commands that ask a running appliance show it to people and programs.
func TestAsking(t *testing.T) {
	t.Parallel()
	records, hosts, links := dayWithOneCase(t)
	dir := t.TempDir()
	a := startAppliance(t, dir)
	ask := func(args ...string) string {
		t.Helper()
		out, err := exec.Command("flowhound", append(args, "--server", a.http)...).CombinedOutput()
		if err != nil {
			t.Fatalf("flowhound %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		for line := range strings.Lines(string(out)) {
			if utf8.RuneCountInString(line) > 101 && !slices.Contains(args, "--output") {
				t.Errorf("flowhound %s: wider than 100 columns:\n%s", strings.Join(args, " "), line)
			}
		}
		return string(out)
	}
	if out := ask("exporters"); !strings.Contains(out, "no export packet has arrived yet") {
		t.Errorf("exporters before the first packet:\n%s", out)
	}
	if out := ask("members"); !strings.Contains(out, "this detector is not in a ring") {
		t.Errorf("members of no ring:\n%s", out)
	}
	a.send(t.Context(), "127.0.0.4", slices.Values(records))
	a.awaitGraph(hosts, links)
	if out := ask("suspects", "--top", "3"); !strings.Contains(out, "PSEUDONYM") || !strings.Contains(out, "3 of ") {
		t.Errorf("suspects:\n%s", out)
	}
	if out := ask("cases"); !strings.Contains(out, "likely a botnet") || !strings.Contains(out, "1 open of 1 cases") {
		t.Errorf("cases:\n%s", out)
	}
	if out := ask("case", "1", "--top", "3"); !strings.Contains(out, "appeared") || !strings.Contains(out, "It clears after an hour with fewer than") || !strings.Contains(out, "3 of ") {
		t.Errorf("case 1:\n%s", out)
	}
	if out := ask("infected", "--top", "3"); !strings.Contains(out, "overlay: is in a peer-to-peer group") || !strings.Contains(out, "next page: --offset 3") || !strings.Contains(out, "set collector.customers") {
		t.Errorf("infected:\n%s", out)
	}
	a.checkExport(ask)
	if out := ask("judge", "1", "harmless", "--reason", "measurement"); !strings.Contains(out, "case 1") {
		t.Errorf("judge 1:\n%s", out)
	}
	if out := ask("cases"); !strings.Contains(out, "0 open of 1 cases") || !strings.Contains(out, "harmless") {
		t.Errorf("cases after the verdict:\n%s", out)
	}
	if out := ask("infected"); !strings.Contains(out, "0 infected and ") {
		t.Errorf("infected after the verdict:\n%s", out)
	}
	var list api.Suspects
	if err := json.Unmarshal([]byte(ask("suspects", "--output", "json")), &list); err != nil || len(list.Suspects) == 0 {
		t.Fatalf("suspects as JSON: %v, %d of them", err, len(list.Suspects))
	}
	if out := ask("explain", list.Suspects[0].Pseudonym); !strings.Contains(out, "in case 1\n") || !strings.Contains(out, "peers:") {
		t.Errorf("explain:\n%s", out)
	}
	if out := ask("explain", lowest(t, a.get("/api/v1/scores"))); !strings.Contains(out, "100 % of hosts have at least this") {
		t.Errorf("explain of the lowest client rank: want the top 100 %%, got\n%s", out)
	}
	a.keyHolder(filepath.Join(dir, "keys"), list.Suspects[0].Pseudonym)
	if out := ask("exporters"); !strings.Contains(out, "127.0.0.4") {
		t.Errorf("exporters: want an unnamed exporter's address, got\n%s", out)
	}
	out, err := exec.Command("flowhound", "suspects", "--server", peer.FreeTCP(t)).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "no appliance answers") {
		t.Errorf("suspects of nobody: %v, %s", err, out)
	}
	a.stop()
}

// keyHolder goes from a suspect of case 1 to its address and back, also when the
// keys have been rotated since.
func (a *appliance) keyHolder(keys, suspect string) {
	a.t.Helper()
	run := func(args ...string) string {
		out, _ := exec.Command("flowhound", append(args, "--key", keys)...).CombinedOutput()
		return strings.TrimSpace(string(out))
	}
	one := func(host, number string) string {
		return run("reveal", host, "--case", number, "--reason", "to warn", "--server", a.http)
	}
	address := one(suspect, "1")
	if history := string(a.get("/api/v1/cases/1")); !strings.Contains(history, `"what":"revealed"`) || !strings.Contains(history, `"note":"to warn"`) {
		a.t.Errorf("after a host of case 1 was named, its history does not tell: %s", history)
	}
	harmless := lowest(a.t, a.get("/api/v1/scores"))
	if out := one(harmless, "1"); !strings.Contains(out, harmless+" is not in case 1") {
		a.t.Errorf("reveal of a host that is not in case 1: got %q", out)
	}
	if out := one(suspect, "777"); !strings.Contains(out, "is not in case 777") {
		a.t.Errorf("reveal for a case that never was: got %q", out)
	}
	run("keys", "rotate", "--server", a.http)
	reveal := func(output string) string {
		return run("reveal", "--case", "1", "--reason", "test", "--server", a.http, "--output", output, "--reporter", "Example ISP <abuse@isp.example>")
	}
	rows, err := csv.NewReader(strings.NewReader(reveal("csv"))).ReadAll()
	if err != nil || !slices.ContainsFunc(rows, func(r []string) bool { return r[0] == address && strings.HasPrefix(r[1], "p1.2.") }) {
		a.t.Errorf("reveal --case 1: want address %s with a new pseudonym among\n%s, error %v", address, rows, err)
	}
	if out := reveal("xarf"); out != "flowhound: case 1 is harmless: --output xarf is for bots" {
		a.t.Errorf("reports about harmless hosts: got %q", out)
	}
	if out, err := exec.Command("flowhound", "judge", "1", "open", "--server", a.http).CombinedOutput(); err != nil {
		a.t.Errorf("judge 1 open: %v, %s", err, out)
	}
	reports := strings.Split(reveal("xarf"), "\n")
	if len(reports) != len(rows)-1 {
		a.t.Errorf("reveal --output xarf: got %d reports, want %d", len(reports), len(rows)-1)
	}
	checkReport(a.t, reports[0])
	if routes := reveal("gobgp"); strings.Count(routes, "/32 ") != len(reports) {
		a.t.Errorf("reveal --output gobgp: want %d routes, got\n%s", len(reports), routes)
	}
	if out := run("reveal", "--case", "99", "--reason", "test", "--server", a.http); out != "flowhound: there is no case 99" {
		a.t.Errorf("reveal of a case that never was: got %q", out)
	}
	if out := one(suspect, "1"); out != address {
		a.t.Errorf("reveal by the name before the rotation: got %q, want %s", out, address)
	}
	lines := fmt.Sprintf(": %d lines, chain whole", 4+3*len(reports))
	if out := run("reveal", "--verify"); !strings.Contains(out, lines) {
		a.t.Errorf("reveal --verify: got %q, want %q", out, lines)
	}
	want := suspect + ": in case 1 (see flowhound case 1)\n  revealed "
	if out := run("lookup", address, "--server", a.http); !strings.HasPrefix(out, "p1.2.") || !strings.Contains(out, want) {
		a.t.Errorf("lookup of %s: got %q, want its new pseudonym, then %q", address, out, want)
	}
	if out := run("lookup", "2001:db8::1", "--server", a.http); !strings.Contains(out, "is not in the graph under any key generation of") {
		a.t.Errorf("lookup of a host that sent nothing: got %q", out)
	}
}

// checkReport checks what the schemas of XARF 4.2.0 (xarf-core.json and
// infrastructure-botnet.json) require, and the formats that they name.
func checkReport(t *testing.T, line string) {
	t.Helper()
	var r map[string]any
	if err := json.Unmarshal([]byte(line), &r); err != nil {
		t.Fatalf("report %s: %v", line, err)
	}
	contact := `map\[contact:abuse@isp.example domain:isp.example org:Example ISP\]`
	for field, want := range map[string]string{
		"xarf_version": `4\.\d+\.\d+`, "report_id": `[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}`,
		"timestamp": `20\d\d-\d\d-\d\dT\d\d:\d\d:\d\dZ`, "reporter": contact, "sender": contact, "source_identifier": `[0-9.]+`,
		"category": "infrastructure", "type": "botnet", "compromise_evidence": "last contact with other hosts of the group on UDP port .+", "c2_protocol": "p2p", "source_port": `\d+`,
	} {
		if got := fmt.Sprint(r[field]); !regexp.MustCompile("^" + want + "$").MatchString(got) {
			t.Errorf("report: %s is %q, want %s", field, got, want)
		}
	}
}

// lowest returns the pseudonym of the host with the lowest client rank.
func lowest(t *testing.T, scores []byte) string {
	t.Helper()
	type host struct {
		Pseudonym  string
		ClientRank float64 `json:"client_rank"`
	}
	var least host
	for lines := json.NewDecoder(bytes.NewReader(scores)); lines.More(); {
		var h host
		if err := lines.Decode(&h); err != nil {
			t.Fatal(err)
		}
		if least.Pseudonym == "" || h.ClientRank < least.ClientRank {
			least = h
		}
	}
	return least.Pseudonym
}
