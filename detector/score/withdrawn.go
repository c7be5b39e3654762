package score

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// Withdrawn is a finding of this epoch that does not count.
type Withdrawn struct {
	Part
	// Dismissal is the kind of the dismissal that covers it. It is "" if its case is harmless.
	Dismissal string
}

// Cleared is a host with withdrawn findings. Others may still put it on a list.
type Cleared struct {
	Host       flow.Host // by its newest name
	Generation flow.Generation
	Findings   []Withdrawn
}

// WithdrawnOf returns the withdrawn findings of a host, by any of its names. Those of an address include
// what is withdrawn of it under a subscriber.
func (l *Lists) WithdrawnOf(p flow.Pseudonym) []Withdrawn {
	return slices.Concat(l.withdrawn[p], l.withdrawnOfAddress(p))
}

// withdraw notes a part that does not count. dismissal is as in [Withdrawn].
func (ev *evidence) withdraw(p sourced, dismissal string) {
	p.dismissal = dismissal
	ev.withdrawn = addPart(ev.withdrawn, p)
}

// listCleared sets what the lists say of withdrawn findings. former has the hosts' former names.
func (s *scorer) listCleared(l *Lists, former map[flow.Pseudonym][]flow.Pseudonym) {
	l.withdrawn = map[flow.Pseudonym][]Withdrawn{}
	for _, ev := range s.hosts {
		if len(ev.withdrawn) == 0 {
			continue
		}
		c := Cleared{Host: ev.host, Generation: ev.generation}
		for _, p := range ev.withdrawn {
			c.Findings = append(c.Findings, Withdrawn{p.Part, p.dismissal})
		}
		l.Cleared = append(l.Cleared, c)
		l.withdrawn[ev.host.Pseudonym] = c.Findings
		for _, name := range former[ev.host.Pseudonym] {
			l.withdrawn[name] = c.Findings
		}
	}
	slices.SortFunc(l.Cleared, func(a, b Cleared) int { return a.Host.Compare(b.Host) })
}
