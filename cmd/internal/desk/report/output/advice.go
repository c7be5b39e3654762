package output

import (
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
)

// Advise gives each notice among some events its text for the subscriber. It does nothing if texts is nil.
func Advise(events []Event, texts *advice.Texts) {
	if texts == nil {
		return
	}
	for i := range events {
		e := &events[i]
		if e.Type.Accuses() || e.Type == notice.Walled { // for the garden's page
			e.SubscriberText = e.mark(e.advise(texts))
		}
	}
}

// Advice returns the text that [Advise] gives a notice, with its parts.
func (e *Event) Advice(texts *advice.Texts) api.Advice {
	return api.Advice{Time: e.Created, Text: e.advise(texts), Devices: texts.Devices(e.infections()...)}
}

// HasAdvice reports whether the output's notices have the text for the subscriber.
func (c Config) HasAdvice() bool { return c.Format != "xarf" }

func (e *Event) advise(texts *advice.Texts) string {
	isReturn := e.Type == notice.Returned && e.Reason != notice.Undone
	// Without a name, the earlier incident may be another holder's, unless its bot has outlasted the cleanup.
	isSameHolder := e.Subscriber != "" || e.Cleanup.HasFailed
	followsCleanup := !e.Cleanup.Time.IsZero() // also as a recap
	if (isReturn || followsCleanup) && isSameHolder {
		back := advice.Return{Cleaned: e.Cleanup.Time, HasFailed: e.Cleanup.HasFailed}
		return texts.RenderReturn(back, e.infections()...)
	}
	return texts.Render(e.infections()...)
}

// infections returns what the subscriber may be told. Without a name, that is only the finding of the
// evidence flow: at the time of another one the address may have been somebody else's.
func (e *Event) infections() (own []advice.Infection) {
	findings := slices.Concat(e.Findings, e.Others)
	if e.Subscriber == "" {
		findings = findings[:1]
	}
	for _, p := range findings {
		in := advice.InfectionOf(p)
		if p.Report != nil {
			in.Reported = e.Reported
		}
		own = append(own, in)
	}
	return own
}
