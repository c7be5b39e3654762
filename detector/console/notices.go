package console

import (
	"net/url"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
)

// notices is what the overview and the list of customers know of flowhound report.
type notices struct {
	api.Tickets
	problem string // why the tickets cannot be read, "" if they can
}

func (s source) notices(query url.Values) (n notices) {
	if err := s.get("/api/v1/tickets?"+query.Encode(), &n.Tickets); err != nil {
		n.problem = err.Error()
	}
	return n
}

// ticketsOf returns the tickets of a page of hosts.
func (s source) ticketsOf(hosts []api.ListedHost) notices {
	if len(hosts) == 0 {
		return notices{}
	}
	query := url.Values{"top": {"1000"}} // an address can have had several subscribers
	for _, h := range hosts {
		query.Add("pseudonym", h.Pseudonym)
	}
	return s.notices(query)
}

func isSetUp(s api.ReportService) bool { return s.State != "" && s.State != api.ReportNotSetUp }

// IsSetUp reports whether this node has tickets.
func (n notices) IsSetUp() bool { return isSetUp(n.Service) }

// decisions returns what flowhound report leaves to a person to decide.
func (n notices) decisions() []step {
	steps := heldByLimit(n.Service)
	if waiting := n.Counts[api.TicketReview]; waiting > 0 {
		steps = append(steps, step{Title: "Review " + finding.Plural(waiting, "notice"), Text: "Send each notice, or dismiss its finding."})
	}
	return atTickets(steps)
}

// repairs returns what it leaves to a person to repair.
func (n notices) repairs() []step {
	steps := repairs(n.Service)
	if n.problem != "" {
		steps = append(steps, step{Title: "Repair the state of flowhound report", Text: n.problem})
	}
	return atTickets(steps)
}

// atTickets links steps to the page of tickets.
func atTickets(steps []step) []step {
	for i := range steps {
		steps[i].link = link{Label: "Tickets", Address: "tickets"}
	}
	return steps
}

// heldByLimit returns a step if the hourly limit has stopped a service.
func heldByLimit(s api.ReportService) []step {
	if s.Stopped.IsZero() {
		return nil
	}
	return []step{{
		Title:   "Decide on the notices that the hourly limit holds",
		Text:    "No new customer is notified until you resume. To see how to send or discard them, run:",
		Command: "flowhound report status",
	}}
}

// repairs returns the faults that keep a service from sending notices.
func repairs(s api.ReportService) (steps []step) {
	switch s.State {
	case api.ReportNotRunning:
		steps = append(steps, step{Title: "Start flowhound report", Text: s.Says, Command: "systemctl start flowhound-report"})
	case api.ReportCannotPoll:
		steps = append(steps, step{Title: "Repair flowhound report", Text: s.Says})
	}
	for _, o := range s.Outputs {
		if o.Refused > 0 {
			text := "Its SMTP server has refused " + finding.Plural(o.Refused, "mail") + ". To see which, run:"
			steps = append(steps, step{Title: "Check the refused mails of the output " + o.Name, Text: text, Command: "flowhound report status"})
		}
		if o.Error == "" {
			continue
		}
		repair := step{Title: "Repair the output " + o.Name, Text: finding.Plural(o.Pending, "event") + " not delivered: " + o.Error + "."}
		if o.Gone {
			repair.Text += " It is not tried again until you run:"
			repair.Command = "systemctl restart flowhound-report"
		}
		steps = append(steps, repair)
	}
	return steps
}

// TicketOf returns the ticket of a listed host.
func (c *customers) TicketOf(h api.ListedHost) api.HostTicket {
	return c.Notices.Of(h, c.Page.List, c.Page.Epoch.End)
}
