package console

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/problem"
)

// collecting is what the API says of flows and accounting.
type collecting struct {
	Roles struct {
		Collector *collectorStatus // nil on a node that only detects
		Detector  struct{ Collectors []router }
	}
	exporters []exporter
}

type collectorStatus struct {
	RateHistory rateHistory `json:"rate_history"`
	Accounting  *struct {
		Leases, Refused int
		Problem         string
		LastRecord      time.Time `json:"last_record"`
	}
}

type exporter struct {
	router
	Rate     float64
	LastSeen *float64 `json:"last_seen_seconds"`
	Coverage *float64 `json:"subscriber_coverage"`
}

func (s source) collecting() (c collecting) {
	_ = s.get("/api/v1/status", &c)              // which the page shows itself
	_ = s.get("/api/v1/exporters", &c.exporters) // it fails without a collector
	c.exporters = slices.DeleteFunc(c.exporters, exporter.stranger)
	return c
}

func (c collecting) flows() input {
	if c.Roles.Collector == nil {
		return c.flowsOfCollectors()
	}
	in := input{Name: "Flows", Page: "routers"}
	var rate float64
	var pauses []float64
	working := 0
	for _, e := range c.exporters {
		rate += e.Rate
		if e.Problem == "" {
			working++
		}
		if e.LastSeen != nil {
			pauses = append(pauses, *e.LastSeen)
		}
	}
	if len(pauses) == 0 {
		in.Tone = "warn"
		in.Says = "None received yet"
		return in
	}
	in.Tone = fineIf(working == len(c.exporters))
	if rate == 0 && in.Tone == "fine" { // too short a pause to be a fault
		in.Tone = ""
	}
	in.Figure = finding.English.Sprintf("%.0f", math.Ceil(rate))
	in.Says = "a second"
	routers := finding.Plural(len(c.exporters), "router")
	in.Detail = finding.English.Sprintf("%d of %s, last packet %s ago", working, routers, spanOfSeconds(slices.Min(pauses)))
	in.Spark = c.Roles.Collector.RateHistory.sparkline()
	return in
}

func spanOfSeconds(seconds float64) string { return span(time.Duration(seconds) * time.Second) }

func (c collecting) flowsOfCollectors() input {
	all := c.Roles.Detector.Collectors
	current := 0
	for _, collector := range all {
		if !collector.LeftOut || collector.WrongClock {
			current++
		}
	}
	return input{
		Name: "Flows", Page: "routers", Tone: fineIf(current > 0 && current == len(all)),
		Figure: someOf(current, len(all)), Says: "collectors current", Detail: "Each collector shows its rate",
	}
}

func (c collecting) accounting(problems []problem.Problem) input {
	in := input{Name: "Accounting", Page: "routers"}
	if c.Roles.Collector == nil {
		in.Says = "Only the collectors know"
		return in
	}
	a := c.Roles.Collector.Accounting
	if a == nil {
		in.Says = "Not set up"
		in.Detail = "Customers are known by address only"
		return in
	}
	isIncomplete := slices.ContainsFunc(problems, func(p problem.Problem) bool { return p.Topic == "accounting" && p.Level == problem.Setup })
	in.Tone = fineIf(a.Problem == "" && a.Leases > 0 && !isIncomplete)
	in.Figure = finding.Plural(a.Leases, "lease")
	in.Says = "known"
	if share, isKnown := c.coverage(); isKnown {
		in.Figure = fmt.Sprintf("%.0f %%", math.Floor(100*share))
		in.Says = "of flows have a name"
	}
	switch {
	case a.Problem != "":
		in.Detail = "Names may be missing or outdated"
	case a.LastRecord.IsZero():
		in.Detail = "No RADIUS record since the start"
	case a.Refused > 0:
		in.Detail = finding.English.Sprintf("%d refused since the start, last record", a.Refused)
		in.Time = a.LastRecord
	default:
		in.Detail = "None refused, last record"
		in.Time = a.LastRecord
	}
	return in
}

// coverage returns the share of the customers' flows whose subscriber is known. Routers count by their rates.
func (c collecting) coverage() (share float64, isKnown bool) {
	var named, all float64
	for _, e := range c.exporters {
		if e.Coverage != nil {
			weight := max(e.Rate, 1) // one that exports in bursts has no rate between them
			named += weight * *e.Coverage
			all += weight
		}
	}
	return named / max(all, 1), all > 0
}

type rateHistory struct {
	StepSeconds float64 `json:"step_seconds"`
	Rates       []float64
}

// sparkline is a polyline in a box of 72 by 16, and what it shows in words.
type sparkline struct{ Points, Says string }

// sparkline returns nil until there are two rates.
func (h rateHistory) sparkline() *sparkline {
	steps := float64(len(h.Rates))
	if steps < 2 {
		return nil
	}
	least, most := slices.Min(h.Rates), slices.Max(h.Rates)
	var points []string
	for i, rate := range h.Rates {
		points = append(points, fmt.Sprintf("%.1f,%.1f", 72*float64(i)/(steps-1), 15-12*rate/max(most, 1)))
	}
	says := finding.English.Sprintf("%.0f to %.0f flows a second in the last %s", least, most, spanOfSeconds(steps*h.StepSeconds))
	return &sparkline{strings.Join(points, " "), says}
}
