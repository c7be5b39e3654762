package report

import (
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
)

// stageOf returns the narrowest of [api.Stages] that a customer is in, if all its events are delivered.
// It is "" after a retraction: that customer was not infected.
func stageOf(c *notice.Customer, t *api.Ticket) string {
	if in := c.Current(); in.IsOpen() { // further findings may wait, but the customer has a notice
		if followsCleanup(in.History) {
			return api.StageReturned
		}
		return api.StageOpen
	}
	switch t.State {
	case api.TicketReview:
		return api.StageReview
	case api.TicketAccounting:
		return api.StageAccounting
	case api.TicketReleased, api.TicketHeld:
		return api.StageUnsent
	case api.TicketDiscarded:
		return api.StageDiscarded
	case api.TicketQuiet:
		return stageOfClosed(t)
	}
	return ""
}

func stageOfClosed(t *api.Ticket) string {
	switch {
	case t.Cleaned.IsZero():
		return api.StageQuiet
	case t.IsVerified():
		return api.StageVerified
	}
	return api.StageUnverified
}

// followsCleanup reports whether the last incident of a history is a return after a cleanup.
func followsCleanup(history []api.TicketEvent) (follows bool) {
	hasCleaned := false
	for _, e := range history {
		switch notice.Type(e.Type) {
		case api.Cleaned:
			hasCleaned = true
		case notice.Infected:
			follows = false
			hasCleaned = false
		case notice.Returned:
			if e.Reason != string(notice.Undone) { // which only reopens the incident
				follows = hasCleaned
			}
			hasCleaned = false
		}
	}
	return follows
}

// standing is a customer's narrowest stage, and its stage in the garden. Each may be "".
type standing struct{ stage, garden string }

// standingAt returns where the customer stands, given whether an output lacks one of its events.
func (e *entry) standingAt(now time.Time, isLacking bool) standing {
	s := standing{stage: e.stage}
	isOld := now.Sub(time.Unix(e.since, 0)) > api.StageDays*24*time.Hour
	switch {
	case e.state == api.TicketQuiet && isOld:
		s.stage = ""
	case e.stage == api.StageOpen && isLacking:
		s.stage = api.StageUnsent
	case e.stage == api.StageVerified && isLacking: // like its ticket
		s.stage = api.StageUnverified
	}
	switch {
	case e.isWalled:
		s.garden = api.StageWalled
	case now.Unix() < e.probationEnd:
		s.garden = api.StageProbation
	}
	return s
}

func (s standing) isIn(wanted string) bool {
	for stage := s.stage; stage != ""; stage = api.StageParent(stage) {
		if stage == wanted {
			return true
		}
	}
	return s.garden == wanted
}

// census counts customers by their standing.
type census map[standing]int

// byStage returns the count for each of [api.Stages].
func (c census) byStage() map[string]int {
	counts := map[string]int{}
	for _, stage := range api.Stages {
		counts[stage] = 0
		for s, customers := range c {
			if s.isIn(stage) {
				counts[stage] += customers
			}
		}
	}
	return counts
}

// countStages returns the stages of a state's customers. Each event in its queue counts as undelivered.
func countStages(st *state, now time.Time) map[string]int {
	x := indexOfState(st)
	all := census{}
	for i := range x.entries {
		e := &x.entries[i]
		all[e.standingAt(now, x.isLacking(e, 0))]++
	}
	return all.byStage()
}
