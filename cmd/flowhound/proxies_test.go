package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

var (
	proxyBots       = subscribers(0, 30)
	reportedProxies = proxyBots[:10]
	shoppers        = subscribers(100, 4)
	gateways        = []netip.Addr{outsider(46, 1), outsider(46, 2), outsider(46, 3)}
	shop            = netip.AddrPortFrom(outsider(47, 1), 443)
)

// proxyRecords returns 40 minutes of households, of proxies that scrape a shop, and of its shoppers.
func proxyRecords() []flow.Record {
	const pagesPerSecond = 1.0 / 200
	to := time.Now()
	from := to.Add(-40 * time.Minute)
	s := &situations{rng: rand.New(rand.NewPCG(1, 0)), begin: to.Add(-2 * time.Minute)}
	browse(s)
	view := subscriber.View{Sampling: 1, ActiveTimeout: 10 * time.Minute}
	router := subscriber.NewRouter(view, 1, func(r *flow.Record) { s.records = append(s.records, *r) })
	subscriber.Fetch([]netip.AddrPort{shop}, pagesPerSecond).ActTogether(router, slices.Concat(proxyBots, shoppers), from, to, 1)
	for _, gateway := range gateways {
		subscriber.Relay(netip.AddrPortFrom(gateway, 6000), subscriber.Tunnel, pagesPerSecond).ActTogether(router, proxyBots, from, to, 1)
	}
	return s.records
}

func TestProxiesInRing(t *testing.T) {
	t.Parallel()
	peer.Slow(t, "runs several detectors")
	compareRingsOnProxies(t, "flowhound")
}

func TestProxiesWithReleasedCollector(t *testing.T) {
	t.Parallel()
	peer.OnlyForRelease(t, "builds an earlier release")
	compareRingsOnProxies(t, buildRelease(t, "7c6f0ef5"))
}

// buildRelease returns the program of a commit of this clone.
func buildRelease(t *testing.T, commit string) string {
	dir := t.TempDir()
	const script = `git -C ../.. archive "$1" | tar x -C "$2" && go build -C "$2" ./cmd/flowhound`
	if said, err := exec.Command("sh", "-c", script, "sh", commit, dir).CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", commit, err, said)
	}
	return filepath.Join(dir, "flowhound")
}

// compareRingsOnProxies lets one detector find the gateways in the contacts of a collector, and then a ring of three.
func compareRingsOnProxies(t *testing.T, collectorProgram string) {
	p := newPair(t)
	add(t, p.detector, fmt.Sprintf("detector: {name: box1, listen: %q}\n", peer.FreeTCP(t)))
	first := p.startDetector()
	first.await("readiness of the detector", hangTimeout, first.ready)
	p.admit(p.popDir)
	p.startProxyCollector(collectorProgram).hand(proxyRecords())

	want := proxyFindings{proposed: gateways, infected: reportedProxies, watched: proxyBots[len(reportedProxies):]}
	first.awaitProxies(p.popDir, want)
	for _, member := range joinRing(t, first, p.log) {
		member.awaitProxies(p.popDir, want)
	}
}

// startProxyCollector starts a collector that has a list of the reported proxies.
func (p *pair) startProxyCollector(program string) *appliance {
	var list strings.Builder
	for _, bot := range reportedProxies {
		fmt.Fprintln(&list, bot)
	}
	path := filepath.Join(p.t.TempDir(), "vo1d.txt")
	settings := fmt.Sprintf("collector:\n  customers: [%s]\n  feeds: {vo1d: {role: infected, path: %q}}\n", subscriber.Network, path)
	config := strings.Replace(textOf(p.collector), "collector:\n", settings, 1)
	for file, text := range map[string]string{path: list.String(), p.collector: config} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			p.t.Fatal(err)
		}
	}
	c := &appliance{t: p.t, http: p.pop.http, udp: p.pop.udp}
	c.start(exec.Command(program, "collector", "--config", p.collector))
	c.await("readiness of the collector", hangTimeout, c.ready)
	return c
}

// proxyFindings are all proposed servers and both lists, each in ascending order.
type proxyFindings struct{ proposed, infected, watched []netip.Addr }

func (f proxyFindings) String() string {
	return fmt.Sprintf("proposed %v, infected %v, watched %v", f.proposed, f.infected, f.watched)
}

func (d *desk) proxyFindings() (f proxyFindings) {
	for number, members := range d.members {
		isProposed := map[string]bool{}
		for _, s := range d.cases[number].Servers {
			isProposed[s.Pseudonym] = s.Proposed
		}
		for host, m := range members {
			if isProposed[m.Pseudonym] {
				f.proposed = append(f.proposed, host)
			}
		}
	}
	slices.SortFunc(f.proposed, netip.Addr.Compare)
	f.infected = slices.SortedFunc(maps.Keys(d.infected), netip.Addr.Compare)
	f.watched = slices.SortedFunc(maps.Keys(d.watch), netip.Addr.Compare)
	return f
}

func (a *appliance) awaitProxies(keyDir string, want proxyFindings) {
	a.t.Helper()
	a.await("first epoch", hangTimeout, func() bool { return a.state().Roles.Detector.Epoch != nil })
	var got proxyFindings
	defer func() { a.t.Log("got", got) }()
	a.await(want.String(), hangTimeout, func() bool {
		got = a.desk(keyDir).proxyFindings()
		return got.String() == want.String()
	})
}
