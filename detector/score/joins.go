package score

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// ofJoined returns the evidence that a part of a host belongs to: that of the join's customer, if j is not nil.
func (s *scorer) ofJoined(h flow.Host, g flow.Generation, j *result.Join) *evidence {
	if j != nil {
		return s.of(j.Subscriber.Host, j.Subscriber.Generation)
	}
	return s.of(h, g)
}

// dismissedAs is [cases.Cases.DismissedAs] for a part that belongs to some evidence by a join, which may be nil. A
// dismissal of its host covers it too, unless that is another subscriber.
func (s *scorer) dismissedAs(ev *evidence, j *result.Join, kind string, target flow.Pseudonym) string {
	own := s.known.DismissedAs(ev.host.Pseudonym, kind, target)
	if j == nil {
		return own
	}
	isAnothers := j.OfSubscriber && j.NamesSubscriber()
	if isAnothers && !s.known.CoversNextHolder(j.Host.Pseudonym, kind) {
		return own
	}
	return cmp.Or(own, s.known.DismissedAs(j.Host.Pseudonym, kind, target))
}

// exemption says that a host, by its newest name, is spared a kind of finding.
type exemption struct {
	host flow.Pseudonym
	kind string
}

// isExempt reports whether the subscriber of a join, which may be nil, is spared its kind. The rules skip an
// exempt subscriber, but have examined its address.
func (s *scorer) isExempt(j *result.Join) bool {
	return j != nil && s.isSpared(j.Subscriber.Host.Pseudonym, j.Kind)
}

// isSpared reports whether a host is exempt from a kind of finding.
func (s *scorer) isSpared(host flow.Pseudonym, kind string) bool {
	if s.exempt == nil {
		s.exempt = map[exemption]bool{}
		for name, kind := range s.known.Exempt() {
			s.exempt[exemption{name.Pseudonym, kind}] = true
		}
	}
	return s.exempt[exemption{s.name(host), kind}]
}

// joined is a join with the newest name of its subscriber.
type joined struct {
	*result.Join
	subscriber wire.Name
}

// listJoins notes the joins by all names of their hosts, the newest join first.
func (s *scorer) listJoins(l *Lists) {
	l.joins = make(map[flow.Pseudonym][]joined, len(s.Joins))
	newestFirst := func(a, b *result.Join) int { return cmp.Compare(b.At, a.At) }
	for _, j := range slices.SortedStableFunc(slices.Values(s.Joins), newestFirst) {
		m := s.known.Name(cases.Member{Host: j.Subscriber.Host, Generation: j.Subscriber.Generation})
		x := joined{j, wire.Name{Pseudonym: m.Host.Pseudonym, Generation: m.Generation}}
		for _, address := range slices.Compact([]flow.Pseudonym{j.Host.Pseudonym, s.name(j.Host.Pseudonym)}) {
			l.joins[address] = append(l.joins[address], x)
		}
	}
}

// ListedAs returns the subscriber under which the lists have the findings of an address, and their kinds. Of
// several subscribers it is the last one. kinds is nil if there is none, or if the address has an entry of its own.
func (l *Lists) ListedAs(address flow.Pseudonym) (subscriber wire.Name, kinds []string) {
	joins := l.joins[address]
	if len(joins) == 0 || joins[0].OfSubscriber || l.entries[address] != nil {
		return subscriber, nil
	}
	subscriber = joins[0].subscriber
	for _, j := range joins {
		if j.subscriber == subscriber {
			kinds = append(kinds, j.Kind)
		}
	}
	return subscriber, kinds
}

// SubscriberOf returns the subscriber to whom all findings of a kind at an address belong, if there is one.
func (l *Lists) SubscriberOf(address flow.Pseudonym, kind string) (wire.Name, bool) {
	for _, j := range l.joins[address] {
		if j.Kind == kind && j.Sole {
			return j.subscriber, true
		}
	}
	return wire.Name{}, false
}

// ofAddress returns the entry of the subscriber that an address is listed as, with the kinds of the address alone.
func (l *Lists) ofAddress(address flow.Pseudonym) Entry {
	subscriber, kinds := l.ListedAs(address)
	if kinds == nil || l.entries[subscriber.Pseudonym] == nil {
		return Entry{}
	}
	e := *l.entries[subscriber.Pseudonym]
	e.Parts = slices.DeleteFunc(slices.Clone(e.Parts), func(p Part) bool { return !slices.Contains(kinds, p.Kind) })
	if len(e.Parts) == 0 {
		return Entry{}
	}
	e.Score = combine(e.Parts)
	return e
}

// withdrawnOfAddress is ofAddress for withdrawn findings.
func (l *Lists) withdrawnOfAddress(address flow.Pseudonym) (findings []Withdrawn) {
	subscriber, kinds := l.ListedAs(address)
	for _, f := range l.withdrawn[subscriber.Pseudonym] {
		if slices.Contains(kinds, f.Kind) {
			findings = append(findings, f)
		}
	}
	return findings
}

// FollowJoins returns a roster in which customers have the records of the hosts of their findings, so that they are
// not new, and no host seems to be quiet again. A host that is still infected keeps its record.
func (l *Lists) FollowJoins(history roster.Roster) roster.Roster {
	return history.Rename(func(r roster.Record) roster.Record {
		if own := l.entries[r.Pseudonym]; own != nil && own.List() == Infected {
			return r
		}
		for _, j := range l.joins[r.Pseudonym] {
			if r.Last != 0 && !j.Has(uint32(r.Last)) { // it is another holder's
				continue
			}
			r.Pseudonym, r.Generation = j.subscriber.Pseudonym, j.subscriber.Generation
			r.First = max(r.First, roster.Time(j.From))
			r.Since = max(r.Since, roster.Time(j.From))
			break
		}
		return r
	})
}
