package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/internal/problem"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

func (a *appliance) configFile() string { return a.cmd.Args[len(a.cmd.Args)-1] }

// awaitStatus waits until flowhound status says something, or no longer says it. It returns the exit status and the text.
func (a *appliance) awaitStatus(words string, isWanted bool) (exit int, text string) {
	a.t.Helper()
	defer func() {
		if a.t.Failed() {
			a.t.Logf("flowhound status:\n%s", text)
		}
	}()
	a.await(fmt.Sprintf("status with %q: %v", words, isWanted), hangTimeout, func() bool {
		exit, text = invoke(a.t, "status", "-c", a.configFile())
		return strings.Contains(strings.Join(strings.Fields(text), " "), words) == isWanted
	})
	return exit, text
}

// Without prefixes, outside scanners are on the infected list. Nothing may advise to judge or notify them.
func TestStatusFromTheFirstStart(t *testing.T) {
	t.Parallel()
	a := startAppliance(t, t.TempDir())
	if _, text := a.awaitStatus("UDP "+a.udp.String(), true); strings.Contains(text, "prefixes") {
		t.Errorf("prefixes are asked for before flows:\n%s", text)
	}
	s := &situations{rng: rand.New(rand.NewPCG(1, 2)), begin: time.Now().Add(-time.Minute)}
	s.scan(subscriber.Address(1), 1500)
	a.deliver(s.records)
	var overview api.Overview
	if a.getJSON("/api/v1/overview", &overview); overview.Infected != 1 {
		t.Fatalf("%d hosts are infected, want 1", overview.Infected)
	}
	var list problem.List
	a.await("prefixes as the first step", hangTimeout, func() bool {
		_, text := invoke(t, "status", "--server", a.http, "--output", "json")
		return json.Unmarshal([]byte(text), &list) == nil && list.Problems[0].Topic == "customers"
	})
	page := string(a.get("/"))
	for _, p := range list.Problems {
		if p.Level != problem.Setup || p.Topic == "notices" || !strings.Contains(page, p.Title) {
			t.Errorf("got %+v, want only set-up that Overview shows too", p)
		}
	}
}

// Each mistake is named while it lasts.
func TestStatusNamesMistakes(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	files := t.TempDir()
	secret, feed := filepath.Join(files, "radius"), filepath.Join(files, "c2.txt")
	bng := exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "the secret of the BNG"}
	must(os.WriteFile(secret, []byte(bng.Secret), 0o600))
	a := startConfigured(t, t.TempDir(), func(config string) string {
		return config + fmt.Sprintf("  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}\n", bng.Server, secret) +
			fmt.Sprintf("  feeds: {own: {role: c2, path: %q}}\n", feed)
	})
	f := func(cause string, mend func()) {
		t.Helper()
		if _, text := a.awaitStatus(cause, true); strings.Contains(text, bng.Secret) || strings.Contains(text, lineRealm) {
			t.Errorf("a secret or a name shows:\n%s", text)
		}
		mend()
		a.awaitStatus(cause, false)
	}
	reload := func() { must(a.cmd.Process.Signal(syscall.SIGHUP)) }
	start := dialIn(1, time.Now())
	account := func() { must(bng.Send(t.Context(), start)) }

	f("(collector.feeds.own) cannot be read", func() { must(os.WriteFile(feed, []byte("93.184.216.34\n"), 0o600)) })
	f("Repair the feed own", reload)

	a.sendWithWrongSecret(bng.Server, start)
	if _, text := invoke(t, "exporters", "--server", a.http); !strings.Contains(text, "shared secret is wrong") {
		t.Errorf("flowhound exporters does not name the cause:\n%s", text)
	}
	if exit, text := a.awaitStatus("FAULT Correct the RADIUS secret", true); exit != 1 || strings.Contains(text, "No RADIUS") {
		t.Errorf("want exit status 1 and no symptom, got %d:\n%s", exit, text)
	}
	f("from 127.0.0.1 is refused: wrong shared secret", account)

	packet, err := exporter.AccountingRequest(start, 1, bng.Secret, time.Now())
	must(err)
	conn, err := net.DialUDP("udp", net.UDPAddrFromAddrPort(netip.MustParseAddrPort("127.0.0.1:0")), net.UDPAddrFromAddrPort(a.udp))
	must(err)
	defer conn.Close()
	_, err = conn.Write(packet)
	must(err)
	f("arrives at a port for flows", account)

	must(os.Chmod(secret, 0o644))
	f("chmod 600 "+secret, func() { must(os.Chmod(secret, 0o600)) })
	must(os.Rename(secret, secret+".away"))
	f("secret_file) cannot be read", func() { must(os.Rename(secret+".away", secret)) })
	must(os.Chtimes(feed, time.Time{}, time.Now().Add(-time.Hour)))
	f("has changed since it was read", reload)

	config := textOf(a.configFile())
	edit := func(more string) { must(os.WriteFile(a.configFile(), []byte(config+more), 0o600)) }
	undo := func() { edit("") }
	edit("  customers: [" + start.Name + "]\n")
	f("earlier settings are still in force", undo)
	edit("  keep_visits: true\n")
	f("need a restart: collector.keep_visits", undo)
	edit("  customers: [100.64.0.0/10]\n")
	f(fmt.Sprint("need a reload: collector.customers. kill -HUP ", a.cmd.Process.Pid), reload)
	if exit, text := a.awaitStatus("FAULT", false); exit != 0 {
		t.Errorf("exit status %d without a fault:\n%s", exit, text)
	}

	a.stop()
	must(os.Remove(secret))
	if exit, text := a.awaitStatus("flowhound run -c "+a.configFile(), true); exit != 1 || !strings.Contains(text, secret) {
		t.Errorf("want exit status 1 and the missing file, got %d:\n%s", exit, text)
	}
	edit("  custmers: []\n")
	a.awaitStatus("custmers", true)
}

// With review on, the first notice may be days away.
func TestStatusNamesBrokenOutputBeforeAnyNotice(t *testing.T) {
	t.Parallel()
	spool := filepath.Join(t.TempDir(), "spool")
	a := startConfigured(t, t.TempDir(), func(config string) string {
		return config + "  customers: [198.51.100.0/24]\nservices: [report]\n" +
			fmt.Sprintf("report: {listen: '', interval: 100ms, outputs: {siem: {format: ecs, directory: %q}}}\n", spool)
	})
	a.awaitStatus("Repair the output siem No notice would arrive", true)
	if err := os.Mkdir(spool, 0o700); err != nil {
		t.Fatal(err)
	}
	a.awaitStatus("Repair the output", false)
}
