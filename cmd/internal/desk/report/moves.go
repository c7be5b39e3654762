package report

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// moves returns which of the remembered addresses have a known subscriber by now.
func (h hindsight) moves(v *notice.View, listed map[string]notice.Host) (moves []notice.Move) {
	heirs := h.heirs(v)
	for _, name := range slices.Sorted(maps.Keys(h.known)) {
		c := h.known[name]
		if len(c.Findings) == 0 || holder.IsSubscriber(h.keys.address(name)) {
			continue
		}
		to, by := h.ticketHolder(v, name, listed[name], heirs)
		if to == "" {
			continue
		}
		subscriber := flow.AddrFrom(h.keys.address(to))
		m := notice.Move{From: name, To: to, Findings: h.heldBy(subscriber, name, c.Findings, by)}
		if c.Last != nil {
			m.Reported = h.heldBy(subscriber, name, c.Last.Findings, c.Last.Findings[0])
		}
		moves = append(moves, m)
	}
	return moves
}

// behaviour is a finding at an address.
type behaviour struct {
	address string // pseudonym
	notice.Source
}

// heirs returns the subscribers that are about to get their first notice, by their evidence.
func (h hindsight) heirs(v *notice.View) map[behaviour]string {
	heirs := map[behaviour]string{}
	for name, host := range v.Hosts {
		c := h.known[name]
		hadNotice := c != nil && c.Last != nil
		if hadNotice || !holder.IsSubscriber(h.keys.address(name)) {
			continue
		}
		for _, p := range host.Findings {
			if p.HasFlow() {
				b := behaviour{p.Flow.Public, notice.SourceOf(p)}
				heirs[b] = max(heirs[b], name) // the same in any order
			}
		}
	}
	return heirs
}

// ticketHolder returns the pseudonym of the subscriber whose the ticket of an address is, "" if that
// is not known, and the finding that says so.
func (h hindsight) ticketHolder(v *notice.View, address string, listed notice.Host, heirs map[behaviour]string) (string, score.Part) {
	c := h.known[address]
	var a holder.Answer
	for _, p := range ticketFlows(c, listed) {
		a = h.check(address, p)
		if a.Subscriber.IsZero() {
			continue
		}
		subscriber := h.keys.name(a.Subscriber)
		// A subscriber with evidence of its own is about to get a second ticket.
		isAccused := slices.ContainsFunc(v.Hosts[subscriber].Findings, score.Part.HasFlow)
		if h.isEvidence(address, p, a) || isAccused {
			return subscriber, p
		}
	}
	if a.Verdict != holder.Unknown || !c.State().Accuses() {
		return "", score.Part{}
	}
	// The table may begin after the ticket's evidence, or another collector may have the accounting.
	// A subscriber who goes on with the same finding at the same address has the ticket then.
	newest := sentFrom(address, c.Findings[0])
	return heirs[behaviour{newest.Flow.Public, notice.SourceOf(newest)}], newest
}

// ticketFlows returns the findings whose flows say whose ticket it is, the best first: that of the last
// event, by which the abuse desk has identified the customer, and then the newest evidence.
func ticketFlows(c *notice.Customer, listed notice.Host) []score.Part {
	if c.Last == nil {
		return c.Findings[:1]
	}
	if !c.State().Accuses() { // newer evidence opens another incident, whoever the holder is
		return c.Last.Findings[:1]
	}
	newest := c.Findings[0]
	for _, p := range listed.Findings {
		if p.Convicts() && p.HasFlow() && p.Flow.Time.After(newest.Flow.Time) {
			newest = p
		}
	}
	return []score.Part{c.Last.Findings[0], newest}
}

// heldBy returns those findings of an address whose flows are a subscriber's, or else the fallback.
func (h hindsight) heldBy(subscriber flow.Addr, address string, findings []score.Part, fallback score.Part) (held []score.Part) {
	for _, p := range findings {
		if h.check(address, p).Subscriber == subscriber {
			held = append(held, sentFrom(address, p))
		}
	}
	if held == nil {
		return []score.Part{sentFrom(address, fallback)}
	}
	return held
}
