package api

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// What flowhound report has done about a host. If several apply, the first one counts.
const (
	OwnTicket     = "own"
	NoTicketDue   = "not_infected"
	NoEvidence    = "no_evidence" // no finding has an evidence flow
	NoService     = "not_set_up"
	HoldersTicket = "holder" // the host is an address, and the ticket that of a subscriber who had it
	NotPolled     = "not_polled"
	Skipped       = "skipped"
)

// HostTicket is the ticket of a host, or why it has none.
type HostTicket struct {
	Status string  `json:"status"`
	Ticket *Ticket `json:"ticket,omitempty"`
	// Label says in a few words why an infected host has no ticket, and Says explains the status.
	Label string `json:"label,omitempty"`
	Says  string `json:"says,omitempty"`
}

// Of returns the ticket of a host from a page that was asked for its pseudonym. The host is on a list, or
// on none for "", in the epoch that ends at a time.
func (p *Tickets) Of(h ListedHost, list string, epochEnd time.Time) HostTicket {
	own := slices.IndexFunc(p.Tickets, func(t Ticket) bool { return slices.Contains(t.Matches, h.Pseudonym) })
	holder := slices.IndexFunc(p.Tickets, func(t Ticket) bool { return slices.Contains(t.SourceOf, h.Pseudonym) })
	switch {
	case own >= 0:
		return HostTicket{Status: OwnTicket, Ticket: &p.Tickets[own]}
	case list != score.Infected:
		return HostTicket{Status: NoTicketDue}
	case !score.HasEvidence(h.Findings):
		return HostTicket{NoEvidence, nil, "no notice: no evidence flow", "No notice: no finding has an evidence flow that would identify the subscriber."}
	case p.Service.State == ReportNotSetUp:
		return HostTicket{Status: NoService, Says: p.Service.Says}
	case holder >= 0:
		return HostTicket{Status: HoldersTicket, Ticket: &p.Tickets[holder], Says: "This is the ticket of a subscriber who had this address."}
	case p.Service.Epoch.Before(epochEnd):
		return HostTicket{NotPolled, nil, "not polled yet", "Not polled yet: flowhound report has not read the current infected list."}
	}
	return HostTicket{Skipped, nil, "no notice: skipped", "No notice: flowhound report skips this host. Its option --dry-run counts the reasons."}
}

// OfHost is [Tickets.Of] for a host whose withdrawn findings are known. It also says if these are all
// that an open ticket has.
func (p *Tickets) OfHost(h *Host, epochEnd time.Time) HostTicket {
	found := p.Of(ListedHost{Pseudonym: h.Pseudonym, Findings: h.Findings}, h.List, epochEnd)
	counts := func(reported score.Part) bool {
		return !slices.ContainsFunc(h.Withdrawn, func(w WithdrawnFinding) bool { return w.Kind == reported.Kind })
	}
	isOpen := found.Status == OwnTicket && found.Ticket.State == TicketNotified
	if isOpen && !slices.ContainsFunc(found.Ticket.Findings, counts) {
		found.Says = "Its findings no longer count. The next poll of flowhound report decides on the retraction, usually within a minute."
	}
	return found
}
