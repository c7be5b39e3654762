package lists

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// A few days of each kind: the bots are found, and no look-alike is accused.
func TestGenerated(t *testing.T) {
	c := GeneratedConfig{
		Kinds: slices.Concat(subscriber.Bots, subscriber.Benign), Records: 20_000, LeastDays: 2, BotDays: 20, Seed: 1, Hosts: true,
		Views: []subscriber.View{{Sampling: 1000}, {Sampling: 1000, Outbound: true}, {Sampling: 1}},
	}
	if testing.Short() {
		c.Views, c.Records = c.Views[:1], 2000
	}
	all, err := MeasureGenerated(t.Context(), c, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, cell := range slices.Concat(all...) {
		if cell.Bot && cell.Infected < int(leastFound(cell)*float64(cell.Hosts)) || !cell.Bot && cell.Infected > 0 {
			t.Errorf("seed 1, %s at %s: %d of %d are on the infected list: %+v", cell.Kind, cell.View, cell.Infected, cell.Hosts, cell.Wrong)
		}
	}
}

// leastFound returns the share of a cell's bots that must be found. It is lower where docs/accuracy.md
// names a limit.
func leastFound(c Cell) float64 {
	switch {
	case strings.HasPrefix(c.Kind, "guess-") && c.Sampling > 1, c.Kind == "ping-sweep" && c.Outbound:
		return 0
	case c.Kind == "udp-flood" && c.Outbound: // only tiny packets fit no upload
		return .1
	case c.Kind == "udp-flood" && c.Sampling > 1: // on a port of no known service, it may be a speed test
		return .75
	case c.Outbound && (c.Kind == "udp-flood-ports" || c.Kind == "ack-flood"):
		return .5
	case c.Kind == "c2-held", c.Kind == "c2-beacon":
		return .7
	}
	return .9
}

// directory writes files, and returns where they are.
func directory(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// probes returns a Zeek log in which a host sends SYNs to 500 addresses of a network, from a time on.
func probes(host, network string, second int) string {
	var b strings.Builder
	b.WriteString("#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tconn_state\torig_pkts\torig_ip_bytes\n")
	for i := range 500 {
		fmt.Fprintf(&b, "%d\t%s\t40000\t%s.%d.%d\t23\ttcp\tS0\t1\t60\n", second+i, host, network, i/250, 1+i%250)
	}
	return b.String()
}

// Captures that share an address stay apart. An operator sees neither a scan of private addresses nor
// what happens after the first day.
func TestCapturesAreJoined(t *testing.T) {
	const host, day = "192.168.1.5", 86_400
	request := "\t" + host + "\t40000\t203.0.113.9\t443\ttcp\tSF\t6\t900\n"
	dir := directory(t, map[string]string{
		TruthFile:  "label\tfile\taddress\nmirai\tbot.log\t" + host + "\nharmless\tlan.log\t192.168.1.0/24\nharmless\tlate.log\t" + host + "\n",
		"bot.log":  probes(host, "45.1", 100),
		"lan.log":  probes(host, "10.1", 1_700_000_000) + fmt.Sprint(1_700_000_000, request, 1_700_000_000+day/2, request),
		"late.log": probes(host, "45.2", 1_600_000_000+day) + fmt.Sprint(1_600_000_000, request),
	})
	r, err := MeasureReal(t.Context(), RealConfig{Captures: dir, Views: []subscriber.View{{Sampling: 1}}, Hosts: true})
	if err != nil {
		t.Fatal(err)
	}
	o := r.Rows[0].Alone
	if o.Bots != (Count{Hosts: 1, Infected: 1}) || o.Benign != (Count{Hosts: 2}) || r.BenignDays != .5 || o.Hosts[0].Name != "bot "+host || o.Hosts[0].List != score.Infected {
		t.Errorf("got %+v and %v benign days, want the one bot infected, and two benign hosts with half a day", o, r.BenignDays)
	}
}

func TestBadTruth(t *testing.T) {
	f := func(truth, want string) {
		t.Helper()
		_, err := MeasureReal(t.Context(), RealConfig{Captures: directory(t, map[string]string{TruthFile: truth})})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", truth, err, want)
		}
	}
	const head = "file\taddress\tlabel\n"
	f("", "want the columns")
	f(head+"a.log\t10.0.0.1\tmirai\n", "a.log: no such file")
}

// The figures of docs/accuracy.md hold for the real hosts, where they are at hand.
func TestRealHosts(t *testing.T) {
	if testing.Short() {
		t.Skip("reads 83 captures")
	}
	views := []subscriber.View{{Sampling: 1}, {Sampling: 1, Outbound: true}, {Sampling: 100}, {Sampling: 1000, Outbound: true}}
	r, err := MeasureReal(t.Context(), RealConfig{Captures: peer.Data(t, "data", "hosts"), Views: views, Seed: 1, Hosts: true})
	if err != nil {
		t.Fatal(err)
	}
	if bots := r.Rows[0].Alone.Bots; bots.Infected < 13 || bots.Infected+bots.Watch < 30 {
		t.Errorf("got %+v, want 13 on the infected list and 30 on either", bots)
	}
	for _, row := range r.Rows {
		if len(row.FalseAlerts) > 0 {
			t.Errorf("%s: false alerts %q", row.View, row.FalseAlerts)
		}
		for _, h := range slices.Concat(row.Alone.Hosts, row.Mixed.Hosts) {
			if h.Label == harmless && h.List == score.Infected {
				t.Errorf("%s: accused %+v", row.View, h)
			}
		}
	}
}

// Over a week a look-alike has seven times as many peers, and still reaches no threshold.
func TestLookAlikesOverAWeek(t *testing.T) {
	c := GeneratedConfig{
		Kinds: subscriber.Benign, Views: []subscriber.View{{Sampling: 4096, Outbound: true}},
		Records: peer.Size(5000, 1000), LeastDays: 1, BotDays: 1, Window: 7, Seed: 1, Hosts: true,
	}
	all, err := MeasureGenerated(t.Context(), c, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, cell := range slices.Concat(all...) {
		if cell.Infected > 0 {
			t.Errorf("seed 1, %s: %d of %d are on the infected list: %+v", cell.Kind, cell.Infected, cell.Hosts, cell.Wrong)
		}
	}
}

func TestBotCloudsExperiment(t *testing.T) {
	rows, err := MeasureBotCloud(t.Context(), BotCloudConfig{Overlays: []botnet.Family{botnet.Kademlia}, Hosts: 10_000, Share: .01, Known: 20, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if r := rows[0]; r.TPR < .99 || r.Bots.Hosts != 80 || r.Benign.Hosts < 9890 || r.Benign.Infected > 0 {
		t.Errorf("seed 1: got %+v, want 99 %% of 80 bots, and no benign host accused", r)
	}
}
