package epoch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/detector/signs"
	"github.com/flowhound/flowhound/federation/wire"
)

// agreeLeague lets the members of a ring go on with the newest round that one of them has heard of. All
// have to know what a league is.
func (e *Epoch) agreeLeague(all []part) {
	newest := wire.League{}
	for _, p := range all {
		if p.League == nil { // of an earlier release
			newest = wire.League{}
			break
		}
		if p.League.AtMS > newest.AtMS {
			newest = *p.League
		}
	}
	e.League = newest
}

// seen is what a member of the ring has of a group: hosts, by their places in the message, and
// the pairs of them whose first one it owns.
type seen struct {
	Hosts []uint32
	Pairs []group.Pair
}

// addLeague adds the groups that several operators found together. The log tells which hosts they
// are; what these do is in the graph, as far as they are there. One that was found here alone, too,
// stays as it is, and tells what the others see.
func (e *Epoch) addLeague() error {
	if len(e.League.Groups) == 0 {
		return nil
	}
	own := make([]seen, len(e.League.Groups))
	for i := range own {
		own[i] = e.see(e.League.Groups[i].Hosts)
	}
	all, err := round.GatherEach(&e.ring, own)
	if err != nil {
		return err
	}
	var more []group.Group
	for i := range own {
		var whole seen
		for _, told := range all {
			whole.Hosts, whole.Pairs = append(whole.Hosts, told[i].Hosts...), append(whole.Pairs, told[i].Pairs...)
		}
		if err := whole.check(len(e.League.Groups[i].Hosts)); err != nil {
			return fmt.Errorf("group %d of the league: %w", i+1, err)
		}
		g, ok := e.joint(&e.League.Groups[i], whole)
		if !ok {
			continue
		}
		if known := e.known(&g); known != nil {
			known.League = g.League
		} else {
			more = append(more, g)
		}
	}
	e.Result = e.Result.With(e.View, more)
	return nil
}

// see returns which hosts of a list this member has, and their pairs.
func (e *Epoch) see(hosts []wire.Host) (s seen) {
	place := make(map[graph.Vertex]uint32, len(hosts))
	for i, h := range slices.Backward(hosts) {
		if x, ok := e.View.Find(h.Host); ok {
			place[x] = uint32(i)
		}
	}
	for i, h := range hosts {
		x, ok := e.View.Find(h.Host)
		if !ok || !e.owns(x) || place[x] != uint32(i) { // a host that is listed twice counts once
			continue
		}
		s.Hosts = append(s.Hosts, uint32(i))
		for _, p := range e.View.Of(x) {
			if y := p.Vertex(); y > x {
				if j, in := place[y]; in {
					l, _ := e.link(x, y)
					s.Pairs = append(s.Pairs, group.Pair{Members: [2]uint32{uint32(i), j}, Proto: l.Proto, Port: l.Port})
				}
			}
		}
	}
	return s
}

// joint returns a group of a league with the hosts that are in the graph. ok is false when no
// customer is among them any more.
func (e *Epoch) joint(told *wire.LeagueGroup, s seen) (g group.Group, ok bool) {
	slices.SortFunc(s.Hosts, func(a, b uint32) int {
		return cmp.Or(told.Hosts[a].Host.Compare(told.Hosts[b].Host), cmp.Compare(a, b))
	})
	s.Hosts = slices.CompactFunc(s.Hosts, func(a, b uint32) bool { return told.Hosts[a].Host == told.Hosts[b].Host })
	place := make(map[uint32]uint32, len(s.Hosts)) // among those that are in the graph, by that in the message
	g = group.Group{Kind: signs.League, Gain: told.Gain}
	yours := 0
	for i, at := range s.Hosts {
		place[at] = uint32(i)
		h := told.Hosts[at]
		m := group.Member{Host: h.Host, Generation: h.Generation, Seed: slices.Contains(e.Bots, h.Host)}
		if g.Members = append(g.Members, m); m.Seed {
			g.Seeds++
		}
		if x, in := e.View.Find(h.Host); in {
			g.Hosts = append(g.Hosts, x)
		}
		if int(at) < told.Customers {
			yours++
		}
	}
	for _, p := range s.Pairs {
		a, inA := place[p.Members[0]]
		b, inB := place[p.Members[1]]
		if inA && inB {
			p.Members = [2]uint32{min(a, b), max(a, b)}
			g.Pairs = append(g.Pairs, p)
		}
	}
	slices.SortFunc(g.Pairs, func(a, b group.Pair) int {
		return cmp.Or(cmp.Compare(a.Members[1], b.Members[1]), cmp.Compare(a.Members[0], b.Members[0]))
	})
	g.Links = len(g.Pairs)
	g.Pairs = g.Pairs[:min(len(g.Pairs), group.MaxPairs)]
	g.Expected = told.Expected * float64(g.Links) / float64(max(1, told.Links)) // of the links that are here
	g.League = &group.League{Operators: told.Operators, Hosts: told.All, Customers: yours, Evidence: leagueEvidence(told, yours, len(g.Members)-yours)}
	return g, yours > 0
}

// known returns the group of this graph that has nearly the same hosts, nil if there is none.
func (e *Epoch) known(g *group.Group) *group.Group {
	for i := range e.Groups {
		x, shared := &e.Groups[i], 0
		for _, m := range x.Members {
			if _, in := slices.BinarySearchFunc(g.Members, m, func(a, b group.Member) int { return a.Host.Compare(b.Host) }); in {
				shared++
			}
		}
		if 2*shared > max(len(x.Members), len(g.Members)) {
			return x
		}
	}
	return nil
}

// leagueEvidence says why a group of a league is one, and what it owes to whose word.
func leagueEvidence(g *wire.LeagueGroup, yours, outside int) []string {
	who := signs.English.Sprintf("%d operators see it together", g.Operators)
	if g.Operators == 1 {
		who = "no other operator has customers in it"
	}
	evidence := []string{
		signs.English.Sprintf("%s: %d hosts have %d links among them, where chance gives %s", who, g.All, g.Links, short(g.Expected)),
		signs.English.Sprintf("%s of yours talk with %s outside that belong to it", signs.Plural(yours, "host"), signs.Plural(outside, "host")),
	}
	var there, gone []string
	for _, w := range g.Words {
		if w.There {
			there = append(there, w.Operator+"'s")
		} else {
			gone = append(gone, w.Operator+"'s")
		}
	}
	if len(there) > 0 {
		evidence = append(evidence, "it is there without "+strings.Join(there, " word, and without ")+" word")
	}
	if len(gone) > 0 {
		evidence = append(evidence, "it is not there without "+strings.Join(gone, " word, nor without ")+" word")
	}
	for _, w := range g.Words {
		if w.There && w.Alone > 0 {
			evidence = append(evidence, signs.English.Sprintf("%s of yours would not be in it without %s's word", signs.Plural(w.Alone, "host"), w.Operator))
		}
	}
	return evidence
}
