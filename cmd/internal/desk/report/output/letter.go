package output

import (
	"fmt"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/escape"
)

// letter is the body of a mail. Each value stays on its line, behind words of ours, so that outside text can
// pass neither for a part of the letter nor for a command to the ticket system.
type letter struct{ strings.Builder }

func (l *letter) line(text string) { l.WriteString(escape.Line(text) + "\n") }

func (l *letter) heading(title string) { l.WriteString("\n" + strings.ToUpper(title) + "\n") }

// field writes nothing for an empty value.
func (l *letter) field(name, value string) {
	if value != "" {
		l.line(name + ": " + value)
	}
}

// letter returns the event for an agent who knows nothing of FlowHound, and may have no other mail of the thread.
func (e *Event) letter() string {
	l := new(letter)
	if e.IsTest {
		l.line(e.mark("This is an example from FlowHound. It is about no customer, so do nothing but close its ticket."))
		l.line("")
	}
	task := e.task()
	l.line(task.headline)
	if e.Type.Ends() && !e.isFollowUp() {
		l.line("The earlier mails about this have not reached you, because the mail server refused them.")
	}
	l.line("Written " + moment(e.Created) + ". Act on the newest mail of this ticket.") // a mail server may reorder a backlog
	l.heading("What to do now")
	for i, step := range task.steps {
		l.line(fmt.Sprintf("%d. %s", i+1, step))
	}
	e.writeCustomer(l)
	e.writeEvidence(l)
	l.heading("For the desk")
	l.field("Console", e.Link)
	l.field("Incident", e.Incident)
	l.line("FlowHound watches the network's traffic and abuse reports. It writes only to the desk, and reads no replies.")
	if e.SubscriberText != "" { // last, so that nothing of the desk is copied with it
		l.heading("Text for the subscriber")
		l.WriteString(escape.Lines(strings.TrimSpace(e.SubscriberText)) + "\n")
	}
	return l.String()
}

func (e *Event) writeCustomer(l *letter) {
	l.heading("Who")
	switch {
	case e.Subscriber == "":
		l.field("Subscriber", "not known")
	case e.isNamed():
		l.field("Subscriber", e.Subscriber)
	default:
		l.field("Subscriber (unconfirmed)", e.Subscriber)
	}
	l.field("Session", e.Session)
	l.field("Address", xarf.Name(e.Host))
	if e.public().IsValid() {
		l.field("Public address (NAT)", e.public().String())
	}
	if port := e.Flow().SrcPort; port != 0 {
		l.field("Source port", fmt.Sprint(port))
	}
	l.field("Time", moment(e.Flow().Time))
}

func (e *Event) writeEvidence(l *letter) {
	switch e.Type {
	case notice.Retracted:
		l.heading("What was reported")
	case notice.Quiet:
		l.heading("Last evidence")
	default:
		l.heading("Evidence")
	}
	findings := e.Findings
	if e.Subscriber == "" {
		findings = e.recentFindings()
	}
	for _, p := range findings {
		e.writeFinding(l, p)
	}
	l.field("Reported device", untrusted(e.Reported.Device))
	l.field("Reported device name", untrusted(e.Reported.DeviceName))
	l.field("Reported user agent", untrusted(e.Reported.UserAgent))
	l.field("Reported host in its request", untrusted(e.Reported.RequestedHost))
	for _, p := range e.Others {
		if e.Subscriber != "" {
			l.line("- Earlier, this host " + p.Text + ".")
			l.field("  Seen", moment(p.Time))
		}
	}
}

func (e *Event) writeFinding(l *letter, p score.Part) {
	l.line("- This host " + p.Text + ".")
	l.field("  Seen", e.sighting(p))
	l.field("  Malware", p.Malware())
	l.field("  Known bots of the same botnet", p.CampaignSource)
	l.field("  C2 server (controls the malware)", nameOf(e.Servers[p.Server]))
}

// sighting returns the flow of a finding. The row of a report may lack its protocol and ports.
func (e *Event) sighting(p score.Part) string {
	text := moment(p.Flow.Time) + ","
	if transport := transports[p.Flow.Proto]; transport != "" {
		text += " " + strings.ToUpper(transport)
	}
	source := xarf.Name(e.Host)
	if p.Flow.Public != "" {
		source = e.source(p.Flow.Public)
	}
	text += " from " + source
	if p.Flow.SrcPort != 0 {
		text += fmt.Sprintf(" port %d", p.Flow.SrcPort)
	}
	if p.Flow.DstPort != 0 {
		text += fmt.Sprintf(" to port %d", p.Flow.DstPort)
	}
	return text
}

func moment(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }

var defang = strings.NewReplacer(".", "[.]", "://", "[:]//")

// untrusted quotes a text that a bot may have chosen. It makes no link that an agent could follow, or that a spam
// filter would refuse.
func untrusted(text string) string {
	if text == "" {
		return ""
	}
	return fmt.Sprintf("%q", defang.Replace(text))
}
