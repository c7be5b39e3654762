package shared

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// Clients that flood one victim at the same time make a case likely a botnet.
func TestFloodingTogether(t *testing.T) {
	f := func(name string, want finding.Level, floods ...raid) {
		t.Helper()
		h, c := new(neighbourhood), new(campaign.Campaign)
		for i, r := range floods {
			bot := &knownBot{attacks: []finding.Finding{{Kind: flood.Rule.Name, Target: r.Victim, Slice: r.Slice}}}
			h.users = append(h.users, user{Flood: bot.raid()})
			c.Clients = append(c.Clients, int32(i))
		}
		facts := finding.Facts{Campaign: &group.Campaign{Servers: []group.Server{{}}, Clients: 30, Bots: len(floods), Flooding: h.countFlooding(c)}}
		j := serversKind.Judge(facts)
		hasSign := slices.ContainsFunc(j.Signs, func(s finding.Sign) bool { return s.ID == "flood-together" })
		if j.Level != want || hasSign != (want == finding.Likely) {
			t.Errorf("%s: got %s with %+v, want %s", name, j.Level, j.Signs, want)
		}
	}
	a, b := flow.Pseudonym{1}, flow.Pseudonym{2}
	f("together", finding.Likely, raid{a, 7}, raid{a, 7}, raid{a, 8})
	f("one after the other", finding.Maybe, raid{a, 7}, raid{a, 20}, raid{a, 40})
	f("different victims", finding.Maybe, raid{a, 7}, raid{a, 7}, raid{b, 7})
}
