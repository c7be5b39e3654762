package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const accountingSettings = `  customers: [%s]
  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}, file: %q}
report:
  interval: 100ms
  listen: ""
  outputs:
    tickets: {format: flowhound, file: %q}
`

// Bots scan while their lines have sessions whose Stop is still to come. The late records then show that every
// other scan was the next holder's. The service is killed all the while, and each ticket is right in the end.
func TestTicketsSurviveKills(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	const lines = 12
	dir, now := t.TempDir(), time.Now()
	bng := exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "the secret of the BNG"}
	secret, events := filepath.Join(dir, "secret"), filepath.Join(dir, "events")
	writeText(t, secret, bng.Secret+"\n")
	a := startConfigured(t, t.TempDir(), func(config string) string {
		return config + fmt.Sprintf(accountingSettings, subscriber.Network, bng.Server, secret, filepath.Join(dir, "holders"), events)
	})
	account := func(kind table.Kind, name string, line int, began, ago time.Duration) {
		t.Helper()
		u := table.Update{Kind: kind, Name: fmt.Sprint(name, line), Session: fmt.Sprint(name, line), NAS: "bng", Time: now.Add(-ago), Elapsed: began - ago}
		u.Prefixes = []netip.Prefix{netip.PrefixFrom(subscriber.Address(line), 32)}
		if err := bng.Send(t.Context(), u); err != nil {
			t.Fatal(err)
		}
	}

	random, kills := rand.New(rand.NewPCG(1, 2)), 0
	// killUntil kills the service at random until the receiver has some tickets open.
	killUntil := func(want []string) (types map[string]int) {
		t.Helper()
		var open []string
		slices.Sort(want)
		lifetime := 20 * time.Millisecond
		for end := time.Now().Add(hangTimeout); !slices.Equal(open, want); kills++ {
			if time.Now().After(end) {
				t.Fatalf("got the tickets %q, want %q", open, want)
			}
			service := exec.Command("flowhound", "report", "--config", a.cmd.Args[len(a.cmd.Args)-1])
			if err := service.Start(); err != nil {
				t.Fatal(err)
			}
			lifetime += lifetime / 4 // a busy machine needs longer for a poll
			time.Sleep(time.Duration(random.Int64N(int64(min(lifetime, 5*time.Second)))))
			_ = service.Process.Kill()
			_ = service.Wait() // it reports the kill
			open, types = ticketsIn(textOf(events))
		}
		return types
	}

	const began = 4 * time.Hour // without updates, so that the names are assumed
	var assumed, proven []string
	s := &situations{rng: random, begin: now.Add(-3 * time.Minute)}
	for line := range lines {
		account(table.Start, "first", line, began, began)
		s.scan(subscriber.Address(line), 1500)
		assumed = append(assumed, fmt.Sprint("first", line, " unconfirmed"))
	}
	a.deliver(s.records)
	killUntil(assumed)
	for line := range lines {
		name, since := "first", began
		if changedHands := line%2 == 0; changedHands {
			account(table.Stop, "first", line, began, time.Hour)
			name, since = "next", 50*time.Minute
			account(table.Start, name, line, since, since)
		}
		account(table.Stop, name, line, since, 0)
		proven = append(proven, fmt.Sprint(name, line, " confirmed"))
	}
	types := killUntil(proven)
	t.Logf("%d kills: %v", kills, types)
	if types["infected"] != lines+lines/2 || types["retracted"] != lines/2 {
		t.Errorf("got %v, want one notice for each holder, and one retraction for each innocent", types)
	}
}

// ticketsIn returns the open tickets of a file output, each as "subscriber attribution", and counts its events
// by type. It drops duplicates by their ID, as a receiver does.
func ticketsIn(text string) (open []string, types map[string]int) {
	tickets, ids := map[string]string{}, map[string]bool{}
	types = map[string]int{}
	for line := range strings.Lines(text) {
		var e struct{ ID, Incident, Type, Subscriber, Attribution string }
		if json.Unmarshal([]byte(line), &e) != nil || ids[e.ID] {
			continue
		}
		ids[e.ID] = true
		types[e.Type]++
		tickets[e.Incident] = e.Subscriber + " " + e.Attribution
		if e.Type == "retracted" || e.Type == "quiet" {
			delete(tickets, e.Incident)
		}
	}
	return slices.Sorted(maps.Values(tickets)), types
}
