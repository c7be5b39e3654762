package cases

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
)

func TestOnlyEvidenceProposesAServer(t *testing.T) {
	f := func(class hostgroup.Class, use hostgroup.Use, wantLeftOut string) {
		t.Helper()
		g := campaign("abcdex")
		g.Campaign.Servers[0].Class = class
		g.Campaign.Servers[0].Use = use
		d := &desk{New(day), t}
		d.step(1, g)
		p := d.Find(1).Proposals()[0]
		if p.IsProposed != (wantLeftOut == "") || !strings.Contains(p.LeftOut, wantLeftOut) {
			t.Fatalf("%v, %v: got %+v, want the reason %q", class, use, p, wantLeftOut)
		}
		d.judge(wire.Verdict{Case: 1, Is: Botnet})
		if p.IsProposed {
			d.wantListed("x:443")
			return
		}
		d.wantListed("")
		if bots := d.Verdicts().Bots; len(bots) > 0 {
			t.Errorf("%v, %v: got %d confirmed bots without a listed server", class, use, len(bots))
		}
	}
	f(hostgroup.Candidate, hostgroup.UseReturns, "")
	f(hostgroup.Candidate, hostgroup.UseStays, "")
	f(hostgroup.BotsOnly, hostgroup.UseUploads, "")
	f(hostgroup.BotsOnly, hostgroup.UseNotJudged, "")
	f(hostgroup.Sinkhole, hostgroup.UseOnce, "")
	f(hostgroup.BotsOnly, hostgroup.UseUnknown, "do not show")
	f(hostgroup.BotsOnly, hostgroup.UseOnce, "use it once")
	f(hostgroup.SharedServer, hostgroup.UseDownloads, "download")
	f(hostgroup.SharedServer, hostgroup.UseStays, "other customers")
}

// usedBy returns the server x with a client for each letter. Their traces show no evidence.
func usedBy(letters string) []succession.Server {
	s := succession.Server{Host: named('x', 1).Host, Generation: 1}
	for _, l := range []byte(letters) {
		trace := serveruse.Trace{Facts: serveruse.ByRelay}
		s.Uses = append(s.Uses, succession.Use{Client: named(l, 1).Host, Generation: 1, First: 1, Last: 2, Connections: 9, Trace: trace})
	}
	return []succession.Server{s}
}

func TestClientOfALeftOutServerIsNoKnownBot(t *testing.T) {
	g := campaign("abcdexy")
	g.Campaign.Servers[1].Use = hostgroup.UseUnknown
	d := &desk{New(day), t}
	d.step(1, g)
	d.judge(wire.Verdict{Case: 1, Is: Botnet})
	d.Advance(&result.Result{At: 2, Botnets: []succession.Observed{{Case: 1, Listed: usedBy("abc")}}})
	if bots := d.Verdicts().Bots; len(bots) != 3 {
		t.Errorf("got %d confirmed bots, want the 3 clients of the listed server", len(bots))
	}
}

// An earlier release has stored candidates whose use it did not judge, and the search may never find them again.
func TestStoredCandidateNeedsEvidence(t *testing.T) {
	f := func(stored hostgroup.Use, want int) {
		t.Helper()
		g := campaign("abcdex")
		g.Campaign.Servers[0].Use = stored
		d := &desk{New(day), t}
		d.step(1, g)
		d.Find(1).Alarm = Alarm{finding.Likely, 1}
		d.Advance(&result.Result{At: 2, Suspected: usedBy("abcde")})
		if got := len(d.Find(1).Proposed()); got != want {
			t.Errorf("use %q: got %d proposed servers, want %d", stored, got, want)
		}
	}
	f(hostgroup.UseNotJudged, 0)
	f(hostgroup.UseStays, 1)
}
