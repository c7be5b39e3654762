package epoch

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
)

// prepare returns the searches, after those that need the chains have read them.
func (e *computation) prepare() ([]finding.Search, error) {
	e.in = finding.Window{View: e.View, Chains: e.Chains, Usual: e.Usual, Ring: &e.ring}
	e.in.Activity = e.Activity
	searches := all.Searches()
	for _, s := range searches {
		if p, ok := s.(finding.Preparer); ok {
			if err := p.Prepare(&e.in); err != nil {
				return nil, err
			}
		}
	}
	e.Chains, e.in.Chains, e.in.View = nil, nil, nil // the members may agree on another view
	return searches, nil
}

// applyRules judges single hosts, once the members have agreed on the window. It frees the activity
// once the searches have read it, and returns the groups of the rules.
func (e *computation) applyRules(searches []finding.Search) ([]group.Group, error) {
	e.in.View, e.in.Hosts, e.in.Seeds, e.in.Bots, e.in.League = e.View, e.Hosts, e.Seeds, e.Bots, e.League
	e.in.Activity, e.in.End, e.in.Exempt, e.in.Feeds = e.Activity, e.End, e.Rules, e.feeds
	e.in.Families, e.in.Verdicts, e.Families, e.Verdicts = e.Families, e.Verdicts, nil, finding.Verdicts{}
	applied, err := finding.Apply(sortedRules(), &e.in)
	e.Seeds, e.Bots = e.in.Seeds, e.in.Bots // without those that a rule acquitted
	for _, s := range searches {
		if r, ok := s.(finding.Reader); ok && err == nil {
			err = r.Read(&e.in, applied.Subjects)
		}
	}
	e.Subjects, e.Activity, e.in.Activity = applied.Subjects, nil, nil
	return applied.Groups, err
}

// find runs the searches, and returns their groups and those of the rules.
func (e *computation) find(searches []finding.Search, ruled []group.Group) ([]group.Group, error) {
	var found finding.Result
	for _, s := range searches {
		if err := s.Find(&e.in, &found); err != nil {
			return nil, err
		}
	}
	e.Centres = found.Servers
	e.scores = found.Add(e.View, ruled)
	groups := e.scores.Groups
	e.scores.Groups = nil
	return groups, nil
}

// sortedRules returns all rules by name, so that their order in package all changes no result.
func sortedRules() []finding.Rule {
	return slices.SortedFunc(slices.Values(all.Rules), func(a, b finding.Rule) int { return cmp.Compare(a.Name, b.Name) })
}

func ruleNames() []string {
	return column(sortedRules(), func(r finding.Rule) string { return r.Name })
}
