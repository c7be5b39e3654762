package report

import (
	"net/netip"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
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
	wantIncidents(t, n.step("still_infected 198.51.100.2 alice a@198.51.100.2/32 named"), opened)
	n.idle(3)
	wantIncidents(t, n.step("quiet 198.51.100.2 alice a@198.51.100.2/32"), opened)
}

// A bot reconnects, and its Start is lost. Its address has a ticket only until the next record.
func TestLostStart(t *testing.T) {
	const first, second = "198.51.100.1", "198.51.100.2"
	n := newISP(t)
	n.session("alice", 0, 58, first+"/32")
	n.finds("alice", first, 1, 55)
	own := n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	n.finds("", second, 1, 66)
	doubled := n.step("infected " + second)
	n.account(subscribers.Interim, "alice", 60, 70, second+"/32")
	n.account(subscribers.Interim, "alice", 60, 74, second+"/32")
	n.finds("alice", second, 1, 72)
	merged := n.step("retracted " + second + " merged")
	if wantIncidents(t, merged, doubled); merged[0].MergedInto != own[0].Incident {
		t.Errorf("merged into %q, want %q", merged[0].MergedInto, own[0].Incident)
	}
	n.idle(3)
	wantIncidents(t, n.step("quiet 198.51.100.2 alice a@198.51.100.2/32"), own)
	n.idle(12) // the finding of the address is still listed
}

// The newer flow that keeps a cleanup from ending a ticket may be the next holder's.
func TestCleanupBeforeALostStop(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.online("alice", 0, 60, address+"/32")
	n.finds("alice", address, 1, 50)
	n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	n.list.Cleanups = []api.Cleanup{{Pseudonym: n.list.Hosts[0].Pseudonym, Time: n.at(61)}}
	n.finds("alice", address, 1, 68)
	n.step()
	n.online("bob", 62, 72, address+"/32")
	n.step("quiet 198.51.100.1 alice a@198.51.100.1/32 cleaned")
}

// A day after a key rotation, the detector no longer knows that two names are one customer.
func TestUndoCoversAllNames(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.online("alice", 0, 60, address+"/32")
	n.finds("alice", address, 1, 50)
	n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	n.list.Cleanups = []api.Cleanup{{Pseudonym: n.list.Hosts[0].Pseudonym, Time: n.at(55)}}
	_, err := n.keys.Rotate()
	n.must(err)
	n.list.Hosts = nil
	n.finds("alice", address, 1, 50)
	n.list.UndoneCleanups = []api.Cleanup{{Pseudonym: n.list.Hosts[0].Pseudonym, Time: n.at(55)}}
	n.idle(2)
}

// A bot reconnects hours after its last proven flow, and its Start is lost.
func TestLostStartAfterAPause(t *testing.T) {
	const first, second = "198.51.100.1", "198.51.100.2"
	start := func(t *testing.T, quietAfter time.Duration) *isp {
		n := newISP(t)
		n.cfg.QuietAfter = quietAfter
		n.session("alice", -120, 58, first+"/32")
		n.finds("alice", first, 1, -100)
		n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
		return n
	}
	t.Run("its open ticket takes the flow", func(t *testing.T) {
		n := start(t, time.Hour)
		n.finds("", second, 1, 66)
		n.step("infected " + second)
		n.account(subscribers.Interim, "alice", 60, 70, second+"/32")
		n.step("retracted " + second + " merged")
	})
	t.Run("a closed one does not", func(t *testing.T) {
		n := start(t, 5*time.Minute)
		n.list.Cleanups = []api.Cleanup{{Pseudonym: n.list.Hosts[0].Pseudonym, Time: n.at(57)}}
		n.step("quiet 198.51.100.1 alice a@198.51.100.1/32 cleaned")
		n.list.Hosts = nil // its traffic has left the window
		n.finds("", second, 1, 66)
		n.account(subscribers.Interim, "alice", 60, 70, second+"/32")
		n.idle(5)
		n.step("infected " + second)
	})
}

// The last flow of a session without a Stop needs no second ticket. Flows long after its last record do.
func TestLostStopAfterAPause(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.cfg.QuietAfter = 2 * time.Hour
	n.online("alice", -120, 20, address+"/32")
	n.finds("alice", address, 1, -100)
	n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	n.finds("alice", address, 1, 25)
	n.idle(3)
	n.finds("", address, 1, 84)
	n.step("infected " + address)
}

