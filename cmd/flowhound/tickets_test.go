package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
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

// portsEach is the size of a subscriber's port range.
const portsEach = 2048

// useRange moves the ports of a shared address into the range that begins at first.
func useRange(records []flow.Record, shared flow.Addr, first uint16) {
	for i := range records {
		if r := &records[i]; r.Src == shared {
			r.SrcPort = first + r.SrcPort%portsEach
		} else {
			r.DstPort = first + r.DstPort%portsEach
		}
	}
}

// From RADIUS and IPFIX to tickets. Alice's bot scans from three addresses in turn. Bob, who has a bot
// too, gets the first one after her, and Carol, who has none, the second. Dave and Erin scan from their
// port ranges of one shared address.
func TestTicketsFollowSubscribers(t *testing.T) {
	const secret = "a secret of the test's BNG"
	dir, server := t.TempDir(), peer.FreeUDP(t).String()
	secretFile, tickets := filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "tickets.jsonl")
	tableFile := filepath.Join(dir, "holders")
	if err := os.WriteFile(secretFile, []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	a := startConfigured(t, dir, func(config string) string {
		return config + fmt.Sprintf(accountingSettings, subscriber.Network, server, secretFile, tableFile, tickets)
	})
	service := new(appliance)
	service.t = t
	service.start(exec.Command("flowhound", "report", "--config", a.cmd.Args[len(a.cmd.Args)-1]))

	// A session lasts a minute, with a margin around its scan for the accounting's delay under load.
	const length, pause, margin = time.Minute, 10 * time.Second, 15 * time.Second
	begin := time.Now().Add(-4 * time.Minute)
	session := func(name string, turn, address, targets int, firstPort uint16) {
		from, held := begin.Add(time.Duration(turn)*(length+pause)), subscriber.Address(address)
		start := table.Update{Name: name, Session: fmt.Sprint(name, "-", turn), NAS: "bng", Time: from}
		start.Prefixes = []netip.Prefix{netip.PrefixFrom(held, 32)}
		if firstPort > 0 {
			start.Prefixes, start.Ports = nil, []table.Ports{{Addr: held, First: firstPort, Last: firstPort + portsEach - 1}}
		}
		stop := start
		stop.Kind, stop.Time, stop.Elapsed = table.Stop, from.Add(length), length
		ctx, cancel := context.WithTimeout(t.Context(), hangTimeout)
		defer cancel()
		if err := (exporter.Accounting{Server: server, Secret: secret}).Send(ctx, start, stop); err != nil {
			t.Fatal(err)
		}
		s := &situations{rng: rand.New(rand.NewPCG(uint64(turn), uint64(address))), begin: from.Add(margin)}
		s.flow(held, outsider(23, 1), s.ephemeral(), 443, 0, request)
		s.scan(held, targets)
		if firstPort > 0 {
			useRange(s.records, flow.AddrFrom(held), firstPort)
		}
		a.deliver(s.records)
	}
	var got []string
	awaitTickets := func(n int) {
		a.await("ticket", hangTimeout, func() bool {
			got = nil
			for line := range strings.Lines(textOf(tickets)) {
				var e struct{ Type, Address, Subscriber, Session string }
				if json.Unmarshal([]byte(line), &e) == nil { // else it is being written
					got = append(got, strings.Join([]string{e.Type, e.Address, e.Subscriber, e.Session}, " "))
				}
			}
			return len(got) >= n
		})
	}
	session("alice", 0, 0, 1500, 0)
	awaitTickets(1)
	session("alice", 1, 1, 1500, 0)
	session("alice", 2, 2, 1500, 0)
	session("carol", 2, 1, 0, 0)
	session("bob", 2, 0, 1500, 0)
	awaitTickets(2)
	session("dave", 2, 3, 1500, 2048)
	awaitTickets(3)
	session("erin", 2, 3, 1500, 2048+portsEach)
	awaitTickets(4)
	first, shared := "infected "+subscriber.Address(0).String(), "infected "+subscriber.Address(3).String()
	want := []string{first + " alice alice-0", first + " bob bob-2", shared + " dave dave-2", shared + " erin erin-2"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	keys := filepath.Join(dir, "keys")
	_, list := invoke(t, "reveal", "--infected", "--reason", "test", "--output", "csv", "--key", keys, "--subscribers", tableFile, "--server", a.http)
	if strings.Count(list, "\r\n") != 5 || !strings.Contains(list, ",alice,alice-2,confirmed") || !strings.Contains(list, ",bob,bob-2,confirmed") {
		t.Errorf("got the infected list\n%swant alice in her last session, bob, dave and erin", list)
	}
	if status, said := invoke(t, "lookup", "alice", "--key", keys, "--subscribers", tableFile, "--server", a.http); status != 0 || !strings.Contains(said, "infected") {
		t.Errorf("lookup: got %s", said)
	}
	kept := a.log.String() + service.log.String() + string(a.get("/metrics")) + string(a.get("/api/v1/infected"))
	for _, name := range []string{"audit.jsonl", "holders", "report/state.json"} {
		kept += textOf(filepath.Join(dir, name))
	}
	if strings.Contains(kept, "alice") {
		t.Error("the logs, the metrics, the API or a stored file have a name")
	}
}
