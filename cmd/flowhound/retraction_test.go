package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/testbench/subscriber"
)

const retractionSettings = `  customers: [%s]
  feeds: {tracker: {path: %q, role: c2}}
  harmless: {exempt: {scan: [192.0.2.1]}}
report:
  interval: 100ms
  listen: ""
  automatic: [scan, c2]
  outputs:
    tickets: {format: flowhound, file: %q}
`

// notifyingISP is an appliance with a C2 feed, and the report service beside it.
type notifyingISP struct {
	*appliance
	service                         *appliance
	stateDir, config, feed, tickets string
	rng                             *rand.Rand
}

func startNotifyingISP(t *testing.T, servers ...netip.Addr) *notifyingISP {
	return startISPWith(t, feedFile(t, servers...))
}

// startISPWith takes the feed's file, and pairs of an old and a new text in the configuration.
func startISPWith(t *testing.T, feed string, changes ...string) *notifyingISP {
	x := &notifyingISP{stateDir: t.TempDir(), feed: feed, tickets: filepath.Join(t.TempDir(), "tickets.jsonl"), rng: rand.New(rand.NewPCG(46, 0))}
	x.appliance = startConfigured(t, x.stateDir, func(config string) string {
		return strings.NewReplacer(changes...).Replace(config + fmt.Sprintf(retractionSettings, subscriber.Network, x.feed, x.tickets))
	})
	x.config = x.cmd.Args[len(x.cmd.Args)-1]
	x.startService()
	return x
}

func (x *notifyingISP) startService() {
	x.service = &appliance{t: x.t}
	x.service.start(exec.Command("flowhound", "report", "--config", x.config))
}

// play delivers the traffic of the last two minutes.
func (x *notifyingISP) play(traffic func(*situations)) {
	s := &situations{rng: x.rng, begin: time.Now().Add(-2 * time.Minute)}
	traffic(s)
	x.deliver(s.records)
}

// reloadWith replaces some text in a file, and lets the appliance read it again.
func (x *notifyingISP) reloadWith(path, old, replacement string) {
	x.t.Helper()
	text := strings.Replace(textOf(path), old, replacement, 1)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		x.t.Fatal(err)
	}
	if err := x.cmd.Process.Signal(syscall.SIGHUP); err != nil {
		x.t.Fatal(err)
	}
}

func (x *notifyingISP) run(args ...string) {
	x.t.Helper()
	if status, said := invoke(x.t, append(args, "--config", x.config)...); status != 0 {
		x.t.Fatalf("%q: %s", args, said)
	}
}

// sentEvent is what these tests read of an event.
type sentEvent struct {
	ticket
	Reason string
}

func (x *notifyingISP) eventsOf(host netip.Addr) (events []sentEvent) {
	for line := range strings.Lines(textOf(x.tickets)) {
		var e sentEvent
		if json.Unmarshal([]byte(line), &e) == nil && e.Address == host.String() { // else it is being written
			events = append(events, e)
		}
	}
	return events
}

// want waits until a host has so many events, and compares their types and reasons.
func (x *notifyingISP) want(host netip.Addr, want ...string) []sentEvent {
	x.t.Helper()
	x.await(fmt.Sprintf("%q for %s", want, host), hangTimeout, func() bool { return len(x.eventsOf(host)) >= len(want) })
	events := x.eventsOf(host)
	var got []string
	for _, e := range events {
		got = append(got, strings.TrimSpace(e.Type+" "+e.Reason))
	}
	if !slices.Equal(got, want) {
		x.t.Fatalf("%s: got %q, want %q", host, got, want)
	}
	return events
}

// Each remedy that the manual gives for a false positive takes the notice back, and no other customer's.
func TestRemediesRetract(t *testing.T) {
	wrong, right := outsider(45, 1), outsider(45, 2)
	x := startNotifyingISP(t, wrong, right)
	auditor, lab, scanner := subscriber.Address(0), subscriber.Address(1), subscriber.Address(2)
	visitor, bot, spammer := subscriber.Address(3), subscriber.Address(4), subscriber.Address(5)
	x.play(func(s *situations) {
		for _, host := range []netip.Addr{auditor, lab, scanner} {
			s.scan(host, 600)
		}
		s.sometime(visitor, wrong, 8080, request)
		s.sometime(bot, right, 8080, request)
		for i := range 600 {
			s.sometime(spammer, outsider(24, i), 25, [...]exchange{delivery, request, unanswered}[i%3])
		}
	})
	for _, host := range []netip.Addr{auditor, lab, scanner, visitor, bot} {
		x.want(host, "infected")
	}

	x.reloadWith(x.config, "192.0.2.1", auditor.String())
	x.want(auditor, "infected", "retracted exemption")
	x.reloadWith(x.feed, wrong.String()+"\n", "")
	x.want(visitor, "infected", "retracted feed")
	x.run("dismiss", lab.String(), "--kind", "scan", "--reason", "a security course")
	x.want(lab, "infected", "retracted dismissal")
	x.run("dismiss", lab.String(), "--kind", "scan", "--undo")
	x.want(lab, "infected", "retracted dismissal", "infected")

	x.want(spammer) // spam is not automatic
	var spam struct {
		Hosts []struct{ Findings []struct{ Case uint32 } }
	}
	if x.getJSON("/api/v1/infected?kind=spam", &spam); len(spam.Hosts) != 1 {
		t.Fatalf("got the spammers %+v, want one", spam)
	}
	x.run("judge", fmt.Sprint(spam.Hosts[0].Findings[0].Case), "botnet")
	x.want(spammer, "infected")
	x.want(scanner, "infected")
	x.want(bot, "infected")
}

// With 14 scanned ports the smallest share a case. One of these gains scanners, and a case of its own.
func TestVerdictRetractsAFindingThatChangedItsCase(t *testing.T) {
	x := startNotifyingISP(t, outsider(45, 1))
	scan := func(s *situations, hosts []netip.Addr, port uint16) {
		for _, host := range hosts {
			for range 100 {
				s.sometime(host, outsider(24, s.rng.IntN(60_000)), port, unanswered)
			}
		}
	}
	first, neighbour, latecomers := subscriber.Address(0), subscriber.Address(10), subscribers(1, 9)
	x.play(func(s *situations) {
		scan(s, []netip.Addr{first}, 7000)
		for i := range 13 {
			scan(s, subscribers(10+10*i, min(2+i, 3)), uint16(7001+i))
		}
	})
	x.want(neighbour, "infected")
	shared := x.want(first, "infected")[0].Findings[0].Case
	x.play(func(s *situations) { scan(s, latecomers, 7000) })
	x.want(latecomers[0], "infected")
	var own uint32
	x.await("case of its own", hangTimeout, func() bool {
		own = x.desk(x.stateDir).infected[latecomers[0]].Findings[0].Case
		return own != shared
	})

	x.run("judge", fmt.Sprint(own), "harmless", "--reason", "mistake")
	x.want(first, "infected", "retracted verdict")
	x.want(latecomers[0], "infected", "retracted verdict")
	x.want(neighbour, "infected")
}
