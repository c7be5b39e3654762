package epoch

import (
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/epoch/internal/sides"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// Described is what the first epoch that takes a search of a large graph finds out: the facts of the groups,
// and the ranks of the customers. The next epochs repeat it. Like [Searched], it refers to no graph and does not
// change.
//
// The search itself cannot describe its groups. It runs while the next slice is read, and ports and bytes are
// not frozen.
type Described struct {
	At, SearchedAt flow.Slice
	Groups         []description // by place in [Searched.Groups]
	Ranks          *sides.Table  // nil if each epoch ranks all hosts
	Standings      []standings   // of the Ranks
}

// description is what the two rounds found of a group.
type description struct {
	Facts       finding.Facts     // without the counts of customers
	Observed    []result.Observed // by member
	Services    []finding.Service // by pair, if they replace those of the search: see [computation.rereadsServices]
	HasEvidence bool
	Abusers     []placed[finding.Abuse] // the members of the sample whose attacks count against the group

	members []result.Member // of the result, which the epochs of one process share
}

// Check reports a description that no epoch can have made. It is for one from another node, or from a disk.
func (d *Described) Check() error {
	if d.SearchedAt == 0 || d.At < d.SearchedAt {
		return fmt.Errorf("slice %d describes the search of slice %d", d.At, d.SearchedAt)
	}
	for i := range d.Groups {
		if !d.Groups[i].isValid(d.At) {
			return fmt.Errorf("the description of group %d is out of bounds", i+1)
		}
	}
	if d.Ranks == nil {
		return nil
	}
	return d.Ranks.Check()
}

func (d *description) isValid(at flow.Slice) bool {
	f := &d.Facts
	hasFacts := round.InBounds(f.Bulk, f.Others, f.Period) && f.Rate <= flow.UnknownRate
	isOutOfPlace := func(a placed[finding.Abuse]) bool { return int(a.Place) >= len(d.Observed) }
	isInvalid := func(o result.Observed) bool { return !isValidAt(&o, at) }
	return hasFacts && !slices.ContainsFunc(d.Abusers, isOutOfPlace) && !slices.ContainsFunc(d.Observed, isInvalid)
}

var errOtherSearch = errors.New("it describes another search")

// isOf reports whether it describes the groups of a search.
func (d *Described) isOf(s *Searched) bool {
	fits := func(d description, g group.Group) bool {
		hasPairs := len(d.Services) == 0 || len(d.Services) == len(g.Pairs)
		return len(d.Observed) == len(g.Members) && hasPairs
	}
	return d.SearchedAt == s.At && slices.EqualFunc(d.Groups, s.Groups, fits)
}

// lacksSeeds reports whether it has no ranks from known bots, although an epoch has some of these.
func (d *Described) lacksSeeds(bots int) bool {
	return d.Ranks != nil && d.Ranks.Seeds == 0 && bots > 0
}

// factsOf returns the facts of its group.
func (d *description) factsOf(g *group.Group) finding.Facts {
	f, found := d.Facts, describe(g)
	found.Partners, found.Bytes = f.Partners, f.Bytes
	f.Group = found.Group
	f.Shared, f.Campaign = found.Shared, found.Campaign
	return f
}

// rereadsServices reports whether the services of a group's pairs are read again. The P2P search reads them
// from the graph as it is then, so an earlier search has those of a moment that differs from node to node.
func (e *computation) rereadsServices(g *group.Group) bool {
	return e.SearchedAt != e.Slice && (g.Kind == group.Overlay || g.Kind == group.Seeded)
}

// services returns that of each pair of a group.
func services(g *group.Group) []finding.Service {
	return column(g.Pairs, func(p group.Pair) finding.Service { return finding.Service{Proto: p.Proto, Port: p.Port} })
}

// pairsOf returns the pairs of its group.
func (d *description) pairsOf(g *group.Group) []group.Pair {
	if len(d.Services) == 0 {
		return g.Pairs
	}
	pairs := slices.Clone(g.Pairs)
	for i, s := range d.Services {
		pairs[i].Proto, pairs[i].Port = s.Proto, s.Port
	}
	return pairs
}

// newDrafts returns a draft for each group, those of the search first. One whose description still holds has
// that. If there are descriptions, the nodes take one round to agree on which do.
func (e *computation) newDrafts(groups []group.Group) ([]draft, error) {
	drafts := make([]draft, len(groups))
	for i := range drafts {
		drafts[i] = draft{Group: &groups[i], place: i, hostSet: memberSet(&groups[i], e.View)}
	}
	if e.Described == nil {
		return drafts, nil
	}
	confirmed := e.confirmedBots()
	descriptions := e.Described.Groups
	own := make([]bool, len(descriptions))
	for i := range own {
		own[i] = e.isOutdated(&descriptions[i], &groups[i], confirmed)
	}
	outdated, err := round.GatherEach(&e.ring, own)
	if err != nil {
		return nil, err
	}
	for i := range descriptions {
		if !slices.ContainsFunc(outdated, func(ofNode []bool) bool { return ofNode[i] }) {
			drafts[i].description = descriptions[i]
			drafts[i].isRepeated = true
		}
	}
	return drafts, nil
}

// isOutdated reports whether this node knows of something that must not wait for the next search: a verdict
// that needs evidence flows, or a member that has lost a finding, as by an exemption.
func (e *computation) isOutdated(d *description, g *group.Group, confirmed map[flow.Host]bool) bool {
	if !d.HasEvidence && hasConfirmedBot(g, confirmed) {
		return true
	}
	return slices.ContainsFunc(d.Abusers, func(before placed[finding.Abuse]) bool {
		x, isHere := e.View.Find(g.Members[before.Place].Host)
		if !isHere || !e.View.Owns(x) {
			return false
		}
		now := e.in.AbuseOf(g, x, e.Subjects)
		return before.Value.Scans && !now.Scans || before.Value.Spams && !now.Spams
	})
}

// keepDescriptions sets Described, if this epoch is the first to take the search of a large graph.
func (e *computation) keepDescriptions(drafts []draft) {
	if e.Described != nil || !e.cadence.Applies(e.Links) {
		return
	}
	d := &Described{At: e.Slice, SearchedAt: e.Searched.At, Groups: make([]description, len(e.Searched.Groups))}
	for i := range drafts {
		if g := &drafts[i]; g.place < len(d.Groups) {
			d.Groups[g.place] = g.description
		}
	}
	if e.kept != nil {
		d.Ranks, d.Standings = e.kept.Table, e.standings
	}
	e.Described = d
}
