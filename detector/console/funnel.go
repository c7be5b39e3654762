package console

import (
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
)

// funnel is the way of the customers from infected to verified.
type funnel struct{ api.Tickets }

// funnelRow is a stage. It and its rest add up to the row before it.
type funnelRow struct {
	Stage string
	Count int
	// Percent is its share of the infected customers, and Before that of the row before it.
	Percent, Before int
	Rest            []stageLink
}

// stageLink leads to the tickets of a stage.
type stageLink struct{ Stage, Text string }

// stageWords follow the number of a stage's customers.
var stageWords = map[string]string{
	api.StageReview:     "in review",
	api.StageAccounting: "awaiting accounting",
	api.StageUnsent:     "not delivered yet",
	api.StageDiscarded:  "discarded",
	api.StageOpen:       "still open",
	api.StageQuiet:      "closed as quiet",
	api.StageUnverified: "not known yet",
	api.StageReturned:   "returned",
	api.StageWalled:     "walled",
	api.StageProbation:  "on probation",
}

// IsSetUp reports whether this node has tickets.
func (f funnel) IsSetUp() bool { return isSetUp(f.Service) }

// Rows returns none if no customer has a stage.
func (f funnel) Rows() []funnelRow {
	if f.Stages[api.StageInfected] == 0 {
		return nil
	}
	return []funnelRow{
		f.row(api.StageInfected),
		f.row(api.StageNotified, api.StageReview, api.StageAccounting, api.StageUnsent, api.StageDiscarded),
		f.row(api.StageCleaned, api.StageOpen, api.StageQuiet),
		f.row(api.StageVerified, api.StageUnverified, api.StageReturned),
	}
}

func (f funnel) row(stage string, rest ...string) funnelRow {
	return funnelRow{stage, f.Stages[stage], f.percent(stage), f.percent(api.StageParent(stage)), f.links(rest...)}
}

// percent rounds down: nearly all is not all.
func (f funnel) percent(stage string) int {
	return 100 * f.Stages[stage] / f.Stages[api.StageInfected]
}

// Garden returns the counts of the walled garden.
func (f funnel) Garden() []stageLink { return f.links(api.StageWalled, api.StageProbation) }

// links leaves out the stages without customers.
func (f funnel) links(stages ...string) (links []stageLink) {
	for _, stage := range stages {
		if n := f.Stages[stage]; n > 0 {
			links = append(links, stageLink{stage, finding.English.Sprintf("%d %s", n, stageWords[stage])})
		}
	}
	return links
}
