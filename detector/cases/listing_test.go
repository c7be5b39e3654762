package cases

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// campaignOf returns a campaign with a host for each letter, by its name of a generation. The letters from x
// on are its servers, on TCP 443.
func campaignOf(letters string, generation flow.Generation) Group {
	g := group(letters)
	g.Kind, g.Campaign = shared.Servers, new(hostgroup.Campaign)
	for i, l := range []byte(letters) {
		g.Members[i] = named(l, generation)
		if l >= 'x' {
			server := hostgroup.Server{Host: g.Members[i].Host, Generation: generation, Proto: finding.TCP, Port: 443, Clients: 5}
			g.Campaign.Servers = append(g.Campaign.Servers, server)
		}
	}
	return g
}

func campaign(letters string) Group { return campaignOf(letters, 1) }

// desk follows cases through epochs and verdicts. It restores them from a checkpoint after each epoch.
type desk struct {
	*Cases
	t *testing.T
}

func (d *desk) step(epochs flow.Slice, groups ...Group) {
	d.t.Helper()
	d.Step(d.At+epochs, groups, nil)
	if err := d.Restore(d.Save()); err != nil {
		d.t.Fatal(err)
	}
}

func (d *desk) judge(v wire.Verdict) {
	d.t.Helper()
	if v.Is == Harmless {
		v.Reason = "application"
	}
	if err := d.Judge(d.Judged+1, v); err != nil {
		d.t.Fatal(err)
	}
}

func hourEnd(s flow.Slice) time.Time { return time.Unix(3600*int64(s), 0) }

// wantListed checks the entries of the next epoch: "x:443 y:443".
func (d *desk) wantListed(want string) []wire.Seed {
	d.t.Helper()
	entries := d.Entries(d.At+1, hourEnd)
	var got []string
	for _, e := range entries {
		got = append(got, fmt.Sprintf("%c:%d", e.Host.Shard, e.Port))
	}
	if strings.Join(got, " ") != want {
		d.t.Fatalf("slice %d: got the entries %q, want %q", d.At, got, want)
	}
	return entries
}

func TestVerdictListsTheServersThatThePersonSaw(t *testing.T) {
	d := &desk{New(day), t}
	d.step(1, campaign("abcdex"))
	d.wantListed("")
	d.judge(wire.Verdict{Case: 1, Is: Botnet, Family: "mirai"})
	want := wire.Seed{
		Host: named('x', 1).Host, Generation: 1, Feed: "case 1", Role: wire.C2, Port: 443, Family: "mirai",
		Since: 3600, Until: 3600 * (1 + 30*day),
	}
	if got := d.wantListed("x:443")[0]; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}

	later := campaign("abcdefgxy")
	otherPort := later.Campaign.Servers[0]
	otherPort.Port = 8443
	later.Campaign.Servers = slices.Insert(later.Campaign.Servers, 1, otherPort)
	d.step(1, later)
	d.wantListed("x:443")
	if listed, unreviewed := d.Find(1).CountEndpoints(); listed != 1 || unreviewed != 2 {
		t.Errorf("got %d listed and %d unreviewed, want 1 and 2", listed, unreviewed)
	}
	if got := d.Verdicts().Confirmed[0]; len(got.Bots) != 5 || len(got.Servers) != 1 {
		t.Errorf("got %d confirmed bots and %d servers, want the 5 and 1 of the verdict", len(got.Bots), len(got.Servers))
	}

	d.judge(wire.Verdict{Case: 1, Is: Botnet, Seen: d.At - 1}) // it was given while the epoch ran
	d.wantListed("x:443")
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.wantListed("x:443 x:8443 y:443")

	d.step(2, campaign("abcdefgy"))
	d.wantListed("x:443 x:8443 y:443")
	if x := d.Find(1); !x.WasServer(named('x', 1)) || x.ActsAs(named('y', 1)) != finding.Server || x.ActsAs(named('a', 1)) != finding.Bot {
		t.Errorf("want x a former server, y a server and a a bot: %+v", x)
	}
}

// An entry without a port would convict the clients of all ports.
func TestServerWithoutPortIsNotListed(t *testing.T) {
	d, g := &desk{New(day), t}, campaign("abcxy")
	g.Campaign.Servers[0].Port = 0
	d.step(1, g)
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.wantListed("y:443")
}

