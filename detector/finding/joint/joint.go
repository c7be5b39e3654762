// Package joint adds the groups that the operators of a league found together.
package joint

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/federation/wire"
)

// League is the name of the kind.
const League = "league"

// Search implements [finding.Search].
type Search struct{}

// Kinds implements [finding.Search].
func (Search) Kinds() []finding.Kind {
	k := p2p.Kind(League, "a group that several cooperating operators (a league) found together")
	k.Title = "P2P botnet, across operators"
	k.More, k.Clears = "Some of its hosts are your customers.", "The case clears when the league stops finding the group."
	k.LiveOnly, k.Evidence = true, evidence
	return []finding.Kind{k}
}

// Find implements [finding.Search].
func (Search) Find(w *finding.Window, found *finding.Result) error {
	return (&search{w, found}).addLeague()
}

type search struct {
	*finding.Window
	found *finding.Result
}

// seen is what a member of the ring has of a group: hosts, by their places in the message, and
// the pairs of them that are in its row of the first one.
type seen struct {
	Hosts []uint32
	Pairs []group.Pair
}

// addLeague adds the groups that several operators found together. The log tells which hosts they
// are; what these do is in the graph, as far as they are there. One that was found here alone, too,
// stays as it is, and tells what the others see.
func (s *search) addLeague() error {
	if len(s.League.Groups) == 0 {
		return nil
	}
	own := make([]seen, len(s.League.Groups))
	for i := range own {
		own[i] = s.see(s.League.Groups[i].Hosts)
	}
	all, err := round.GatherEach(s.Ring, own)
	if err != nil {
		return err
	}
	var more []group.Group
	for i := range own {
		var whole seen
		for _, told := range all {
			whole.Hosts, whole.Pairs = append(whole.Hosts, told[i].Hosts...), append(whole.Pairs, told[i].Pairs...)
		}
		if err := whole.check(len(s.League.Groups[i].Hosts)); err != nil {
			return fmt.Errorf("group %d of the league: %w", i+1, err)
		}
		g, ok := s.joint(&s.League.Groups[i], whole)
		if !ok {
			continue
		}
		if known := s.known(&g); known != nil {
			known.League = g.League
		} else {
			more = append(more, g)
		}
	}
	s.found.Result = s.found.With(s.View, more)
	return nil
}

// see returns which hosts of a list this member has, and their pairs.
func (s *search) see(hosts []wire.Host) (own seen) {
	place := make(map[graph.Vertex]uint32, len(hosts))
	for i, h := range slices.Backward(hosts) {
		if x, ok := s.View.Find(h.Host); ok {
			place[x] = uint32(i)
		}
	}
	for i, h := range hosts {
		x, ok := s.View.Find(h.Host)
		if !ok || place[x] != uint32(i) { // a host that is listed twice counts once
			continue
		}
		if s.Owns(x) {
			own.Hosts = append(own.Hosts, uint32(i))
		}
		for _, p := range s.View.Of(x) {
			if y := p.Vertex(); y > x {
				if j, in := place[y]; in {
					l, _ := s.Link(x, y)
					own.Pairs = append(own.Pairs, group.Pair{Members: [2]uint32{uint32(i), j}, Proto: l.Proto, Port: l.Port})
				}
			}
		}
	}
	return own
}

// joint returns a group of a league with the hosts that are in the graph. ok is false when no
// customer is among them any more.
func (s *search) joint(told *wire.LeagueGroup, own seen) (g group.Group, ok bool) {
	slices.SortFunc(own.Hosts, func(a, b uint32) int {
		return cmp.Or(told.Hosts[a].Host.Compare(told.Hosts[b].Host), cmp.Compare(a, b))
	})
	own.Hosts = slices.CompactFunc(own.Hosts, func(a, b uint32) bool { return told.Hosts[a].Host == told.Hosts[b].Host })
	place := make(map[uint32]uint32, len(own.Hosts)) // among those that are in the graph, by that in the message
	g = group.Group{Kind: League, Gain: told.Gain}
	yours := 0
	for i, at := range own.Hosts {
		place[at] = uint32(i)
		h := told.Hosts[at]
		m := group.Member{Host: h.Host, Generation: h.Generation, Seed: slices.Contains(s.Bots, h.Host)}
		if g.Members = append(g.Members, m); m.Seed {
			g.Seeds++
		}
		if x, in := s.View.Find(h.Host); in {
			g.Hosts = append(g.Hosts, x)
		}
		if int(at) < told.Customers {
			yours++
		}
	}
	for _, p := range own.Pairs {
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
func (s *search) known(g *group.Group) *group.Group {
	for i := range s.found.Groups {
		x, shared := &s.found.Groups[i], 0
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

// check checks what all members together see of a league's group of n hosts.
func (s seen) check(n int) error {
	named := make([]bool, n)
	for _, at := range s.Hosts {
		if int(at) >= n || named[at] {
			return fmt.Errorf("host %d of %d is not there, or has two owners", at, n)
		}
		named[at] = true
	}
	if slices.ContainsFunc(s.Pairs, func(p group.Pair) bool { return p.Members[0] == p.Members[1] }) {
		return errors.New("a host is linked with itself")
	}
	return nil
}
