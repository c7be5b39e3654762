package lists

import (
	"net/netip"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Each outcome accepts only what it names. A poor export is wrong only if it accuses a benign subscriber.
func TestMistakes(t *testing.T) {
	hint := score.Part{Kind: "scan", Weight: finding.Convicts - 1}
	proof := score.Part{Kind: "scan", Weight: finding.Convicts}
	otherProof := score.Part{Kind: "flood", Weight: finding.Convicts}
	hosts := []score.Entry{
		{},
		{Score: hint.Weight, Parts: []score.Part{hint}},
		{Score: proof.Weight, Parts: []score.Part{proof}},
		{Score: proof.Weight, Parts: []score.Part{otherProof, hint}},
	}
	address := subscriber.Address(0)
	// want has a letter for each of the hosts: r for right, W for wrong.
	f := func(right subscriber.Outcome, e degrade.Export, alerts []truth.Case, want string) {
		t.Helper()
		n := Perfect{casts: []cast{{subscriber.Kind{Right: right, Finding: "scan"}, []netip.Addr{address}}}}
		got := ""
		for _, h := range hosts {
			wrong := n.mistakes(e, judgement{Report: &truth.Report{Entries: map[netip.Addr]score.Entry{address: h}, Cases: alerts}})
			got += []string{"r", "W"}[len(wrong)]
		}
		if got != want {
			t.Errorf("outcome %d, %s, %d alerts: got %s, want %s", right, e, len(alerts), got, want)
		}
	}
	perfect, poor := degrade.Export{}, degrade.Export{Paths: degrade.Outbound}
	alerts := []truth.Case{{Hosts: []netip.Addr{address}}}
	f(subscriber.Unaccused, perfect, nil, "rrWW")
	f(subscriber.Unlisted, perfect, nil, "rWWW")
	f(subscriber.Watched, perfect, nil, "WrWW")
	f(subscriber.Infected, perfect, alerts, "WWrW")
	f(subscriber.Suspected, perfect, alerts, "Wrrr")
	f(subscriber.Unaccused, perfect, alerts, "WWWW")
	f(subscriber.Unlisted, poor, alerts, "rrWW")
	f(subscriber.Watched, poor, nil, "rrWW")
	f(subscriber.Infected, poor, nil, "rrrr")
}
