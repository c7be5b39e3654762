package holder

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// Customer returns the matches of the one customer whom a notice would have, for a search of a name or of one
// address. The proof says who that is:
//
//   - [flow.Proven], [flow.Assumed]: the subscriber.
//   - [flow.Awaited]: the subscriber, if the next accounting record agrees.
//   - [flow.Unnamed]: the address, since no holder is known, or its proof is overdue.
//   - [flow.Disputed]: nobody, and there are no matches.
func (f Found) Customer() ([]Match, flow.Proof) {
	if f.Doubt() != "" {
		return nil, flow.Disputed
	}
	first := f.Matches[0]
	if isNamed := !first.Host.IsValid(); isNamed {
		return f.matchesOf(first.Addr), flow.Proven
	}
	for _, m := range f.Matches {
		if proof := m.holding.Proof; proof == flow.Awaited || proof >= flow.Assumed {
			return f.matchesOf(m.Addr), proof
		}
	}
	if first.Addr.IsSubscriber() { // it had a block of ports, and their address is not one customer's
		return nil, flow.Disputed
	}
	return f.matchesOf(first.Addr), flow.Unnamed
}

func (f Found) matchesOf(host flow.Addr) []Match {
	return slices.DeleteFunc(slices.Clone(f.Matches), func(m Match) bool { return m.Addr != host })
}
