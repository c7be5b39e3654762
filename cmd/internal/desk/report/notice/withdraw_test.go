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

// c2 is a connection to port 23 of a listed server.
func c2(server string, number uint32, hour int) score.Part {
	p := ofKind("c2", number, hour)
	p.Server = server
	return p
}

func hint(p score.Part) []score.Part {
	p.Weight = 25
	return []score.Part{p}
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
			d.view.Withdrawn[Subject{"a", "scan"}] = why // the list is older, and still has a
			d.view.Withdrawn[Subject{"b", "spam"}] = why
			d.step(1, "a:retracted@0")
			clear(d.view.Hosts)
			d.step(7, "b:quiet@0 c:quiet@0")
			d.view.Withdrawn[Subject{"c", "scan"}] = why
			d.step(50, "c:retracted@0")
			d.wantReason(why)

			clear(d.view.Withdrawn)
			d.list("a", part(1, 51))
			d.step(51, "a:infected@51")
		})
	}
}

func TestOneStandingClaimKeepsTheIncident(t *testing.T) {
	d := newDesk(t)
	d.list("a b", ofKind("spam", 2, 1), part(1, 0))
	d.step(1, "a:infected@1 b:infected@1")
	d.view.Withdrawn[Subject{"a", "spam"}] = ByDismissal
	d.view.Withdrawn[Subject{"b", "spam"}] = ByDismissal
	d.step(2, "")
	d.view.Withdrawn[Subject{"b", "scan"}] = ByExemption
	d.step(3, "b:retracted@1")
	d.step(7, "a:quiet@0") // it does not repeat the dismissed finding
}

func TestRetractionFollowsTheFinding(t *testing.T) {
	t.Run("seen in its new case", func(t *testing.T) {
		d := newDesk(t)
		d.list("a", c2("s", 1, 0))
		d.step(0, "a:infected@0")
		d.list("a", c2("s", 2, 1))
		d.step(1, "")
		d.view.Harmless[1] = true // the server is no longer in that case
		d.step(2, "")
		clear(d.view.Hosts)
		d.step(8, "a:quiet@1")
		d.view.Harmless[2] = true
		d.step(40, "a:retracted@1")
		d.wantReason(ByVerdict)
	})
	t.Run("moved and judged between two views", func(t *testing.T) {
		d := newDesk(t)
		d.list("a", part(1, 0))
		d.step(0, "a:infected@0")
		clear(d.view.Hosts)
		d.view.Withdrawn[Subject{"a", "scan"}] = ByVerdict
		d.step(1, "a:retracted@0")
	})
	t.Run("other traffic days later", func(t *testing.T) {
		d := newDesk(t)
		d.list("a", part(1, 0))
		d.step(0, "a:infected@0")
		clear(d.view.Hosts)
		d.step(6, "a:quiet@0")
		d.view.Withdrawn[Subject{"a", "scan"}] = ByVerdict
		d.step(50, "")
	})
}

func TestUndoneVerdictRetracts(t *testing.T) {
	d := newDesk(t)
	beacon, scan := ofKind("star", 1, 0), part(2, 0)
	beacon.Confirmed, scan.Confirmed = true, true
	d.view.Cases = map[uint32]Case{1: {Botnet: true}, 2: {Botnet: true}}
	d.list("a", beacon)
	d.list("b", scan)
	d.step(0, "a:infected@0 b:infected@0")
	delete(d.view.Hosts, "a")
	d.step(1, "") // the search has missed the group
	d.view.Cases = map[uint32]Case{1: {}, 2: {}}
	d.list("b", part(2, 0)) // a scan needs no verdict
	d.step(2, "a:retracted@0")
	d.wantReason(ByVerdict)
}

func TestCorrectedFeedRetracts(t *testing.T) {
	for name, c := range map[string]struct {
		servers map[Socket]bool
		hints   []score.Part
		hour    int
		want    string
	}{
		"entry removed":         {servers: map[Socket]bool{{"t", 0}: true}, hour: 1, want: "a:retracted@0"},
		"port corrected":        {servers: map[Socket]bool{{"s", 443}: true}, hour: 1, want: "a:retracted@0"},
		"server is popular":     {servers: map[Socket]bool{{"s", 0}: true}, hints: hint(c2("s", 5, 0)), hour: 1, want: "a:retracted@0"},
		"hint of another":       {servers: map[Socket]bool{{"s", 0}: true}, hints: hint(c2("t", 5, 6)), hour: 6, want: "a:quiet@0"},
		"graph was restored":    {servers: map[Socket]bool{{"s", 23}: true}, hour: 6, want: "a:quiet@0"},
		"feeds unknown":         {hour: 6, want: "a:quiet@0"},
		"traffic left a window": {servers: map[Socket]bool{}, hour: 25, want: "a:quiet@0"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			d.list("a", c2("s", 1, 0))
			d.step(0, "a:infected@0")
			clear(d.view.Hosts)
			d.view.Servers, d.view.Hints["a"] = c.servers, c.hints
			d.step(c.hour, c.want)
			d.wantReason(ByFeed)
		})
	}
}

func TestFeedRetractsNoTrueBot(t *testing.T) {
	d := newDesk(t)
	d.list("a b", c2("s", 1, 0))
	d.step(0, "a:infected@0 b:infected@0")
	d.list("a", c2("t", 2, 6))
	d.step(6, "b:quiet@0")
	delete(d.view.Hosts, "b")
	d.view.Servers = map[Socket]bool{{"t", 0}: true}
	d.step(7, "") // a has gone on to the next server, and b was cleaned
}

func TestGroupLosesItsListedHosts(t *testing.T) {
	d := newDesk(t)
	d.view.Cases[1] = Case{Active: true, ListedHosts: 4}
	d.list("a b", ofKind("p2p", 1, 0))
	d.step(0, "a:infected@0 b:infected@0")
	clear(d.view.Hosts)
	d.view.Cases[1] = Case{Active: true, ListedHosts: 2}
	d.view.Hints["a"] = hint(ofKind("p2p", 1, 1))
	d.view.Hints["b"] = hint(ofKind("p2p", 1, 0)) // it has stopped
	d.step(1, "a:retracted@0")
	d.step(6, "b:quiet@0")
	d.wantReason(ByFeed)
}

func TestTrafficThatGoesOnIsNotQuiet(t *testing.T) {
	d := newDesk(t)
	d.list("a b", ofKind("p2p", 1, 0))
	d.step(0, "a:infected@0 b:infected@0")
	clear(d.view.Hosts)
	d.view.Hints["a"] = hint(ofKind("p2p", 1, 3))
	d.view.Hints["b"] = hint(ofKind("p2p", 1, 3))
	d.step(3, "")
	d.view.Hints["a"] = hint(ofKind("p2p", 1, 6))
	d.step(6, "a:retracted@0")
	d.step(9, "b:quiet@0")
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
	d.list("a", c2("s", 1, 0))
	d.step(0, "a:infected@0")
	d.Rename(func(name string) string { return name + "2" })
	clear(d.view.Hosts)
	d.view.Servers = map[Socket]bool{{"s2", 0}: true}
	d.step(1, "")
	d.view.Servers = map[Socket]bool{}
	d.step(2, "a2:retracted@0")
}