// A detector without the bot's earlier flows, as after an upgrade, lists the last flow under the address.
func TestLostStopWithoutTrail(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.online("alice", -60, 20, address+"/32")
	n.finds("alice", address, 1, 15)
	n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	n.trails = nil
	n.finds("alice", address, 1, 25)
	n.idle(2)
	n.status.WindowSeconds = 24 * 3600
	n.list.Ended = []api.Ending{
		{Pseudonym: n.list.Hosts[0].Pseudonym, Kind: "scan", By: score.ByAttribution},
		{Pseudonym: n.name(address), Kind: "scan", By: api.ByDismissal},
	}
	n.step("retracted 198.51.100.1 alice a@198.51.100.1/32 dismissal")
}

// A Start is late, and does not say so. The session's length in the next update does.
func TestLateStart(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.session("alice", 0, 50, "198.51.100.2/32")
	n.finds("alice", "198.51.100.2", 1, 48)
	n.finds("", address, 2, 55)
	n.step("infected "+address, "infected 198.51.100.2 alice a@198.51.100.2/32")
	n.account(subscribers.Start, "alice", 62, 62, address+"/32")
	n.step()
	n.account(subscribers.Interim, "alice", 52, 72, address+"/32")
	n.step("retracted " + address + " merged")
	n.harmless = []uint32{1} // the merged flow is not proven to be hers, and keeps no ticket open
	n.step("retracted 198.51.100.2 alice a@198.51.100.2/32 verdict")
}

// The first update of a young session proves its flows, if it says when it was made.
func TestUpdateReplacesLostStart(t *testing.T) {
	const address = "198.51.100.1"
	for name, c := range map[string]struct {
		began     int
		isStamped bool
		want      []string
	}{
		"young":        {50, true, []string{"infected 198.51.100.1 bob s"}},
		"old":          {-50, true, nil},
		"no timestamp": {50, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			n := newISP(t)
			u := subscribers.Update{Kind: subscribers.Interim, Name: "bob", Session: "s", NAS: "bng", Time: n.at(60), Elapsed: n.at(60).Sub(n.at(c.began))}
			u.Prefixes = []netip.Prefix{netip.MustParsePrefix(address + "/32")}
			if c.isStamped {
				u.Reported = u.Time
			}
			n.apply(u)
			n.finds("", address, 1, 55)
			n.step(c.want...)
		})
	}
}

