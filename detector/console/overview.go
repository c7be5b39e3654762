package console

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/problem"
)

// overview is what the first page says.
type overview struct {
	api.Overview
	Problem string // why there is nothing to show, "" if there is
	Blind   blind
	Feeds   api.Feeds
	Steps   []problem.Problem
	// Withheld says why the login may not search by address, "" if it may.
	Withheld string
	// Notified has the open cases whose notices have all gone.
	Notified map[uint32]bool
}

func newOverview(s source) any {
	o := &overview{Blind: s.blind(), Withheld: whyNoReveal(s.by), Notified: map[uint32]bool{}}
	if err := s.get("/api/v1/overview", &o.Overview); err != nil {
		o.Problem = err.Error()
	}
	_ = s.get("/api/v1/feeds", &o.Feeds) // it fails only if the overview does
	list := s.checklist()
	o.Steps = list.Problems
	for _, number := range list.NotifiedCases {
		o.Notified[number] = true
	}
	return o
}

// noun is what the hosts of the lists are called.
func noun(customersKnown bool) string {
	if customersKnown {
		return "customer"
	}
	return "host"
}

// Noun follows the number of those that are infected.
func (o *overview) Noun() string {
	if o.Infected == 1 {
		return noun(o.CustomersKnown)
	}
	return noun(o.CustomersKnown) + "s"
}

// Change compares the number with that of a day ago, or with the oldest that is known. It is "" in the
// first hour, while the list fills.
func (o *overview) Change() string {
	if len(o.Trend) == 0 || o.Epoch.End.Sub(o.Trend[0].Time) < time.Hour {
		return ""
	}
	then := o.Trend[0]
	for _, p := range o.Trend {
		if o.Epoch.End.Sub(p.Time) >= 24*time.Hour {
			then = p
		}
	}
	period := span(o.Epoch.End.Sub(then.Time))
	switch more := o.Infected - then.Infected; {
	case more > 0:
		return finding.English.Sprintf("net change in %s: +%d", period, more)
	case more < 0:
		return finding.English.Sprintf("net change in %s: −%d", period, -more)
	}
	return "no net change in " + period
}

// Idle returns the number of infected customers that are not active.
func (o *overview) Idle() int { return o.Infected - o.Active }

// Share returns the length of a behaviour's bar, in percent of the longest.
func (o *overview) Share(b api.Behaviour) int {
	return max(1, 100*b.Infected/o.Behaviours[0].Infected)
}

// mostCases is how many cases are named for a behaviour.
const mostCases = 3

// Named returns the cases that are named for a behaviour. The key tells a rule's cases apart, unless
// they have a centre. All others keep their titles.
func (*overview) Named(b api.Behaviour) []api.BehaviourCase {
	named := slices.Clone(b.Cases[:min(mostCases, len(b.Cases))])
	for i := range named {
		if all.KindOf(b.Kind).Centre.Role != "" {
			named[i].Key = ""
		}
		if named[i].Key != "" {
			named[i].Says = ""
		}
	}
	return named
}
