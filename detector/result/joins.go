package result

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Join says that a finding of an address, or its part in a group, is a subscriber's: the flows were logged
// before the accounting came. The cases and the lists show it under the subscriber. See
// docs/decisions/0034-joins.md.
type Join struct {
	wire.Tenure
	Since flow.Slice // in which the tenure begins
	Kind  string     // of the finding or group
	// Sole says that no other customer has a finding of this kind at the address.
	Sole bool
}

// Flow returns a flow of the address as a subscriber has it: with the address that it was sent from. A nil
// Join returns f.
func (j *Join) Flow(f flow.OwnFlow) flow.OwnFlow {
	if j != nil && f.Known() && !f.Translated {
		f.Translated = true
		f.Public = j.Host.Pseudonym
		f.Generation = j.Host.Generation
	}
	return f
}

// Join returns whose a member's part in its group is, nil if it is the host's own.
func (m *Member) Join() *Join { return m.join }

// findingID tells the findings of a result apart.
type findingID struct {
	host, target flow.Pseudonym
	kind, key    string
}

func idOf(h flow.Host, f *finding.Finding) findingID {
	return findingID{h.Pseudonym, f.Target, f.Kind, f.Key}
}

// JoinOf returns whose a finding of a host is, nil if it is the host's own.
func (r *Result) JoinOf(h flow.Host, f *finding.Finding) *Join { return r.joined[idOf(h, f)] }

// Attribute sets the joins that follow from some tenures. It is the last step of an epoch.
func (r *Result) Attribute(tenures []wire.Tenure) {
	if len(tenures) == 0 || r.EndOf == nil {
		return
	}
	a := attribution{Result: r, tenures: byHost(tenures), owners: map[behaviour]flow.Pseudonym{}}
	r.joined = map[findingID]*Join{}
	for i := range r.Subjects {
		a.joinFindings(&r.Subjects[i])
	}
	for i := range r.Groups {
		a.joinMembers(&r.Groups[i])
	}
	for _, j := range r.Joins {
		j.Sole = !j.Shared && a.owners[behaviour{j.Host, j.Kind}] == j.Subscriber.Host.Pseudonym
	}
}

// attribution finds the joins of a result.
type attribution struct {
	*Result
	tenures map[wire.Name][]wire.Tenure
	owners  map[behaviour]flow.Pseudonym // the subscriber of all its findings; zero if there is no such one
}

// behaviour is a kind of finding at an address.
type behaviour struct {
	address wire.Name
	kind    string
}

func byHost(tenures []wire.Tenure) map[wire.Name][]wire.Tenure {
	index := make(map[wire.Name][]wire.Tenure, len(tenures))
	for _, t := range tenures {
		index[t.Host] = append(index[t.Host], t)
	}
	return index
}

func (a *attribution) joinFindings(s *finding.Subject) {
	for i := range s.Findings {
		f := &s.Findings[i]
		hasItToo := func(subscriber flow.Host) bool {
			own, found := a.Finding(f.Kind, subscriber)
			return found && own.Key == f.Key && own.Target == f.Target && own.Weight >= f.Weight
		}
		if j := a.join(a.aboutFinding(s, f), f.Kind, f.Flow, hasItToo); j != nil {
			a.joined[idOf(s.Host, f)] = j
		}
	}
}

func (a *attribution) joinMembers(g *Group) {
	for i := range g.Members {
		m := &g.Members[i]
		if g.IsRule() {
			if f, found := a.FindingOf(g, m.Host); found {
				m.join = a.JoinOf(m.Host, &f)
			}
			continue
		}
		hasItToo := func(subscriber flow.Host) bool {
			place, found := slices.BinarySearchFunc(g.Members, subscriber, func(m Member, h flow.Host) int { return m.Compare(h) })
			return found && g.Members[place].isAsAccused(m)
		}
		if q, ok := a.aboutMember(g, m); ok {
			m.join = a.join(q, g.Kind, m.Flow, hasItToo)
		}
	}
}

// isAsAccused reports whether the group holds as much against a member as against a bot of it.
func (m *Member) isAsAccused(bot *Member) bool {
	return m.Role == bot.Role && m.Peering == bot.Peering && m.Rank.Surprise >= bot.Rank.Surprise
}

// join returns the join of a finding, nil if it stays the address's. Without an evidence flow its time is
// vague, so it joins only a subscriber of whom hasItToo says that it adds nothing to the accusation.
func (a *attribution) join(q wire.Question, kind string, f flow.OwnFlow, hasItToo func(subscriber flow.Host) bool) *Join {
	tenures := a.tenures[q.Host]
	if len(tenures) == 0 {
		return nil
	}
	t, ok := answer(tenures, q)
	if !ok || !f.Known() && !hasItToo(t.Subscriber.Host) {
		a.noteOwner(behaviour{q.Host, kind}, flow.Pseudonym{})
		return nil
	}
	a.noteOwner(behaviour{q.Host, kind}, t.Subscriber.Host.Pseudonym)
	j := &Join{Tenure: t, Since: flow.LastFlow{Second: t.From}.Slice(a.EndOf, a.At), Kind: kind}
	a.Joins = append(a.Joins, j)
	return j
}

func (a *attribution) noteOwner(b behaviour, subscriber flow.Pseudonym) {
	if other, known := a.owners[b]; known && other != subscriber {
		subscriber = flow.Pseudonym{}
	}
	a.owners[b] = subscriber
}

// answer returns the tenure that answers a question. It returns false if none does, or if collectors disagree.
func answer(tenures []wire.Tenure, q wire.Question) (found wire.Tenure, ok bool) {
	for _, t := range tenures {
		switch {
		case !t.Answers(q):
		case !ok:
			found, ok = t, true
		case t.Subscriber != found.Subscriber:
			return wire.Tenure{}, false
		}
	}
	return found, ok
}
