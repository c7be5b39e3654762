package cases

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The case of a host is one in which it is a bot, and rather one of its own findings than a group with a
// higher gain, unless that one is harmless.
func TestOfPrefersOwnFindings(t *testing.T) {
	member := func(i byte) Member { return Member{Host: flow.Host{Pseudonym: flow.Pseudonym{i}}} }
	of := func(kind, key string, gain float64, centre byte, hosts ...byte) Group {
		g := Group{Facts: finding.Facts{Group: finding.Group{Kind: kind, Key: key, Gain: gain}}, Centre: member(centre).Host.Pseudonym}
		for _, h := range hosts {
			g.Members = append(g.Members, member(h))
		}
		return g
	}
	c := New(288)
	c.Step(1, []Group{
		of("flood", "one victim", 0, 1, 1, 2), of("star", "", 90, 1, 1, 3, 4), of("overlay", "", 20, 0, 1, 5, 6), of("scan", "TCP 23", 0, 0, 1),
	}, nil)
	f := func(want uint32) {
		t.Helper()
		if x, _ := c.Of(member(1).Host.Pseudonym); x.Number != want {
			t.Errorf("got case %d, a %s, want case %d", x.Number, x.Kind, want)
		}
	}
	f(4)
	if err := c.Judge(1, wire.Verdict{Case: 4, Is: Harmless, Reason: "measurement"}); err != nil {
		t.Fatal(err)
	}
	f(3)
}
