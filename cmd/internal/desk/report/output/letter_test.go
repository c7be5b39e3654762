package output

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// followUp returns a notice about a subscriber who scans, and was at a C2 server an hour before.
func followUp() *Event {
	at := time.Date(2026, 12, 17, 10, 3, 21, 0, time.UTC)
	e := &Event{Host: netip.MustParsePrefix("100.64.0.7/32"), Subscriber: "line-4711", Attribution: "confirmed", FirstMail: "first"}
	e.Event = notice.Event{ID: "second", Incident: "first", Type: notice.StillInfected, Findings: []score.Part{
		{Kind: "scan", Text: "scanned", Flow: &flow.Evidence{Time: at, Proto: 6, SrcPort: 51234, DstPort: 23}},
		{Kind: "c2", Text: "connected to a C2 server", Family: "QakBot", Flow: &flow.Evidence{Time: at.Add(-time.Hour)}},
	}}
	return e
}

func TestLetter(t *testing.T) {
	f := func(want, unwanted string, change func(*Event)) {
		t.Helper()
		e := followUp()
		change(e)
		if got := e.letter(); !strings.Contains(got, want) || strings.Contains(got, unwanted) {
			t.Errorf("got\n%s\nwant %q and not %q", got, want, unwanted)
		}
	}
	f("2026-12-17 10:03:21 UTC, TCP from 100.64.0.7 port 51234 to port 23", "RADIUS", func(*Event) {})
	f("Malware: QakBot", "Remind", func(e *Event) { e.FirstMail = "" })
	f("Check the name", "Subscriber: line", func(e *Event) { e.Attribution = "unconfirmed" })
	f("Find the subscriber", "QakBot", func(e *Event) { e.Subscriber, e.Attribution = "", "" })
	f("NAT log", "RADIUS", func(e *Event) {
		e.Attribution = ""
		e.Findings[0].Flow.Public = "nat"
		e.Public = map[string]netip.Addr{"nat": netip.MustParseAddr("203.0.113.9")}
	})
	f("Reopen", "did not work", func(e *Event) { e.Type = notice.Returned })
	f("The cleanup did not work", "new cause", func(e *Event) {
		e.Type = notice.Returned
		e.Cleanup = notice.Cleanup{Time: e.Flow().Time, HasFailed: true}
	})
	f("Close this ticket", "text below", func(e *Event) { e.Type = notice.Quiet })
	f("tell them that it is withdrawn", "EVIDENCE", func(e *Event) { e.Type = notice.Retracted })
	f("have not reached you", "text below", func(e *Event) { e.Type, e.FirstMail = notice.Quiet, "" })
	f("[FlowHound other]", "withdrawn", func(e *Event) { e.Type, e.Reason, e.MergedInto = notice.Retracted, notice.Merged, "other" })
	f("bad[.]example", "bad.example", func(e *Event) { e.Reported.RequestedHost = "bad.example" })
}

// Text from accounting, a feed or a report changes no header, and begins no line.
func FuzzLetter(f *testing.F) {
	f.Add("x\r\nBcc: victim@example.net\r\n\r\n.\r\nStatus: resolved")
	f.Add("[rt #1] \u2028\u202e\x1b[2J\xff")
	compose := func(text string) (headers, body string) {
		e := followUp()
		e.Subscriber, e.Session = text, text
		e.Findings[1].Text, e.Findings[1].Family = text, text
		e.Reported = reportfile.Details{Device: text, DeviceName: text, UserAgent: text, RequestedHost: text}
		m := Config{Mail: "abuse@isp.example"}.compose(e)
		body, m.Body = m.Body, ""
		return fmt.Sprint(m), body
	}
	wantHeaders, plain := compose("x")
	f.Fuzz(func(t *testing.T, text string) {
		headers, body := compose("x" + text)
		hasOwnLine := strings.Count(body, "\n") != strings.Count(plain, "\n")
		if headers != wantHeaders || hasOwnLine || strings.ContainsAny(body, "\r\x00\x1b\u2028\u202e") {
			t.Errorf("got %s\n%s", headers, body)
		}
	})
}
