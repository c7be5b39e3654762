package result

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Questions returns what the collectors must answer for [Result.Attribute], at most [wire.MaxQuestions].
// Findings that convict come first, then the bots of groups, the trails of both, and hints. The questions of known
// tenures come last, so that a finding that misses an epoch keeps its subscriber. A zero Result asks only these.
func (r *Result) Questions(known []wire.Tenure) wire.Questions {
	convicting, hints := r.aboutFindings()
	list := questionList{asked: map[wire.Name][]wire.Question{}}
	for _, q := range slices.Concat(convicting, r.aboutMembers(), r.trailed, hints) {
		list.add(q)
	}
	for _, t := range known {
		staysWithSubscriber := t.OfSubscriber && t.IsOwn()
		if !staysWithSubscriber && !slices.ContainsFunc(list.asked[t.Host], t.Answers) {
			list.add(t.Question)
		}
	}
	return list.all
}

// questionList has each question once, as far as there is room.
type questionList struct {
	all   wire.Questions
	asked map[wire.Name][]wire.Question
}

func (l *questionList) add(q wire.Question) {
	if len(l.all) < wire.MaxQuestions && !slices.Contains(l.asked[q.Host], q) {
		l.all = append(l.all, q)
		l.asked[q.Host] = append(l.asked[q.Host], q)
	}
}

func (r *Result) aboutFindings() (convicting, hints []wire.Question) {
	for i := range r.Subjects {
		s := &r.Subjects[i]
		for k := range s.Findings {
			f := &s.Findings[k]
			if f.Weight >= finding.Convicts {
				convicting = append(convicting, r.aboutFinding(s, f))
			} else {
				hints = append(hints, r.aboutFinding(s, f))
			}
		}
	}
	return convicting, hints
}

func (r *Result) aboutMembers() (questions []wire.Question) {
	for i := range r.Groups {
		g := &r.Groups[i]
		if g.IsRule() { // its members have findings
			continue
		}
		for k := range g.Members {
			if q, ok := r.aboutMember(g, &g.Members[k]); ok {
				questions = append(questions, q)
			}
		}
	}
	return questions
}

// aboutFinding returns the question whose answer says whose a finding is.
func (r *Result) aboutFinding(s *finding.Subject, f *finding.Finding) wire.Question {
	host := wire.Name{Pseudonym: s.Pseudonym, Generation: s.Generation}
	isListedItself := f.Listing != nil && f.Listing.Server == wire.Name{}
	switch {
	case f.Flow.Known():
		return aboutFlow(host, f.Flow)
	case isListedItself && f.Listing.Since != 0:
		return wire.Question{Host: host, Source: host, At: f.Listing.Since}
	case !f.Last.IsZero():
		return aboutTime(host, f.Last)
	}
	return aboutTime(host, r.EndOf(r.At))
}

// aboutMember is aboutFinding for a member of a search's group. It returns false unless that may be a
// customer's bot, and is known to have sent.
func (r *Result) aboutMember(g *Group, m *Member) (wire.Question, bool) {
	host := wire.Name{Pseudonym: m.Pseudonym, Generation: m.Generation}
	isOutside := !m.Customer && g.Customers != nil
	switch {
	case isOutside || m.Role != finding.Bot || m.Peering == Serving:
		return wire.Question{}, false
	case m.Flow.Known():
		return aboutFlow(host, m.Flow), true
	}
	return aboutTime(host, r.EndOf(m.LastSent)), m.LastSent > 0
}

func aboutFlow(host wire.Name, f flow.OwnFlow) wire.Question {
	q := wire.Question{Host: host, Source: host, At: f.Second, Proto: f.Proto, Port: f.SrcPort}
	if f.Translated {
		q.Source = wire.Name{Pseudonym: f.Public, Generation: f.Generation}
	}
	return q
}

func aboutTime(host wire.Name, at time.Time) wire.Question {
	return wire.Question{Host: host, Source: host, At: uint32(at.Unix())}
}
