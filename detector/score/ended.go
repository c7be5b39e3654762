package score

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/result"
)

// A host stays listed for one window after its entry has ended. A group that convicts only through such hosts
// goes on convicting the members that it had by then, and no later ones.

// convictedBy returns a function that reports whether a group convicts one of its bots without a verdict.
func (s *scorer) convictedBy(g *searched) func(*evidence) bool {
	if g.kind.Convicts == nil || !g.kind.Convicts(g.kind, g.Facts) {
		return func(*evidence) bool { return false }
	}
	ended, last := s.endedHosts(g)
	if ended == 0 || g.kind.Convicts(g.kind, withoutSeeds(g.Facts, ended)) {
		return func(*evidence) bool { return true }
	}
	return func(ev *evidence) bool { return g.known != nil && !s.EndOf(g.known.Joined(ev.host)).After(last) }
}

// endedHosts counts the known bots of a group that rest only on entries which have ended, and returns the last end.
func (s *scorer) endedHosts(g *searched) (n int, last time.Time) {
	for i := range g.Members {
		m := &g.Members[i]
		if !m.Listed {
			continue
		}
		if end := s.EndOfListing(m.Pseudonym); !end.IsZero() && !s.hasOwnEvidence(m) {
			n++
			if end.After(last) {
				last = end
			}
		}
	}
	return n, last
}

// hasOwnEvidence reports whether a rule convicts a host by its traffic.
func (s *scorer) hasOwnEvidence(m *result.Member) bool {
	ev := s.hosts[s.known.Name(cases.Member{Host: m.Host}).Host.Pseudonym]
	return ev != nil && slices.ContainsFunc(ev.parts, func(p sourced) bool {
		return p.Convicts() && !p.inGroup && p.Kind != c2.Listed.Name
	})
}

// withoutSeeds returns the facts of a group with up to n known bots less.
func withoutSeeds(f finding.Facts, n int) finding.Facts {
	f.Seeds = max(0, f.Seeds-n)
	if f.Shared != nil {
		shared := *f.Shared
		shared.Seeds = max(0, shared.Seeds-n)
		f.Shared = &shared
	}
	return f
}
