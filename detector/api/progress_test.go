package api

import (
	"testing"
	"time"
)

// Without accounting, only the host's own later traffic shows that its line was in use.
func TestCleanupIsVerified(t *testing.T) {
	cleaned := time.Date(2027, 1, 4, 9, 30, 0, 0, time.UTC)
	scan := Activity{Kind: "scan", Last: cleaned.Add(-20 * time.Minute), PerDay: 3024, State: ActivitySilent, Seconds: 7200, Needed: 3600}
	f := func(want bool, traffic HostService, others ...Activity) Ticket {
		t.Helper()
		page := Tickets{Tickets: []Ticket{{State: TicketQuiet, Cleaned: cleaned, Activities: append([]Activity{scan}, others...)}}}
		page.Tickets[0].SeeLine(&Host{Services: []HostService{traffic}})
		page.Describe()
		if got := page.Tickets[0]; got.Verified != want {
			t.Errorf("got %+v, want verified: %t", got, want)
		}
		return page.Tickets[0]
	}
	after := func(d time.Duration) []PeersAt { return []PeersAt{{Time: cleaned.Add(d), Peers: 1}} }
	inUse := HostService{LastContacts: after(time.Hour)}
	f(false, HostService{})
	f(false, HostService{LastContacts: after(50 * time.Minute)})
	f(false, HostService{LastContacts: after(time.Hour), Inbound: true})
	f(false, inUse, Activity{Kind: "c2", State: ActivityGoesOn})
	f(false, inUse, Activity{Kind: "c2", State: ActivityUnknown})
	f(false, inUse, Activity{Kind: "listed", State: ActivityUnknown})
	f(true, inUse, Activity{Kind: "listed", State: ActivityStopped})
	const want = "sent about 3,000 probes a day until 2027-01-04 09:10 UTC; none since, while the line was in use"
	if got := f(true, inUse).Activities[0].Says; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
