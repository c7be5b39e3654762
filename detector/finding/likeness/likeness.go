// Package likeness finds customers that behave like the confirmed bots of a malware family. It is
// BotScanner's idea on what an epoch has: features of a host in the host graph and of its access chains,
// and known members that name a family.
//
// BotScanner sums a host's features over all its traffic. A subscriber's browsing drowns those sums, so
// here each feature is a trait of its own, taken from links to rare servers: a beacon with its interval
// and size, a sweep of dead addresses, or an uncommon port. A trait names a family if the family's bots
// share it and few other customers have it. Benign programs can do the same, so a finding is only a hint.
package likeness

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule gives a hint to each customer with a trait of a family in [finding.Window.Families]. It takes one
// round, and a second one if a family has a trait.
var Rule = finding.Rule{
	Name: "family", Title: "Resembles a confirmed family", Prepare: prepare, Needs: &finding.Needs{Links: neededLinks, Family: true},
}

const weight = 25

// model is what the nodes have learnt of the families in one window.
type model struct {
	observer
	bots     map[graph.Vertex]bool // the confirmed ones of this node
	patterns []pattern
	index    index
	holders  []graph.Vertex // the other customers of this node that may have a pattern, ascending
}

func prepare(w *finding.Window) (func(*finding.Window, graph.Vertex) finding.Hit, error) {
	m, err := learn(w)
	if err != nil || len(m.patterns) == 0 {
		return nil, err
	}
	return m.check, nil
}

// learn returns the patterns that name families.
func learn(w *finding.Window) (*model, error) {
	m := &model{observer: observer{w, Servers(w.View, w.Families)}}
	var own []member
	own, m.bots = m.ownMembers()
	samples, err := gather(w.Ring, own)
	for _, s := range samples {
		m.patterns = append(m.patterns, s.patterns()...)
	}
	if err != nil || len(m.patterns) == 0 {
		return m, err
	}
	m.index = newIndex(m.patterns)
	counts, holders := m.count()
	m.holders = slices.Concat(holders[:]...)
	return m, m.keepRare(counts)
}

// alike yields the place of each pattern that a trait is like, with that trait.
func (m *model) alike(traits []trait) iter.Seq2[int, *trait] {
	return func(yield func(int, *trait) bool) {
		for j := range traits {
			for _, i := range m.index[traits[j].Class] {
				if m.patterns[i].like(&traits[j]) && !yield(i, &traits[j]) {
					return
				}
			}
		}
	}
}

// match returns the most telling pattern of a host and its own trait that is like it, or nil.
func (m *model) match(x graph.Vertex) (p *pattern, own *trait) {
	if _, may := slices.BinarySearch(m.holders, x); !may {
		return nil, nil
	}
	traits, best := m.traits(nil, x), len(m.patterns)
	slices.SortFunc(traits, compareTraits)
	for i, t := range m.alike(traits) {
		if i < best {
			best, p, own = i, &m.patterns[i], t
		}
	}
	return p, own
}

func (m *model) check(_ *finding.Window, x graph.Vertex) finding.Hit {
	p, t := m.match(x)
	if p == nil {
		return finding.Hit{}
	}
	name := strings.ToValidUTF8(p.family[:min(len(p.family), wire.MaxName)], "") // one from a file can be of any length
	text := fmt.Sprintf("behaves like %s: %s, as %s", name, t, p.who())
	return finding.Hit{Text: text, Count: uint64(p.holders), Last: t.last, Flow: m.flow(x, t), Weight: weight}
}

// who says which bots have a pattern.
func (p *pattern) who() string {
	do := "do"
	if p.holders == 1 {
		do = "does"
	}
	switch {
	case p.members < p.bots:
		return fmt.Sprintf("%d of %d sampled confirmed bots %s", p.holders, p.members, do)
	case p.holders < p.members:
		return fmt.Sprintf("%d of %d confirmed bots %s", p.holders, p.members, do)
	}
	return finding.Plural(p.holders, "confirmed bot") + " " + do
}

// Match is a host that [Rule] gives the name of a family.
type Match struct {
	Host   flow.Host
	Family string
}

// Matches applies [Rule] to the window of a single node, and returns the hosts in canonical order.
func Matches(w finding.Window) (all []Match, err error) {
	list := func(w *finding.Window) (func(*finding.Window, graph.Vertex) finding.Hit, error) {
		m, err := learn(w)
		for _, x := range m.holders {
			if p, _ := m.match(x); p != nil {
				all = append(all, Match{w.View.Host(x), p.family})
			}
		}
		return nil, err
	}
	w.Ring = new(round.Ring)
	_, err = finding.Apply([]finding.Rule{{Name: Rule.Name, Prepare: list}}, &w)
	return all, err
}
