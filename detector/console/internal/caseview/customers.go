package caseview

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
)

// The views of the table of customers. Each host is in one, and viewAll unites those before viewLeft.
const (
	viewAll      = "all"
	viewReview   = "review"
	viewUnsent   = "unsent"
	viewNotified = "notified"
	viewNoTicket = "none"
	viewCleaned  = "cleaned"
	viewVerified = "verified"
	viewClosed   = "closed"
	viewLeft     = "left" // former members without a ticket of the case
	viewOutside  = "outside"
)

var viewOrder = []string{viewReview, viewUnsent, viewNotified, viewNoTicket, viewCleaned, viewVerified, viewClosed, viewLeft, viewOutside}

// Customer is a host of a case that is neither its server nor its victim. Of one that only a ticket still ties to
// the case, the member has just the pseudonym.
type Customer struct {
	api.CaseMember
	View   string  `json:"view"`
	Ticket *Ticket `json:"ticket,omitempty"`

	indexed api.IndexedTicket // zero without a ticket
}

// isTarget reports whether a member is a server or the victim of the others.
func isTarget(c *api.CaseDetails, m api.CaseMember) bool {
	role := c.RoleOf(m)
	return role == finding.Server || role == finding.Victim
}

// customersOf returns the present and former members, and all others with a ticket of the case: a cleaned or walled
// customer drops out of the flows. They are ordered by need, and then as the case has them.
func customersOf(c *api.CaseDetails, index []api.IndexedTicket) (all []Customer) {
	tickets := byHost(index)
	isTaken := map[string]bool{}
	for i, m := range slices.Concat(c.Members, c.Former) {
		if isTarget(c, m) {
			continue
		}
		x := Customer{CaseMember: m, indexed: tickets[m.Pseudonym]}
		isOutside := c.Customers != nil && !m.Customer
		isFormer := i >= len(c.Members)
		// An address stays a former member after accounting has named its subscriber.
		hasOwnTicket := slices.Contains(x.indexed.Cases, c.Number) && !isTaken[x.indexed.Pseudonym]
		switch {
		case isFormer && !hasOwnTicket:
			x.View = viewLeft
		case isOutside:
			x.View = viewOutside
		default:
			x.View = x.viewByTicket()
		}
		isTaken[x.indexed.Pseudonym] = true
		all = append(all, x)
	}
	for _, t := range index {
		if slices.Contains(t.Cases, c.Number) && !isTaken[t.Pseudonym] {
			x := Customer{CaseMember: api.CaseMember{Pseudonym: t.Pseudonym}, indexed: t}
			x.View = x.viewByTicket()
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(a, b Customer) int { return cmp.Compare(a.rank(), b.rank()) })
	return all
}

// rank follows the order of the views, with the walled lines first in each.
func (x *Customer) rank() int {
	rank := 2 * slices.Index(viewOrder, x.View)
	if !x.indexed.Walled {
		rank++
	}
	return rank
}

func (x *Customer) viewByTicket() string {
	state := x.indexed.State
	switch {
	case state == api.TicketReview:
		return viewReview
	case state == api.TicketNotified:
		return viewNotified
	case x.indexed.Stage == api.StageVerified:
		return viewVerified
	case x.indexed.Stage == api.StageUnverified, x.Cleaned:
		return viewCleaned
	case state == "":
		return viewNoTicket
	case state == api.TicketQuiet, state == api.TicketRetracted, state == api.TicketDiscarded:
		return viewClosed
	}
	return viewUnsent
}

func (x *Customer) isIn(view string) bool {
	if view == viewAll {
		return x.View != viewLeft && x.View != viewOutside
	}
	return x.View == view
}

func (x *Customer) isCleaned() bool { return x.View == viewCleaned || x.View == viewVerified }

func (x *Customer) isInfected() bool {
	switch {
	case !x.isIn(viewAll), x.Dismissed, x.Cleaned, x.isCleaned():
		return false
	case x.View == viewNotified, x.View == viewReview: // the garden may hide its bot
		return true
	}
	return x.BotScore >= finding.Convicts
}

func inView(all []Customer, view string) []Customer {
	view = cmp.Or(view, viewAll)
	chosen := []Customer{}
	for i := range all {
		if all[i].isIn(view) {
			chosen = append(chosen, all[i])
		}
	}
	return chosen
}

func count(all []Customer) (byView map[string]int, infected int) {
	byView = map[string]int{viewAll: 0}
	for i := range all {
		x := &all[i]
		byView[x.View]++
		if x.isIn(viewAll) {
			byView[viewAll]++
		}
		if x.isInfected() {
			infected++
		}
	}
	return byView, infected
}

func countCleanedMembers(all []Customer) (n int) {
	for i := range all {
		x := &all[i]
		isMember := !x.Since.IsZero() && x.Until.IsZero()
		if isMember && x.isCleaned() {
			n++
		}
	}
	return n
}

// Some is a number of hosts, with the pseudonyms of as many as a sentence can name.
type Some struct {
	Count int      `json:"count"`
	Named []string `json:"named"`
}

const maxNamed = 2

func (s *Some) add(pseudonym string) {
	s.Count++
	s.Named = first(maxNamed, append(s.Named, pseudonym))
}

// Join is the customers that came to a case at one time.
type Join struct {
	Some
	Time time.Time `json:"time"`
}

// joinsOf returns the latest joins after the case appeared, the newest first.
func joinsOf(c *api.CaseDetails, all []Customer) []Join {
	const most = 3
	byTime := map[time.Time]*Some{}
	for i := range all {
		x := &all[i]
		if x.isIn(viewAll) && x.Since.After(c.Since) {
			at := x.Since.UTC()
			byTime[at] = cmp.Or(byTime[at], new(Some))
			byTime[at].add(x.Pseudonym)
		}
	}
	joins := []Join{}
	for at, some := range byTime {
		joins = append(joins, Join{*some, at})
	}
	slices.SortFunc(joins, func(a, b Join) int { return b.Time.Compare(a.Time) })
	return first(most, joins)
}

// Review is the customers whose findings in a case wait for a person.
type Review struct {
	Some
	// AtSuccessor counts those that are convicted by a server that no person has confirmed.
	AtSuccessor int `json:"at_successor"`
}

func reviewOf(c *api.CaseDetails, all []Customer) (r Review) {
	isSuccessor := map[string]bool{}
	for _, s := range c.Servers {
		isSuccessor[s.Pseudonym] = s.Successor
	}
	for i := range all {
		x := &all[i]
		if x.View != viewReview || !slices.Contains(x.indexed.Cases, c.Number) {
			continue
		}
		r.add(x.Pseudonym)
		if isSuccessor[x.Server] {
			r.AtSuccessor++
		}
	}
	return r
}
