package league

import (
	"sort"
	"time"

	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/wire"
)

// fit returns the groups whose customers fit into one message of [wire.MaxSeeds] hosts, the most
// surprising ones first, and how many outside hosts each of them may bring along.
func fit(groups []joint.Group, operators int) (fitting []joint.Group, most int) {
	room := wire.MaxSeeds
	head := 4 + operators // a group's numbers and words are about as long as so many hosts
	for _, g := range groups {
		if need := head + len(g.Customers); need <= room {
			fitting, room = append(fitting, g), room-need
		}
	}
	return fitting, sort.Search(room, func(most int) bool {
		hosts := 0
		for _, g := range fitting {
			hosts += min(len(g.Outside), most+1)
		}
		return hosts > room
	})
}

// found returns the groups of a round as the log has them, and counts them in the report.
func (m *member) found(groups []joint.Group) (wire.League, error) {
	found := wire.League{AtMS: time.Now().UnixMilli()}
	fitting, most := fit(groups, len(m.all))
	m.report.LeftOut = len(groups) - len(fitting)
	for _, g := range fitting {
		outside := g.Outside[:min(len(g.Outside), most)]
		list := make([]joint.Host, 0, len(g.Customers)+len(outside))
		for _, c := range g.Customers {
			list = append(list, c.Host)
		}
		hosts, err := m.hosts.named(append(list, outside...))
		if err != nil {
			return found, err
		}
		found.Groups = append(found.Groups, wire.LeagueGroup{
			Hosts: hosts, Customers: len(g.Customers), Operators: g.Operators, All: max(g.Hosts, len(hosts)),
			Links: g.Links, Expected: g.Expected, Gain: g.Gain, Words: m.words(&g),
		})
		m.report.Groups++
		m.report.Customers += len(g.Customers)
	}
	return found, nil
}

// words says what a group owes to the word of each other operator.
func (m *member) words(g *joint.Group) (words []wire.Word) {
	for i, name := range m.all {
		if name == m.cfg.Identity.Name {
			continue
		}
		w := wire.Word{Operator: name, There: g.Without>>i&1 != 0}
		for _, c := range g.Customers {
			w.Alone += int(c.Needs >> i & 1)
		}
		words = append(words, w)
	}
	return words
}
