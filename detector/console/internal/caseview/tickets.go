package caseview

import (
	"net/url"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// Sender is the state of the sender of notices.
type Sender struct {
	IsSetUp bool   `json:"set_up"`
	Warning string `json:"warning,omitempty"`

	err error // of reading the tickets
}

func unreadable(err error) Sender {
	return Sender{Warning: "The tickets cannot be read: " + err.Error(), err: err}
}

// readIndex returns all tickets in short: that of a member may be about another case.
func readIndex(get Getter) ([]api.IndexedTicket, Sender) {
	var page api.Tickets
	if err := get("/api/v1/tickets?top=0&index=true", &page); err != nil {
		return nil, unreadable(err)
	}
	sender := Sender{IsSetUp: page.Service.State != api.ReportNotSetUp}
	if page.Service.Halted {
		sender.Warning = page.Service.Says
	}
	return page.Index, sender
}

// byHost returns tickets by pseudonym. As in [api.Tickets.Of], an address without its own has that of its holder.
func byHost(index []api.IndexedTicket) map[string]api.IndexedTicket {
	tickets := make(map[string]api.IndexedTicket, len(index))
	for _, t := range slices.Backward(index) {
		for _, address := range t.Sources {
			tickets[address] = t
		}
	}
	for _, t := range index {
		tickets[t.Pseudonym] = t
	}
	return tickets
}

// Ticket is what a row shows of an [api.Ticket].
type Ticket struct {
	Label    string            `json:"label"`
	Garden   *api.TicketGarden `json:"garden,omitempty"`
	Kinds    []string          `json:"kinds"` // of its findings
	LastSeen time.Time         `json:"last_seen,omitzero"`

	servers []string // that its findings name
}

func newTicket(t *api.Ticket) *Ticket {
	short := &Ticket{Label: t.Label, Garden: t.Garden, Kinds: []string{}}
	for _, p := range t.Findings {
		short.see(p.Time)
		short.Kinds = append(short.Kinds, p.Kind)
		short.servers = append(short.servers, p.Server)
	}
	for _, a := range t.Activities { // their kinds include what convicts nobody
		short.see(a.Last)
	}
	slices.Sort(short.Kinds)
	short.Kinds = slices.Compact(short.Kinds)
	return short
}

func (t *Ticket) see(at time.Time) {
	if at.After(t.LastSeen) {
		t.LastSeen = at
	}
}

// addTickets sets the tickets of those customers that have one.
func addTickets(get Getter, customers []Customer) error {
	const perRequest = 1000
	var names []string
	for i := range customers {
		if name := customers[i].indexed.Pseudonym; name != "" {
			names = append(names, name)
		}
	}
	tickets := map[string]*Ticket{}
	for some := range slices.Chunk(names, perRequest) {
		var page api.Tickets
		query := url.Values{"pseudonym": some, "top": {"10000"}} // an address also finds the tickets of its holders
		if err := get("/api/v1/tickets?"+query.Encode(), &page); err != nil {
			return err
		}
		for i := range page.Tickets {
			tickets[page.Tickets[i].Pseudonym] = newTicket(&page.Tickets[i])
		}
	}
	for i := range customers {
		customers[i].Ticket = tickets[customers[i].indexed.Pseudonym]
	}
	return nil
}
