package notice

import (
	"testing"

	"github.com/flowhound/flowhound/detector/score"
)

func ofKind(kind string, number uint32, hour int) score.Part {
	p := part(number, hour)
	p.Kind = kind
	return p
}

// contact is a connection to port 23 of a listed server.
func contact(server string, number uint32, hour int) score.Part {
	p := ofKind("c2", number, hour)
	p.Server = server
	return p
}

func (d *desk) wantReason(want Reason) {
	d.t.Helper()
	for _, e := range d.events {
		if e.Type == Retracted && e.Reason != want || e.Type != Retracted && e.Reason != "" {
			d.t.Errorf("event %s has the reason %q, want %q for a retraction only", e.Type, e.Reason, want)
		}
	}
}

func TestStatedWithdrawalRetracts(t *testing.T) {
	for _, why := range []Reason{ByDismissal, ByExemption} {
		t.Run(string(why), func(t *testing.T) {
			d := newDesk(t)
			d.list("a b c", part(1, 0))
			d.step(0, "a:infected@0 b:infected@0 c:infected@0")
			d.view.Ended[Subject{"a", "scan"}] = Ending{By: why} // the list is older, and still has a
			d.view.Ended[Subject{"b", "spam"}] = Ending{By: why}
			d.step(1, "a:retracted@0")
			clear(d.view.Hosts)
			d.step(7, "b:quiet@0 c:quiet@0")
			d.view.Ended[Subject{"c", "scan"}] = Ending{By: why}
			d.step(50, "c:retracted@0")
			d.wantReason(why)

			clear(d.view.Ended)
			d.list("a", part(1, 51))
			d.step(51, "a:infected@51")
		})
	}
}

func TestOneStandingClaimKeepsTheIncident(t *testing.T) {
	d := newDesk(t)
	d.list("a b", ofKind("spam", 2, 1), part(1, 0))
	d.step(1, "a:infected@1 b:infected@1")
	d.view.Ended[Subject{"a", "spam"}] = Ending{By: ByDismissal}
	d.view.Ended[Subject{"b", "spam"}] = Ending{By: ByDismissal}
	d.step(2, "")
	d.view.Ended[Subject{"b", "scan"}] = Ending{By: ByExemption}
	d.step(3, "b:retracted@1")
	d.step(7, "a:quiet@0") // it does not repeat the dismissed finding
}

func TestRetractionFollowsTheFinding(t *testing.T) {
	t.Run("seen in its new case", func(t *testing.T) {
		d := newDesk(t)
		d.list("a", contact("s", 1, 0))
		d.step(0, "a:infected@0")
		d.list("a", contact("s", 2, 1))
		d.step(1, "")
		d.view.Harmless[1] = true // the server is no longer in that case
		d.step(2, "")
		clear(d.view.Hosts)
		d.step(85, "a:quiet@1")
		d.view.Harmless[2] = true
		d.step(120, "a:retracted@1")
		d.wantReason(ByVerdict)
	})
	t.Run("moved and judged between two views", func(t *testing.T) {
		d := newDesk(t)
		d.list("a", part(1, 0))
		d.step(0, "a:infected@0")
		clear(d.view.Hosts)
		d.view.Ended[Subject{"a", "scan"}] = Ending{By: ByVerdict}
		d.step(1, "a:retracted@0")
	})
	t.Run("other traffic days later", func(t *testing.T) {
		d := newDesk(t)
		d.list("a", part(1, 0))
		d.step(0, "a:infected@0")
		clear(d.view.Hosts)
		d.step(6, "a:quiet@0")
		d.view.Ended[Subject{"a", "scan"}] = Ending{By: ByVerdict}
		d.step(50, "")
	})
}

// An entry that leaves its feed takes back only an open incident whose traffic is in the window.
func TestCorrectedFeedRetracts(t *testing.T) {
	f := func(hours ...int) (d *desk) {
		d = newDesk(t)
		d.list("a", contact("s", 1, 0))
		d.step(0, "a:infected@0")
		clear(d.view.Hosts)
		for _, hour := range hours {
			d.clean("a", hour)
			d.step(hour, "a:quiet@0")
		}
		d.view.Ended[Subject{"a", "c2"}] = Ending{By: ByFeed}
		return d
	}
	d := f()
	d.step(1, "a:retracted@0")
	d.wantReason(ByFeed)
	f().step(25, "")
	f(6).step(7, "")
}

func TestTrafficThatGoesOnIsNotQuiet(t *testing.T) {
	d := newDesk(t)
	d.list("a b", ofKind("p2p", 1, 0))
	d.step(0, "a:infected@0 b:infected@0")
	clear(d.view.Hosts)
	d.view.Ended[Subject{"a", "p2p"}] = Ending{By: ByEvidence, Seen: at(3)}
	d.view.Ended[Subject{"b", "p2p"}] = Ending{By: ByEvidence, Seen: at(3)}
	d.step(3, "")
	d.view.Ended[Subject{"a", "p2p"}] = Ending{By: ByEvidence, Seen: at(6)}
	d.step(6, "a:retracted@0")
	d.step(86, "")
	d.step(87, "b:quiet@0")
	d.wantReason(ByEvidence)
}

func TestOutageHoldsEarlierCustomers(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.list("b", part(1, 2))
	d.step(2, "a:infected@0 b:infected@2")
	d.view.Outage = at(1)
	d.step(20, "b:quiet@2")
	d.view.Outage = at(-1)
	d.step(26, "a:quiet@0")
}

func TestClaimsFollowARotation(t *testing.T) {
	d := newDesk(t)
	d.list("a", contact("s", 1, 0))
	d.step(0, "a:infected@0")
	d.Rename(func(name string) string { return name + "2" })
	clear(d.view.Hosts)
	d.step(1, "")
	d.view.Ended[Subject{"a2", "c2"}] = Ending{By: ByFeed}
	d.step(2, "a2:retracted@0")
}