// A verdict lists neither a victim nor a shared server, and asks for no second one when these join.
func TestVerdictListsOnlyTheMainServers(t *testing.T) {
	f := func(want string, classes ...hostgroup.Class) {
		t.Helper()
		g := campaign("abcdexyz")
		for i, class := range classes {
			g.Campaign.Servers[i].Class = class
		}
		d := &desk{New(day), t}
		d.step(1, g)
		d.judge(wire.Verdict{Case: 1, Is: Botnet})
		d.wantListed(want)
	}
	f("x:443", hostgroup.Candidate, hostgroup.BotsOnly, hostgroup.SharedServer)
	f("x:443 y:443", hostgroup.Candidate, hostgroup.Sinkhole, hostgroup.BotsOnly)
	f("x:443 y:443", hostgroup.BotsOnly, hostgroup.BotsOnly, hostgroup.SharedServer)

	d := &desk{New(day), t}
	d.step(1, campaign("abcdex"))
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	g := campaign("abcdexy")
	g.Campaign.Servers[1].Class = hostgroup.SharedServer
	d.step(1, g)
	if listed, unreviewed := d.Find(1).CountEndpoints(); listed != 1 || unreviewed != 0 {
		t.Errorf("got %d listed and %d unreviewed servers, want 1 and 0", listed, unreviewed)
	}
}

func TestListingEnds(t *testing.T) {
	confirmed := func(days int) *desk {
		d := &desk{New(day), t}
		d.step(1, campaign("abcx"))
		d.judge(wire.Verdict{Case: 1, Is: Botnet, Days: days})
		return d
	}
	for _, v := range []wire.Verdict{{Case: 1, Is: Open}, {Case: 1, Is: Harmless}, {Case: 1, Is: Later, Days: 1}} {
		d := confirmed(200)
		d.step(1)
		d.step(150 * day) // a case without a listing would be forgotten
		d.wantListed("x:443")
		d.judge(v)
		d.wantListed("")
	}

	d := confirmed(2)
	d.step(2*day-2, campaign("abcx"))
	d.wantListed("x:443")
	d.step(1, campaign("abcx"))
	d.wantListed("")
	d.step(1, campaign("abcx"))
	if x := d.Find(1); !x.Open() {
		t.Errorf("after the expiry the case is %s, want it open: %s", x.State(), history(x))
	}

	d.step(1, campaign("abcx"), group("klm"))
	for _, v := range []wire.Verdict{{Case: 1, Is: Botnet, Days: -1}, {Case: 1, Is: Botnet, Days: 366}, {Case: 2, Is: Botnet, Days: 5}} {
		if d.Check(v) == nil {
			t.Errorf("%+v is accepted", v)
		}
	}
}

// A verdict on members says nothing of servers, nor the other way round.
func TestCampaignContinuesOnlyCampaigns(t *testing.T) {
	d, overlay := &desk{New(day), t}, campaign("abcx")
	overlay.Kind, overlay.Campaign = "overlay", nil
	d.step(1, campaign("abcx"))
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.step(1, overlay)
	d.step(1, overlay, campaign("abcx"))
	if got := list(d.Cases); got != "1:abcx 2:abcx!" || d.Find(1).Kind != shared.Servers {
		t.Errorf("got %s with a first case of the kind %s, want the campaign and an open case", got, d.Find(1).Kind)
	}
}

// The clients of a vendor's cloud may get a C2 server later.
func TestHarmlessCampaignReopensWithOtherServers(t *testing.T) {
	d := &desk{New(day), t}
	d.step(1, campaign("abcdx"))
	d.judge(wire.Verdict{Case: 1, Is: Harmless})
	for _, epoch := range []struct{ hosts, want string }{{"abcdxy", "1:abcdxy"}, {"abcdyz", "1:abcdyz!"}} {
		d.step(1, campaign(epoch.hosts))
		if got := list(d.Cases); got != epoch.want {
			t.Errorf("got %s, want %s", got, epoch.want)
		}
	}
}

func TestListingSurvivesRotation(t *testing.T) {
	d := &desk{New(day), t}
	d.step(1, campaign("abcxy"))
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.step(1, campaign("abcx"))
	now := map[wire.Name]wire.Name{}
	for _, l := range []byte("abcxyz") {
		now[wire.Name{Pseudonym: named(l, 1).Host.Pseudonym, Generation: 1}] = wire.Name{Pseudonym: named(l, 2).Host.Pseudonym, Generation: 2}
	}
	d.Rename(now)
	star := campaign("abcx")
	star.Kind, star.Campaign, star.Centre = "star", nil, named('x', 1).Host.Pseudonym
	d.step(1, star, campaignOf("abcxz", 2), campaign("abcx"))
	for _, e := range d.wantListed("x:443 y:443") {
		if e.Host != named(byte(e.Host.Shard), 2).Host || e.Generation != 2 {
			t.Errorf("got %+v, want the new name", e)
		}
	}
	x := d.Find(1)
	if _, unreviewed := x.CountEndpoints(); x.Seen != d.At || unreviewed != 1 || len(x.Campaign.Servers) != 2 {
		t.Errorf("want the case seen, with x listed and z unreviewed: %+v", x)
	}
	if role := x.ActsAs(named('x', 2)); role != finding.Server {
		t.Errorf("the server acts as %q", role)
	}
}

