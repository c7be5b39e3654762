package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const (
	outbreakTickets = 20_000
	// The first customers use listed C2 servers, and wait for a review. The others flood, and have the open tickets.
	outbreakServers, botsPerServer = 200, 10
	botsPerVictim                  = 3000
	outbreakLines                  = outbreakServers*botsPerServer + outbreakTickets
)

// The analysis runs ten times as often as by default, and the sender rewrites its state after each.
const outbreakSettings = `state_dir: DIR/state
slice: 30s
window: 1h
services: [report]
http: {listen: %q, web_config: DIR/web.yml, roles: {triage: [desk], reveal: [desk]}}
collector:
  listen: [%q]
  flush: 1s
  grace: 1s
  customers: [%s]
  feeds: {tracker: {path: DIR/feed, role: c2}}
  subscribers: {lines: DIR/lines.csv}
report:
  interval: 30s
  listen: ""
  automatic: [flood]
  max_per_hour: 100000
  outputs: {tickets: {format: flowhound, file: DIR/tickets.jsonl}}
`

// outbreak is an appliance with 20,000 open tickets of named lines.
type outbreak struct {
	b    *testing.B
	http string
	udp  netip.AddrPort
}

func (o outbreak) must(err error) {
	o.b.Helper()
	if err != nil {
		o.b.Fatal(err)
	}
}

func startOutbreak(b *testing.B) outbreak {
	o := outbreak{b, peer.FreeTCP(b), peer.FreeUDP(b)}
	cmd := exec.Command("flowhound", "run", "--config", o.configure())
	log := new(peer.Said)
	cmd.Stderr = log
	o.must(cmd.Start())
	b.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if b.Failed() {
			b.Log(log)
		}
	})
	var status struct{ Ready bool }
	o.await("status", &status, func() bool { return status.Ready })
	o.export()
	var open api.Tickets
	o.await("tickets?top=0&stage=open", &open, func() bool { return open.Total == outbreakTickets })
	return o
}

// configure returns the path of the configuration.
func (o outbreak) configure() string {
	var lines, feed strings.Builder
	for i := range outbreakLines {
		fmt.Fprintf(&lines, "%s,k%05d@dsl.example\n", subscriber.Address(i), i)
	}
	for i := range outbreakServers {
		fmt.Fprintf(&feed, "%s:4444\n", outsider(46, i))
	}
	dir := o.b.TempDir()
	config := strings.ReplaceAll(fmt.Sprintf(outbreakSettings, o.http, o.udp, subscriber.Network), "DIR", dir)
	for name, text := range map[string]string{"flowhound.yaml": config, "web.yml": callLogins, "feed": feed.String(), "lines.csv": lines.String()} {
		o.must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return filepath.Join(dir, "flowhound.yaml")
}

func (o outbreak) export() {
	traffic := &situations{rng: rand.New(rand.NewPCG(1, 0)), begin: time.Now().Add(time.Second)}
	time.Sleep(ispRound) // a line names no flow from before it was loaded
	for i := range outbreakLines {
		if server := i / botsPerServer; server < outbreakServers {
			traffic.sometime(subscriber.Address(i), outsider(46, server), 4444, request)
		} else {
			traffic.flow(subscriber.Address(i), outsider(47, i/botsPerVictim), 40_000, 80, 0, floodPart)
		}
	}
	encoder, err := exporter.New(exporter.Config{Protocol: exporter.IPFIX, Domain: 1, BootMS: time.Now().Add(-time.Hour).UnixMilli()})
	o.must(err)
	out, err := exporter.OpenSender(exporter.SenderConfig{Target: o.udp, Source: o.udp.Addr(), Pace: exporter.NewPace(200)})
	o.must(err)
	defer out.Close()
	emit := func(packet []byte) error { return out.Send(o.b.Context(), packet) }
	for i := range traffic.records {
		o.must(encoder.Add(&traffic.records[i], time.Now().UnixMilli(), emit))
	}
	o.must(errors.Join(encoder.Flush(time.Now().UnixMilli(), emit), out.Flush(o.b.Context())))
}

func (o outbreak) get(path string, v any) error {
	answer, err := http.Get("http://desk:hound@" + o.http + "/api/v1/" + path)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	return json.NewDecoder(answer.Body).Decode(v)
}

// await reads a path of the API into v until done.
func (o outbreak) await(path string, v any, done func() bool) {
	for end := time.Now().Add(2 * hangTimeout); o.get(path, v) != nil || !done(); time.Sleep(time.Second) {
		if time.Now().After(end) {
			o.b.Fatalf("%s: still %+v", path, v)
		}
	}
}

// BenchmarkConsole opens each page with an empty cache. It reports the median and the longest time until the page has
// its content and its names, and the most bytes that it has loaded by then.
func BenchmarkConsole(b *testing.B) {
	browser := peer.Browse(b)
	o := startOutbreak(b)
	var all api.Cases
	o.must(o.get("cases?top=1000", &all))
	largest := slices.MaxFunc(all.Cases, func(a, b api.ListedCase) int { return a.Hosts - b.Hosts })
	var first api.Tickets
	o.must(o.get("tickets?top=1&stage=open", &first))

	console := "http://" + o.http + "/"
	browser.Screen(1280, 1000, "light")
	browser.Call("Network.enable", nil, nil)
	browser.Call("Network.setCacheDisabled", map[string]any{"cacheDisabled": true}, nil)
	reviewer{Browser: browser}.logIn("desk")
	browser.Open(console + "customers")
	browser.Eval("document.querySelector('#reason').value = 'benchmark'; document.querySelector('#show-names').click()")
	browser.Await("document.querySelector('#hide-names')")

	const aName = "@dsl.example"
	for _, page := range []struct{ name, path, text string }{
		{"overview", "", "20,000 notified"},
		{"customers", "customers", aName},
		{"host", "host?pseudonym=" + first.Tickets[0].Pseudonym, aName},
		{"cases", "cases", "to triage"},
		{"case", fmt.Sprint("case?number=", largest.Number), aName},
		{"tickets", "tickets", aName},
		{"stage", "tickets?stage=open", aName},
		{"review", "tickets?list=review", aName},
		{"routers", "routers", "IPFIX"},
		{"feeds", "feeds", "tracker"},
		{"health", "health", "Analysis"},
		{"dismissals", "dismissals", "ismiss"},
	} {
		b.Run(page.name, func(b *testing.B) { measurePage(b, browser, console+page.path, page.text) })
	}
}

func measurePage(b *testing.B, browser *peer.Browser, url, text string) {
	const hasNames = "![...document.querySelectorAll('main [data-reveal]')].some((mark) => mark.textContent.includes('p1.1.'))"
	const loaded = "performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)"
	var times, sizes []float64
	for b.Loop() {
		browser.Open(url)
		browser.Await(fmt.Sprintf("document.querySelector('main').innerText.includes(%q) && %s", text, hasNames))
		times = append(times, browser.Eval("performance.now()").(float64))
		sizes = append(sizes, browser.Eval(loaded).(float64))
	}
	slices.Sort(times)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(times[len(times)/2], "median-ms")
	b.ReportMetric(slices.Max(times), "max-ms")
	b.ReportMetric(slices.Max(sizes)/1000, "kB")
}
