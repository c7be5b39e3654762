package checklist

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/problem"
)

const noticesTopic = "notices"

// hasTickets reports whether notices are, or were, sent from this node.
func (l *list) hasTickets() bool {
	state := l.Tickets.Service.State
	return state != "" && state != api.ReportNotSetUp
}

func (l *list) checkNotices() {
	s := l.Tickets.Service
	lacksPrefixes := l.Collector != nil && l.Collector.CustomerPrefixes == 0
	senderExplains := slices.ContainsFunc(l.Parts, func(p problem.Problem) bool { return p.Topic == noticesTopic })
	switch {
	case l.TicketsErr != nil:
		l.fault(noticesTopic, entry{title: "Repair the state of flowhound report", text: sentence(l.TicketsErr.Error()), page: "tickets"})
	case lacksPrefixes, senderExplains:
	case s.State == api.ReportNotRunning:
		l.checkSeparateSender()
	case s.State == api.ReportCannotPoll && l.NotReady == nil:
		l.fault(noticesTopic, entry{title: "Repair the sender of notices", text: s.Says, page: "tickets"})
	default:
		for _, o := range s.Outputs {
			l.checkOutput(o)
		}
	}
}

func (l *list) checkSeparateSender() {
	if l.Settings.Sends { // it reports its own failure
		return
	}
	s := l.Tickets.Service
	e := entry{title: "Start flowhound report", text: s.Says, command: l.Node.Command("report"), page: "tickets"}
	if l.Node.Unit != "" {
		e.command = "systemctl enable --now flowhound-report"
	}
	hasRun := len(s.Outputs) > 0
	isAlone := l.Collector != nil && l.Detector != nil && len(l.Detector.Members) <= 1
	switch {
	case hasRun:
		l.fault(noticesTopic, e)
	case isAlone: // several nodes may share a configuration
		e.text += " Add report to the key services and reload, or run it separately."
		l.setup(noticesTopic, e)
	}
}

func (l *list) checkOutput(o api.ReportOutput) {
	if o.Refused > 0 {
		l.fault(noticesTopic, entry{
			title: "Check the refused mails of the output " + o.Name, command: l.Node.Command("report status"), page: "tickets",
			text: "Its SMTP server has refused " + finding.Plural(o.Refused, "mail") + " for good.",
		})
	}
	if o.Error == "" {
		return
	}
	e := entry{title: "Repair the output " + o.Name, text: finding.Plural(o.Pending, "event") + " not delivered: " + o.Error + ".", page: "tickets"}
	if o.Pending == 0 {
		e.text = "No notice would arrive: " + o.Error + "."
	}
	switch {
	case o.Gone && l.Settings.Sends:
		e.text += " It is not tried again until a reload."
		e.command = l.Node.Reload()
	case o.Gone:
		e.text += " It is not tried again until a restart."
		if l.Node.Unit != "" {
			e.command = "systemctl restart flowhound-report"
		}
	case l.Settings.Sends && o.Name == "desk": // the output that setup writes
		e.command = l.Node.Command("setup desk")
	default:
		e.text += " Check the receiver, and report.outputs." + o.Name + "."
	}
	l.fault(noticesTopic, e)
}

// checkQueues lists the notices that wait for a person.
func (l *list) checkQueues() {
	if !l.Tickets.Service.Stopped.IsZero() {
		l.decide(noticesTopic, entry{
			title: "Decide on the notices that the hourly limit holds", command: l.Node.Command("report status"), page: "tickets",
			text: "No new customer is notified until you resume. The command shows how to send or discard them.",
		})
	}
	if waiting := l.Tickets.Counts[api.TicketReview]; waiting > 0 {
		l.decide("review", entry{
			title: "Review " + finding.Plural(waiting, "notice"), page: "tickets", action: "Review notices",
			text: l.longestWait() + "Send each notice, or dismiss its finding.",
		})
	}
}

// longestWait returns a sentence about the review queue and a space, or "" in its first minute.
func (l *list) longestWait() string {
	if len(l.Tickets.Tickets) == 0 {
		return ""
	}
	waited := l.Now.Sub(l.Tickets.Tickets[0].Since).Truncate(time.Minute)
	if waited <= 0 {
		return ""
	}
	return "The oldest has waited for " + roughly(waited) + ". "
}
