package score

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/internal/flow"
)

// Names of the lists.
const (
	Infected = "infected"
	Watch    = "watch"
)

// Entry is a host on a list.
type Entry struct {
	Host       flow.Host // by its newest name
	Generation flow.Generation
	Score      int    // 1 to 100
	Parts      []Part // at least one, the heaviest first
}

// Pseudonym returns the host's printed pseudonym.
func (e *Entry) Pseudonym() string { return e.Host.Pseudonym.Text(e.Generation) }

// List returns the name of the list that the host is on, "" for the zero Entry.
func (e *Entry) List() string {
	switch {
	case e.Score >= finding.Convicts:
		return Infected
	case e.Score > 0:
		return Watch
	}
	return ""
}

// Has reports whether the score has a part of a kind.
func (e *Entry) Has(kind string) bool {
	return slices.ContainsFunc(e.Parts, func(p Part) bool { return p.Kind == kind })
}

// Last returns the newest time of the parts, zero if none has any. Of an infected host only those
// count that convict it.
func Last(parts []Part) (last time.Time) {
	for _, p := range parts {
		if p.Time.After(last) && p.Convicts() == parts[0].Convicts() {
			last = p.Time
		}
	}
	return last
}

// Lists are all hosts with a score above 0. They do not change, and are safe for concurrent use.
// The zero value is empty.
type Lists struct {
	// Infected and Watch have the highest score first, then the canonical order.
	Infected, Watch []Entry
	// CustomersKnown is false if the window has no host within the customer prefixes: then outside
	// hosts can be listed, too.
	CustomersKnown bool
	// Cleared are the hosts with withdrawn findings, in canonical order.
	Cleared []Cleared
	// Ended are the findings that have convicted within the last window, and no longer do.
	Ended []Ending
	// Traffic is ascending by pseudonym.
	Traffic []Traffic

	entries map[flow.Pseudonym]*Entry // by all names
	kinds   map[[2]string]int         // hosts by list and kind
	feeds   map[string]int            // infected hosts by the feeds that convict them

	withdrawn map[flow.Pseudonym][]Withdrawn // by all names
	joins     map[flow.Pseudonym][]joined    // by all names of their hosts
	news      []roster.News
	past      []cases.PastFinding

	beforeCleanup map[flow.Pseudonym][]Part
}

// Of returns the entry of a host by any of its names, the zero Entry if its score is 0. For an address
// that is [Lists.ListedAs] a subscriber, it returns the subscriber's entry with those kinds alone.
func (l *Lists) Of(p flow.Pseudonym) Entry {
	if e := l.entries[p]; e != nil {
		return *e
	}
	return l.ofAddress(p)
}

// Count returns how many hosts on a list have a part of a kind.
func (l *Lists) Count(list, kind string) int { return l.kinds[[2]string{list, kind}] }

// Convicted returns how many infected hosts have a finding that convicts and rests on a feed.
func (l *Lists) Convicted(feed string) int { return l.feeds[feed] }

func (e *Entry) convictingFeeds() (feeds []string) {
	for _, p := range e.Parts {
		if p.Convicts() {
			feeds = append(feeds, p.Feeds...)
		}
	}
	slices.Sort(feeds)
	return slices.Compact(feeds)
}

// Kinds returns the kinds that a part can have.
func Kinds() (names []string) {
	for _, k := range all.Kinds() {
		names = append(names, k.Name)
	}
	for _, r := range all.Rules {
		if !slices.Contains(names, r.Name) { // it gives hints only, and has no cases
			names = append(names, r.Name)
		}
	}
	return append(names, Rank)
}

// Title returns what people read for one of the [Kinds].
func Title(kind string) string {
	if kind == Rank {
		return "Rank from known bots"
	}
	return all.KindOf(kind).Title
}

// lists scores and orders the hosts.
func (s *scorer) lists() *Lists {
	l := &Lists{CustomersKnown: s.CustomersKnown, kinds: map[[2]string]int{}, feeds: map[string]int{}}
	s.listNews(l) // a cleanup does not undo that the customer was found
	s.applyCleanups(l)
	entries := make([]Entry, 0, len(s.hosts))
	for _, ev := range s.hosts {
		if parts := ev.counted(); len(parts) > 0 {
			entries = append(entries, Entry{ev.host, ev.generation, combine(parts), parts})
		}
	}
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Or(cmp.Compare(b.Score, a.Score), a.Host.Compare(b.Host)) })
	l.entries = make(map[flow.Pseudonym]*Entry, len(entries))
	infected, former := 0, s.known.Former()
	for i := range entries {
		e := &entries[i]
		if e.List() == Infected {
			infected++
			for _, feed := range e.convictingFeeds() {
				l.feeds[feed]++
			}
		}
		l.entries[e.Host.Pseudonym] = e
		for _, name := range former[e.Host.Pseudonym] {
			l.entries[name] = e
		}
		for j, p := range e.Parts {
			if !slices.ContainsFunc(e.Parts[:j], func(q Part) bool { return q.Kind == p.Kind }) {
				l.kinds[[2]string{e.List(), p.Kind}]++
			}
		}
	}
	s.listCleared(l, former)
	s.listJoins(l)
	l.Infected, l.Watch = entries[:infected:infected], entries[infected:]
	s.listEndings(l)
	s.listTraffic(l)
	return l
}
