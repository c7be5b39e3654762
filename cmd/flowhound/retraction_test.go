package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// notifyingISP is an appliance with a C2 feed, and the report service beside it.
type notifyingISP struct {
	*appliance
	service                         *appliance
	stateDir, config, feed, tickets string
	rng                             *rand.Rand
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
