package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const senderSettings = `  customers: [%s]
services: [report]
report:
  interval: 1h
  automatic: []
  listen: %q
  outputs:
    desk: {format: flowhound, url: %[3]q}
    garden: {format: flowhound, url: "%[3]s/garden", garden: {warning: 24h, probation: 1h}}
`

// One process, from a restore to a reviewed ticket. The next regular poll is an hour away.
func TestApplianceSendsNotices(t *testing.T) {
	t.Parallel()
	dir, metrics, desk := t.TempDir(), peer.FreeTCP(t), &ticketSystem{open: true}
	receiver := httptest.NewServer(desk)
	t.Cleanup(receiver.Close)
	if err := report.StoreIn(dir).Pause(); err != nil {
		t.Fatal(err)
	}
	a := startConfigured(t, dir, func(config string) string {
		return config + fmt.Sprintf(senderSettings, subscriber.Network, metrics, receiver.URL)
	})
	config := a.cmd.Args[len(a.cmd.Args)-1]
	f := func(wantStatus int, want string, args ...string) {
		t.Helper()
		if status, said := invoke(t, args...); status != wantStatus || !strings.Contains(said, want) {
			t.Fatalf("%v: got status %d and %q, want %d and %q", args, status, said, wantStatus, want)
		}
	}
	scan := &situations{rng: rand.New(rand.NewPCG(32, 0)), begin: time.Now().Add(-2 * time.Minute)}
	scan.scan(subscriber.Address(0), 1500)
	a.deliver(scan.records)
	f(1, "sends the notices itself", "report", "-c", config)
	f(0, "waiting for review: 1", "report", "-c", config, "--dry-run")
	f(0, "PAUSED", "report", "status", "-c", config)
	f(0, "PAUSED", "report", "status", "--state-dir", dir)
	f(0, "resumed after the restore", "report", "resume", "-c", config)

	var page api.Tickets
	a.await("ticket in review", hangTimeout, func() bool {
		return json.Unmarshal(a.get("/api/v1/tickets"), &page) == nil && len(page.Tickets) == 1
	})
	if !a.post("/api/v1/tickets/"+page.Tickets[0].Pseudonym+"/send", api.SendRequest{Kinds: []string{"scan"}}) {
		t.Fatal("the notice was not released")
	}
	desk.await(a, "notice", &desk.accepted, 1)
	sender := &appliance{t: t, http: metrics}
	if got := string(sender.get("/metrics")); !strings.Contains(got, `delivery_errors_total{output="garden"} 0`) {
		t.Errorf("got the metrics\n%swant no error in telling the detector of the garden", got)
	}

	other := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(other.Close)
	writeText(t, config, textOf(config)+"  server: "+other.URL+"\n")
	if err := a.cmd.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	a.await("poll of report.server", hangTimeout, func() bool { return strings.Contains(string(a.get("/api/v1/tickets")), "404 Not Found") })
	a.stop()
	if got := desk.await(a, "notice", &desk.accepted, 1); len(got) != 1 {
		t.Errorf("got %+v, want one event", got)
	}
	if audit := textOf(filepath.Join(dir, "audit.jsonl")); !strings.Contains(audit, "pause after a restore ended") {
		t.Errorf("got the audit file\n%swant the end of the pause", audit)
	}
}
