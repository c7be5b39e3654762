package collector

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

const webServer = "198.51.100.9"

// subscriber returns the host of a name.
func (r *rig) subscriber(name string) flow.Host {
	r.t.Helper()
	keys, err := pseudonym.ReadKeyFile(r.cfg.Keys.File)
	if err != nil {
		r.t.Fatal(err)
	}
	return r.permuterOf().Host(keys.Namer().Subscriber(name))
}

// account tells the collector that a session begins now.
func (r *rig) account(name, session, address string) {
	prefix := netip.PrefixFrom(netip.MustParseAddr(address), 32)
	r.holders.Apply(subscribers.Update{Name: name, Session: session, NAS: "bng", Prefixes: []netip.Prefix{prefix}, Time: r.deps.Now()})
}

// visit sends a flow to the web server that ended some time ago.
func (r *rig) visit(address string, port uint16, ago time.Duration) {
	r.sources[0].feed(r.v5("192.0.2.1", record{src: address, dst: webServer, sport: port, dport: 443, start: -ago, end: -ago}))
}

// visitors stops the collector, and returns the contacts with the web server by their other host.
func (r *rig) visitors() map[flow.Host][]flow.Contact {
	r.t.Helper()
	r.stop()
	r.conserved()
	byHost := map[flow.Host][]flow.Contact{}
	for _, c := range paired(r.t, r.log.read(r.t).contacts) {
		if c.Remote != r.host(webServer) {
			c = c.Flip()
		}
		byHost[c.Local] = append(byHost[c.Local], c)
	}
	return byHost
}

func wantFlows(t *testing.T, visitors map[flow.Host][]flow.Contact, want map[flow.Host]uint64) {
	t.Helper()
	got := map[flow.Host]uint64{}
	for h, contacts := range visitors {
		got[h] = flows(contacts)
	}
	if !maps.Equal(got, want) {
		t.Errorf("flows by host: got %v, want %v", got, want)
	}
}

// A line is one host on each of its addresses, and an address is each of its holders in turn.
func TestFlowsOfSubscribers(t *testing.T) {
	const first, second, unknown = "203.0.113.1", "203.0.113.2", "203.0.113.3"
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		r.visit(first, 40001, 0)
		r.account("anna", "a1", first) // after its flow
		time.Sleep(time.Minute)
		r.account("anna", "a2", second)
		r.account("ben", "b1", first)
		r.visit(first, 40002, 0) // of either
		time.Sleep(time.Minute)
		r.visit(first, 40003, 90*time.Second) // exported late
		time.Sleep(time.Minute)
		r.visit(first, 40004, 0)
		r.visit(second, 40005, 0)
		r.visit(unknown, 40006, 0)

		visitors := r.visitors()
		wantFlows(t, visitors, map[flow.Host]uint64{r.subscriber("anna"): 3, r.subscriber("ben"): 1, r.host(unknown): 1})
		if n := r.metric("records_filtered_total", "ambiguous"); n != 1 {
			t.Errorf("%v records are ambiguous, want 1", n)
		}
		// Without prefixes nobody is marked, or the unknown address would be an outside host.
		if c := visitors[r.subscriber("ben")][0]; c.Bits&flow.BitCustomer != 0 {
			t.Error("a subscriber is marked as a customer")
		}
		for _, c := range visitors[r.subscriber("anna")] {
			want := r.host(first).Pseudonym
			if c.OutFlow.SrcPort == 40005 {
				want = r.host(second).Pseudonym
			}
			if !c.OutFlow.Translated || c.Public != want {
				t.Errorf("the flow %+v lacks its own address", c.OutFlow)
			}
		}
	})
}

func TestStaticLinesAreReloaded(t *testing.T) {
	const address = "203.0.113.1"
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "lines.csv")
		write := func(text string) {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write("203.0.113.0/29,anna\n")
		r := startRig(t, setup{config: func(c *Config) { c.Subscribers.Lines = path }})
		visitLater := func(port uint16) {
			time.Sleep(time.Minute)
			r.visit(address, port, 0)
			time.Sleep(time.Minute)
		}
		visitLater(40001)

		reload := func(text string) {
			write(text)
			if err := r.Reload(t.Context(), r.cfg); err != nil {
				t.Fatal(err)
			}
		}
		for _, empty := range []string{"", "prefix,name\n", "prefix,name\n203.0.113.256,carl\n"} {
			reload(empty)
			if got := r.subscribersNotice(); got != keepsLines {
				t.Errorf("after %q: got the notice %q, want %q", empty, got, keepsLines)
			}
		}
		visitLater(40002)

		reload("203.0.113.256,carl\n203.0.113.0/29,ben\n")
		if got := r.holders.read(); got.lineFaults != 2 || got.linesFlaw != "" {
			t.Errorf("got %+v, want two bad rows in all, and the new lines", got)
		}
		if got := r.cfg.Subscribers.LineWarnings(); len(got) != 1 || !strings.Contains(got[0], "line 1") || strings.Contains(got[0], "carl") {
			t.Errorf("got the warnings %q, want the bad line and no name", got)
		}
		visitLater(40003)

		r.cfg.Subscribers.Lines = ""
		reload("")
		visitLater(40004)
		wantFlows(t, r.visitors(), map[flow.Host]uint64{r.subscriber("anna"): 2, r.subscriber("ben"): 1, r.host(address): 1})
	})
}

func TestBadListsDoNotStopTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		write := func(name, text string) {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write("dhcpd.leases", fmt.Sprintf("lease 203.0.113.300 {\n}\nlease 203.0.113.9 {\n  starts epoch %d;\n  ends never;\n"+
			"  binding state active;\n  hardware ethernet 02:00:00:00:00:09;\n}\n", time.Now().Unix()-60))
		for _, list := range []string{"name,ip\nzoe,\nyuri,soon\nanna,203.0.113.1\n", ""} { // the second start finds an empty file
			write("lines.csv", list)
			r := startRig(t, setup{keys: filepath.Join(dir, "keys"), config: func(c *Config) {
				c.Subscribers.File = filepath.Join(dir, "subscribers")
				c.Subscribers.Lines = filepath.Join(dir, "lines.csv")
				c.Subscribers.Kea.Files = []string{filepath.Join(dir, "dhcpd.leases")}
			}})
			time.Sleep(time.Minute)
			r.visit("203.0.113.1", 40001, 0)
			r.visit("203.0.113.9", 40002, 0)
			wantFlows(t, r.visitors(), map[flow.Host]uint64{r.subscriber("anna"): 1, r.subscriber("02:00:00:00:00:09"): 1})
		}
	})
}

func TestRefusedReloadKeepsLines(t *testing.T) {
	r := startRig(t, setup{config: func(c *Config) {
		c.Sessions.Listen = []string{"127.0.0.1:0"}
		c.Exporters = []exporters.Config{{Name: "edge", From: []config.Prefix{{Prefix: netip.MustParsePrefix("127.0.0.1/32")}}}}
	}})
	defer r.stop()
	cfg := r.cfg
	cfg.Subscribers.Lines = filepath.Join(t.TempDir(), "lines.csv")
	if err := os.WriteFile(cfg.Subscribers.Lines, []byte("203.0.113.0/29,anna\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg.Sessions.TLS, _ = certify(t)
	if err := r.Reload(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "needs a restart") {
		t.Errorf("TLS switched on: got %v, want a refusal", err)
	}
	if r.holders.InUse() {
		t.Error("the lines of the refused configuration are in use")
	}
}

// testdata/30b91a3 has the key file and the port blocks that this release saved after cgnat.pcap.
func TestPortBlocksOfAnEarlierRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("testdata/30b91a3")); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(filepath.Join(dir, "keys"), 0o600); err != nil {
			t.Fatal(err)
		}
		for range 2 { // from the former file, then from the table's
			r := startRig(t, setup{keys: filepath.Join(dir, "keys"), config: func(c *Config) {
				c.Templates.File = filepath.Join(dir, "templates")
				c.Subscribers.File = filepath.Join(dir, "subscribers")
			}})
			r.visit("203.0.113.7", 1024, 0)
			wantFlows(t, r.visitors(), map[flow.Host]uint64{r.host("100.64.0.1"): 1})
			if _, err := os.Stat(filepath.Join(dir, "templates.ports")); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("the former file is still there: %v", err)
			}
		}
	})
}

// Two BNGs give out one address, and each exports its own flows. The second also has a session without accounting.
func TestPoolsOfTwoRouters(t *testing.T) {
	const both, lost, north, south = "100.64.0.1", "100.64.0.2", "192.0.2.1", "192.0.2.2"
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		connect := func(name, nas, address string) {
			prefix := netip.PrefixFrom(netip.MustParseAddr(address), 32)
			r.holders.Apply(subscribers.Update{Name: name, Session: name, NAS: nas, Prefixes: []netip.Prefix{prefix}, Time: r.deps.Now()})
		}
		send := func(router, address string, port uint16) {
			r.sources[0].feed(r.v5(router, record{src: address, dst: webServer, sport: port, dport: 443}))
			time.Sleep(time.Minute)
		}
		connect("anna", north, both)
		connect("ben", south, both)
		connect("carl", north, lost)
		time.Sleep(time.Minute)
		send(north, both, 40001)
		send(south, both, 40002)
		send(south, both, 40003)
		send(south, lost, 40004)
		send(north, lost, 40005)
		if problem := r.subscribersNotice(); problem != "" {
			t.Errorf("got the problem %q", problem)
		}

		visitors := r.visitors()
		wantFlows(t, visitors, map[flow.Host]uint64{r.subscriber("anna"): 1, r.subscriber("ben"): 2, r.subscriber("carl"): 1, r.host(lost): 1})
		if c := visitors[r.subscriber("ben")][0]; !c.OutFlow.Translated || c.Public != r.host(both).Pseudonym {
			t.Errorf("the flow %+v lacks its own address", c.OutFlow)
		}
	})
}