// A listing that has run out still convicts the flows from its time, until a person takes it back.
func TestExpiredListingStands(t *testing.T) {
	d := &desk{New(day), t}
	d.step(1, campaign("abcx"))
	d.judge(wire.Verdict{Case: 1, Is: Botnet, Days: 1})
	d.step(day, campaign("abcy"))
	listing := &finding.Listing{Feeds: []string{"case 1"}, Server: wire.Name{Pseudonym: named('x', 1).Host.Pseudonym}}
	_, stands := d.OfListing(listing)
	if got := d.AllEntries(d.At+1, hourEnd); len(got) != 1 || got[0].Until != 3600*day || !stands || !d.Find(1).Open() {
		t.Errorf("got the entries %+v, standing: %t, want one that has ended, and an open case", got, stands)
	}
	d.judge(wire.Verdict{Case: 1, Is: Harmless})
	if _, stands := d.OfListing(listing); stands || len(d.AllEntries(d.At+1, hourEnd)) > 0 {
		t.Error("the listing stands after the verdict harmless")
	}
}

// A verdict lists what the person chose, also if the search changes its mind afterwards.
func TestChoiceIsKept(t *testing.T) {
	d, g := &desk{New(day), t}, campaign("abcdexyz")
	g.Campaign.Servers[2].Class = hostgroup.SharedServer
	d.step(1, g)
	name := func(l byte) wire.Name { return wire.Name{Pseudonym: named(l, 1).Host.Pseudonym, Generation: 1} }
	d.judge(wire.Verdict{Case: 1, Is: Botnet, Servers: &wire.Choice{name('x'), name('w')}})
	d.wantListed("x:443")

	d.step(1, campaign("abcdexyz"))
	if _, unreviewed := d.Find(1).CountEndpoints(); unreviewed != 0 {
		t.Errorf("got %d unreviewed servers, want none: the person has seen all", unreviewed)
	}
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.wantListed("x:443")
	d.judge(wire.Verdict{Case: 1, Is: Botnet, Servers: &wire.Choice{name('z')}})
	d.wantListed("z:443")

	d.judge(wire.Verdict{Case: 1, Is: Open})
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.wantListed("x:443 y:443 z:443")
}

// A server convicts nobody before the collectors can have said that it is shared. Cases of release 0.6.0 have no tracks,
// and their servers convict at once.
func TestAdmission(t *testing.T) {
	d := &desk{New(day), t}
	f := func(want bool) {
		t.Helper()
		a, hasAdmission := d.Verdicts().Admissions[finding.ListedServer{Case: 1, Server: named('x', 1).Host.Pseudonym}]
		if got := !hasAdmission || a.Admits(named('n', 1).Host.Pseudonym, d.At+1); got != want {
			t.Errorf("slice %d: got the admission %t, want %t", d.At, got, want)
		}
	}
	d.step(1, campaign("abcdex"))
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	f(false)
	d.step(1, campaign("abcdex"))
	f(true)

	d.Find(1).Tracks = nil
	f(true)
	d.step(1, campaign("abcdex"))
	f(true)
	d.wantListed("x:443")
}

// A server that is listed anew convicts its present clients, whoever its bots were before.
func TestNewListingForgetsOldBots(t *testing.T) {
	d := &desk{New(day), t}
	d.step(1, campaign("abcdex"))
	d.judge(wire.Verdict{Case: 1, Is: Botnet, Days: 1})
	d.Find(1).changeTracks(func(t *Track) { t.Alive, t.Pace.Pause = 1, 1 })
	d.step(2*day, campaign("abcdex"))
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.step(1, campaign("abcdex"))
	if a := d.Verdicts().Admissions[finding.ListedServer{Case: 1, Server: named('x', 1).Host.Pseudonym}]; !a.Admits(flow.Pseudonym{}, d.At) {
		t.Errorf("got %+v, want a newcomer admitted", a)
	}
}
