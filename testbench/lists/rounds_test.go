package lists

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/collector/quality"
	"github.com/flowhound/flowhound/detector/finding/beacon"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// fanOutcome is what the fan-out beacons of a host lead to.
type fanOutcome int

const (
	noFan fanOutcome = iota
	fanHint
	fanAlert
)

func (o fanOutcome) String() string { return [...]string{"no fan", "a hint", "an alert"}[o] }

func fanOutcomeOf(j judgement, host netip.Addr) fanOutcome {
	outcome := noFan
	for _, c := range j.Cases {
		if c.Summary.Kind != beacon.Fan || !slices.Contains(c.Hosts, host) {
			continue
		}
		if c.Alerts() {
			return fanAlert
		}
		outcome = fanHint
	}
	return outcome
}

// A bot that walks a list gets its case and is not convicted. No benign program that works in rounds gets
// a case, and no poorer export gives anybody more than a perfect one.
func TestListWalkers(t *testing.T) {
	peer.Slow(t, "judges a network under every export")
	wanted := map[string]fanOutcome{
		"server-list": fanAlert, "fading-server-list": fanAlert, "servers-in-turn": fanAlert, "scheduled-servers-in-turn": fanAlert,
		"peer-list": fanAlert, "web-servers-in-turn": fanAlert,
	}
	n, err := Generate(Small(subscriber.Rounds, 1))
	if err != nil {
		t.Fatal(err)
	}
	check := func(export string, j judgement, isWhole bool) {
		for _, c := range n.casts {
			for _, host := range c.subscribers {
				got, want := fanOutcomeOf(j, host), wanted[c.Name]
				if got > want || isWhole && got < want {
					t.Errorf("%s, %s: got %s, want %s; %s", export, c.Name, got, want, describe(j.Report, host))
				}
				if j.List(host) == score.Infected {
					t.Errorf("%s, %s: %s", export, c.Name, describe(j.Report, host))
				}
			}
		}
	}
	f := func(name string, e degrade.Export, isWhole bool) {
		j, err := n.judge(e, 1)
		if err != nil {
			t.Fatal(err)
		}
		check(name, j, isWhole)
	}
	check("perfect", n.perfect, true)
	for _, m := range n.mistakes(degrade.Export{}, n.perfect) {
		t.Error(m)
	}
	f("no flags", degrade.Export{Flags: quality.NoFlags}, true)
	for _, e := range degrade.Table[2:] {
		f(e.String(), e, false)
	}
	f("1:2", degrade.Export{Sampling: 2}, false)
	for i := range n.records {
		n.records[i].Packets = 0
		n.records[i].Bytes = 0
	}
	f("no counters", degrade.Export{}, false)
}
