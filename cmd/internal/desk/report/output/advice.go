package output

import (
	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
)

// Advise gives each notice among some events its text for the subscriber. It does nothing if texts is nil.
func Advise(events []Event, texts *advice.Texts) {
	if texts == nil {
		return
	}
	for i := range events {
		e := &events[i]
		if e.Type.Accuses() || e.Type == notice.Walled { // for the garden's page
			e.SubscriberText = e.mark(texts.Render(e.infection()))
		}
	}
}

// infection returns what the subscriber may be told. Without a name, that is only the finding of the
// evidence flow: at the time of another one the address may have been somebody else's.
func (e *Event) infection() advice.Infection {
	lead := e.Findings[0]
	family := lead.Malware()
	if e.Subscriber != "" {
		family = e.malware().family
	}
	return advice.Infection{Kind: lead.Kind, Time: lead.Flow.Time, Port: lead.Flow.DstPort, Family: family, Reported: e.Reported}
}
