package cases

import (
	"strings"
	"testing"

	hostgroup "github.com/flowhound/flowhound/detector/group"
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
