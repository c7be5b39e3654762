package field

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

func host(text string) netip.Addr { return netip.MustParseAddr(text) }

func save(t *testing.T, dir, name, content string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

const argusColumns = "StartTime,Dur,Proto,SrcAddr,Sport,Dir,DstAddr,Dport,State,sTos,dTos,TotPkts,TotBytes,SrcBytes,Label\n"

func argus(from netip.Addr, to string, port int, label string) string {
	return fmt.Sprintf("2011/08/18 15:40:%02d.1,1,udp,%s,40000,<->,%s,%d,CON,0,0,2,300,100,flow=%s\n", port%60, from, to, port, label)
}

const zeekColumns = "#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tduration\torig_ip_bytes\tresp_ip_bytes\n"

// captures writes a campus with 60 bots of a botnet and 300 other hosts, and a log of two
// computers of which one is infected.
func captures(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	campus := argusColumns
	inside := func(i uint32) netip.Addr { return netip.AddrFrom4([4]byte{10, 1, byte(i >> 8), byte(i)}) }
	for i := range uint32(360) {
		for range 5 {
			campus += argus(inside(i), fmt.Sprintf("198.51.%d.%d", rng.IntN(200), rng.IntN(200)), 443, "Background")
		}
	}
	overlay, err := botnet.Build(botnet.Kademlia, 60, rng)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range overlay.Links {
		campus += argus(inside(l.From), inside(l.To).String(), 16464, "From-Botnet-V1-UDP")
	}
	save(t, dir, "campus.binetflow", campus)
	computers := zeekColumns
	for i := range 20 {
		for _, from := range []string{"10.7.0.1", "10.8.0.1"} {
			computers += fmt.Sprintf("%d\t%s\t50000\t203.0.113.%d\t443\ttcp\t1\t100\t200\n", 1400000000+i*i, from, rng.IntN(250))
		}
	}
	save(t, dir, "computers.log", computers)
	save(t, dir, "computers.truth", "# who\n10.7.0.1 miner\n10.8.0.0/24 harmless\n")
	save(t, dir, "lonely.log", zeekColumns+"1400000000\t10.9.0.1\t50000\t203.0.113.9\t443\ttcp\t1\t100\t200\n")
	save(t, dir, "lonely.truth", "10.9.0.1 miner\n") // without its bot nothing is left
	save(t, dir, "README.md", "Captures.\n")
	return dir
}

// All captures of a directory are judged, by a flowhound of this source.
func TestMeasure(t *testing.T) {
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	temp := t.TempDir()
	program, err := Build(t.Context(), temp)
	if err != nil {
		t.Fatal(err)
	}
	got := make(map[string]Result)
	var all []Result
	c := Config{Captures: captures(t), Program: program, Temp: temp}
	err = Measure(t.Context(), c, func(r Result) {
		got[r.String()] = r
		all = append(all, r)
	})
	if err != nil {
		t.Fatal(err)
	}
	if r := got["campus"]; r.Hosts != 360 || r.Bots != 60 || r.Found < 55 || r.Place != 1 || r.False > 0 || r.Orders[0].Half != r.Others {
		t.Errorf("campus: got %+v, want nearly all of 60 bots in the first case", r)
	}
	for name, hosts := range map[string]int{"campus without its bots": 300, "computers without its bots": 1, "computers": 2, "computers inside campus": 362, "lonely": 1, "campus without its bots, as an edge list": 300, "campus without its bots, as NetFlow v5 to a running appliance": 300} {
		if r, ok := got[name]; !ok || r.Hosts != hosts || r.False > 0 {
			t.Errorf("%s: got %+v, want %d hosts and no false case", name, r, hosts)
		}
	}
	all = append(all, plantOne(t, c))
	var text strings.Builder
	if err := Results(all).WriteTable(&text); err != nil || strings.Count(text.String(), "\n") != 29 {
		t.Errorf("%v, got the tables\n%s", err, text.String())
	}
}

// plantOne hides a botnet in the campus without its bots, looks whether a flowhound that runs
// finds it, and returns the result.
func plantOne(t *testing.T, c Config) Result {
	t.Helper()
	all, err := open(c.Captures)
	if err != nil {
		t.Fatal(err)
	}
	clean, err := all[0].clean(c.Temp)
	if err != nil {
		t.Fatal(err)
	}
	if got := len(clean.plantings(botnet.Families, 2)); got != 2*2*3*len(botnet.Families) {
		t.Errorf("%d plantings, want two of 32, 42 and 215 bots of each overlay, in both views", got)
	}
	p := Planting{Overlay: botnet.Chord, Bots: 42, Draw: 1}
	n, err := clean.plant(p, c.Temp)
	if err != nil {
		t.Fatal(err)
	}
	live := n.asExports()
	r, err := live.measure(t.Context(), c)
	if err != nil || r.Bots != 42 || r.Found < 38 || r.Cases != 1 || r.Others > 0 {
		t.Errorf("%v: got %+v, %v, want 42 bots in one case", p, r, err)
	}
	r.Planted = &p
	return r
}

// At the edge every flow has one of the watched bots at one end. Equal draws are equal.
func TestPlantAtEdge(t *testing.T) {
	dir := t.TempDir()
	all, err := open(captures(t))
	if err != nil {
		t.Fatal(err)
	}
	clean, err := all[0].clean(dir)
	if err != nil {
		t.Fatal(err)
	}
	var before string
	for range 2 {
		n, err := clean.plant(Planting{Overlay: botnet.Chord, Bots: 30, Edge: true, Draw: 3}, dir)
		if err != nil || len(n.truth.Bots()) != 30 {
			t.Fatalf("%v, %d bots inside", err, len(n.truth.Bots()))
		}
		links := 0
		_, err = truth.ReadFlows(n.files[1], func(r *flow.Record) {
			links++
			a, b := hostOf(r.Src), hostOf(r.Dst)
			bothOutside := n.truth.Of(a).Uncounted && n.truth.Of(b).Uncounted
			if bothOutside || !n.truth.IsBot(a) || !n.truth.IsBot(b) {
				t.Errorf("%v to %v: want one of the watched bots and another bot", a, b)
			}
		})
		if err != nil || links < 30*10 {
			t.Errorf("%v, %d flows", err, links)
		}
		text, _ := os.ReadFile(n.files[1])
		if before != "" && before != string(text) {
			t.Error("two botnets of one draw differ")
		}
		before = string(text)
	}
}

// A case is true if most of the watched hosts in it are bots, whoever else is in it.
func TestJudge(t *testing.T) {
	n := network{truth: truth.New(), watched: make([]netip.Addr, 5)}
	n.truth.Add(netip.MustParsePrefix("10.0.0.0/8"), truth.Named(truth.Harmless))
	for _, bot := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"} {
		n.truth.Set(host(bot), truth.Named("a"))
	}
	f := func(level finding.Level, members ...string) (c truth.Case) {
		c.Summary.Level = level
		for _, m := range members {
			c.Hosts = append(c.Hosts, host(m))
		}
		return c
	}
	const dismissed = finding.Harmless
	cases := []truth.Case{
		f("unclear", "10.0.0.1", "10.0.0.8", "192.0.2.1"),               // as many harmless hosts
		f("unclear", "192.0.2.1", "192.0.2.2"),                          // nobody who was watched
		f(dismissed, "10.0.0.20", "192.0.2.20"),                         // not shown, rightly
		f(dismissed, "10.0.0.3", "192.0.2.20"),                          // not shown, wrongly
		f("unclear", "10.0.0.1", "10.0.0.2", "10.0.0.9", "192.0.2.3"),   // a botnet
		f("unclear", "10.0.0.9", "10.0.0.10"),                           // harmless
		f("unclear", "192.0.2.4", "192.0.2.5", "10.0.0.2", "192.0.2.3"), // one bot and its peers
	}
	type plain Result
	want := plain{Hosts: 5, Bots: 3, Found: 2, Cases: 2, False: 3, FalseHosts: 5, FalseLevel: "unclear", Others: 8, Dismissed: 1, Place: 3, Ahead: 3}
	if got := plain(n.result(n.truth.Score(&truth.Report{Cases: cases}))); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// An IPv6 address in a label file stands for its subscriber's network, as in flowhound detect.
func TestIPv6BotIsWatched(t *testing.T) {
	dir := t.TempDir()
	save(t, dir, "a.log", zeekColumns+"1400000000\t2001:db8::1\t50000\t2001:db8:1::9\t443\ttcp\t1\t100\t200\n")
	save(t, dir, "a.truth", "2001:db8::1 miner\n")
	all, err := open(dir)
	if err != nil {
		t.Fatal(err)
	}
	n, err := all[0].network()
	if want := []netip.Addr{host("2001:db8::")}; err != nil || !slices.Equal(n.watched, want) {
		t.Errorf("got %v, %v, want %v", n.watched, err, want)
	}
}

// Hosts of one score are looked at together, and those without any never.
func TestOrder(t *testing.T) {
	f := func(bots, others []float64, first, half int) {
		t.Helper()
		score := make(map[netip.Addr]float64)
		n := network{truth: truth.New()}
		for i, s := range slices.Concat(bots, others) {
			h := netip.AddrFrom4([4]byte{10, 0, 0, byte(i)})
			if i < len(bots) {
				n.truth.Set(h, truth.Named("bot"))
			}
			n.watched = append(n.watched, h)
			score[h] = s
		}
		if got := n.order("x", func(h netip.Addr) float64 { return score[h] }); got != (Order{"x", first, half}) {
			t.Errorf("bots %v, others %v: got %+v, want %d and %d", bots, others, got, first, half)
		}
	}
	f([]float64{5, 4, 3}, []float64{6, 5, 4, 3}, 2, 3)
	f([]float64{5, 0, 0, 0}, []float64{1}, 0, -1)
	f([]float64{0}, []float64{1, 0}, -1, -1)
	f([]float64{2, 1}, []float64{1}, 0, 0)
}

// What cannot be the truth about a capture is told with its place.
func TestTruth(t *testing.T) {
	f := func(labels, want string) {
		t.Helper()
		dir := t.TempDir()
		save(t, dir, "a.log", zeekColumns)
		save(t, dir, "a.truth", labels)
		if _, err := open(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", labels, err, want)
		}
	}
	f("10.0.0.1 a\nbot\n", "a.truth:2: want an address and its family")
	if _, err := open(t.TempDir()); err == nil || !strings.Contains(err.Error(), "has no capture") {
		t.Errorf("an empty directory: got %v", err)
	}
}
