package cases

import (
	"testing"

	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
)

func TestVerdictKeepsTheCampaignSource(t *testing.T) {
	c := New(1)
	c.Known = []Case{{Number: 1, Verdict: Verdict{Is: Open}}}
	x := c.Find(1)
	f := func(present, verdict, want string) {
		t.Helper()
		x.Campaign = &hostgroup.Campaign{Source: present}
		if err := c.Judge(c.Judged+1, wire.Verdict{Case: 1, Is: verdict}); err != nil {
			t.Fatal(err)
		}
		if got := x.CampaignSource(); got != want {
			t.Errorf("%s on bots that are %s: got %q, want %q", verdict, present, got, want)
		}
	}
	const reported = "listed by inbox for vo1d"
	f(reported, Botnet, reported)
	f("confirmed in case 1", Botnet, reported)
	f("scanning TCP 23", Open, "scanning TCP 23")
}
