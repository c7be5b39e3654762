package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// ticket is what a ticket system reads of an event.
type ticket struct {
	ID, Incident, Type, Address string
	flow.Evidence
	Findings []struct{ Case uint32 }
}

// ticketSystem is the receiver of a webhook.
type ticketSystem struct {
	mu                sync.Mutex // guards the rest
	open              bool
	refused, accepted []ticket
}

func (s *ticketSystem) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var e ticket
	switch err := json.NewDecoder(r.Body).Decode(&e); {
	case err != nil || r.Header.Get("Webhook-Id") != e.ID:
		w.WriteHeader(http.StatusBadRequest)
	case !s.open:
		s.refused = append(s.refused, e)
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		s.accepted = append(s.accepted, e)
	}
}

// await waits until one of the system's lists has n events, and returns them.
func (s *ticketSystem) await(a *appliance, what string, list *[]ticket, n int) (events []ticket) {
	a.t.Helper()
	a.await(what, hangTimeout, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		events = slices.Clone(*list)
		return len(events) >= n
	})
	return events
}

const reportSettings = `  customers: [%s]
report:
  interval: 100ms
  quiet_after: 2s
  listen: %q
  outputs:
    tickets: {format: flowhound, url: %q}
    siem: {format: ecs, file: %q}
`

// From IPFIX to a webhook. A subscriber scans and stops. Its address passes to another one, who only
// surfs, while outsiders go on probing it. No event may be dated after that change, or RADIUS would name
// the innocent subscriber.
func TestReportFromScanToQuiet(t *testing.T) {
	t.Parallel()
	dir, metrics, siem, desk := t.TempDir(), peer.FreeTCP(t), filepath.Join(t.TempDir(), "siem.jsonl"), new(ticketSystem)
	receiver := httptest.NewServer(desk)
	t.Cleanup(receiver.Close)
	a := startEvenIfShort(t, dir, func(config string) string {
		return config + fmt.Sprintf(reportSettings, subscriber.Network, metrics, receiver.URL, siem)
	})
	config, address := a.cmd.Args[len(a.cmd.Args)-1], subscriber.Address(0)
	scan := &situations{rng: rand.New(rand.NewPCG(32, 0)), begin: time.Now().Add(-2 * time.Minute)}
	scan.scan(address, 1500)
	change := scan.begin.Add(ispRound + time.Second)
	a.deliver(scan.records)
	if status, said := invoke(t, "report", "--config", config, "--dry-run"); status != 0 || !strings.Contains(said, "1 event would be sent") {
		t.Fatalf("dry run: %s", said)
	}

	// The ticket system is down, which does not hold up the SIEM, and the service is killed.
	service := &appliance{t: t, http: metrics}
	service.start(exec.Command("flowhound", "report", "--config", config))
	refused := desk.await(a, "attempt to deliver", &desk.refused, 1)[0]
	a.await("event in the SIEM", hangTimeout, func() bool { return strings.Contains(textOf(siem), refused.ID) })
	service.kill()
	said := service.log.String()
	desk.mu.Lock()
	desk.open = true
	desk.mu.Unlock()
	service.start(exec.Command("flowhound", "report", "--config", config))
	first := desk.await(a, "notice", &desk.accepted, 1)[0]
	if first.Type != "infected" || first.ID != refused.ID {
		t.Errorf("got %+v, want the notice %+v again", first, refused)
	}

	defer a.afterChange(address, scan.records)()
	desk.await(a, "quiet event", &desk.accepted, 2)
	if status, said := invoke(t, "judge", fmt.Sprint(first.Findings[0].Case), "harmless", "--reason", "measurement", "--server", a.http); status != 0 {
		t.Fatal(said)
	}
	var types []string
	for _, e := range desk.await(a, "retraction", &desk.accepted, 3) {
		if types = append(types, e.Type); e.Address != address.String() || e.Incident != first.ID || !e.Time.Before(change) || !sentBy(address, e.Evidence, scan.records) {
			t.Errorf("got %+v, want incident %s with a probe that %s sent before %v", e, first.ID, address, change)
		}
	}
	if want := []string{"infected", "quiet", "retracted"}; !slices.Equal(types, want) {
		t.Errorf("got %v, want %v", types, want)
	}

	said += string(service.get("/metrics"))
	service.stop()
	audit := textOf(filepath.Join(dir, "audit.jsonl"))
	if kept := said + service.log.String() + audit + textOf(filepath.Join(dir, "report", "state.json")); strings.Contains(kept, address.String()) {
		t.Errorf("logs, metrics, audit file or state have the address:\n%s", kept)
	}
	if strings.Count(audit, `"revealed"`) != len(types) {
		t.Errorf("got the audit file\n%swant a line for each event", audit)
	}
}

func textOf(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

// sentBy reports whether the evidence is one of a host's own records.
func sentBy(host netip.Addr, e flow.Evidence, records []flow.Record) bool {
	return slices.ContainsFunc(records, func(r flow.Record) bool {
		return r.Src == flow.AddrFrom(host) && r.EndMS/1000 == e.Time.Unix() && r.Proto == e.Proto && r.SrcPort == e.SrcPort && r.DstPort == e.DstPort
	})
}

// afterChange exports, until stop, how an address's new subscriber surfs while strangers and the
// targets of the old scan send to it.
func (a *appliance) afterChange(address netip.Addr, scan []flow.Record) (stop func()) {
	ctx, cancel := context.WithCancel(a.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		s := &situations{rng: rand.New(rand.NewPCG(32, 1))}
		for i := 0; ctx.Err() == nil; i++ {
			s.begin, s.records = time.Now().Add(-time.Second), nil
			s.flow(address, outsider(23, i%5), s.ephemeral(), 443, 0, request)
			s.flow(outsider(45, i), address, s.ephemeral(), 23, 0, [...]exchange{unanswered, rejected}[i%2])
			late := scan[i%len(scan)]
			if late.Src == flow.AddrFrom(address) {
				late.Src, late.Dst, late.SrcPort, late.DstPort = late.Dst, late.Src, late.DstPort, late.SrcPort
			}
			late.TCPFlags, late.StartMS, late.EndMS = flow.TCPSyn|flow.TCPAck, s.begin.UnixMilli(), s.begin.UnixMilli()
			a.send(ctx, "127.0.0.9", slices.Values(append(s.records, late)))
			time.Sleep(100 * time.Millisecond) // the pace of the traffic
		}
	})
	return func() { cancel(); running.Wait() }
}
