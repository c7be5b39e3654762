package lists

import (
	"net/netip"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

func TestRealCampaigns(t *testing.T) {
	dir := peer.Data(t, "data", "campaigns")
	campus, err := ReadFlows(peer.Data(t, "data", "real", "ctu13-11.binetflow.gz"), []netip.Prefix{netip.MustParsePrefix("147.32.0.0/16")})
	if err != nil {
		t.Fatal(err)
	}
	for name, allAttack := range map[string]bool{"mirai-lab-2": true, "netsupport": false, "hancitor": false} {
		r, err := campus.WithCampaign(dir, name, allAttack)
		if err != nil {
			t.Fatal(err)
		}
		if !r.HasC2 || r.Found != r.Quiet || r.Benign > 0 || allAttack && r.OtherCandidates > 0 {
			t.Errorf("%s: got %+v, want the C2 server with all quiet bots, and no benign customer or victim", name, r)
		}
	}
}

// The devices of a real LAN form groups, and a list that is drawn at random has some of them.
func TestKnownBotsAtRandom(t *testing.T) {
	private := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("192.168.0.0/16")}
	lan, err := ReadFlows(peer.Data(t, "data", "networks", "residence-lan-2009-12-11.csv.xz"), private)
	if err != nil {
		t.Fatal(err)
	}
	if cases, err := lan.ListAtRandom(20, 1); err != nil || len(cases) > 0 {
		t.Errorf("got %q, %v, want no case", cases, err)
	}
}
