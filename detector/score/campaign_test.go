package score

import (
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
)

// newCampaign returns a world whose case 1 has the server 1 on TCP 8883, and the clients 2 to 11.
func newCampaign(t *testing.T) *world {
	w := newWorld(t)
	server := group.Server{Host: host(1), Proto: finding.TCP, Port: 8883, Clients: 10, Bots: 3}
	facts := finding.Facts{Group: finding.Group{Kind: shared.Servers}, Campaign: &group.Campaign{Servers: []group.Server{server}, Clients: 10, Bots: 3}}
	w.group(facts, 1, 11).Members[0].Role = finding.Server
	w.step()
	return w
}

// connects returns the finding of a client of host 1.
func connects(weight int, feeds ...string) finding.Finding {
	listing := &finding.Listing{Feeds: feeds, Server: wire.Name{Pseudonym: host(1).Pseudonym}}
	f := finding.Finding{Kind: c2.Rule.Name, Weight: weight, Target: host(1).Pseudonym, Listing: listing}
	if weight >= finding.Convicts {
		f.Key = c2.Key
	}
	return f
}

// Only the connection to a listed server convicts a client, and only while the verdict stands.
func TestCampaign(t *testing.T) {
	w := newCampaign(t)
	w.want(2, "20 shared-servers")
	w.judge(wire.Verdict{Case: 1, Is: cases.Botnet, Family: "mirai"})
	w.want(2, "20 shared-servers")

	w.find(2, 2, connects(90, "case 1"))
	w.find(3, 3, connects(25, "case 1"))
	w.find(4, 4, connects(90, "case 1", "feodo"))
	w.step()
	if p := w.want(2, "96 c2 shared-servers").Parts[0]; p.Case != 1 || !p.Confirmed || p.Malware() != "mirai" {
		t.Errorf("got %+v, want a confirmed finding of case 1", p)
	}
	w.want(1, "0")
	w.want(3, "40 c2 shared-servers")
	w.want(5, "20 shared-servers")

	w.judge(wire.Verdict{Case: 1, Is: cases.Open})
	w.want(2, "20 shared-servers")
	w.want(4, "92 c2 shared-servers")
	w.judge(wire.Verdict{Case: 1, Is: cases.Harmless})
	w.want(2, "0")
	if got := Compute(&w.Result, w.known).WithdrawnOf(host(2).Pseudonym); len(got) != 2 {
		t.Errorf("got the withdrawn findings %+v, want the connection and the membership", got)
	}
}

// The verdict covers the beacons to a listed server: their case merges, and they convict nobody themselves.
func TestCampaignAbsorbsStar(t *testing.T) {
	w := newCampaign(t)
	w.around(star(nil), 1, 11)
	w.step()
	w.judge(wire.Verdict{Case: 1, Is: cases.Botnet})
	w.step()
	if x := w.known.Find(2); x.Into != 1 || w.known.CountOpen() != 0 {
		t.Errorf("got %d open cases and the star's %+v, want it merged into case 1", w.known.CountOpen(), x)
	}
	if e := Compute(&w.Result, w.known).Of(host(2).Pseudonym); e.List() != Watch {
		t.Errorf("got %+v, want hints", e)
	}
	w.judge(wire.Verdict{Case: 1, Is: cases.Open})
	w.step()
	if x := w.known.Find(2); !x.Open() {
		t.Errorf("after the undo the star's case is %s, want open", x.State())
	}
}

// Either kind of dismissal clears a client of both its findings.
func TestCampaignDismissal(t *testing.T) {
	for _, kind := range []string{c2.Rule.Name, shared.Servers} {
		w := newCampaign(t)
		w.judge(wire.Verdict{Case: 1, Is: cases.Botnet})
		w.find(2, 3, connects(90, "case 1"))
		w.step()
		dismissal := wire.Dismissal{Host: wire.Name{Pseudonym: host(2).Pseudonym}, Kind: kind, Days: 1}
		w.known.Dismiss([]cases.Dismissal{{At: 9, Since: w.At, Dismissal: dismissal}})
		w.want(2, "0")
		w.want(3, "96 c2 shared-servers")
	}
}

func TestVisitorsOfUnproposedServersAreOnNoList(t *testing.T) {
	w := newCampaign(t)
	g := &w.Groups[0]
	g.Campaign.Servers = append(g.Campaign.Servers, group.Server{Host: host(11), Port: 443, Class: group.BotsOnly, Use: group.UseUnknown})
	g.Members[1].UsesProposed = true
	w.want(2, "20 shared-servers")
	w.want(3, "0")
	if suspects, _ := w.Strongest(20); len(suspects) != 2 {
		t.Errorf("got %d suspects, want the proposed server and its client", len(suspects))
	}
}
