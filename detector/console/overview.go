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

// Change compares the number with an earlier one. It is empty on the first day, while the list fills.
func (o *overview) Change() toned {
	if o.Blind.Bad { // then fewer is no good news
		return toned{"Flow data is missing", "hot"}
	}
	then, period := o.baseline()
	switch more := o.Infected - then; {
	case period == "":
		return toned{}
	case more > 0:
		return toned{finding.English.Sprintf("%d more than %s ago", more, period), "warn"}
	case more < 0:
		return toned{finding.English.Sprintf("%d fewer than %s ago", -more, period), "fine"}
	}
	return toned{Text: "as many as " + period + " ago"}
}

// baseline returns the number of a week ago, or else of a day ago. period is "" if the trend is shorter.
func (o *overview) baseline() (infected int, period string) {
	const day = 24 * time.Hour
	const nearlyAWeek = 7*day - 2*time.Hour // the trend keeps no more than a week
	for _, p := range o.Trend {
		switch age := o.Epoch.End.Sub(p.Time); {
		case age >= nearlyAWeek:
			return p.Infected, "a week"
		case age >= day:
			infected, period = p.Infected, "a day"
		}
	}
	return infected, period
}

// Idle returns the number of infected customers that are not active.
func (o *overview) Idle() int { return o.Infected - o.Active }
