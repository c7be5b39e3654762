package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// Suspect is a host that stands out, and why, as people read it in the API and in tables. It is a
// member of a group, but no victim or visitor, or it is a listed host.
//
// BotScore, Case and Since depend on the cases and their verdicts, which come after the result. They
// are zero here, and the API sets them in its own copy.
type Suspect struct {
	Pseudonym string  `json:"pseudonym"`
	BotScore  int     `json:"bot_score"`
	Gain      float64 `json:"gain"`  // the highest of its groups
	Score     float64 `json:"score"` // the former name of Gain
	// Observed is what was observed of the host in Group.
	Observed
	Group    int       `json:"cluster"`        // the number of the first group that has it, from 1; 0 for none
	Case     uint32    `json:"case"`           // the group's, 0 for none
	Seed     bool      `json:"seed"`           // it is a listed host
	Since    time.Time `json:"since,omitzero"` // when it joined the case
	Evidence []string  `json:"evidence"`

	Host flow.Host `json:"-"`
}

// candidate is a suspect before it is known to be among the first.
type candidate struct {
	*Member
	group int // as [Suspect.Group]
	score float64
	ranks float64 // the sum of both, so that a comparison seldom reads the member
}

// TopSuspects is [Result.Strongest] with the evidence.
func (r *Result) TopSuspects(limit int) (suspects []Suspect, leftOut int) {
	suspects, leftOut = r.Strongest(limit)
	r.AddEvidence(suspects)
	return suspects, leftOut
}

// AddEvidence sets the Evidence of some suspects of the result, in place.
func (r *Result) AddEvidence(suspects []Suspect) {
	for i := range suspects {
		suspects[i].Evidence = r.evidence(&suspects[i])
	}
}

// Strongest returns the first suspects without their Evidence, at most limit, and how many it left out. The
// highest gain comes first, then the highest sum of client rank and server rank.
func (r *Result) Strongest(limit int) (suspects []Suspect, leftOut int) {
	all := r.candidates()
	suspects = slices.Grow(suspects, min(limit, len(all)))
	for _, c := range strongest(all, limit) {
		suspects = append(suspects, Suspect{
			Pseudonym: c.Pseudonym.Text(c.Generation), Host: c.Host, Seed: c.Listed,
			Gain: c.score, Score: c.score, Group: c.group, Observed: c.Observed,
		})
	}
	return suspects, len(all) - len(suspects)
}

// compare puts the stronger candidate first.
func (c candidate) compare(other candidate) int {
	if c.score != other.score {
		return cmp.Compare(other.score, c.score)
	}
	if c.ranks != other.ranks {
		return cmp.Compare(other.ranks, c.ranks)
	}
	return c.Compare(other.Host)
}

// strongest returns the first candidates in order, at most limit. Most of a large graph's are weaker than
// the last of those kept so far, and are never sorted.
func strongest(all []candidate, limit int) (kept []candidate) {
	limit = min(limit, len(all))
	if limit == 0 {
		return nil
	}
	kept = make([]candidate, 0, min(len(all), 2*limit))
	var weakest *candidate
	for _, c := range all {
		if weakest != nil && c.compare(*weakest) > 0 {
			continue
		}
		if kept = append(kept, c); len(kept) == 2*limit {
			slices.SortFunc(kept, candidate.compare)
			kept = kept[:limit]
			weakest = &kept[limit-1]
		}
	}
	slices.SortFunc(kept, candidate.compare)
	return kept[:limit]
}

// candidates returns each suspect once, as a member of the first group that has it.
func (r *Result) candidates() (all []candidate) {
	most := len(r.Listed)
	for i := range r.Groups {
		most += len(r.Groups[i].Members)
	}
	all = make([]candidate, 0, most)
	index := make(map[flow.Host]int, most)
	add := func(c candidate) {
		if i, isKnown := index[c.Host]; isKnown {
			all[i].score = max(all[i].score, c.score)
			return
		}
		c.ranks = c.ClientRank + c.ServerRank
		index[c.Host] = len(all)
		all = append(all, c)
	}
	for i := range r.Groups {
		g := &r.Groups[i]
		isVisitor := g.Visitors()
		for j := range g.Members {
			if m := &g.Members[j]; m.Role != finding.Victim && !isVisitor(m) {
				add(candidate{Member: m, group: i + 1, score: g.Gain})
			}
		}
	}
	for i := range r.Listed {
		add(candidate{Member: &r.Listed[i].Member})
	}
	return all
}

// evidence returns the sentences that say why a host is a suspect.
func (r *Result) evidence(c *Suspect) (sentences []string) {
	if c.Seed {
		sentences = append(sentences, "is a feed match"+ListedBy(r.FeedsOf(c.Host)))
	}
	if c.Group > 0 {
		sentences = append(sentences, r.membership(&r.Groups[c.Group-1], c)...)
	}
	const rank = "%s rank %s × the average (top %s)"
	return append(sentences,
		fmt.Sprintf(rank, "client", finding.Short(c.ClientRank), finding.Percent(c.ClientShare)),
		fmt.Sprintf(rank, "server", finding.Short(c.ServerRank), finding.Percent(c.ServerShare)))
}

// membership returns the sentences that say why a host is in a group.
func (r *Result) membership(g *Group, m *Suspect) []string {
	if f, found := r.FindingOf(g, m.Host); found {
		return []string{f.Text}
	}
	var part string
	if g.IsRule() {
		part = "is the server of " + finding.Plural(g.Links, "bot")
	} else {
		part = finding.English.Sprintf("linked to %d of the %d hosts in its group", m.Partners, len(g.Members))
		if m.ListedPeers > 0 {
			part += " and to " + finding.Plural(m.ListedPeers, "host") + " in a feed"
		}
	}
	return append([]string{part}, g.Evidence...)
}

// ListedBy returns the end of a sentence about a listed host: ", named by feodo, honeypot". It returns
// "" if no feed is named.
func ListedBy(feeds []string) string {
	if len(feeds) == 0 {
		return ""
	}
	return ", named by " + strings.Join(feeds, ", ")
}
