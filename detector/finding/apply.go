package finding

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// Bounds of a [Hit]'s texts, in bytes.
const maxKey, maxText = 64, 256

// match is a hit as the nodes of a ring exchange it.
type match struct {
	Rule        int // index into the rules that all nodes apply
	Finding     Finding
	Bot, Target group.Member // Target is zero if the hit has none
	Service     Service      // that the bot uses at the target
}

// Applied is what rules found on all nodes.
type Applied struct {
	Subjects []Subject     // in canonical order
	Groups   []group.Group // one for each case, the largest first
}

// Apply applies rules to all customers. The nodes of a ring must pass the same rules. They take four
// rounds and those of [Rule.Prepare].
func Apply(rules []Rule, w *Window) (Applied, error) {
	if w.Activity == nil {
		w.Activity = new(graph.Activity)
	}
	w.Activity = w.Activity.Renumbered(w.View)
	if err := w.survey(); err != nil {
		return Applied{}, err
	}
	w.Activity = w.Activity.Settled(w.View, w.quickIsVisit())
	if err := w.findOutages(); err != nil {
		return Applied{}, err
	}
	rules, err := w.prepare(rules)
	if err != nil {
		return Applied{}, err
	}
	own, err := w.ownMatches(rules)
	if err != nil {
		return Applied{}, err
	}
	all, err := round.Gather(w.Ring, own)
	if err != nil {
		return Applied{}, err
	}
	matches := slices.Concat(all...)
	for i := range matches {
		if err := matches[i].check(rules); err != nil {
			return Applied{}, err
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return cmp.Or(a.Bot.Compare(b.Bot.Host), cmp.Compare(a.Rule, b.Rule)) })
	matches = slices.CompactFunc(matches, func(a, b match) bool { return a.Bot.Host == b.Bot.Host && a.Rule == b.Rule })
	groups := w.fold(rules, matches)
	return Applied{w.subjects(rules, matches), groups}, nil
}

// prepare returns the rules with the checks for this window.
func (w *Window) prepare(rules []Rule) (prepared []Rule, err error) {
	for _, r := range rules {
		if r.Prepare != nil {
			if r.Check, err = r.Prepare(w); err != nil {
				return nil, fmt.Errorf("rule %s: %w", r.Name, err)
			}
		}
		if r.Check != nil {
			prepared = append(prepared, r)
		}
	}
	return prepared, nil
}

// ownMatches returns the matches among this node's hosts.
func (w *Window) ownMatches(rules []Rule) ([]match, error) {
	const step = 1 << 9 // vertices; not a shard, since that of a replay can have all customers
	own := make([][]match, w.View.Len()/step+1)
	errs := make([]error, len(own))
	exempt := w.exemptions()
	parallel.Ranges(w.View.Len(), step, runtime.GOMAXPROCS(0), func(lo, hi int) {
		own[lo/step], errs[lo/step] = w.matches(rules, graph.Vertex(lo), graph.Vertex(hi), exempt)
	})
	return slices.Concat(own...), cmp.Or(errs...)
}

// exemption says that a rule never accuses a host.
type exemption struct {
	rule string
	host flow.Host
}

func (w *Window) exemptions() map[exemption]bool {
	exempt := map[exemption]bool{}
	for _, collector := range w.Exempt {
		for rule, hosts := range collector.Exempt {
			for _, h := range hosts {
				exempt[exemption{rule, h.Host}] = true
			}
		}
	}
	return exempt
}

// matches returns the matches among the hosts lo ≤ x < hi that are in this node's shards.
func (w *Window) matches(rules []Rule, lo, hi graph.Vertex, exempt map[exemption]bool) (found []match, err error) {
	for x := lo; x < hi; x++ {
		if w.Customers() > 0 && !w.View.Has(x, graph.Customer) {
			continue
		}
		if !w.View.Owned(w.View.ShardOf(x)) {
			continue
		}
		isFlagged := w.Activity.IsFlagged(x)
		for i := range rules {
			r := &rules[i]
			if !r.judges(isFlagged) {
				continue
			}
			hit := r.Check(w, x)
			if hit.Key == "" && hit.Text == "" || exempt[exemption{cmp.Or(r.Exemption, r.Name), w.View.Host(x)}] {
				continue
			}
			m := match{Rule: i, Finding: r.finding(hit), Bot: w.Member(x)}
			m.Bot.Customer = w.Customers() > 0
			if _, linked := w.View.Peer(x, hit.Target); r.Target != "" && (linked || hit.Key != "") {
				if !linked {
					return nil, fmt.Errorf("rule %s: the target is no peer of the host", r.Name)
				}
				l, _ := w.Link(x, hit.Target)
				m.Target, m.Service = w.Member(hit.Target), Service{l.Proto, l.Port}
			}
			found = append(found, m)
		}
	}
	return found, nil
}

// check checks a match, which may come from another node.
func (m *match) check(rules []Rule) error {
	f := &m.Finding
	switch {
	case m.Rule < 0 || m.Rule >= len(rules):
		return fmt.Errorf("a hit of rule %d, want one of %d", m.Rule, len(rules))
	case len(f.Key) > maxKey || !utf8.ValidString(f.Key):
		return fmt.Errorf("rule %s: key %.70q: want at most %d bytes of text", rules[m.Rule].Name, f.Key, maxKey)
	case len(f.Text) > maxText || !utf8.ValidString(f.Text) || f.Weight < 1 || f.Weight > 99:
		return fmt.Errorf("rule %s: %.70q with weight %d: want at most %d bytes of text, and 1 to 99", rules[m.Rule].Name, f.Text, f.Weight, maxText)
	case f.Listing != nil && !f.Listing.valid():
		return errors.New("rule " + rules[m.Rule].Name + ": a feed or a family is no name")
	case rules[m.Rule].Target != "" && f.Key != "" && m.Target.Host == m.Bot.Host:
		return errors.New("rule " + rules[m.Rule].Name + ": a host is its own target")
	}
	return nil
}

// subjects returns the findings of matches that are ordered by host.
func (w *Window) subjects(rules []Rule, matches []match) (subjects []Subject) {
	for _, m := range matches {
		if n := len(subjects); n == 0 || subjects[n-1].Host != m.Bot.Host {
			subjects = append(subjects, Subject{Member: m.Bot})
		}
		s, f := &subjects[len(subjects)-1], m.Finding
		if f.Kind, f.Target, f.Last = rules[m.Rule].Name, m.Target.Pseudonym, (time.Time{}); w.End != nil && f.Slice > 0 {
			f.Last = w.End(f.Slice)
		}
		if f.Flow.Known() {
			f.Last = f.Flow.Time()
		}
		f.Does = ""
		if f.Key != "" {
			f.Does = rules[m.Rule].Does + " " + f.Key
		}
		s.Findings = append(s.Findings, f)
	}
	for _, s := range subjects {
		slices.SortStableFunc(s.Findings, func(a, b Finding) int { return cmp.Compare(b.Weight, a.Weight) })
	}
	return subjects
}
