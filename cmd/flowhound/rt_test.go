package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	table "github.com/flowhound/flowhound/collector/subscribers"
)

// From IPFIX and RADIUS through Postfix to Request Tracker. Twenty subscribers get a notice and a reminder. Five
// tickets stay open, five are retracted, and ten are cleaned, of which five return.
func TestRequestTrackerHasOneTicketPerSubscriber(t *testing.T) {
	rt := startRequestTracker(t)
	server := startPostfix(t, fmt.Sprint("pipe user=nobody argv=", rt.mailgate("General", "correspond")))
	x := startMailISP(t, server)

	x.infect(20)
	x.awaitEvent("infected", x.lines)
	x.scanAgain(x.lines)
	x.awaitEvent("still_infected", x.lines)

	innocent, cleaned, returning := x.lines[5:10], x.lines[10:], x.lines[15:]
	for _, line := range innocent {
		x.command("dismiss", line.Name, "--kind", "scan", "--reason", "a measurement project")
	}
	x.awaitEvent("retracted", innocent)
	for _, line := range cleaned {
		x.recordCleanup(line.Name)
	}
	x.awaitEvent("quiet", cleaned)
	x.scanAgain(returning)
	x.awaitEvent("returned", returning)

	x.await("mail of every event", hangTimeout, func() bool { return len(rt.mails()) >= len(x.events()) })
	rt.wantTicketPerSubscriber(x.events())
	t.Logf("%d events in %d tickets", len(x.events()), len(rt.tickets()))

	x.command("report", "test", "desk")
	server.awaitEmptyQueue()
	tickets := rt.tickets()
	if want := len(x.lines) + 1; len(tickets) != want {
		t.Fatalf("got %d tickets with the example, want %d", len(tickets), want)
	}
	if example := tickets[len(tickets)]; len(example) < 2 {
		t.Errorf("got the example %q, want the events of a whole incident", example)
	}
}

// tickets returns the sorted IDs of the events in each ticket, by its number.
func (rt *requestTracker) tickets() map[int][]string {
	tickets := map[int][]string{}
	for _, m := range rt.mails() {
		tickets[m.Ticket] = append(tickets[m.Ticket], eventOfMail(m.MessageID))
		slices.Sort(tickets[m.Ticket])
	}
	return tickets
}

// wantTicketPerSubscriber wants each subscriber's events in one ticket, and no other mail, such as an autoreply.
func (rt *requestTracker) wantTicketPerSubscriber(events []filedEvent) {
	rt.t.Helper()
	subscriberOf, eventsOf := map[string]string{}, map[string][]string{}
	for _, e := range events {
		subscriberOf[e.ID] = e.Subscriber
		eventsOf[e.Subscriber] = append(eventsOf[e.Subscriber], e.ID)
		slices.Sort(eventsOf[e.Subscriber])
	}
	tickets := rt.tickets()
	if len(tickets) != len(eventsOf) {
		rt.t.Errorf("got %d tickets, want %d", len(tickets), len(eventsOf))
	}
	for _, m := range rt.mails() {
		name := subscriberOf[eventOfMail(m.MessageID)]
		if got, want := tickets[m.Ticket], eventsOf[name]; !slices.Equal(got, want) {
			rt.t.Fatalf("ticket %d of %q: got the events %q, want %q", m.Ticket, name, got, want)
		}
		if !strings.Contains(m.Content, name) {
			rt.t.Errorf("ticket %d: got\n%s\nwant the name %q", m.Ticket, m.Content, name)
		}
	}
}

// awaitEvent waits until each line has an event of some type.
func (x *mailISP) awaitEvent(eventType string, lines []table.Update) {
	x.t.Helper()
	for _, line := range lines {
		isWanted := func(e filedEvent) bool { return e.Type == eventType && e.Subscriber == line.Name }
		x.await(eventType+" of "+line.Name, hangTimeout, func() bool { return slices.ContainsFunc(x.events(), isWanted) })
	}
}

func (x *mailISP) command(args ...string) {
	x.t.Helper()
	if status, said := invoke(x.t, append(args, "--config", x.config)...); status != 0 {
		x.t.Fatalf("%q: %s", args, said)
	}
}

// recordCleanup presses the console's button.
func (x *mailISP) recordCleanup(name string) {
	x.t.Helper()
	events := x.events()
	first := slices.IndexFunc(events, func(e filedEvent) bool { return e.Subscriber == name })
	if !x.post("/api/v1/cleanups", map[string]string{"pseudonym": events[first].Pseudonym}) {
		x.t.Fatalf("the cleanup of %s was refused", name)
	}
}
