package console

import (
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/problem"
)

// overview is what the first page says.
type overview struct {
	api.Overview
	Problem string // why there are no counts, "" if there are
	Blind   blind
	// Repairs are the faults and the missing set-up of the checklist, and Decisions its other entries.
	Repairs, Decisions []step
	Inputs             inputs
	Funnel             funnel
	Rows               []botnetRow
}

func newOverview(s source) any {
	o := &overview{Blind: s.blind()}
	if err := s.get("/api/v1/overview", &o.Overview); err != nil {
		o.Problem = err.Error()
	}
	var tickets api.Tickets
	_ = s.get("/api/v1/tickets?top=0", &tickets) // the checklist says why they cannot be read
	list := s.checklist()
	for _, next := range stepsOf(list.Problems, readOnly(s.by)) {
		if next.Level == problem.Decision {
			o.Decisions = append(o.Decisions, next)
		} else {
			o.Repairs = append(o.Repairs, next)
		}
	}
	o.Inputs = s.inputs(tickets.Service, list.Problems)
	o.Funnel = funnel{tickets}
	o.Rows = botnetRows(o.Botnets, list.NotifiedCases)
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

// toned is a text with the class of its colour: "", fine, warn or hot.
type toned struct{ Text, Tone string }

// Change compares the number with the oldest of the trend. It is empty in the first hour, while the list fills.
func (o *overview) Change() toned {
	if o.Blind.Bad { // then fewer is no good news
		return toned{"Flow data is missing", "hot"}
	}
	if len(o.Trend) == 0 || o.Epoch.End.Sub(o.Trend[0].Time) < time.Hour {
		return toned{}
	}
	period := span(o.Epoch.End.Sub(o.Trend[0].Time))
	switch more := o.Infected - o.Trend[0].Infected; {
	case more > 0:
		return toned{finding.English.Sprintf("%d more than %s ago", more, period), "warn"}
	case more < 0:
		return toned{finding.English.Sprintf("%d fewer than %s ago", -more, period), "fine"}
	}
	return toned{Text: "as many as " + period + " ago"}
}

// Idle returns the number of infected customers that are not active.
func (o *overview) Idle() int { return o.Infected - o.Active }
