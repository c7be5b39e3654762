package output

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/reportfile"
)

func advise(t *testing.T, events ...Event) []Event {
	t.Helper()
	texts, err := advice.Load("")
	if err != nil {
		t.Fatal(err)
	}
	Advise(events, texts)
	return events
}

// lineOf returns what an output of a format writes for an event.
func lineOf(t *testing.T, format string, e Event) string {
	t.Helper()
	path := write(t, "")
	send(t, open(t, Config{Format: format, File: path, Reporter: reporter}), []Event{e})
	return read(t, path)
}

// textFields are the keys of the text, by format. XARF has none.
var textFields = map[string]string{"flowhound": "subscriber_text", "intelmq": "extra.subscriber_text", "ecs": "subscriber_text"}

// fieldOf returns a text as a format has it, with the comma before it.
func fieldOf(t *testing.T, format, text string) string {
	t.Helper()
	if textFields[format] == "" || text == "" {
		return ""
	}
	value, err := json.Marshal(text)
	if err != nil {
		t.Fatal(err)
	}
	return `,"` + textFields[format] + `":` + string(value)
}

// The text is one more field of a notice, so that older receivers keep working.
func TestTextChangesNothingElse(t *testing.T) {
	before := samples()
	for i, e := range advise(t, samples()...) {
		if hasText := e.SubscriberText != ""; hasText != e.Type.Accuses() {
			t.Errorf("%s: got the text %q", e.Type, e.SubscriberText)
		}
		for format := range formats {
			got := lineOf(t, format, e)
			field := fieldOf(t, format, e.SubscriberText)
			head, tail, hasField := strings.Cut(got, field)
			if want := lineOf(t, format, before[i]); !hasField || head+tail != want {
				t.Errorf("%s: got\n%swant %s added to\n%s", format, got, field, want)
			}
		}
	}
}

func TestReportStaysText(t *testing.T) {
	const hostile = "{steps}\"}\n<a href=https://evil.example>\x1b[2J\u202e\u2028"
	e := samples()[0]
	e.Findings[0].Family = hostile
	e.Findings[0].Report = new(score.Report)
	e.Reported = reportfile.Details{Device: hostile, DeviceName: hostile, UserAgent: hostile, RequestedHost: hostile}
	events := advise(t, e, samples()[0])
	for format := range formats {
		line := strings.TrimSuffix(lineOf(t, format, events[0]), "\n")
		if !json.Valid([]byte(line)) || strings.ContainsAny(line, "\n\x1b\u202e\u2028<") {
			t.Errorf("%s: got %q, want one line of escaped JSON", format, line)
		}
		if want := fieldOf(t, format, events[1].SubscriberText); !strings.Contains(line, want) {
			t.Errorf("%s: got %s, want the text of a notice without a report", format, line)
		}
	}
}

func TestTextHasOnlyOwnFindings(t *testing.T) {
	f := func(subscriber string, age time.Duration, report *score.Report, want string) {
		t.Helper()
		e := samples()[0]
		e.Subscriber = subscriber
		e.Findings[0].Family = ""
		older := score.Part{Kind: "listed", FeedFamily: "andromeda", Report: report, Flow: &flow.Evidence{Time: e.Flow().Time.Add(-age)}}
		e.Findings = append(e.Findings, older)
		if got := advise(t, e)[0].SubscriberText; !strings.Contains(got, want) {
			t.Errorf("subscriber %q, age %v: want %q in\n%s", subscriber, age, want, got)
		}
		if got := advise(t, e)[0].SubscriberText; subscriber == "" && strings.Contains(got, "Windows") {
			t.Errorf("age %v: got another holder's device in\n%s", age, got)
		}
	}
	f("", time.Minute, nil, "camera")
	f("", time.Hour, new(score.Report), "camera")
	f("alice", time.Minute, nil, "Windows")
	f("alice", time.Hour, nil, "Windows")
	f("alice", time.Hour, new(score.Report), "Windows")
}

func TestReturn(t *testing.T) {
	f := func(subscriber string, reason notice.Reason, cleanup notice.Cleanup, message, text string) {
		t.Helper()
		e := samples()[0]
		e.Type = notice.Returned
		e.Subscriber = subscriber
		e.Reason = reason
		e.Cleanup = cleanup
		wantFields(t, "flowhound", advise(t, e)[0], `"message":"`+message, `"subscriber_text":"`+text)
	}
	const usual = "A device that uses"
	cleaned := notice.Cleanup{Time: time.Date(2026, 12, 16, 9, 0, 0, 0, time.UTC)}
	failed := notice.Cleanup{Time: cleaned.Time, HasFailed: true}
	f("alice", "", failed, "The cleanup of 2026-12-16 09:00:00 UTC did not work.", "The cleanup on 2026-12-16 at about 09:00 (UTC) did not work")
	f("alice", "", cleaned, "Either the cleanup", "We have seen a problem again")
	f("alice", "", notice.Cleanup{}, "The problem is back.", "Your connection had a problem before")
	f("alice", notice.Undone, notice.Cleanup{}, "The recorded cleanup was taken back.", usual)
	f("", "", failed, "The cleanup of", "The cleanup on")
	f("", "", cleaned, "Either the cleanup", usual)
}
