package files

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// The same traffic, sent as IPFIX to an appliance and given to detect as a file, has the same cases.
// With customers and a feed, the infected list and the watch list are compared too.
func TestReplayAgrees(t *testing.T) {
	agree := func(t *testing.T, appliance, detect []string, wanted ...string) {
		if !slices.Equal(appliance, detect) {
			t.Errorf("the appliance has\n%s\ndetect has\n%s", strings.Join(appliance, "\n"), strings.Join(detect, "\n"))
		}
		for _, start := range wanted {
			if !slices.ContainsFunc(appliance, func(line string) bool { return strings.HasPrefix(line, start) }) {
				t.Errorf("no %s among %q", start, appliance)
			}
		}
	}
	f := func(t *testing.T, path string, kinds ...string) {
		agree(t, applianceResults(t, collector.DefaultConfig(), path).cases, detectedCases(t, path), kinds...)
	}
	t.Run("customers and a feed", func(t *testing.T) {
		const customers = "10.0.0.0/16"
		feed := filepath.Join(t.TempDir(), "tracker.txt")
		if err := os.WriteFile(feed, []byte("198.18.1.1:60000\n198.18.2.0/28\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg := collector.DefaultConfig()
		cfg.Customers = []config.Prefix{{Prefix: netip.MustParsePrefix(customers)}}
		cfg.Feeds = seeds.Feeds{"tracker": {Path: feed, Role: wire.C2}}
		path := generatedLog(t, edgeTraffic()...)
		appliance := applianceResults(t, cfg, path)
		detect := detectResults(t, path, "--customers", customers, "--c2", feed)
		agree(t, appliance.cases, detect.cases, "fan", "overlay")
		agree(t, appliance.lists, detect.lists,
			"infected 10.0.3.1 c2", "infected 10.0.3.2 c2", "infected 10.0.3.3 scan", "infected 10.0.3.4 spam", "watch")
	})
	t.Run("generated", func(t *testing.T) { f(t, generatedLog(t), "fan", "overlay") })
	if testing.Short() {
		return // the real captures take 40 s under the race detector
	}
	t.Run("campus", func(t *testing.T) { f(t, peer.Data(t, "data/real", "ctu13-11.binetflow.gz")) }) // it has none
	t.Run("computers", func(t *testing.T) {
		f(t, firstHours(t, peer.Data(t, "data/real", "computers.log.gz"), *hours), "fan, may be")
	})
}

var hours = flag.Float64("hours", 6, "how much of the computers' day TestReplayAgrees takes; each hour costs a CPU second")

// firstHours copies the beginning of a conn.log whose first column is the time.
func firstHours(t *testing.T, path string, hours float64) string {
	in, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	unpacked, err := gzip.NewReader(in)
	if err != nil {
		t.Fatal(err)
	}
	var log []byte
	until := float64(exportedRecords(t, path)[0].StartMS)/1000 + 3600*hours
	for lines := bufio.NewScanner(unpacked); lines.Scan(); {
		first, _, _ := strings.Cut(lines.Text(), "\t")
		if at, err := strconv.ParseFloat(first, 64); err != nil || at < until {
			log = append(append(log, lines.Bytes()...), '\n')
		}
	}
	return writeLog(t, log)
}

// generatedLog writes an hour as a conn.log: 400 hosts that browse, 30 of them in an overlay, one that
// walks a list of C2 servers, and one that polls as many on a schedule. Further lines follow at the end.
func generatedLog(t *testing.T, further ...string) string {
	rng := rand.New(rand.NewPCG(1, 2))
	log := []byte("#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tduration\tconn_state\torig_ip_bytes\tresp_ip_bytes\n")
	connect := func(at float64, from, to string, port int) {
		log = fmt.Appendf(log, "%.3f\t%s\t%d\t%s\t%d\ttcp\t0.5\tSF\t700\t900\n", 1_765_800_000+at, from, 32_768+rng.IntN(28_000), to, port)
	}
	host := func(i int) string { return fmt.Sprintf("10.0.%d.%d", i/200, 1+i%200) }
	for i := range 400 {
		for range 8 {
			connect(3600*rng.Float64(), host(i), fmt.Sprint("198.51.100.", 1+rng.IntN(200)), 443)
			if i < 30 {
				connect(3600*rng.Float64(), host(i), host((i+1+rng.IntN(29))%30), 16_464)
			}
		}
	}
	for server := range 12 {
		for round := range 12 {
			connect(float64(275*round+20*server)+3*rng.Float64(), host(100), fmt.Sprint("203.0.113.", 1+server), 443)
			connect(float64(300*round+20*server)+3*rng.Float64(), host(101), fmt.Sprint("192.0.2.", 1+server), 443)
		}
	}
	return writeLog(t, append(log, strings.Join(further, "")...))
}

// edgeTraffic returns lines for generatedLog whose meaning depends on the customers and on a feed.
func edgeTraffic() (lines []string) {
	// A router does not say who connected, so the records need the packets and flags of whole connections.
	lines = append(lines, "#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tduration\t"+
		"conn_state\thistory\torig_pkts\torig_ip_bytes\tresp_pkts\tresp_ip_bytes\n")
	connect := func(second int, from, to string, port int, outcome string) {
		lines = append(lines, fmt.Sprintf("%d\t%s\t%d\t%s\t%d\ttcp\t0.5\t%s\n", 1_765_800_000+second, from, 40_000+len(lines), to, port, outcome))
	}
	const answered = "SF\tShADadFf\t12\t3000\t10\t900"
	const ignored = "S0\tS\t1\t60\t0\t0"
	for i := range 10 {
		connect(29*i*i, "10.0.3.1", "198.18.1.1", 60_000, answered) // only the feed says which port is the server's
		connect(31*i*i, "10.0.3.2", "198.18.2.7", 443, answered)    // a host of a listed network must be seen first
	}
	// The targets are too few for thinning, whose choice depends on a collector's random seed.
	for i := range 200 {
		connect(17*i, "10.0.3.3", fmt.Sprintf("198.19.%d.1", i), 23, ignored)
		connect(17*i, "10.0.3.4", fmt.Sprintf("198.19.%d.2", i), 25, answered)
		connect(17*i, "198.18.3.1", fmt.Sprint("10.0.1.", 1+i), 23, ignored) // an outside scanner is on no list
	}
	return lines
}

func writeLog(t *testing.T, log []byte) string {
	path := filepath.Join(t.TempDir(), "conn.log")
	if err := os.WriteFile(path, log, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// caseLine is what is compared of a case.
func caseLine(kind, level string, members []string) string {
	return fmt.Sprint(kind, ", ", level, ": ", slices.Sorted(slices.Values(members)))
}

// listLine is what is compared of a host on a list. The names of servers, the numbers of cases and
// the evidence flows are left out.
func listLine(list, host string, botScore int, findings []score.Part) string {
	line := fmt.Sprintf("%s %s", list, host)
	for _, p := range findings {
		line += fmt.Sprintf(" %s (%q, weight %d, count %d, feeds %v)", p.Kind, p.Text, p.Weight, p.Count, p.Feeds)
	}
	return fmt.Sprint(line, ", score ", botScore)
}

// results has a sorted line for each case, and for each host on the infected list or the watch list.
type results struct{ cases, lists []string }

// detectedCases returns the groups that detect finds in some files, sorted.
func detectedCases(t *testing.T, paths ...string) []string {
	t.Helper()
	return detectResults(t, paths...).cases
}

// detectResults returns what detect finds with some files and flags.
func detectResults(t *testing.T, args ...string) (r results) {
	t.Helper()
	var out, said strings.Builder
	if code := cli.Run(t.Context(), newRoot(), append([]string{"detect", "--output", "json", "--top", "1"}, args...), nil, &out, &said); code != 0 {
		t.Fatalf("%s: exit status %d, %s", args, code, said.String())
	}
	var found struct {
		Groups []struct {
			Kind, Level string
			Members     []string
		}
		Infected, Watch []listedHost
	}
	if err := json.Unmarshal([]byte(out.String()), &found); err != nil {
		t.Fatal(err)
	}
	for _, g := range found.Groups {
		r.cases = append(r.cases, caseLine(g.Kind, g.Level, g.Members))
	}
	for list, hosts := range map[string][]listedHost{score.Infected: found.Infected, score.Watch: found.Watch} {
		for _, h := range hosts {
			r.lists = append(r.lists, listLine(list, fmt.Sprint(h.ID), h.Score, h.Findings))
		}
	}
	slices.Sort(r.cases)
	slices.Sort(r.lists)
	return r
}

// applianceResults sends the flows of a file to an appliance as they end, and returns the results of
// the last epoch.
func applianceResults(t *testing.T, cfg collector.Config, path string) (r results) {
	t.Helper()
	records := exportedRecords(t, path)
	a := startSimulated(t, cfg, records[0].EndMS)
	for i := range records {
		a.advance(records[i].EndMS)
		a.check(a.router.Add(&records[i], records[i].EndMS, a.send))
	}
	a.endSlice()

	keys, err := pseudonym.ReadKeyFile(a.cfg.Keys.File)
	a.check(err)
	name := func(h flow.Host, g flow.Generation) string {
		addr, err := keys.Reveal(h.Pseudonym, g)
		a.check(err)
		return hostName(flow.AddrFrom(addr))
	}
	known := a.detector.Cases()
	for _, c := range known.All() {
		var members []string
		for _, m := range c.Members {
			members = append(members, name(m.Host, m.Generation))
		}
		if c.Seen >= known.At {
			r.cases = append(r.cases, caseLine(c.Kind, string(c.Judge().Level), members))
		}
	}
	lists := a.detector.Scores()
	for _, h := range slices.Concat(lists.Infected, lists.Watch) {
		r.lists = append(r.lists, listLine(h.List(), name(h.Host, h.Generation), h.Score, h.Parts))
	}
	slices.Sort(r.cases)
	slices.Sort(r.lists)
	return r
}

// exportedRecords returns the flows of a file as a router has them: in the order of their ends, and
// without saying who initiated a connection.
func exportedRecords(t *testing.T, path string) (records []flow.Record) {
	t.Helper()
	in, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	f, err := flowfile.New(in, path)
	if err == nil {
		err = f.Read(func(list []flow.Record) error { records = append(records, list...); return nil })
	}
	if err != nil {
		t.Fatal(err)
	}
	for i := range records {
		records[i].Direction = flow.Ingress
	}
	slices.SortStableFunc(records, func(a, b flow.Record) int { return cmp.Compare(a.EndMS, b.EndMS) })
	return records
}
