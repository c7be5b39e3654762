package main

import (
	"fmt"
	"io"
	"net/mail"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// In each round, new subscribers get a notice and others a reminder. While these are delivered, either
// Postfix or flowhound report is killed.
func TestMailSurvivesKills(t *testing.T) {
	peer.OnlyForRelease(t, "needs Postfix")
	const wantEvents, wantKills, newLines = 2000, 20, 5
	server := startPostfix(t, toMaildir)
	box := &maildir{server: server, isRead: map[string]bool{}, copies: map[string][]deliveredMail{}}
	x := startMailISP(t, server)
	victims := []struct{ kill, restart func() }{
		{func() { server.killGroup(server.address) }, server.startMaster},
		{x.service.kill, x.startService},
	}

	x.infect(50)
	x.awaitEvent("infected", x.lines)
	kills := 0
	for kills < wantKills || box.count() < wantEvents {
		// The service finds the whole round at its start.
		x.service.stop()
		earlier := len(x.events())
		x.scanAgain(x.lines)
		x.infect(newLines)
		x.awaitRanked()
		x.startService()
		x.await("new event", hangTimeout, func() bool { return len(x.events()) > earlier })
		events := len(x.events())
		box.await(earlier + 1 + x.rng.IntN(events-earlier)/2)

		victim := victims[kills%len(victims)]
		victim.kill()
		if wasDelivering := box.count() < events; wasDelivering {
			kills++
		}
		victim.restart()
		box.await(events)
		x.awaitDelivery()
	}

	x.service.stop()
	server.awaitEmptyQueue()
	if got, want := box.count(), len(x.events()); got != want {
		t.Errorf("got the mails of %d events, want %d", got, want)
	}
	box.wantThreads(x.events())
	t.Logf("%d events, %d kills during delivery, %d duplicates", box.count(), kills, len(box.isRead)-box.count())
}

// awaitDelivery waits until both outputs have accepted all events.
func (x *mailISP) awaitDelivery() {
	x.t.Helper()
	for _, output := range []string{"copy", "desk"} {
		idle := fmt.Sprintf("flowhound_report_pending_events{output=%q} 0\n", output)
		x.await("delivery to "+output, hangTimeout, func() bool { return strings.Contains(string(x.service.get("/metrics")), idle) })
	}
}

// maildir reads what Postfix has delivered.
type maildir struct {
	server *postfix
	isRead map[string]bool            // by file
	copies map[string][]deliveredMail // by event
}

type deliveredMail struct{ messageID, subject, inReplyTo, references, body string }

// count reads the new files, and returns how many events have a mail.
func (b *maildir) count() int {
	for _, file := range b.server.delivered() {
		if b.isRead[file] {
			continue
		}
		b.isRead[file] = true
		m := readDelivered(b.server.t, file)
		event := eventOfMail(m.messageID)
		b.copies[event] = append(b.copies[event], m)
	}
	return len(b.copies)
}

func readDelivered(t *testing.T, file string) deliveredMail {
	m, err := mail.ReadMessage(strings.NewReader(textOf(file)))
	if err != nil {
		t.Fatal(err)
	}
	body, _ := io.ReadAll(m.Body) // from a string
	header := m.Header.Get
	return deliveredMail{header("Message-ID"), header("Subject"), header("In-Reply-To"), header("References"), string(body)}
}

func (b *maildir) await(events int) {
	b.server.t.Helper()
	b.server.await("mail of every event", hangTimeout, func() bool { return b.count() >= events })
}

// wantThreads wants a mail for each event that answers its subscriber's first mail, and duplicates that are equal.
func (b *maildir) wantThreads(events []filedEvent) {
	t := b.server.t
	firstOf := map[string]deliveredMail{}
	for _, e := range events {
		versions := slices.Compact(b.copies[e.ID])
		if len(versions) != 1 {
			t.Fatalf("%+v: got the mails %q, want one and its exact copies", e, versions)
		}
		m := versions[0]
		first, isFollowUp := firstOf[e.Subscriber]
		if m.inReplyTo != first.messageID || m.references != first.messageID {
			t.Errorf("%+v: got In-Reply-To %q and References %q, want %q", e, m.inReplyTo, m.references, first.messageID)
		}
		if !isFollowUp {
			firstOf[e.Subscriber] = m
		} else if m.subject != first.subject {
			t.Errorf("%+v: got the subject %q, want %q", e, m.subject, first.subject)
		}
	}
}
