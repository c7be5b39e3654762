package console

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
)

// openCase is an open case that is not folded, with what has been done about its customers.
type openCase struct {
	api.ListedCase
	convicts api.Tally
	tickets  map[string]int // by state; nil if it convicts nobody, or this node has no tickets
}

// undecided returns the open cases that need a verdict, the most urgent first.
func (o *overview) undecided(s source, list api.Cases) (waiting []openCase) {
	convicts := convictedByCase(o.Behaviours)
	for _, listed := range list.Cases {
		if listed.State != cases.Open || listed.Folded() {
			continue
		}
		c := openCase{ListedCase: listed, convicts: convicts[listed.Number]}
		if c.convicts.Infected > 0 && o.Notices.IsSetUp() {
			c.tickets = s.notices(url.Values{"top": {"0"}, "case": {strconv.Itoa(int(c.Number))}}).Counts
		}
		if c.isNotified() {
			o.Notified[c.Number] = true
			continue
		}
		waiting = append(waiting, c)
	}
	slices.SortStableFunc(waiting, func(a, b openCase) int { return slices.Compare(b.urgency(), a.urgency()) })
	return waiting
}

// convictedByCase returns the customers of each case, by the behaviour that has most of them.
func convictedByCase(behaviours []api.Behaviour) map[uint32]api.Tally {
	tallies := map[uint32]api.Tally{}
	for _, b := range behaviours {
		for _, c := range b.Cases {
			if c.Infected > tallies[c.Number].Infected {
				tallies[c.Number] = c.Tally
			}
		}
	}
	return tallies
}

// isNotified reports whether a verdict would send no further notice, because all have gone.
func (c openCase) isNotified() bool {
	if c.IsCampaign() { // only a verdict lists its servers
		return false
	}
	hasNotices := c.tickets[api.TicketNotified] > 0
	hasUnsent := c.tickets[api.TicketReview]+c.tickets[api.TicketHeld]+c.tickets[api.TicketUndelivered] > 0
	convictsAll := c.convicts.Infected >= c.accused()
	return hasNotices && !hasUnsent && convictsAll
}

// accused returns the number of customers that the verdict botnet would convict. Without customer
// prefixes, outside hosts count too.
func (c openCase) accused() int {
	centre := all.KindOf(c.Kind).Centre.Role
	accused := c.Hosts
	switch {
	case c.Customers != nil:
		accused = *c.Customers
		victimIsCustomer := centre == finding.Victim && accused == c.Hosts
		if victimIsCustomer {
			accused--
		}
	case centre == finding.Bot: // the others are its servers
		accused = 1
	case c.Centre != "":
		accused--
	}
	return accused - c.Dismissed
}

// blocksNotices reports whether customers get no notice until a person decides. A lead is too weak for that.
func (c openCase) blocksNotices() bool {
	return c.tickets[api.TicketReview] > 0 || c.IsCampaign() && c.Alarm
}

// isUrgent reports whether a case is worth a step of its own.
func (c openCase) isUrgent() bool { return c.convicts.Infected > 0 || c.Alarm }

// urgency orders cases: an attack on a victim that goes on, then a case that blocks notices, then the one
// with the most active customers, and then one that only alerts.
func (c openCase) urgency() []int {
	var attackers, blocks, alerts int
	if all.KindOf(c.Kind).Centre.Role == finding.Victim {
		attackers = c.convicts.Active
	}
	if c.blocksNotices() {
		blocks = 1
	}
	if c.Alarm {
		alerts = 1
	}
	return []int{attackers, blocks, c.convicts.Active, c.convicts.Infected, alerts}
}

// decisions returns the steps that need a person's decision. A case is checked before the review queue,
// because one verdict sends or clears all its notices.
func (o *overview) decisions() (steps []step) {
	others, what := o.open, "open case"
	if len(others) > 0 && others[0].isUrgent() {
		steps = append(steps, o.check(others[0]))
		others, what = others[1:], "more open case"
	}
	steps = append(steps, o.newServers()...)
	steps = append(steps, o.Notices.decisions()...)
	if len(others) > 0 {
		steps = append(steps, step{Title: "Triage " + finding.Plural(len(others), what), link: link{Label: "Cases", Address: "cases"}})
	}
	return steps
}

func (o *overview) check(c openCase) step {
	kind := all.KindOf(c.Kind)
	customers := c.convicts.Infected
	if customers == 0 {
		customers = c.accused()
	}
	title := "Check case " + strconv.Itoa(int(c.Number)) + ": " + kind.Title
	if customers > 0 {
		title += ", " + finding.Plural(customers, noun(o.CustomersKnown))
	}
	return step{Title: title, Text: kind.Advice + " Then set a verdict.", link: toCase(c.Number)}
}

// newServers returns a step for each confirmed case that has got servers since its verdict. Beyond
// [mostCases], they share one.
func (o *overview) newServers() (steps []step) {
	var more int
	for _, c := range o.confirmed {
		switch {
		case c.UnreviewedServers == 0, c.State == cases.Open: // the open one has its step
		case len(steps) == mostCases:
			more++
		default:
			steps = append(steps, step{
				Title: "Review " + finding.Plural(c.UnreviewedServers, "new server") + " of case " + strconv.Itoa(int(c.Number)),
				Text:  "A server that joined after the verdict convicts nobody until you confirm it.",
				link:  toCase(c.Number),
			})
		}
	}
	if more > 0 {
		steps = append(steps, step{Title: "Review the new servers of " + finding.Plural(more, "more case"), link: link{Label: "Cases", Address: "cases"}})
	}
	return steps
}

func toCase(number uint32) link {
	text := strconv.Itoa(int(number))
	return link{Label: "Open case " + text, Address: "case?number=" + text}
}
