package report

import (
	"testing"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// The tests of this file lose accounting records, or get them late.

// A session without a Stop never confirms its last flow. The flows of the next session must not wait behind it.
func TestNoticeAfterLostStop(t *testing.T) {
	const first, second = "198.51.100.1", "198.51.100.2"
	n := newISP(t)
	n.online("alice", 0, 50, first+"/32")
	n.finds("alice", first, 1, 58)
	n.step()
	n.account(subscribers.Start, "alice", 60, 60, second+"/32")
	n.finds("alice", second, 1, 68)
	n.step()
	n.account(subscribers.Interim, "alice", 60, 70, second+"/32")
	n.finds("alice", second, 1, 74)
	n.step("infected 198.51.100.2 alice a@198.51.100.2/32")
}

// An address has a ticket, whose flow no record ever confirms. Its subscriber gets no second one.
func TestOneTicketAfterLostStop(t *testing.T) {
	const first, second = "198.51.100.1", "198.51.100.2"
	n := newISP(t)
	n.finds("", first, 1, 55)
	opened := n.step("infected " + first)
	n.online("alice", 0, 50, first+"/32")
	n.online("alice", 60, 70, second+"/32")
	n.finds("alice", second, 1, 68)
	n.idle(4)
	wantIncidents(t, n.step("quiet 198.51.100.2 alice a@198.51.100.2/32"), opened)
}

// Late records give the flow of a notice to another holder. The event that ends the incident then names nobody.
func TestNoNameForAnothersFlow(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.showsNoUpdates()
	n.account(subscribers.Start, "alice", 0, 0, address+"/32")
	n.finds("alice", address, 1, 55)
	opened := n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	n.account(subscribers.Stop, "alice", 0, 20, address+"/32")
	n.account(subscribers.Start, "bob", 30, 30, address+"/32")
	n.idle(3)
	wantIncidents(t, n.step("quiet "+address), opened)
}

// showsNoUpdates sends the Start of a session that has had no update for hours.
func (n *isp) showsNoUpdates() { n.account(subscribers.Start, "old", -200, -200, "198.51.100.99/32") }

func TestNoticeWithoutProof(t *testing.T) {
	const address = "198.51.100.1"
	wantAttribution := func(t *testing.T, events []delivered, want string) {
		t.Helper()
		if got := events[0].Attribution; got != want {
			t.Errorf("got the attribution %q, want %q", got, want)
		}
	}
	t.Run("a new installation waits", func(t *testing.T) {
		n := newISP(t)
		n.account(subscribers.Interim, "alice", 0, 50, address+"/32")
		n.finds("alice", address, 1, 55)
		n.idle(2)
		n.account(subscribers.Interim, "alice", 0, 70, address+"/32")
		wantAttribution(t, n.step("infected 198.51.100.1 alice a@198.51.100.1/32"), "confirmed")
	})
	t.Run("a NAS that sends no updates", func(t *testing.T) {
		n := newISP(t)
		n.showsNoUpdates()
		n.account(subscribers.Start, "alice", 0, 0, address+"/32")
		n.finds("alice", address, 1, 55)
		wantAttribution(t, n.step("infected 198.51.100.1 alice a@198.51.100.1/32"), "unconfirmed")
	})
	t.Run("not across a restart", func(t *testing.T) {
		n := newISP(t)
		n.showsNoUpdates()
		n.account(subscribers.Start, "alice", 0, 0, address+"/32")
		n.restartCollector()
		n.must(n.store.Sync())
		n.finds("alice", address, 1, 55)
		wantAttribution(t, n.step("infected "+address), "")
	})
	t.Run("the updates stay away", func(t *testing.T) {
		n := newISP(t)
		n.online("alice", 0, 40, address+"/32")
		n.finds("alice", address, 1, 45)
		n.step()
		n.step("infected " + address)
	})
	t.Run("a flow before the first record holds up no later one", func(t *testing.T) {
		n := newISP(t)
		n.account(subscribers.Interim, "alice", 0, 60, address+"/32")
		n.finds("alice", address, 1, 55)
		n.step()
		n.finds("alice", address, 1, 66)
		n.step()
		n.account(subscribers.Interim, "alice", 0, 70, address+"/32")
		n.finds("alice", address, 1, 72)
		n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	})
	t.Run("a disputed flow goes to its address", func(t *testing.T) {
		n := newISP(t)
		n.session("alice", -60, 0, address+"/32")
		n.finds("alice", address, 1, 10)
		n.step()
		n.step("infected " + address)
	})
	t.Run("but not the next holder's flow in the finding of a bot", func(t *testing.T) {
		n := newISP(t)
		n.online("alice", -60, -10, address+"/32")
		n.finds("alice", address, 1, -15)
		n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
		n.session("bob", -5, 60, address+"/32")
		n.finds("alice", address, 1, 0)
		n.idle(2)
	})
	t.Run("nor the sum of the lines that share a login", func(t *testing.T) {
		n := newISP(t)
		for _, line := range "123456" {
			n.online("default", -60, 60, "198.51.100."+string(line)+"/32")
		}
		n.finds("default", address, 1, 0)
		n.idle(2)
	})
}
