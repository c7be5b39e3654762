package score

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Report says where a part comes from whose flow a third party has seen.
type Report struct {
	Feed     string `json:"feed"`
	Reporter string `json:"reporter,omitempty"`
	Type     string `json:"type,omitempty"` // such as sinkhole
}

// Row is a row of a report that is not a part's flow.
type Row struct {
	Text    string    `json:"text"` // to be read after "This host"
	Time    time.Time `json:"time"`
	Family  string    `json:"family,omitempty"`
	DstPort uint16    `json:"dst_port,omitempty"`
}

// maxEarlier bounds [Part.Earlier].
const maxEarlier = 4

// addReports gives each reported customer a part with its newest row, whether or not the window has its traffic.
func (s *scorer) addReports() {
	if len(s.Reports) == 0 {
		return
	}
	for _, r := range s.Reports {
		ev := s.of(r.Host, r.Generation)
		ev.reports = append(ev.reports, r)
	}
	byKey := s.known.ByKey()
	for _, ev := range s.hosts {
		if len(ev.reports) == 0 {
			continue
		}
		slices.SortStableFunc(ev.reports, func(a, b wire.Report) int { return cmp.Compare(b.Time, a.Time) })
		if s.isSpared(ev.host.Pseudonym, c2.Listed.Name) {
			continue
		}
		p := ev.reportedPart()
		x := byKey(p.Kind, p.key, flow.Pseudonym{})
		if isMember := ev.takeListed(&p); isMember || isHarmless(x) {
			p.setCase(s.known, x, ev.host.Pseudonym)
		}
		switch dismissal := s.known.DismissedAs(ev.host.Pseudonym, p.Kind, flow.Pseudonym{}); {
		case isHarmless(x):
			ev.withdraw(p, "")
		case dismissal != "":
			ev.withdraw(p, dismissal)
		default:
			ev.add(p)
		}
	}
}

// reportedPart returns the part of the newest report.
func (ev *evidence) reportedPart() sourced {
	r := ev.reports[0]
	f := c2.Reported(r)
	p := Part{Kind: f.Kind, Text: f.Text, Weight: f.Weight, Time: f.Last, Count: f.Count, FeedFamily: r.Family}
	p.Report = &Report{r.Feed, r.Reporter, r.Type}
	p.Flow = &flow.Evidence{Time: f.Last, Proto: r.Proto, SrcPort: r.SrcPort, DstPort: r.DstPort}
	if r.Source != r.Host.Pseudonym {
		p.Flow.Public = r.Source.Text(r.Generation)
		p.Earlier = ev.earlierRows() // those of a bare address may be other holders'
	}
	for _, other := range ev.reports {
		p.Feeds = append(p.Feeds, other.Feed)
	}
	return sourced{Part: p, key: f.Key, name: r.Host.Pseudonym}
}

func (ev *evidence) earlierRows() (rows []Row) {
	families := []string{ev.reports[0].Family}
	for _, r := range ev.reports[1:] {
		if len(rows) < maxEarlier && !slices.Contains(families, r.Family) {
			families = append(families, r.Family)
			f := c2.Reported(r)
			rows = append(rows, Row{Text: f.Text, Time: f.Last, Family: r.Family, DstPort: r.DstPort})
		}
	}
	return rows
}

// takeListed removes what the rule has made of the same reports, and gives p its feeds. It reports whether
// the host is in the rule's case.
func (ev *evidence) takeListed(p *sourced) (isMember bool) {
	take := func(old sourced) bool {
		if old.Kind != p.Kind {
			return false
		}
		if old.Convicts() {
			p.Feeds = append(p.Feeds, old.Feeds...)
		}
		isMember = isMember || old.Case != 0
		return true
	}
	ev.parts = slices.DeleteFunc(ev.parts, take)
	ev.withdrawn = slices.DeleteFunc(ev.withdrawn, take)
	slices.Sort(p.Feeds)
	p.Feeds = slices.Compact(p.Feeds)
	return isMember
}
