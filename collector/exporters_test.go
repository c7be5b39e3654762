package collector

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/config"
)

func anExporter(name string, from ...string) exporters.Config {
	e := exporters.Config{Name: name}
	for _, f := range from {
		var p config.Prefix
		if err := p.UnmarshalText([]byte(f)); err != nil {
			panic(err)
		}
		e.From = append(e.From, p)
	}
	return e
}

// A million forged sources leave 64 and a count; the good exporter goes on.
func TestStrangersAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) { c.Exporters = []exporters.Config{anExporter("edge", "192.0.2.0/24")} }})
		rng := rand.New(rand.NewPCG(7, 8))
		forgotten := r.v5("203.0.113.2", record{src: "10.0.0.1", dst: "10.0.0.2"}) // a router that nobody configured
		r.sources[0].feed(forgotten, forgotten)
		stranger := r.v5("203.0.113.1", record{src: "10.0.0.1", dst: "10.0.0.2"})
		batch := make([]udp.Packet, 64)
		for range 1000 {
			for i := range batch {
				stranger.From = netip.AddrPortFrom(netip.AddrFrom4([4]byte{11, byte(rng.Uint32()), byte(rng.Uint32()), byte(rng.Uint32())}), 1)
				batch[i] = stranger
			}
			r.sources[0].feed(batch...)
		}
		r.sources[0].feed(r.v5("192.0.2.7", record{src: "10.0.0.1", dst: "10.0.0.2"}))
		list := r.Exporters()
		if len(list) != 65 || list[0].Name != "edge" {
			t.Errorf("%d sources listed, the first %+v, want edge and 64 refused ones", len(list), list[0])
		}
		if !slices.ContainsFunc(list, func(e exporters.Status) bool { return e.Name == "203.0.113.2" }) {
			t.Error("a source that sends on is not among them")
		}
		answer := httptest.NewRecorder()
		r.Handler().ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/api/v1/exporters/refused", nil))
		var refused []exporters.Refused
		if err := json.Unmarshal(answer.Body.Bytes(), &refused); err != nil || len(refused) != 64 || refused[0].Packets == 0 {
			t.Errorf("the list of refused ones: got %.200s, %v", answer.Body, err)
		}
		if n := r.metric("datagrams_dropped_total", "exporter"); n != 64_002 {
			t.Errorf("%v datagrams refused, want 64002", n)
		}
		if n := r.metric("exporter_records_total", "edge"); n != 1 {
			t.Errorf("%v records of edge, want 1", n)
		}
		r.stop()
		if n := flows(paired(t, r.log.read(t).contacts)); n != 1 {
			t.Errorf("%d flows in the log, want 1", n)
		}
		r.conserved()
	})
}

func TestReloadSwapsExportersAndSeeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "seeds")
		write := func(text string) {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write("# honeypot\n10.0.0.66   # bot\n\n10.0.0.66\n2001:db8::1\n")
		r := startRig(t, setup{config: func(c *Config) {
			c.Seeds = map[string]string{"honeypot": path}
			c.Exporters = []exporters.Config{anExporter("a", "192.0.2.1")}
		}})
		send := func() {
			r.sources[0].feed(r.v5("192.0.2.1", record{src: "10.0.0.1", dst: "10.0.0.2"}),
				r.v5("192.0.2.2", record{src: "10.0.0.1", dst: "10.0.0.2"}))
		}
		send()
		cfg := r.cfg
		cfg.Exporters = []exporters.Config{anExporter("b", "192.0.2.2")}
		write("10.0.0.67\n")
		if err := r.Reload(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		if err := r.Reload(t.Context(), cfg); err != nil { // unchanged seeds are not written again
			t.Fatal(err)
		}
		send()
		write("10.0.0.67\nno address\n")
		err := r.Reload(t.Context(), cfg)
		if err != nil || !strings.Contains(r.Notice(), path+":2:") {
			t.Errorf("reload of bad seeds: %v and the notice %q, want one with %s:2:", err, r.Notice(), path)
		}
		for _, answer := range []string{`{"error": "rate limit exceeded"}`, "", "\n", "<html>\n<p>Your address 192.0.2.1 is blocked\n</html>\n"} {
			write(answer) // what a feed gives instead of its list
			if err := r.Reload(t.Context(), cfg); err != nil || r.Notice() == "" {
				t.Errorf("reload of %q: got %v and the notice %q, want only a notice", answer, err, r.Notice())
			}
		}
		if r.metric("seeds_stale") != 1 || !strings.Contains(r.Notice(), path) || !strings.Contains(r.logs.String(), "cannot read a threat feed") {
			t.Errorf("a list that cannot be read: seeds_stale %v, notice %q, log %s", r.metric("seeds_stale"), r.Notice(), r.logs)
		}
		write("10.0.0.67\n")
		if err := r.Reload(t.Context(), cfg); err != nil || r.metric("seeds_stale") != 0 || r.Notice() != "" {
			t.Errorf("after it was mended: %v, seeds_stale %v, notice %q", err, r.metric("seeds_stale"), r.Notice())
		}
		cfg.Exporters = []exporters.Config{anExporter("b", "192.0.2.2"), anExporter("b", "192.0.2.3")}
		if err := r.Reload(t.Context(), cfg); err == nil {
			t.Error("two exporters of one name: no error")
		}
		if a, b := r.metric("datagrams_dropped_total", "exporter"), r.metric("exporter_records_total", "b"); a != 2 || b != 1 {
			t.Errorf("%v datagrams refused, %v records of b, want 2 and 1", a, b)
		}
		r.stop()
		got := r.log.read(t).seeds
		if len(got) < 3 || len(got[0].Hosts) != 2 || got[2].Feeds[0].Problem == "" {
			t.Fatalf("seeds in the log: %+v, want 2 hosts, then 1, then a problem", got)
		}
		for _, told := range got[1:] {
			if len(told.Hosts) != 1 {
				t.Fatalf("seeds in the log: %+v, want the feed to keep its host", told)
			}
		}
		if want := (wire.Seed{Host: r.host("10.0.0.67"), Generation: 1, Feed: "honeypot"}); got[1].Hosts[0] != want || got[1].Source != "pop-1" {
			t.Errorf("seed %+v of %q, want %+v of pop-1", got[1].Hosts[0], got[1].Source, want)
		}
	})
}

// Once exporters are named, nobody is unnamed: an alert for silent exporters
// would wait for him for ever.
func TestReloadNamesExporters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		r.sources[0].feed(r.v5("192.0.2.1", record{src: "10.0.0.1", dst: "10.0.0.2"}))
		r.metric("exporter_last_seen_timestamp_seconds", exporters.Unnamed)
		cfg := r.cfg
		cfg.Exporters = []exporters.Config{anExporter("a", "192.0.2.2")}
		if err := r.Reload(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		if all, a := r.metric("exporter_last_seen_timestamp_seconds"), r.metric("exporter_last_seen_timestamp_seconds", "a"); all != a || a != 0 {
			t.Errorf("last seen: a %v, all exporters together %v, want 0", a, all)
		}
		r.stop()
	})
}

func TestSeedsAreWithdrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		seeds := filepath.Join(dir, "seeds")
		if err := os.WriteFile(seeds, []byte("10.0.0.66\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		first := startRig(t, setup{keys: filepath.Join(dir, "keys"), config: func(c *Config) { c.Seeds = map[string]string{"a": seeds} }})
		first.stop()
		startRig(t, setup{keys: filepath.Join(dir, "keys"), log: first.log}).stop()
		got := first.log.read(t).seeds
		if len(got) != 2 || len(got[1].Hosts) != 0 {
			t.Errorf("seeds in the log: %+v, want one host, then none", got)
		}
	})
}

// Hosts of a listed network are seeds in the slice after they were seen. A feed that broke
// does not keep a collector from starting, and the seeds in the log stay.
func TestListedNetworks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		drop, keys := filepath.Join(dir, "drop"), filepath.Join(dir, "keys")
		write := func(text string) {
			if err := os.WriteFile(drop, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write("; DROP\n10.0.0.0/16 ; SBL1\n")
		use := func(c *Config) { c.Seeds = map[string]string{"drop": drop} }
		first := startRig(t, setup{keys: keys, config: use})
		first.sources[0].feed(first.v5("192.0.2.1", record{src: "10.0.0.1", dst: "10.1.0.2"}))
		time.Sleep(first.cfg.Flush + first.cfg.Slice)
		first.stop()
		write("<html>\n")
		second := startRig(t, setup{keys: keys, config: use, log: first.log})
		time.Sleep(2 * second.cfg.Slice)
		second.stop()
		if !strings.Contains(second.logs.String(), drop+":1: ") {
			t.Errorf("no line about the feed that broke:\n%s", second.logs)
		}
		got := first.log.read(t).seeds
		want := wire.Seed{Host: first.host("10.0.0.1"), Generation: 1, Feed: "drop"}
		if len(got) != 3 || len(got[0].Hosts) != 0 || !slices.Equal(got[1].Hosts, []wire.Seed{want}) || !slices.Equal(got[2].Hosts, got[1].Hosts) {
			t.Errorf("seeds in the log: %+v, want none, then twice %+v", got, want)
		}
	})
}

