package console

import (
	"net/url"

	"github.com/flowhound/flowhound/detector/api"
)

// notices is what the list of customers knows of flowhound report.
type notices struct{ api.Tickets }

// ticketsOf returns the tickets of a page of hosts.
func (s source) ticketsOf(hosts []api.ListedHost) notices {
	if len(hosts) == 0 {
		return notices{}
	}
	query := url.Values{"top": {"1000"}} // an address can have had several subscribers
	for _, h := range hosts {
		query.Add("pseudonym", h.Pseudonym)
	}
	var n notices
	_ = s.get("/api/v1/tickets?"+query.Encode(), &n.Tickets) // the checklist says why they cannot be read
	return n
}

func isSetUp(s api.ReportService) bool { return s.State != "" && s.State != api.ReportNotSetUp }

// IsSetUp reports whether this node has tickets.
func (n notices) IsSetUp() bool { return isSetUp(n.Service) }

// TicketOf returns the ticket of a listed host.
func (c *customers) TicketOf(h api.ListedHost) api.HostTicket {
	return c.Notices.Of(h, c.Page.List, c.Page.Epoch.End)
}
