package main

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Each case sends mails that are named by one letter, and wants tickets as "status letters".
func TestRequestTrackerPlugin(t *testing.T) {
	rt := startRequestTracker(t)
	rt.insert("./testdata/mail/public.data")
	run := func(name string, steps func(x *rtThread), want ...string) {
		t.Run(name, func(t *testing.T) {
			x := &rtThread{t: t, rt: rt, earlier: len(rt.mails()), name: name}
			x.from, x.queue, x.action = "flowhound@isp.example", "General", "correspond"
			steps(x)
			if got := x.tickets(); !slices.Equal(got, want) {
				t.Errorf("got the tickets %q, want %q", got, want)
			}
		})
	}

	run("in order", func(x *rtThread) { x.send("a", "b", "c") }, "open abc")
	run("reordered", func(x *rtThread) { x.send("c", "b", "a") }, "open abc")
	run("first mail lost", func(x *rtThread) { x.send("b", "c") }, "open bc")
	run("duplicates", func(x *rtThread) { x.send("a", "a", "b", "a", "b") }, "open ab")
	run("parallel", func(x *rtThread) {
		var deliveries sync.WaitGroup
		for _, letter := range "aabbccdd" {
			deliveries.Go(func() { x.send(string(letter)) })
		}
		deliveries.Wait()
	}, "open abcd")
	run("resolved", func(x *rtThread) {
		x.send("a")
		x.edit("Status: resolved")
		x.send("b")
	}, "open ab")
	run("renamed", func(x *rtThread) {
		x.send("a")
		x.edit("Subject: Call back on Monday")
		x.send("b")
	}, "open ab")
	run("deleted", func(x *rtThread) {
		x.send("a")
		x.edit("Status: deleted")
		x.send("a", "b", "c")
	}, "deleted a", "open bc")
	run("moved out of reach", func(x *rtThread) {
		x.send("a")
		x.edit("Queue: Private")
		x.send("b", "c")
	}, "new a", "open bc")
	run("merged", func(x *rtThread) {
		x.send("z")
		target := x.lastTicket()
		x.name = "merged too"
		x.send("a")
		rt.change(x.t, x.lastTicket(), fmt.Sprint("merge/", target), "")
		x.send("a", "b")
	}, "open abz")
	run("another sender", func(x *rtThread) {
		x.queue = "Public"
		other := *x
		other.from = "other@isp.example"
		other.send("a")
		x.send("a", "b")
		other.send("c")
	}, "open ac", "open ab")
	run("two queues", func(x *rtThread) {
		x.send("a")
		x.queue = "Public"
		x.send("b")
	}, "new a", "new b")
	run("other mail", func(x *rtThread) {
		x.deliver("From: flowhound@isp.example\nSubject: Hello\nMessage-ID: <a@isp.example>\n\na\n")
		x.deliver(fmt.Sprintf("From: flowhound@isp.example\nSubject: [rt.isp.example #%d]\nMessage-ID: <b@isp.example>\n\nb\n", x.lastTicket()))
	}, "open ab")
	run("the site's plugin", func(x *rtThread) {
		x.queue = "Public"
		x.send("a")
		x.action = "correspond-resolve"
		x.send("b")
	}, "resolved ab")
}

// rtThread gives RT mails with the headers of FlowHound's. Its first mail is "a".
type rtThread struct {
	t             *testing.T
	rt            *requestTracker
	earlier       int // the number of mails that RT had before
	name, from    string
	queue, action string // of rt-mailgate
}

const rtThreadMail = `From: %[1]s
To: abuse@isp.example
Subject: Abuse incident [FlowHound %[2]s]
Message-ID: <%[3]s.%[2]s@isp.example>
X-FlowHound-Incident: %[2]s

%[3]s
`

func (x *rtThread) send(letters ...string) {
	tag := fmt.Sprintf("%.6x", sha256.Sum256([]byte(x.name)))
	for _, letter := range letters {
		text := fmt.Sprintf(rtThreadMail, x.from, tag, letter)
		if letter != "a" {
			text = fmt.Sprintf("References: <a.%s@isp.example>\n%s", tag, text)
		}
		x.deliver(text)
	}
}

func (x *rtThread) deliver(text string) {
	gate := x.rt.mailgate(x.queue, x.action)
	gate.Stdin = strings.NewReader(text)
	if said, err := gate.CombinedOutput(); err != nil {
		x.t.Errorf("rt-mailgate: %v: %s", err, said)
	}
}

func (x *rtThread) lastTicket() int {
	mails := x.rt.mails()[x.earlier:]
	if len(mails) == 0 {
		x.t.Fatal("got no ticket")
	}
	return mails[len(mails)-1].Ticket
}

func (x *rtThread) edit(field string) { x.rt.change(x.t, x.lastTicket(), "edit", field) }

// tickets returns the status and the sorted letters of each ticket, oldest first.
func (x *rtThread) tickets() (tickets []string) {
	letters, status := map[int][]string{}, map[int]string{}
	for _, m := range x.rt.mails()[x.earlier:] {
		if isFromRT := strings.HasPrefix(m.MessageID, "rt-"); isFromRT {
			continue
		}
		letters[m.Ticket] = append(letters[m.Ticket], strings.TrimSpace(m.Content))
		status[m.Ticket] = m.Status
	}
	for _, id := range slices.Sorted(maps.Keys(letters)) {
		slices.Sort(letters[id])
		tickets = append(tickets, status[id]+" "+strings.Join(letters[id], ""))
	}
	return tickets
}
