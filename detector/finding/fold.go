package finding

import (
	"cmp"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// mostCases is how many cases the rules make, whatever the size of the network: a person looks at each.
	mostCases = 12
	// mostServers is how many more servers of a rule keep a case of their own. A verdict on one server says
	// nothing about another.
	mostServers = 500
)

// compareCases orders matches by the case that they belong to.
func compareCases(a, b *match) int {
	return cmp.Or(cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Finding.Key, b.Finding.Key), a.Target.Compare(b.Target.Host))
}

// fold returns a group for the matches of each case, the largest first. The matches are ordered by
// host; it marks those that it folds into [Others].
func (w *Window) fold(rules []Rule, matches []match) (groups []group.Group) {
	known := make(map[flow.Host]bool, len(w.Bots))
	for _, h := range w.Bots {
		known[h] = true
	}
	for _, of := range foldSmallest(rules, byCase(matches)) {
		g := newGroup(&rules[of[0].Rule], of)
		locate(&g, w.View, known)
		groups = append(groups, g)
	}
	slices.SortStableFunc(groups, func(a, b group.Group) int { return cmp.Compare(len(b.Members), len(a.Members)) })
	return groups
}

// byCase returns the matches of each case, the largest first.
func byCase(matches []match) (cases [][]*match) {
	var keyed []*match
	for i := range matches {
		m := &matches[i]
		isInConfirmedCase := m.Finding.Weight >= Convicts && m.Finding.Listing.IsConfirmed()
		if m.Finding.Key != "" && !isInConfirmedCase {
			m.Finding.Folded, keyed = false, append(keyed, m)
		}
	}
	slices.SortStableFunc(keyed, compareCases)
	for len(keyed) > 0 {
		n := 1
		for n < len(keyed) && compareCases(keyed[0], keyed[n]) == 0 {
			n++
		}
		cases, keyed = append(cases, keyed[:n]), keyed[n:]
	}
	slices.SortStableFunc(cases, func(a, b []*match) int { return cmp.Compare(len(b), len(a)) })
	return cases
}

// foldSmallest makes one case of the smallest ones of each rule, until mostCases are left. It spares the
// largest mostServers of a rule whose targets are servers.
func foldSmallest(rules []Rule, cases [][]*match) [][]*match {
	small, own := map[int][][]*match{}, len(cases) // by rule
	for own > 0 && own+len(small) > mostCases {
		own--
		rule := cases[own][0].Rule
		small[rule] = append(small[rule], cases[own])
	}
	cases = cases[:own:own]
	for _, rule := range slices.Sorted(maps.Keys(small)) {
		folded := small[rule] // the smallest first
		if rules[rule].Target == Server {
			beyond := max(0, len(folded)-mostServers)
			cases = append(cases, folded[beyond:]...)
			folded = folded[:beyond]
		}
		if len(folded) == 0 {
			continue
		}
		all := slices.Concat(folded...)
		for _, m := range all {
			m.Finding.Folded = len(folded) > 1
		}
		slices.SortFunc(all, func(a, b *match) int { return a.Bot.Compare(b.Bot.Host) })
		cases = append(cases, all)
	}
	return cases
}

// newGroup returns the group of the matches of one case, which are ordered by bot.
func newGroup(r *Rule, matches []*match) group.Group {
	g := group.Group{Kind: r.Name, Key: matches[0].Finding.Key}
	for _, m := range matches {
		g.Members = append(g.Members, m.Bot)
	}
	if matches[0].Finding.Folded {
		g.Key = Others
		return g
	}
	if r.Target == "" {
		return g
	}
	target := matches[0].Target
	at, _ := slices.BinarySearchFunc(g.Members, target.Host, func(m group.Member, h flow.Host) int { return m.Compare(h) })
	g.Members, g.Target, g.Links = slices.Insert(g.Members, at, target), &target, len(matches)
	for i, m := range matches[:min(len(matches), group.MaxPairs)] {
		places := [2]uint32{uint32(i), uint32(at)}
		if i >= at {
			places = [2]uint32{uint32(at), uint32(i + 1)}
		}
		g.Pairs = append(g.Pairs, group.Pair{Members: places, Proto: m.Service.Proto, Port: m.Service.Port})
	}
	return g
}

// locate finds a group's members in the view, and marks the known bots among them.
func locate(g *group.Group, v *graph.View, known map[flow.Host]bool) {
	for i := range g.Members {
		m := &g.Members[i]
		if m.Seed = known[m.Host]; m.Seed {
			g.Seeds++
		}
		if x, ok := v.Find(m.Host); ok {
			g.Hosts = append(g.Hosts, x)
		}
	}
}