func TestLateRecordsDisproveANotice(t *testing.T) {
	const address = "198.51.100.1"
	const retracted = "retracted 198.51.100.1 alice a@198.51.100.1/32 attribution"
	start := func(t *testing.T) (*isp, []delivered) {
		n := newISP(t)
		n.showsNoUpdates()
		n.account(subscribers.Start, "alice", 0, 0, address+"/32")
		n.finds("alice", address, 1, 55)
		return n, n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	}
	t.Run("the true holder gets it", func(t *testing.T) {
		n, opened := start(t)
		n.account(subscribers.Stop, "alice", 0, 20, address+"/32")
		n.account(subscribers.Start, "bob", 30, 30, address+"/32")
		events := n.step(retracted, "infected 198.51.100.1 bob b@198.51.100.1/32")
		wantIncidents(t, slices.DeleteFunc(events, func(e delivered) bool { return e.Type == "infected" }), opened)
		n.account(subscribers.Stop, "bob", 30, 70, address+"/32")
		n.online("bob", 71, 100, "198.51.100.2/32")
		n.step("still_infected 198.51.100.1 bob b@198.51.100.1/32 named") // proven now
		n.idle(2)
		n.step("quiet 198.51.100.1 bob b@198.51.100.1/32")
	})
	t.Run("and can be dismissed", func(t *testing.T) {
		n, _ := start(t)
		delete(n.cfg.Outputs, "late")
		n.status.WindowSeconds = 3600
		d, former := n.desk(), n.list.Hosts[0].Pseudonym
		n.account(subscribers.Start, "bob", 30, 30, address+"/32")
		n.step(retracted, "infected 198.51.100.1 bob b@198.51.100.1/32")
		page, err := d.Tickets(Selection{States: []string{api.TicketNotified}, Top: 9})
		if err != nil || len(page.Tickets) != 1 || page.Tickets[0].ListedAs != "" {
			t.Fatalf("got %+v, %v, want bob's ticket, listed as his own", page, err)
		}
		n.list.Hosts = nil
		n.list.Ended = []api.Ending{{Pseudonym: former, Kind: "scan", By: api.ByDismissal}}
		n.step()
		n.list.Ended[0].Pseudonym = page.Tickets[0].Pseudonym
		n.step("retracted 198.51.100.1 bob b@198.51.100.1/32 dismissal")
	})
	t.Run("with a collector that does not say so", func(t *testing.T) {
		n, _ := start(t)
		n.script.attribute = nil
		n.account(subscribers.Stop, "alice", 0, 20, address+"/32")
		n.account(subscribers.Start, "bob", 30, 30, address+"/32")
		n.step(retracted)
		n.idle(2)
	})
	t.Run("no holder is known", func(t *testing.T) {
		n, _ := start(t)
		n.account(subscribers.Stop, "alice", 0, 20, address+"/32")
		n.step(retracted)
		n.idle(8)
		n.step("infected " + address)
	})
	t.Run("its Stop is lost", func(t *testing.T) {
		n, _ := start(t)
		n.account(subscribers.Start, "alice", 66, 66, "198.51.100.2/32")
		n.step(retracted)
		n.step("infected " + address)
	})
	t.Run("after it has ended", func(t *testing.T) {
		n, _ := start(t)
		n.list.Hosts = nil
		n.idle(3)
		n.step("quiet 198.51.100.1 alice a@198.51.100.1/32")
		n.account(subscribers.Stop, "alice", 0, 20, address+"/32")
		n.step(retracted)
	})
	t.Run("a table that has forgotten disproves nothing", func(t *testing.T) {
		n, _ := start(t)
		n.list.Hosts = nil
		n.account(subscribers.Start, "alice", 66, 66, "198.51.100.2/32")
		n.must(n.store.Close())
		var err error
		later := n.at(30*24*60 - 60)
		n.store, err = subscribers.Open(n.deps.SubscribersFile, n.keys.Keys, n.keys.Newest(), func() time.Time { return later })
		n.must(err)
		later = later.Add(time.Hour) // the date has held
		n.account(subscribers.Start, "alice", 30*24*60, 30*24*60, "198.51.100.3/32")
		n.idle(2)
	})
	t.Run("a lost table disproves nothing", func(t *testing.T) {
		n, _ := start(t)
		n.must(os.Remove(n.deps.SubscribersFile))
		n.idle(2)
	})
	t.Run("nor one that begins anew", func(t *testing.T) {
		n := newISP(t)
		n.online("alice", 0, 60, address+"/32")
		n.finds("alice", address, 1, 55)
		n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
		n.must(os.Remove(n.deps.SubscribersFile))
		n.restartCollector(time.Now())
		n.account(subscribers.Start, "alice", 65, 65, "198.51.100.2/32")
		n.idle(2)
	})
	t.Run("later flows only", func(t *testing.T) {
		n, _ := start(t)
		n.cfg.RemindAfter = 10 * time.Minute
		n.finds("alice", address, 1, 68)
		n.step("still_infected 198.51.100.1 alice a@198.51.100.1/32")
		n.step()
		n.finds("alice", address, 1, 79)
		n.step("still_infected 198.51.100.1 alice a@198.51.100.1/32")
		n.account(subscribers.Stop, "alice", 0, 60, address+"/32")
		n.step("still_infected 198.51.100.1 alice a@198.51.100.1/32 named")
	})
}

// A person has released the notice of a subscriber, and then the flow turns out to be another's.
func TestReviewStaysWithItsSubscriber(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.cfg.Automatic = nil
	n.showsNoUpdates()
	n.account(subscribers.Start, "alice", 0, 0, address+"/32")
	n.finds("alice", address, 1, 55)
	n.step()
	_, err := n.deps.Store.update(func(st *state) error {
		if !st.Release(n.list.Hosts[0].Pseudonym, []string{"scan"}) {
			t.Error("alice does not wait")
		}
		return nil
	})
	n.must(err)
	n.account(subscribers.Start, "bob", 30, 30, address+"/32")
	n.idle(2)
}

// An incident from release 0.5.0 may have got its subscriber without an event. The event that ends it must not
// be the first to name that subscriber, if the flow is another's by then.
func TestNoNameForAnothersFlow(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	n.session("alice", 0, 20, address+"/32")
	n.session("bob", 30, 60, address+"/32")
	n.finds("alice", address, 1, 55)
	keys, err := openKeyring(n.deps.KeyFile)
	n.must(err)
	listed := n.list.Hosts[0]
	e := notice.Event{Type: notice.Retracted, Pseudonym: listed.Pseudonym, Findings: listed.Findings}
	if got := keys.open(holders{keys, n.store.Table, n.at(60)}.Seal(&e, nil)); got != (account{}) {
		t.Errorf("got %+v, want no name", got)
	}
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
		n.restartCollector(n.at(30))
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
