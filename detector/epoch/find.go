package epoch

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
)

// prepare returns the searches, after those that need the chains have read them.
func (e *Epoch) prepare() ([]finding.Search, error) {
	e.in = finding.Window{View: e.View, Chains: e.Chains, Usual: e.Usual, Ring: &e.ring}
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
func (e *Epoch) applyRules(searches []finding.Search) ([]group.Group, error) {
	e.in.View, e.in.Hosts, e.in.Seeds, e.in.Bots, e.in.League = e.View, e.Hosts, e.Seeds, e.Bots, e.League
	e.in.Activity, e.in.End, e.in.Exempt, e.in.Feeds = e.Activity, e.End, e.Rules, e.feeds
	e.in.Families, e.in.Verdicts, e.Families, e.Verdicts = e.Families, e.Verdicts, nil, finding.Verdicts{}
	applied, err := finding.Apply(e.rules, &e.in)
	e.Seeds, e.Bots = e.in.Seeds, e.in.Bots // without those that a rule acquitted
	for _, s := range searches {
		if r, ok := s.(finding.Reader); ok && err == nil {
			err = r.Read(&e.in, applied.Subjects)
		}
	}
	e.Subjects, e.Activity, e.in.Activity = applied.Subjects, nil, nil
	return applied.Groups, err
}

// find runs the searches, and adds the groups of the rules to theirs.
func (e *Epoch) find(searches []finding.Search, ruled []group.Group) error {
	var found finding.Result
	for _, s := range searches {
		if err := s.Find(&e.in, &found); err != nil {
			return err
		}
	}
	e.Result, e.Centres = found.Add(e.View, ruled), caseMembers(found.Servers)
	return nil
}

func ruleNames() (names []string) {
	for _, r := range all.Rules {
		names = append(names, r.Name)
	}
	return names
}

// commonRules returns the rules that all members have, by name. So a release can add a rule, which
// takes effect when the whole ring is upgraded.
func commonRules(parts []part) []finding.Rule {
	rules := slices.DeleteFunc(slices.Clone(all.Rules), func(r finding.Rule) bool {
		return slices.ContainsFunc(parts, func(p part) bool { return !slices.Contains(p.Rules, r.Name) })
	})
	slices.SortFunc(rules, func(a, b finding.Rule) int { return cmp.Compare(a.Name, b.Name) })
	return rules
}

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
