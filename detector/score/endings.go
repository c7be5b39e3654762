package score

import (
	"cmp"
	"hash/crc32"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Why a finding has ended, unless it is withdrawn.
const (
	ByVerdict     = "verdict"     // the verdict botnet on its case was taken back
	ByFeed        = "feed"        // the entries that it rested on are gone or doubted
	ByEvidence    = "evidence"    // its traffic is only a hint now
	ByAttribution = "attribution" // its flows are another customer's
	ByCleanup     = "cleanup"     // the customer has cleaned up since
	Expired       = "expired"     // its traffic has left the window, or was not found again
)

// Ending says why a kind of finding no longer convicts a customer.
type Ending struct {
	Customer wire.Name
	Kind, By string
	Seen     time.Time // of the hint that the finding has become, if any
	Holder   wire.Name // the customer who has the finding now, if one has all of it
}

// Remembered returns [cases.Cases.Findings] for the next epoch.
func (l *Lists) Remembered() []cases.PastFinding { return l.past }

func hashOfKind(kind string) uint32 { return crc32.ChecksumIEEE([]byte(kind)) }

// listEndings notes the findings that convict, and explains those that did within the last window.
func (s *scorer) listEndings(l *Lists) {
	if s.EndOf == nil || s.known.At > s.At { // the cases may remember findings of the next epoch
		return
	}
	for i := range l.Infected {
		l.past = s.appendConvicting(l.past, &l.Infected[i])
	}
	kinds := map[uint32]string{}
	for _, kind := range Kinds() {
		kinds[hashOfKind(kind)] = kind
	}
	for _, past := range s.known.Findings {
		newest := s.known.Name(cases.Member{Host: flow.Host{Pseudonym: past.Customer.Pseudonym}, Generation: past.Customer.Generation})
		past.Customer = wire.Name{Pseudonym: newest.Host.Pseudonym, Generation: newest.Generation}
		past.Server = s.name(past.Server)
		e := Ending{Customer: past.Customer, Kind: kinds[past.Kind]}
		var parts []Part
		if entry := l.entries[e.Customer.Pseudonym]; entry != nil {
			parts = entry.Parts
		}
		convicts := slices.ContainsFunc(parts, func(p Part) bool { return p.Kind == e.Kind && p.Convicts() })
		if convicts || past.Seen < s.OldestSlice || e.Kind == "" {
			continue
		}
		if e.Seen = s.lastHint(past, e.Kind, parts); !e.Seen.IsZero() {
			past.Seen = s.At
		}
		s.explain(&e, past, l)
		l.Ended = append(l.Ended, e)
		l.past = append(l.past, past)
	}
}

// appendConvicting appends the heaviest finding of each kind that convicts a customer.
func (s *scorer) appendConvicting(all []cases.PastFinding, e *Entry) []cases.PastFinding {
	for i, p := range e.Parts {
		if !p.Convicts() || slices.ContainsFunc(e.Parts[:i], func(q Part) bool { return q.Kind == p.Kind }) {
			continue
		}
		past := cases.PastFinding{Kind: hashOfKind(p.Kind), Case: p.Case, Confirmed: p.Confirmed, Time: roster.At(p.Time), Seen: s.At}
		past.Searched = cmp.Or(s.SearchedAt, s.At)
		past.Customer = wire.Name{Pseudonym: e.Host.Pseudonym, Generation: e.Generation}
		past.Server = s.serverOf(p)
		if p.HasFlow() {
			past.Port = p.Flow.DstPort
		}
		all = append(all, past)
	}
	return all
}

// serverOf returns the newest name of a part's listed server, zero if it has none.
func (s *scorer) serverOf(p Part) (server flow.Pseudonym) {
	if p.Server != "" {
		server, _, _ = flow.ParsePseudonym(p.Server)
	}
	return s.name(server)
}

// explain sets the reason of an ending.
func (s *scorer) explain(e *Ending, past cases.PastFinding, l *Lists) {
	x := s.known.Find(past.Case)
	hasMoved := slices.ContainsFunc(l.joins[e.Customer.Pseudonym], func(j joined) bool { return j.Kind == e.Kind })
	inWindow := past.Time.UTC().After(s.EndOf(s.OldestSlice))
	isTakenBack := x != nil && x.Verdict.Is != cases.Botnet && !x.HasExpired()
	switch {
	case hasMoved:
		e.By = ByAttribution
		e.Holder, _ = l.SubscriberOf(e.Customer.Pseudonym, e.Kind)
	case inWindow && past.Confirmed && isTakenBack:
		e.By = ByVerdict
	case s.isEndedByCleanup(past, e.Kind, l):
		e.By = ByCleanup
	case inWindow && s.lostEntries(past, x, e.Seen):
		e.By = ByFeed
	case !e.Seen.IsZero():
		e.By = ByEvidence
	default:
		e.By = Expired
	}
}

// isEndedByCleanup reports whether a past finding would still convict without its customer's cleanup. A finding from
// after the cleanup has ended for another reason, even if the cleanup hides an older one of its kind.
func (s *scorer) isEndedByCleanup(past cases.PastFinding, kind string, l *Lists) bool {
	customer := past.Customer.Pseudonym
	isEarlier := s.isCleanedSince(customer, past.Time.UTC())
	return slices.ContainsFunc(l.beforeCleanup[customer], func(p Part) bool {
		if p.Kind != kind || !p.Convicts() {
			return false
		}
		isAsNew := roster.At(p.Time) >= past.Time // a cleanup also hides what is dated too roughly
		return isEarlier || isAsNew
	})
}

// lastHint returns the newest time at which a customer's parts have the traffic of a past finding as a hint.
func (s *scorer) lastHint(past cases.PastFinding, kind string, parts []Part) (last time.Time) {
	if x := s.known.Find(past.Case); hasLostListing(past, x) && x.ListingEnded { // the traffic was evidence at its time
		return last
	}
	for _, p := range parts {
		isAbout := p.Kind == kind && p.Case != 0 && p.Case == past.Case
		if past.Server != (flow.Pseudonym{}) { // a bot goes on calling a server whose entry has ended
			isAbout = s.serverOf(p) == past.Server && p.Kind != c2.Rule.Name
		}
		if isAbout && !p.Convicts() && p.Time.After(last) {
			last = p.Time
		}
	}
	return last
}

// hasLostListing reports whether the group of a finding has lost listed hosts since it convicted. x may be nil.
func hasLostListing(past cases.PastFinding, x *cases.Case) bool {
	return past.Server == flow.Pseudonym{} && x != nil && x.ListingLost > past.Searched
}

// lostEntries reports whether the feed entries of a finding are withdrawn. An entry that has ended is not.
func (s *scorer) lostEntries(past cases.PastFinding, x *cases.Case, hint time.Time) bool {
	if past.Server != (flow.Pseudonym{}) {
		lists := func(e wire.Seed) bool {
			return e.Role == wire.C2 && e.Doubt == "" && (e.Port == 0 || e.Port == past.Port)
		}
		isDoubted := !hint.IsZero() // as a popular server is, whatever its entry says
		return isDoubted || !slices.ContainsFunc(s.Entries[past.Server], lists)
	}
	if !hasLostListing(past, x) || x.ListingEnded {
		return false
	}
	// A botnet's count changes all the time, so a smaller one counts only if the customer is still in the group.
	goesOn := hint.After(past.Time.UTC())
	return goesOn || x.Seen == s.known.At && len(x.ListedHosts) == 0
}
