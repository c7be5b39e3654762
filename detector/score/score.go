// Package score gives each customer one bot score from all evidence of an epoch, and lists the
// customers that are infected and those to watch.
//
// The evidence is the findings of rules, being a bot in the group of a search, and its rank from
// the known bots of that group. Each part has a weight from 1 to 99, and the parts are combined as a noisy OR (Pearl 1988
// §4.3.2): 100 × (1 − ∏ (1 − weight/100)). Hints and rank together stay below [finding.Convicts],
// so a score from 50 on and being on the infected list mean the same. The weights are judgement:
// a score orders hosts by their evidence, and is not a probability.
//
// Lists are a function of the result and of the cases with their verdicts and dismissals, and so are the same on
// every detector of a ring.
package score

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rank is the kind of the part that a customer's rank from known bots adds.
const Rank = "rank"

// Part is one piece of evidence in a bot score.
type Part struct {
	Kind   string    `json:"kind"`   // of a rule, of a search's group, or [Rank]
	Text   string    `json:"text"`   // to be read after "This host"
	Weight int       `json:"weight"` // 1 to 99; below [finding.Convicts] it is a hint
	Time   time.Time `json:"time,omitzero"`
	Count  uint64    `json:"count,omitempty"` // the number that Text is about
	Case   uint32    `json:"case,omitempty"`
	// Confirmed says that a person judged the case a botnet, of Family if they named one.
	Confirmed bool   `json:"confirmed,omitempty"`
	Family    string `json:"family,omitempty"`
	// CampaignSource says what the bots that led to a confirmed campaign have in common, to be read after "are".
	CampaignSource string `json:"campaign_source,omitempty"`
	// Feeds are the threat feeds that it rests on, and FeedFamily is the malware that they name. Server
	// is the pseudonym of the listed server that the host connected to.
	Feeds      []string `json:"feeds,omitempty"`
	FeedFamily string   `json:"feed_family,omitempty"`
	Server     string   `json:"server,omitempty"`
	// Flow is the newest known flow that the host sent as a part of this, nil if there is none. Time
	// is its time then.
	Flow *flow.Evidence `json:"flow,omitempty"`
	// Reviewed says that the verdict botnet covers the host, so that its notice needs no review of its own.
	Reviewed bool `json:"reviewed,omitempty"`
	// Report is nil unless Flow is the row of an outside report.
	Report *Report `json:"report,omitempty"`
	// Earlier has the newest row of each other family that reports name for a subscriber, the newest first.
	Earlier []Row `json:"earlier,omitempty"`
}

// Malware returns the family that a person named, or else a feed.
func (p Part) Malware() string { return cmp.Or(p.Family, p.FeedFamily) }

// Convicts reports whether the part alone justifies a notice.
func (p Part) Convicts() bool { return p.Weight >= finding.Convicts }

// HasFlow reports whether the part has an evidence flow that identifies a subscriber.
func (p Part) HasFlow() bool { return p.Flow.IsUsable() }

// HasEvidence reports whether a notice can be sent for some parts: one of them convicts, and has a flow.
func HasEvidence(parts []Part) bool {
	return slices.ContainsFunc(parts, func(p Part) bool { return p.Convicts() && p.HasFlow() })
}

// Compute scores the hosts of a result. It takes a *[result.Result], or an epoch, which embeds one. known
// are the cases with the verdicts and rules in force, nil for files.
func Compute(from interface{ Self() *result.Result }, known *cases.Cases) *Lists {
	if known == nil {
		known = cases.New(1)
	}
	r := from.Self()
	s := &scorer{Result: r, known: known, hosts: make(map[flow.Pseudonym]*evidence, len(r.Subjects))}
	s.traffic = map[trafficKey]Traffic{}
	s.addFindings()
	s.addReports()
	s.addGroups()
	return s.lists()
}

// scorer gathers the evidence of one epoch.
type scorer struct {
	*result.Result
	known *cases.Cases
	hosts map[flow.Pseudonym]*evidence // by the newest name

	traffic map[trafficKey]Traffic
	exempt  map[exemption]bool // nil until it is needed
}

// name returns the newest name of a host.
func (s *scorer) name(p flow.Pseudonym) flow.Pseudonym {
	return s.known.Name(cases.Member{Host: flow.Host{Pseudonym: p}}).Host.Pseudonym
}

// of returns the evidence of a host, under whichever name it has.
func (s *scorer) of(h flow.Host, g flow.Generation) *evidence {
	m := s.known.Name(cases.Member{Host: h, Generation: g})
	ev := s.hosts[m.Host.Pseudonym]
	if ev == nil {
		ev = &evidence{host: m.Host, generation: m.Generation}
		s.hosts[m.Host.Pseudonym] = ev
	}
	return ev
}

// evidence is what is known of one host.
type evidence struct {
	host       flow.Host
	generation flow.Generation
	parts      []sourced
	withdrawn  []sourced
	cleared    bool          // a finding of it is dismissed, or harmless by a verdict or a rule
	harmless   []*cases.Case // the cases of searches in which its part is cleared so
	reports    []wire.Report // the newest first
}

// sourced is a part with what tells it from others of its kind.
type sourced struct {
	Part
	key     string
	target  flow.Pseudonym // by its newest name
	inGroup bool           // a search found it
	name    flow.Pseudonym // that the host has in the graph
	// presumed is the subscriber who fits the flow of an address, if no record proves that.
	presumed flow.Pseudonym
	// standsAlone says that it would convict if no bot were known.
	standsAlone bool

	dismissal string // of a withdrawn one, see [Withdrawn]
}

func (ev *evidence) add(p sourced) { ev.parts = addPart(ev.parts, p) }

// addPart adds a part. During a key rotation, or as an address and a subscriber, a host has the same part
// under both of its names: the heavier one stays, then the later one.
func addPart(parts []sourced, p sourced) []sourced {
	i := slices.IndexFunc(parts, func(q sourced) bool {
		return q.name != p.name && q.Kind == p.Kind && q.key == p.key && q.target == p.target && q.Case == p.Case
	})
	switch {
	case i < 0:
		parts = append(parts, p)
	case cmp.Or(cmp.Compare(p.Weight, parts[i].Weight), p.Time.Compare(parts[i].Time)) > 0:
		parts[i] = p
	}
	return parts
}

// explained reports whether a hint may follow from traffic that is known to be harmless. A hint
// that does not say whom it is about may.
func (ev *evidence) explained(hint *sourced) bool {
	if ev.cleared {
		return true
	}
	return !hint.inGroup && slices.ContainsFunc(ev.harmless, func(x *cases.Case) bool {
		return hint.target == flow.Pseudonym{} || x.Has(hint.target)
	})
}

// counted returns the parts that count, the heaviest first.
func (ev *evidence) counted() (parts []Part) {
	for i := range ev.parts {
		if p := &ev.parts[i]; p.Convicts() || !ev.explained(p) {
			parts = append(parts, p.Part)
		}
	}
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(b.Weight, a.Weight) })
	return parts
}

// combine returns the score of parts. It computes with integers, so that all machines agree.
func combine(parts []Part) int {
	const unit = 1_000_000 // of a point
	rest := 100 * unit
	for _, p := range parts {
		rest = rest / 100 * (100 - p.Weight)
	}
	score := 100 - (rest+unit/2)/unit
	if !slices.ContainsFunc(parts, Part.Convicts) {
		return min(score, finding.Convicts-1)
	}
	return score
}
