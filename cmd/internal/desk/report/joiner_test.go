package report

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
)

// joiner gives the findings of a test to their customers as a detector does, but has the table's answers at once.
type joiner struct {
	trails result.Trails
}

// attribute returns the list for some findings by their hosts, and the endings of those that have moved.
func (j *joiner) attribute(keys *keyring, table *subscribers.Table, now time.Time, found map[string]notice.Host) (list map[string]notice.Host, ended []api.Ending) {
	r := result.Result{EndOf: func(flow.Slice) time.Time { return time.Time{} }, Trails: j.trails}
	for name, h := range found {
		r.Subjects = append(r.Subjects, subjectOf(keys, name, h.Findings))
	}
	slices.SortFunc(r.Subjects, func(a, b finding.Subject) int { return a.Compare(b.Host) })
	r.Attribute(nil)
	permuters := []*pseudonym.Permuter{keys.permuters[keys.Newest()]}
	answers := table.Answer(r.Questions(nil), now, slices.AppendSeq(permuters, maps.Values(keys.permuters))...)
	r.Trails = j.trails
	r.Attribute(answers)
	j.trails = r.Trails

	list = map[string]notice.Host{}
	for _, s := range r.Subjects {
		host := s.Pseudonym.Text(s.Generation)
		for i, p := range found[host].Findings {
			for _, join := range r.JoinsOf(s.Host, &s.Findings[i]) {
				customer := host
				if join != nil {
					customer = join.Subscriber.Host.Pseudonym.Text(join.Subscriber.Generation)
					p.Flow = join.Flow(flow.OwnFlow{}).Evidence()
					p.Time = p.Flow.Time
				}
				if join.IsEvidence() {
					list[customer] = notice.Host{Score: 85, Findings: append(list[customer].Findings, p)}
				}
				if join != nil && join.Sole {
					ended = append(ended, api.Ending{Pseudonym: host, Kind: p.Kind, By: score.ByAttribution, Holder: customer})
				}
			}
		}
	}
	return list, ended
}

func subjectOf(keys *keyring, name string, parts []score.Part) (s finding.Subject) {
	_, s.Generation, _ = flow.ParsePseudonym(name)
	s.Pseudonym, _, _ = flow.ParsePseudonym(name)
	if p := keys.permuters[s.Generation]; p != nil {
		s.Host = p.Host(flow.AddrFrom(keys.address(name)))
	}
	for _, p := range parts {
		sent := flow.LastFlow{Second: uint32(p.Flow.Time.Unix()), Proto: p.Flow.Proto, SrcPort: p.Flow.SrcPort, DstPort: p.Flow.DstPort}
		f := finding.Finding{Kind: p.Kind, Key: fmt.Sprint(p.Case), Weight: p.Weight, Flow: flow.OwnFlow{LastFlow: sent}}
		var public wire.Name
		f.Flow.Translated = public.UnmarshalText([]byte(p.Flow.Public)) == nil
		f.Flow.Public, f.Flow.Generation = public.Pseudonym, public.Generation
		s.Findings = append(s.Findings, f)
	}
	return s
}
