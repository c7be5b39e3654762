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
	if cases, err := campus.ListAtRandom(20, 1); err != nil || len(cases) > 0 {
		t.Errorf("known bots drawn at random: got %q, %v, want no case", cases, err)
	}
}
