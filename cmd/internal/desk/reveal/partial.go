package reveal

import (
	"context"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/detector/api"
)

// A part of a name finds a caller, and must not list the customers.
const (
	minPart    = 4 // characters
	maxSimilar = 5 // subscribers
)

// widen goes on where a search has found no traffic: it looks for a ticket, and then for similar names.
func (h *Handler) widen(ctx context.Context, c *call, text string, found holder.Found, exact Lookup) (Lookup, error) {
	isSilent := exact.Result == NoTraffic || exact.Result == UnknownName
	if !isSilent || found.Several {
		return exact, nil
	}
	if m, hasTicket := h.withTicket(found); hasTicket {
		return Lookup{Found, "This customer has no recent traffic, but a ticket.", []Match{m}}, nil
	}
	if exact.Result == UnknownName {
		return h.similar(ctx, c, text)
	}
	return exact, nil
}

// withTicket returns the match that has a ticket. If an address has a holder, only the holder's counts.
func (h *Handler) withTicket(found holder.Found) (Match, bool) {
	hasHolder := slices.ContainsFunc(found.Matches, func(m holder.Match) bool { return m.Subscriber != "" })
	isOwn := func(t api.Ticket) bool { return len(t.Matches) > 0 }
	for _, m := range found.Matches {
		if hasHolder && m.Subscriber == "" {
			continue
		}
		// The search must work without tickets, and /api/v1/tickets says why they cannot be read.
		page, _ := h.deps.Desk.Tickets(report.Selection{Pseudonyms: []string{m.Pseudonym}, Top: maxList})
		if slices.ContainsFunc(page.Tickets, isOwn) {
			return h.newMatch(m), true
		}
	}
	return Match{}, false
}

// similar returns the few subscribers whose names contain a text.
func (h *Handler) similar(ctx context.Context, c *call, part string) (Lookup, error) {
	none := []Match{}
	if utf8.RuneCountInString(part) < minPart {
		says := fmt.Sprintf("No customer has this name. To search for a part of a name, type at least %d characters.", minPart)
		return Lookup{UnknownName, says, none}, nil
	}
	names := c.Table.NamesWith(part, maxSimilar+1)
	if len(names) == 0 {
		return Lookup{UnknownName, "No customer's name contains this text. Check the spelling, or search for the address.", none}, nil
	}
	if len(names) > maxSimilar {
		says := fmt.Sprintf("More than %d names contain this text. Type more of the name, or search for the address.", maxSimilar)
		return Lookup{TooMany, says, none}, nil
	}
	answer := Lookup{Similar, "No name is exactly this. Check the whole name with the caller.", none}
	for _, name := range names {
		found, err := c.FindName(name)
		if err != nil {
			return answer, err
		}
		seen, err := h.sight(ctx, c, found)
		if err != nil {
			return answer, err
		}
		if len(seen.hosts) > 0 { // after a key rotation there are two
			answer.Hosts = append(answer.Hosts, seen.hosts[0])
		}
	}
	return answer, nil
}
