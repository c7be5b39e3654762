package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"net/netip"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// reporting is an appliance with flowhound report, whose events go to a ticket system.
type reporting struct {
	*appliance
	dir, config string
	service     *appliance
	desk        *ticketSystem
}

func startReporting(t *testing.T, quietAfter string) *reporting {
	r := &reporting{dir: t.TempDir(), desk: &ticketSystem{open: true}, service: &appliance{t: t, http: peer.FreeTCP(t)}}
	receiver := httptest.NewServer(r.desk)
	t.Cleanup(receiver.Close)
	settings := fmt.Sprintf(reportSettings, subscriber.Network, r.service.http, receiver.URL, filepath.Join(t.TempDir(), "siem"))
	settings = strings.Replace(settings, "quiet_after: 2s", "quiet_after: "+quietAfter, 1)
	r.appliance = startConfigured(t, r.dir, func(config string) string { return config + settings })
	r.config = r.cmd.Args[len(r.cmd.Args)-1]
	r.startService()
	return r
}

func (r *reporting) startService() {
	r.service.start(exec.Command("flowhound", "report", "--config", r.config))
}

func (r *reporting) startAgain() {
	r.start(exec.Command("flowhound", "run", "--config", r.config))
	r.await("readiness", hangTimeout, r.ready)
}

// must runs a command and returns what it printed.
func (r *reporting) must(args ...string) string {
	r.t.Helper()
	status, said := invoke(r.t, args...)
	if status != 0 {
		r.t.Fatalf("%q: status %d: %s", args, status, said)
	}
	return said
}

// events waits for n events, and returns all so far as "type address". It leaves out repeated deliveries.
func (r *reporting) events(n int) (events []string) {
	r.t.Helper()
	r.await(fmt.Sprint("event ", n), hangTimeout, func() bool {
		events = nil
		seen := map[string]bool{}
		for _, e := range r.desk.await(r.appliance, "event", &r.desk.accepted, 1) {
			if !seen[e.ID] {
				events = append(events, e.Type+" "+e.Address)
			}
			seen[e.ID] = true
		}
		return len(events) >= n
	})
	return events
}

// keepExporting lets a router export, until stop, a household that fetches mail and some customers that scan.
func (a *appliance) keepExporting(router string, scanners ...netip.Addr) (stop func()) {
	ctx, cancel := context.WithCancel(a.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		s := &situations{rng: rand.New(rand.NewPCG(peer.Seed(a.t), uint64(len(scanners))))}
		for ctx.Err() == nil {
			s.begin, s.records = time.Now().Add(-time.Second), nil
			s.fetchMail(households[0])
			for _, host := range scanners {
				for range 40 {
					s.flow(host, outsider(byte(60+s.rng.IntN(30)), s.rng.IntN(1<<24)), s.ephemeral(), 23, 0, unanswered)
				}
			}
			a.send(ctx, router, slices.Values(s.records))
			time.Sleep(100 * time.Millisecond) // the pace of the traffic
		}
	})
	stop = func() { cancel(); running.Wait() }
	a.t.Cleanup(stop)
	return stop
}

// Two customers are reported and blackholed after a backup and a key rotation. After the restore, one is
// clean and one goes on for a while. Each incident ends once, and each route is withdrawn.
func TestRestoreEndsTicketsAndRoutes(t *testing.T) {
	r := startReporting(t, "8s")
	bots, keys, archive := subscribers(0, 3), filepath.Join(r.dir, "keys"), filepath.Join(t.TempDir(), "backup.tar")
	stop := r.keepExporting("127.0.0.9", bots[0])
	r.events(1)
	r.must("backup", archive, "--config", r.config)
	r.must("keys", "rotate", "--key", keys, "--server", r.http)
	stop()
	stop = r.keepExporting("127.0.0.9", bots...)
	r.events(3)
	number := fmt.Sprint(r.desk.await(r.appliance, "notice", &r.desk.accepted, 1)[0].Findings[0].Case)
	announced := r.must("reveal", "--case", number, "--only", "customers", "--reason", "test", "--output", "gobgp", "--key", keys, "--server", r.http)

	restore := []string{"restore", "--replace", archive, "--config", r.config}
	r.stop()
	if status, said := invoke(t, restore...); status == 0 || !strings.Contains(said, "used by flowhound report") {
		t.Errorf("while the service runs: got status %d and %q", status, said)
	}
	r.service.stop()
	stop()
	if said := r.must(restore...); strings.Count(said, "kept ") != 3 || strings.Contains(said, "warning") {
		t.Errorf("got %q, want keys, tickets and routes kept", said)
	}
	r.startAgain()
	stop = r.keepExporting("127.0.0.9", bots[:2]...)
	r.startService()
	r.events(4)
	stop()
	r.keepExporting("127.0.0.9")

	var want []string
	for _, bot := range bots {
		want = append(want, "infected "+bot.String(), "quiet "+bot.String())
	}
	got := r.events(len(want))
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("got %q, want %q", got, want)
	}
	t.Setenv("FLOWHOUND_STATE_DIR", r.dir)
	if said := r.must("judge", number, "harmless", "--reason", "measurement", "--server", r.http); !strings.Contains(said, "still has 3 blackhole routes") {
		t.Errorf("judge: got %q, want a reminder of the routes", said)
	}
	withdrawn := r.must("routes", "withdraw", "--all", "--output", "gobgp", "--key", keys)
	if strings.Count(announced, "rib add") != len(bots) || strings.Count(withdrawn, "rib del") != len(bots) {
		t.Errorf("announced\n%swithdrew\n%swant %d routes", announced, withdrawn, len(bots))
	}

	said := r.must("restore", archive, "--state-dir", t.TempDir())
	if !strings.Contains(said, "close those tickets") || !strings.Contains(said, "delete them in the BGP speaker") {
		t.Errorf("on a new machine: got %q, want what to do about tickets and routes", said)
	}
}
