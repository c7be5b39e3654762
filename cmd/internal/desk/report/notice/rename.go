package notice

import (
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Rename gives every pseudonym the name that newest returns for it, after a key rotation. It drops
// the customers for which that is "", and returns how many.
func (s *State) Rename(newest func(string) string) (dropped int) {
	renamed := make(map[string]*Customer, len(s.Customers))
	for name, c := range s.Customers {
		if name = newest(name); name == "" || !c.rename(newest) {
			dropped++
			continue
		}
		renamed[name] = c
	}
	s.Customers = renamed
	moved := make(map[string]time.Time, len(s.Moved))
	for name, at := range s.Moved {
		moved[newest(name)] = at
	}
	delete(moved, "")
	s.Moved = moved
	return dropped
}

func (c *Customer) rename(newest func(string) string) bool {
	for _, in := range c.Incidents {
		if in.Last != nil && !in.Last.Rename(newest) {
			return false
		}
		for _, cl := range in.Claims {
			if !cl.rename(newest) {
				return false
			}
		}
	}
	return c.Garden == nil || c.Garden.rename(newest)
}

func (cl *Claim) rename(newest func(string) string) bool {
	// The customer can be identified without these.
	for _, name := range []*string{&cl.Host, &cl.Address, &cl.Server} {
		if *name != "" {
			*name = newest(*name)
		}
	}
	return renameFinding(&cl.Finding, newest)
}

func (g *Garden) rename(newest func(string) string) bool {
	for i, name := range g.Addresses {
		g.Addresses[i] = newest(name)
	}
	for _, w := range g.Warnings {
		if w.Evidence != nil && !w.Evidence.rename(newest) {
			w.Evidence = nil
		}
	}
	return g.Last == nil || g.Last.Rename(newest)
}

// Rename is [State.Rename] for one event. It reports whether all its pseudonyms have a name.
func (e *Event) Rename(newest func(string) string) bool {
	e.Pseudonym = newest(e.Pseudonym)
	return e.Pseudonym != "" && RenamePublic(e.Findings, newest)
}

// RenamePublic is [Event.Rename] for the addresses of flows and the servers of findings. A server
// without a name is left out: the customer can be identified without it.
func RenamePublic(findings []score.Part, newest func(string) string) bool {
	for i := range findings {
		if !renameFinding(&findings[i], newest) {
			return false
		}
	}
	return true
}

func renameFinding(p *score.Part, newest func(string) string) bool {
	if p.Server != "" {
		p.Server = newest(p.Server)
	}
	if p.Flow == nil || p.Flow.Public == "" {
		return true
	}
	p.Flow.Public = newest(p.Flow.Public)
	return p.Flow.Public != ""
}
