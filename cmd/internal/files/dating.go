package files

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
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
	interim := s.eachInterim(func(now roster.Time, news []roster.News) {
		var times []roster.News
		for _, n := range news {
			if host := flow.Addr(n.Pseudonym); undated[host] && n.Found != (roster.Span{}) {
				times = append(times, roster.News{Mark: roster.Mark{Pseudonym: n.Pseudonym, Found: n.Found}})
				delete(undated, host)
			}
		}
		s.step(now, times)
	})
	return s.recording.Review(trafficToFind(undated, last, holders), func(r *replay.Result) bool {
		interim(r)
		return len(undated) > 0
	})
}

// trafficToFind returns the hosts whose traffic it takes to find some bots of an epoch again, nil for all hosts.
// A rule judges a bot by its own links, while a P2P botnet stands out only against the whole network.
func trafficToFind(bots map[flow.Addr]bool, e *epoch.Epoch, holders *replay.Holders) map[flow.Addr]bool {
	convicts := func(f finding.Finding) bool { return f.Weight >= finding.Convicts && f.Kind != c2.Listed.Name }
	onlyInGroups := maps.Clone(bots)
	for _, subject := range e.Subjects {
		if slices.ContainsFunc(subject.Findings, convicts) {
			delete(onlyInGroups, replay.Addr(subject.Host))
		}
	}
	if len(onlyInGroups) > 0 {
		return nil
	}
	hosts := maps.Clone(bots)
	for subscriber, address := range holders.All {
		if bots[subscriber] {
			hosts[address] = true
		}
	}
	return hosts
}
