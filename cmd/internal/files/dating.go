package files

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/internal/flow"
)

// date finds out when the hosts in BOTH were first found, which is all that HOURS_EARLIER needs. It replays their
// traffic until each is found again. That lacks what the rest of the network tells, so it changes no count.
func (s *scoreboard) date(last *epoch.Epoch, holders *replay.Holders) error {
	undated := map[flow.Addr]bool{}
	for _, m := range s.board {
		if m.Found != (roster.Span{}) && m.Reported != (roster.Span{}) {
			undated[flow.Addr(m.Pseudonym)] = true
		}
	}
	if len(undated) == 0 {
		return nil
	}
	upheld := convictionsOf(last)
	interim := s.eachInterim(func(e *epoch.Epoch, known *cases.Cases) {
		upheld.dropOthers(e)
		now, news := s.newsOf(e, known)
		var times []roster.News
		for _, n := range news {
			if host := flow.Addr(n.Pseudonym); undated[host] && n.Found != (roster.Span{}) {
				times = append(times, roster.News{Mark: roster.Mark{Pseudonym: n.Pseudonym, Found: n.Found}})
				delete(undated, host)
			}
		}
		s.step(now, times)
	})
	return s.recording.Review(upheld.trafficToFind(undated, holders), func(r *replay.Result) bool {
		interim(r)
		return len(undated) > 0
	})
}

// convictions are the findings by which rules convict each host for its traffic.
type convictions map[flow.Addr][]finding.Finding

func convictionsOf(e *epoch.Epoch) convictions {
	all := convictions{}
	for _, subject := range e.Subjects {
		host := replay.Addr(subject.Host)
		for _, f := range subject.Findings {
			if f.Weight >= finding.Convicts && f.Kind != c2.Listed.Name {
				all[host] = append(all[host], f)
			}
		}
	}
	return all
}

// dropOthers leaves an earlier epoch only the findings that are among the convictions. Without the other customers,
// an outage looks like a scan, and a listed web site like a C2 server.
func (c convictions) dropOthers(e *epoch.Epoch) {
	for i := range e.Subjects {
		subject := &e.Subjects[i]
		subject.Findings = slices.DeleteFunc(subject.Findings, func(f finding.Finding) bool {
			isSame := func(upheld finding.Finding) bool { return upheld.Kind == f.Kind && upheld.Key == f.Key }
			return !slices.ContainsFunc(c[replay.Addr(subject.Host)], isSame)
		})
	}
}

// trafficToFind returns the hosts whose traffic it takes to find some bots again, nil for all hosts. A rule judges
// a bot by its own links, while a P2P botnet stands out only against the whole network.
func (c convictions) trafficToFind(bots map[flow.Addr]bool, holders *replay.Holders) map[flow.Addr]bool {
	for bot := range bots {
		if isOnlyInGroup := len(c[bot]) == 0; isOnlyInGroup {
			return nil
		}
	}
	hosts := maps.Clone(bots)
	for subscriber, address := range holders.All {
		if bots[subscriber] {
			hosts[address] = true
		}
	}
	return hosts
}
