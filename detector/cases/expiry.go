package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// A date cures no botnet. A listing that runs out while bots remain has lapsed: it convicts no newer flows, but its case
// is open, and goes on following the bots until a person decides.

// warningDays is how long before a listing lapses its case warns.
const warningDays = 3

func (e Endpoint) isFollowed() bool { return e.IsListed() || e.Expired > 0 }

// follows reports whether the verdict on a case lists a server, or did until that ran out lately.
func (x *Case) follows(server flow.Host) bool {
	return slices.ContainsFunc(x.endpointsOf(server), Endpoint.isFollowed)
}

// IsFollowed reports whether the verdict on a case lists servers, or has run out while a decision is due.
func (x *Case) IsFollowed() bool { return x.ListsServers() || x.IsUndecided() }

// HasExpired reports whether a listing of a case has run out lately, and nobody has taken it back.
func (x *Case) HasExpired() bool {
	return slices.ContainsFunc(x.Endpoints, func(e Endpoint) bool { return e.Expired > 0 })
}

// hasLapsed reports whether the listing of a server has run out under its bots.
func (x *Case) hasLapsed(t Track) bool {
	return t.Remaining > 0 && x.listedSince(t.Host) == 0 && x.follows(t.Host)
}

// lapse returns [Case.Lapse].
func (c *Cases) lapse(x *Case) (first flow.Slice) {
	for _, t := range x.Tracks {
		if t.Remaining == 0 {
			continue
		}
		var end flow.Slice
		for _, e := range x.endpointsOf(t.Host) {
			end = max(end, e.Until, e.Expired)
		}
		term := end - min(end, x.Verdict.Since)
		warning := min(warningDays*c.day, term/2) // a short renewal ends the warning too
		if end > 0 && c.At+warning >= end {
			first = min(cmp.Or(first, end), end)
		}
	}
	return first
}

// expireListings ends the listings that have run out by a slice. They still convict the flows from before.
func (x *Case) expireListings(s, day flow.Slice) {
	hadLapsed := slices.ContainsFunc(x.Tracks, x.hasLapsed)
	isUndecided := x.IsUndecided()
	endpoints := slices.Clone(x.Endpoints)
	for i := range endpoints {
		switch e := &endpoints[i]; {
		case e.IsListed() && e.Until <= s:
			e.Expired = e.Until
			e.Listed, e.Until = 0, 0
		case s-e.Expired > formerDays*day && !isUndecided:
			e.Expired = 0
		}
	}
	x.setEndpoints(endpoints)
	if !hadLapsed && slices.ContainsFunc(x.Tracks, x.hasLapsed) {
		x.tell(Event{Slice: s, What: Reopened, Reason: "the confirmation of a server has expired, but its bots remain"})
	}
}