func TestExportersAPI(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{workers: 2, config: func(c *Config) {
			c.Exporters = []exporters.Config{anExporter("edge", "192.0.2.1"), anExporter("rest", "192.0.2.0/24")}
			c.Exporters[0].Sampling.Default = 100
		}})
		time.Sleep(time.Second) // not at the moment of a flush
		for range 3 {
			for i := range 10 {
				r.sources[i%2].feed(r.v5("192.0.2.1", record{src: "10.0.0.1", dst: "10.0.0.2"}, record{src: "10.0.0.1", dst: "10.0.0.3"}))
			}
			time.Sleep(r.cfg.Flush)
		}
		time.Sleep(time.Second)
		w := httptest.NewRecorder()
		r.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/api/v1/exporters", nil))
		var list []map[string]any
		if err := json.Unmarshal(w.Body.Bytes(), &list); err != nil {
			t.Fatalf("%s: %v", w.Body, err)
		}
		if len(list) != 2 {
			t.Fatalf("%d exporters, want edge and the silent rest: %s", len(list), w.Body)
		}
		for key, want := range map[string]any{"name": "edge", "configured": true, "records": 60.0, "packets": 30.0, "sampling": 100.0, "rate": 2.0} {
			if got := list[0][key]; got != want {
				t.Errorf("%s: got %v, want %v", key, got, want)
			}
		}
		for _, key := range []string{"lost", "templates", "last_seen_seconds", "clock_skew", "versions", "dropped"} {
			if _, ok := list[0][key]; !ok {
				t.Errorf("no %s in %s", key, w.Body)
			}
		}
		if s := r.Status(); s.Workers != 2 || s.Records != 60 || s.Name != "pop-1" || s.Generation != 1 {
			t.Errorf("status %+v", s)
		}
		r.stop()
	})
}

// Whoever sends something that does not become flow records is listed with the
// reason, and so is a configured exporter that sends nothing.
func TestExportersWithProblems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{config: func(c *Config) {
			c.Exporters = []exporters.Config{anExporter("good", "192.0.2.1"), anExporter("silent", "192.0.2.2"),
				anExporter("old", "192.0.2.3"), anExporter("template", "192.0.2.4")}
		}})
		packet := func(from string, words ...uint16) udp.Packet {
			b := make([]byte, 0, 2*len(words)+udp.Slack)
			for _, w := range words {
				b = binary.BigEndian.AppendUint16(b, w)
			}
			return udp.Packet{From: netip.AddrPortFrom(netip.MustParseAddr(from), 9), Data: b}
		}
		r.sources[0].feed(r.v5("192.0.2.1", record{src: "10.0.0.1", dst: "10.0.0.2"}),
			packet("192.0.2.3", 7, 1, 0, 0),
			packet("192.0.2.4", 9, 1, 0, 0, 0, 0, 0, 1, 0, 1, 256, 8, 1, 2), // data without a template
			packet("198.51.100.7", 10, 16, 0, 0, 0, 0, 0, 0))
		check := func(want ...string) {
			t.Helper()
			var got []string
			for _, e := range r.Exporters() {
				if (e.Problem == "") != (e.Advice == "") {
					t.Errorf("%s: %q, and the advice is %q", e.Name, e.Problem, e.Advice)
				}
				got = append(got, fmt.Sprintf("%s %v %t: %s", e.Name, e.Versions, e.LastSeenSeconds != nil, e.Problem))
			}
			if !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		check("good [5] true: ", "198.51.100.7 [10] true: refused packets: 1 (not in collector.exporters)",
			"old [7] true: unreadable packets: 1 (unknown_version)", "silent [] false: no packets received",
			"template [9] true: no flow records: no_template")
		time.Sleep(5*time.Minute + time.Second)
		if e := r.Exporters()[0]; e.Name != "good" || e.Problem != "silent for 5 min" {
			t.Errorf("after 5 minutes without a packet: %+v", e)
		}
		cfg := r.cfg
		cfg.Exporters = append(cfg.Exporters, anExporter("new", "198.51.100.7"))
		if err := r.Reload(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour + time.Second)
		check("good [5] true: silent for 65 min", "new [] false: no packets received", "old [] false: no packets received",
			"silent [] false: no packets received", "template [9] true: no flow records: no_template")
		r.stop()
	})
}

func TestUnnamedExportersShowTheirAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		r.sources[0].feed(r.v5("192.0.2.9", record{src: "10.0.0.1", dst: "10.0.0.2"}))
		list := r.Exporters()
		if len(list) != 1 || list[0].Name != "192.0.2.9" || list[0].Configured {
			t.Errorf("exporters %+v, want 192.0.2.9", list)
		}
		if !strings.Contains(r.logs.String(), "level=WARN") {
			t.Error("no warning that everybody is accepted")
		}
		r.stop()
	})
}

func TestStartRefuses(t *testing.T) {
	f := func(want string, s setup) {
		t.Helper()
		r := newRig(t, s)
		err := r.Start(t.Context())
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("Start: %v, want one line with %q", err, want)
		}
		if err := r.Stop(context.Background()); err != nil {
			t.Errorf("Stop after a failed Start: %v", err)
		}
	}
	keys := filepath.Join(t.TempDir(), "keys")
	if r := startRig(t, setup{keys: keys}); r != nil {
		r.stop()
		if info, err := os.Stat(keys); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("key file of the first start: %v, %v", info, err)
		}
		if !strings.Contains(r.logs.String(), "pseudonymisation key created") {
			t.Error("the first start does not say that it made a key")
		}
	}
	f("no such file", setup{keys: filepath.Join(t.TempDir(), "none", "keys")})
	f("generation 7", setup{keys: keys, config: func(c *Config) { c.Keys.Generation = 7 }})
	f(`realm "default"`, setup{keys: keys, config: func(c *Config) { c.Keys.Realm = "vrf" }})
	bad := newMemLog()
	bad.SetFault(refuses)
	f("injected", setup{keys: keys, log: bad})
	odd := newMemLog()
	if _, err := odd.Append(t.Context(), 0, wire.Message{Key: "commit.pop-1", Payload: []byte("garbage")}); err != nil {
		t.Fatal(err)
	}
	f(`"commit.pop-1"`, setup{keys: keys, log: odd})
	if err := os.Chmod(keys, 0o644); err != nil {
		t.Fatal(err)
	}
	f("mode 0644", setup{keys: keys})
}

// Forged templates and numbers are counted, shown per exporter, and logged
// once a minute at most, without an address.
func TestAlarms(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		number := uint32(0)
		send := func(port uint16, sequence uint32, body ...uint16) {
			b := binary.BigEndian.AppendUint32([]byte{0, 10, 0, byte(16 + 4 + 2*len(body))}, uint32(r.deps.Now().Unix()))
			b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, sequence), 7)
			b = append(b, 0, 2, 0, byte(4+2*len(body)))
			for _, w := range body {
				b = binary.BigEndian.AppendUint16(b, w)
			}
			r.sources[0].feed(udp.Packet{From: netip.AddrPortFrom(netip.MustParseAddr("203.0.113.97"), port), Data: slices.Grow(b, udp.Slack)})
		}
		own, forged := []uint16{256, 2, 8, 4, 12, 4}, []uint16{256, 2, 12, 4, 8, 4}
		count := func() int { return strings.Count(r.logs.String(), "conflicting sequence numbers or templates") }
		send(9, number, own...)
		send(9, number, own...)
		time.Sleep(r.cfg.Flush + time.Second)
		if count() != 0 {
			t.Fatalf("an alarm without a cause: %s", r.logs)
		}
		for i := range uint16(12) { // two minutes
			send(1000+i, 4_000_000_000, forged...)
			send(9, number, own...)
			time.Sleep(r.cfg.Flush)
		}
		if n := count(); n < 2 || n > 3 {
			t.Errorf("%d alarms in two minutes, want 2 or 3", n)
		}
		if strings.Contains(r.logs.String(), "203.0.113") {
			t.Error("an alarm shows an address")
		}
		contests, forks := r.metric("template_contests_total"), r.metric("sequence_forks_total")
		if contests != 12 || forks < 12 {
			t.Errorf("%v contests and %v forks, want 12 and at least as many", contests, forks)
		}
		if e := r.Exporters(); len(e) != 1 || e[0].TemplateContests != 12 || float64(e[0].Forks) != forks {
			t.Errorf("exporters: %+v", e)
		}
		r.stop()
	})
}
