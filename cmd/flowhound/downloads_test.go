package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer/shadowserver"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const downloadSettings = `  customers: [%s]
  feeds:
    c2: {role: c2, path: $STATE_DIR/downloads/c2, url: "%[2]s/c2"}
    shadowserver: {role: infected, source: shadowserver, path: $STATE_DIR/downloads/shadowserver, url: "%[2]s/api2/", key_file: %q}
services: [feeds]
report:
  interval: 100ms
  listen: ""
  outputs: {tickets: {format: flowhound, file: %q}}
`

// A backup has no downloads. The node that lacks them, and then gets only some, takes nothing back.
func TestMissingDownloadsEndNoTicket(t *testing.T) {
	t.Parallel()
	c2, caller, reported, other := netip.MustParseAddr("203.0.113.40"), subscriber.Address(0), subscriber.Address(1), subscriber.Address(2)
	reports := shadowserver.New("key", "secret")
	publish := func(daysAgo int, kind string, bot netip.Addr) string {
		at := time.Now().AddDate(0, 0, -daysAgo)
		return reports.Publish(at, kind, shadowserver.Sinkhole(at, bot.String()))
	}
	first := publish(5, "event4_sinkhole", reported)
	var isDown atomic.Bool
	routes := http.NewServeMux()
	routes.Handle("/", reports)
	routes.HandleFunc("/c2", func(w http.ResponseWriter, _ *http.Request) {
		if !isDown.Load() {
			fmt.Fprintln(w, c2)
		}
	})
	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	key := filepath.Join(t.TempDir(), "key")
	must(os.WriteFile(key, []byte("key secret"), 0o600))
	x := &notifyingISP{stateDir: t.TempDir(), tickets: filepath.Join(t.TempDir(), "tickets.jsonl"), rng: rand.New(rand.NewPCG(1, 0))}
	x.appliance = startConfigured(t, x.stateDir, func(config string) string {
		return config + fmt.Sprintf(downloadSettings, subscriber.Network, server.URL, key, x.tickets)
	})
	x.config = x.cmd.Args[len(x.cmd.Args)-1]
	x.startService()
	x.play(func(s *situations) { s.flow(caller, c2, s.ephemeral(), 443, 0, request) })
	x.want(caller, "infected")
	x.want(reported, "infected")

	x.stop()
	downloads := filepath.Join(x.stateDir, "downloads")
	must(os.RemoveAll(downloads))
	x.run("check", "--reload")
	isDown.Store(true)
	reports.Break(first, http.NotFound)
	for daysAgo := 1; daysAgo <= 3; daysAgo++ {
		publish(daysAgo, "event4_microsoft_sinkhole", other)
	}
	x.start(exec.Command("flowhound", "run", "--config", x.config))
	x.await("readiness", hangTimeout, x.ready)
	x.want(other, "infected")
	var list api.Infected
	x.getJSON("/api/v1/infected", &list)
	if list.Infected != 3 || len(list.Issues["shadowserver"]) > 0 {
		t.Errorf("got %d infected and the reports %v, want 3 and none that counts towards quiet", list.Infected, list.Issues)
	}
	x.want(caller, "infected")
	x.want(reported, "infected")
	must(os.WriteFile(filepath.Join(downloads, "c2"), []byte("\x1f\x8bdamaged"), 0o600))
	x.run("check", "--reload")

	reports.Break(first, nil)
	must(x.cmd.Process.Signal(syscall.SIGHUP))
	x.await("all four reports", hangTimeout, func() bool {
		x.getJSON("/api/v1/infected", &list)
		return len(list.Issues["shadowserver"]) == 4
	})
	x.want(caller, "infected")
}
