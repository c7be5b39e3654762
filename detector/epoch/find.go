package epoch

import (
	"cmp"
	"errors"
	"runtime/debug"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/succession"
)

// newSearch returns the search of the window, which takes over the chains.
func (e *computation) newSearch() *Search {
	search := &Search{slice: e.Slice, chains: e.Chains, hold: e.hold}
	e.Chains = nil
	return search
}

// applyRules judges single hosts, once the members have agreed on the window. It hands the activity over to
// the search, and returns the groups of the rules.
func (e *computation) applyRules(search *Search) ([]group.Group, error) {
	e.in.Slice = e.Slice
	e.in.Ring, e.in.Usual = &e.ring, e.Usual
	e.in.View, e.in.Hosts, e.in.Seeds, e.in.Bots, e.in.League = e.View, e.Hosts, e.Seeds, e.Bots, e.League
	e.in.Activity, e.in.End, e.in.Exempt, e.in.Feeds = e.Activity, e.End, e.Rules, e.feeds
	e.in.Families, e.in.Verdicts, e.Families, e.Verdicts = e.Families, e.Verdicts, nil, finding.Verdicts{}
	e.in.Witnesses, e.Witnesses = e.Witnesses, nil
	e.in.Holders = finding.HoldersOf(e.Tenures)
	applied, err := finding.Apply(sortedRules(), &e.in)
	if err == nil {
		e.Botnets, err = succession.Observe(&e.in)
	}
	if err == nil {
		e.Suspected, err = succession.ObserveSuspected(&e.in)
	}
	e.Popular = e.in.Popular
	e.Seeds, e.Bots = e.in.Seeds, e.in.Bots // without those that a rule acquitted
	e.Subjects = applied.Subjects
	search.in = e.in
	search.in.Activity = e.in.Activity.WithoutFlows()
	search.subjects = applied.Subjects
	e.Activity = nil
	e.in.Activity = nil
	return applied.Groups, err
}

// takeSearched sets Searched to the result of a recent search, and notes whether the next one is due. If
// there is no recent one, it searches now.
func (e *computation) takeSearched(search *Search, clock func() time.Time) (err error) {
	if err := e.takeEarlier(); err != nil {
		return err
	}
	if e.Searched == nil && e.repeated != nil {
		return errors.New("a node announced a search that this slice cannot use")
	}
	if e.Searched == nil {
		e.Searched, err = search.run(clock)
		// The search's memory goes back to the system: what comes next has arrays of
		// other sizes, which do not fit into what is left free between others.
		if e.View.Links() >= linksWorthFreeing {
			debug.FreeOSMemory()
		}
		return err
	}
	if e.cadence.period(e.Slice) > e.cadence.period(e.Searched.At) {
		e.due = search
		return nil
	}
	*search = Search{} // it holds much memory
	return nil
}

// groups returns the groups of the searches and those of the rules, and scores their hosts.
func (e *computation) groups(ruled []group.Group) []group.Group {
	e.SearchedAt = e.Searched.At
	e.Centres = e.Searched.Centres
	searched := group.NewResult(e.View, group.Located(e.View, e.Searched.Groups)) // they are in its order already
	e.scores = searched.Add(e.View, ruled)
	groups := e.scores.Groups
	e.scores.Groups = nil
	return groups
}

// sortedRules returns all rules by name, so that their order in package all changes no result.
func sortedRules() []finding.Rule {
	return slices.SortedFunc(slices.Values(all.Rules), func(a, b finding.Rule) int { return cmp.Compare(a.Name, b.Name) })
}

func ruleNames() []string {
	return column(sortedRules(), func(r finding.Rule) string { return r.Name })
}

// linksWorthFreeing is the size of a graph from which a search leaves enough garbage for a collection of its own.
const linksWorthFreeing = 1 << 17
