package checklist

import (
	"slices"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
)

const casesTopic = "cases"

// openCase is an open case that is not folded, with what has been done about its customers.
type openCase struct {
	api.ListedCase
	convicts api.BehaviourCase
	tickets  map[string]int // by state; nil if it convicts nobody, or this node has no tickets
}

// undecided returns the open cases that need a verdict, the most urgent first, and those that need none.
func (l *list) undecided() (waiting []openCase, notified []uint32) {
	convicts := convictedByCase(l.Detector.Overview.Behaviours)
	for _, listed := range l.Detector.Cases.Cases {
		if listed.State != cases.Open || listed.Folded() {
			continue
		}
		c := openCase{ListedCase: listed, convicts: convicts[listed.Number]}
		isFromBeforePrefixes := c.Customers == nil && l.Detector.Overview.CustomersKnown
		if isFromBeforePrefixes && c.convicts.Infected == 0 { // it has outside hosts, and clears by itself
			continue
		}
		if c.convicts.Infected > 0 && l.hasTickets() {
			c.tickets = l.TicketsOf(c.Number)
		}
		if c.isNotified() {
			notified = append(notified, c.Number)
			continue
		}
		waiting = append(waiting, c)
	}
	slices.SortStableFunc(waiting, func(a, b openCase) int { return slices.Compare(b.urgency(), a.urgency()) })
	return waiting, notified
}

// convictedByCase returns the customers of each case, by the behaviour that has most of them.
func convictedByCase(behaviours []api.Behaviour) map[uint32]api.BehaviourCase {
	tallies := map[uint32]api.BehaviourCase{}
	for _, b := range behaviours {
		for _, c := range b.Cases {
			if c.Infected > tallies[c.Number].Infected {
				tallies[c.Number] = c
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
	convictsAll := c.convicts.Infected+c.convicts.Cleaned >= c.accused()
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

// isUrgent reports whether a case is worth an entry of its own.
func (c openCase) isUrgent() bool { return c.convicts.Infected > 0 || c.Alarm }

// attackers counts the customers whose attack on a victim goes on.
func (c openCase) attackers() int {
	if all.KindOf(c.Kind).Centre.Role != finding.Victim {
		return 0
	}
	return c.convicts.Active
}

// urgency orders cases with the same stake: a case that blocks notices, then the one with the most active
// customers, and then one that only alerts.
func (c openCase) urgency() []int {
	var blocks, alerts int
	if c.blocksNotices() {
		blocks = 1
	}
	if c.Alarm {
		alerts = 1
	}
	return []int{blocks, c.convicts.Active, c.convicts.Infected, alerts}
}
