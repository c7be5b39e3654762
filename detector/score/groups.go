package score

import (
	"math"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/result"
)

// groupWeight is the weight of being a bot in a group that convicts.
const groupWeight = 70

const likelyWeight, maybeWeight, lowWeight = 35, 20, 10

// hintWeights are those of being a bot in any other group, by its level without known bots.
var hintWeights = map[finding.Level]int{
	finding.Likely: likelyWeight, finding.Maybe: maybeWeight, finding.Unclear: lowWeight, finding.Harmless: lowWeight,
}

// searched is a group of a search.
type searched struct {
	*result.Group
	kind  *finding.Kind
	known *cases.Case // nil if it has none
	// standsAlone says that it would be found, and convict, if no bot were known.
	standsAlone bool
}

// addGroups adds a part for each bot of the searches' groups. The groups of rules add nothing to
// the findings that they are made of.
func (s *scorer) addGroups() {
	for i := range s.Groups {
		g := &searched{Group: &s.Groups[i], kind: all.KindOf(s.Groups[i].Kind)}
		if g.IsRule() || g.kind.BotDoes == nil || s.known.IsKnown(g.Group) {
			continue
		}
		g.known = s.known.For(g.Group)
		if isHarmless(g.known) {
			s.clear(g)
		}
		if g.isJudged() || g.isWatched() {
			s.addBots(g)
		}
	}
}

// confirmed reports whether a verdict says that the members are bots. That on a campaign does not: it lists
// servers, and the rule c2 convicts their clients.
func (g *searched) confirmed() bool {
	return g.known != nil && g.known.Verdict.Is == cases.Botnet && g.known.Campaign == nil
}

// isJudged reports whether a person said what the group is.
func (g *searched) isJudged() bool {
	return g.confirmed() || g.known != nil && g.known.Verdict.Is == cases.Harmless
}

// isWatched reports whether the bots of a group are listed without a verdict.
func (g *searched) isWatched() bool {
	if all.Judge(g.Facts).Level == finding.Harmless {
		return false
	}
	return g.kind.Watches == nil || g.kind.Watches(&g.Facts)
}

// mayBeCustomer reports whether a member is a customer, or nobody knows who is one.
func (g *searched) mayBeCustomer(m *result.Member) bool { return m.Customer || g.Customers == nil }

// peering returns how a host takes part. Around a centre all do fully.
func (g *searched) peering(m *result.Member) result.Peering {
	if g.kind.Centre.Role != "" {
		return result.ManyPartners
	}
	return m.Peering
}

// clear notes that the traffic of a group's hosts with each other is harmless.
func (s *scorer) clear(g *searched) {
	for i := range g.Members {
		if m := &g.Members[i]; g.mayBeCustomer(m) {
			for _, j := range m.Joins() {
				ev := s.ofJoined(m.Host, m.Generation, j)
				ev.harmless = append(ev.harmless, g.known)
			}
		}
	}
}

// isBot reports whether a member is a bot if its group is a botnet.
func (s *scorer) isBot(g *searched, m *result.Member) bool {
	if m.Role != finding.Bot || m.Peering == result.Serving {
		return false
	}
	wasServer := g.known != nil && g.known.WasServer(s.known.Name(cases.Member{Host: m.Host}))
	return !wasServer
}

func (s *scorer) addBots(g *searched) {
	unlisted := withoutSeeds(g.Facts, math.MaxInt)
	convicts := s.convictedBy(g)
	needsKnownBots := g.Kind == group.Seeded || g.Shared != nil
	g.standsAlone = !needsKnownBots && g.kind.Convicts != nil && g.kind.Convicts(g.kind, unlisted)
	hint := Part{Kind: g.Kind, Text: g.kind.BotDoes(&g.Facts), Weight: hintWeights[all.Judge(unlisted).Level], Count: uint64(g.Hosts)}
	if g.known != nil {
		hint.Case = g.known.Number
	}
	isVisitor := g.Visitors()
	for i := range g.Members {
		m := &g.Members[i]
		if isVisitor(m) {
			continue
		}
		for _, j := range m.Joins() {
			if g.mayBeCustomer(m) && s.isBot(g, m) && j.IsEvidence() {
				s.addBot(g, m, j, hint, convicts)
			}
		}
	}
}

// addBot adds the parts of one bot to the customer of a join. p is the hint that every bot of the group gets, and groupConvicts
// says whether the group needs no verdict to convict it.
func (s *scorer) addBot(g *searched, m *result.Member, j *result.Join, p Part, groupConvicts func(*evidence) bool) {
	if m.LastSent > 0 && s.EndOf != nil {
		p.Time = s.EndOf(m.LastSent).UTC()
	}
	p.setFlow(j.Flow(m.Flow))
	ev := s.ofJoined(m.Host, m.Generation, j)
	isRanked := m.Rank.Surprise > 0
	dismissal := s.dismissedAs(ev, j, g.Kind, g.Centre)
	if isRanked && dismissal == "" && !isHarmless(g.known) {
		ev.add(sourced{Part: rankPart(m.Rank, p), inGroup: true, name: m.Pseudonym})
	}
	// Shared peers alone convict nobody: the rank from the known bots must name the host, too.
	lacksRank := g.Shared != nil && !isRanked
	peering := g.peering(m)
	switch {
	case g.confirmed() && peering >= result.OnePartner:
		p.setCase(s.known, g.known, ev.host.Pseudonym)
	case groupConvicts(ev) && peering == result.ManyPartners && !lacksRank:
		p.Weight = groupWeight
	}
	membership := sourced{Part: p, inGroup: true, name: m.Pseudonym, presumed: presumedBy(j)}
	membership.standsAlone = g.standsAlone && peering == result.ManyPartners
	switch {
	case isHarmless(g.known):
		ev.withdraw(membership, "")
	case dismissal != "":
		ev.withdraw(membership, dismissal)
		if g.known != nil {
			ev.harmless = append(ev.harmless, g.known)
		}
	default:
		ev.add(membership)
	}
}

// rankPart returns the part of a bot's rank, with the case and time of its membership. It is a hint: its
// weight begins at 20 where the rank names a host, and grows with the surprise to 40.
func rankPart(r group.Rank, membership Part) Part {
	const mostRankWeight = 40
	p := membership
	p.Kind, p.Weight, p.Count = Rank, min(mostRankWeight, 18+int(r.Surprise)/4), uint64(r.Times)
	p.Text = "has a PageRank from known bots that is " + finding.Short(r.Times) + " times the value expected for its number of peers"
	return p
}
