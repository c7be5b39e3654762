package epoch

import (
	"fmt"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/parallel"
)

// Scoring is what the bot score reads of an epoch beside its subjects and groups. It is the same on
// every member of a ring, and zero if one of them runs an older release.
type Scoring struct {
	// CustomersKnown says that the window has a host within the customer prefixes.
	CustomersKnown bool
	// Peerings are by group, then by place in its Members; nil for a group with a key or a centre.
	Peerings [][]Peering
}

// Peering says how a host takes part in a group without a centre. The zero value means that it sent
// to none of the others.
type Peering uint8

// The other values of a Peering.
const (
	OnePartner   Peering = iota + 1 // it sent to one other host of the group
	ManyPartners                    // to two or more
	Serving                         // it is one of the servers that the group's clients share
)

// ownScoring is what one member tells of the hosts that it owns.
type ownScoring struct {
	Peerings [][]Peering // zero for the hosts of others
}

func (e *Epoch) ownScoring() *ownScoring {
	own := &ownScoring{Peerings: make([][]Peering, len(e.Groups))}
	for i := range e.Groups {
		if g := &e.Groups[i]; g.Key == "" && g.Centre() == nil {
			j := all.Judge(e.Facts[i])
			f := &e.Facts[i]
			own.Peerings[i] = e.peerings(g, j.Has(p2p.SameServers), f.Most(f.Ordinary))
		}
	}
	return own
}

// peerings returns the peering of each host of a group that this member owns. isOrdinary says that most
// links of the group use common services.
func (e *Epoch) peerings(g *group.Group, hasServers, isOrdinary bool) []Peering {
	all := make([]Peering, len(g.Members))
	parallel.For(len(all), runtime.GOMAXPROCS(0), func(_, place int) {
		if x, ok := e.View.Find(g.Members[place].Host); ok && e.owns(x) {
			all[place] = e.peering(x, g, hasServers, isOrdinary)
		}
	})
	return all
}

func (e *Epoch) peering(x graph.Vertex, g *group.Group, hasServers, isOrdinary bool) (found Peering) {
	for _, p := range e.View.Of(x) {
		if _, in := slices.BinarySearch(g.Hosts, p.Vertex()); !in {
			continue
		}
		if hasServers {
			if l, calls := e.in.Link(x, p.Vertex()); !calls && l.Port != 0 {
				return Serving
			}
		}
		// Bots browse too, so a group can take in some of their web servers, and other visitors of these.
		onlyVisits := p.Layer().Everyday() && !isOrdinary
		if p.Has(graph.Out) && !onlyVisits { // bots keep sending to an address that a clean host has by now
			found = min(found+1, ManyPartners)
		}
		if found == ManyPartners && !hasServers {
			break
		}
	}
	return found
}

// checkScoring checks what another member tells.
func (e *Epoch) checkScoring(n named) error {
	if n.Scoring == nil {
		return nil
	}
	if len(n.Scoring.Peerings) != len(e.Groups) {
		return fmt.Errorf("peerings of %d groups, want %d", len(n.Scoring.Peerings), len(e.Groups))
	}
	for i, told := range n.Scoring.Peerings {
		if len(told) > len(e.Groups[i].Members) || len(told) > 0 && slices.Max(told) > Serving {
			return fmt.Errorf("peerings of group %d are out of bounds", i+1)
		}
	}
	return nil
}

// takeScoring sets Scoring from what all members told.
func (e *Epoch) takeScoring(all []named) {
	if slices.ContainsFunc(all, func(n named) bool { return n.Scoring == nil || n.Customers == nil }) {
		return
	}
	s := Scoring{Peerings: all[e.Ring.Self].Scoring.Peerings}
	for _, n := range all {
		s.CustomersKnown = s.CustomersKnown || n.Customers.Any
		for i, told := range n.Scoring.Peerings {
			for place := range min(len(told), len(s.Peerings[i])) {
				s.Peerings[i][place] = max(s.Peerings[i][place], told[place])
			}
		}
	}
	e.Scoring = s
}
