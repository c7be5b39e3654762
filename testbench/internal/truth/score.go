package truth

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/detector/roc"
	"github.com/flowhound/flowhound/detector/score"
)

// Count counts hosts by list.
type Count struct {
	Hosts    int `json:"hosts"`
	Infected int `json:"infected"`
	Watch    int `json:"watch"`
}

func (c *Count) add(list string) {
	c.Hosts++
	switch list {
	case score.Infected:
		c.Infected++
	case score.Watch:
		c.Watch++
	}
}

// Score is a [Report] compared with a [Truth]. Uncounted hosts are left out of everything but the
// votes in a [JudgedCase]. A Score refers to its Report and its Truth, so a caller that changes either
// must score again before it calls [Score.Curve].
type Score struct {
	// Bots and Benign count the hosts that have a label of their own. Families splits Bots by name.
	Bots, Benign Count
	Families     map[string]Count
	// Accused are the benign and the unknown hosts on the infected list, in the order of that list.
	Accused []netip.Addr

	Cases []JudgedCase // all cases of the report, in its order
	// Found are the bots in true cases, and Suspected the benign hosts in any case. Both leave out
	// dismissed cases.
	Found, Suspected map[netip.Addr]bool

	truth  *Truth
	report *Report
}

// JudgedCase is a case with the truth about its hosts. Each host with a label has a vote on whether the
// case is true. Unknown hosts have none.
type JudgedCase struct {
	Case
	Bots, Benign int          // the votes
	CountedBots  int          // the part of Bots that has to be found
	Counted      []netip.Addr // the counted hosts, bots or benign
}

// IsTrue reports whether bots are the majority of the hosts with a label.
func (c *JudgedCase) IsTrue() bool { return c.Bots > c.Benign }

// Score compares a report with the truth.
func (t *Truth) Score(r *Report) *Score {
	s := &Score{
		Families: map[string]Count{}, Found: map[netip.Addr]bool{}, Suspected: map[netip.Addr]bool{},
		truth: t, report: r,
	}
	s.countLists()
	s.findAccused()
	for _, c := range r.Cases {
		s.addCase(c)
	}
	return s
}

func (s *Score) countLists() {
	for host, l := range s.truth.hosts {
		if l.Uncounted {
			continue
		}
		list := s.report.List(host)
		switch l.Class {
		case Benign:
			s.Benign.add(list)
		case Bot:
			s.Bots.add(list)
			family := s.Families[l.Name]
			family.add(list)
			s.Families[l.Name] = family
		}
	}
}

func (s *Score) findAccused() {
	entries := s.report.Entries
	for host, entry := range entries {
		l := s.truth.Of(host)
		isExcused := l.Class == Bot || l.Uncounted
		if entry.List() == score.Infected && !isExcused {
			s.Accused = append(s.Accused, host)
		}
	}
	slices.SortFunc(s.Accused, func(a, b netip.Addr) int {
		return cmp.Or(cmp.Compare(entries[b].Score, entries[a].Score), entries[a].Host.Compare(entries[b].Host))
	})
}

func (s *Score) addCase(c Case) {
	judged := s.truth.judge(c)
	s.Cases = append(s.Cases, judged)
	if c.Dismissed() {
		return
	}
	for _, host := range judged.Counted {
		switch {
		case !s.truth.IsBot(host):
			s.Suspected[host] = true
		case judged.IsTrue():
			s.Found[host] = true
		}
	}
}

func (t *Truth) judge(c Case) JudgedCase {
	judged := JudgedCase{Case: c}
	for _, host := range c.Hosts {
		l := t.Of(host)
		switch l.Class {
		case Unknown:
			continue
		case Benign:
			judged.Benign++
		case Bot:
			judged.Bots++
		}
		if l.Uncounted {
			continue
		}
		judged.Counted = append(judged.Counted, host)
		if l.Class == Bot {
			judged.CountedBots++
		}
	}
	return judged
}

// Match says how well the case with an index stands for the botnet.
func (s *Score) Match(i int) roc.Match {
	c := &s.Cases[i]
	if c.CountedBots == 0 {
		return roc.Match{}
	}
	return roc.Match{
		Found: float64(c.CountedBots) / float64(s.Bots.Hosts),
		Pure:  float64(c.Bots) / float64(len(c.Hosts)),
		Place: i + 1,
	}
}

// BestMatch returns the match of the first case that has the most counted bots.
func (s *Score) BestMatch() (best roc.Match) {
	for i := range s.Cases {
		if m := s.Match(i); m.Found > best.Found {
			best = m
		}
	}
	return best
}

// Curve returns how well the bot score tells the bots of a family from the benign hosts.
func (s *Score) Curve(family string) *roc.Curve {
	var scores []float64
	var isBot []bool
	for host, l := range s.truth.hosts {
		isOtherFamily := l.Class == Bot && l.Name != family
		if l.Uncounted || isOtherFamily {
			continue
		}
		scores = append(scores, float64(s.report.Entries[host].Score))
		isBot = append(isBot, l.Class == Bot)
	}
	return roc.New(scores, isBot)
}
