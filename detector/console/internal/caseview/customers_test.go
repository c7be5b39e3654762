package caseview

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
)

func starOf(customers ...string) *api.CaseDetails {
	c := &api.CaseDetails{Members: []api.CaseMember{{Pseudonym: "server", Role: "server"}}}
	c.Number, c.Kind = 1, "star"
	c.SetCustomers(len(customers))
	for _, name := range customers {
		c.Members = append(c.Members, api.CaseMember{Pseudonym: name, Customer: true})
	}
	return c
}

func TestEachCustomerCountsOnce(t *testing.T) {
	c := starOf("quiet", "address", "named", "scanner")
	c.Members = append(c.Members, api.CaseMember{Pseudonym: "stranger"})
	for _, name := range []string{"walled", "old address", "gone"} {
		c.Former = append(c.Former, api.CaseMember{Pseudonym: name, Customer: true})
	}
	own, other := []uint32{1}, []uint32{2}
	all := customersOf(c, []api.IndexedTicket{
		{Pseudonym: "holder", State: api.TicketHeld, Cases: own, Sources: []string{"address"}},
		{Pseudonym: "named", State: api.TicketReview, Cases: own, Sources: []string{"old address"}},
		{Pseudonym: "scanner", State: api.TicketReview, Cases: other},
		{Pseudonym: "walled", State: api.TicketNotified, Cases: own},
		{Pseudonym: "forgotten", State: api.TicketQuiet, Stage: api.StageVerified, Cases: own},
		{Pseudonym: "unrelated", State: api.TicketNotified, Cases: other},
	})
	var got []string
	for _, x := range all {
		got = append(got, x.Pseudonym+": "+x.View)
	}
	want := []string{
		"named: review", "scanner: review", "address: unsent", "walled: notified", "quiet: none", "forgotten: verified",
		"old address: left", "gone: left", "stranger: outside",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if r := reviewOf(c, all); !slices.Equal(r.Named, []string{"named"}) {
		t.Errorf("got the review %+v, want only the notice about this case", r)
	}
}

// The page says so, and an export fails.
func TestUnreadableTickets(t *testing.T) {
	broken := errors.New("permission denied")
	get := func(path string, v any) error {
		if strings.HasPrefix(path, "/api/v1/tickets") {
			return broken
		}
		*v.(*api.CaseDetails) = *starOf("a", "b")
		return nil
	}
	v, err := Read(get, Selection{Case: 1, Offset: -1})
	if err != nil || len(v.Customers.Rows) != 2 || !strings.Contains(v.Sender.Warning, broken.Error()) {
		t.Errorf("got %+v, %v; want two customers and a warning", v, err)
	}
	if _, err := ReadExport(get, Selection{Case: 1}); !errors.Is(err, broken) {
		t.Errorf("export: got %v, want %v", err, broken)
	}
}
