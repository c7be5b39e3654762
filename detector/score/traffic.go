package score

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Traffic is newer than a customer's evidence of some kind, and may be its bot's. It convicts nobody, but the bot
// has not been silent since. For the kind c2 it is the use of a possible C2 server of a case that is confirmed or alerts.
// For an attack it is what came after the evidence flow, which keeps clear of an attack's end.
type Traffic struct {
	Customer wire.Name
	Kind     string
	Time     time.Time // the beginning of its newest slice
}

type trafficKey struct {
	customer flow.Pseudonym
	kind     string
}

// noteTraffic keeps the newest traffic of each customer and kind.
func (s *scorer) noteTraffic(customer cases.Member, kind string, last flow.Slice) {
	key := trafficKey{customer.Host.Pseudonym, kind}
	if at := s.beginOf(last); at.After(s.traffic[key].Time) {
		s.traffic[key] = Traffic{wire.Name{Pseudonym: customer.Host.Pseudonym, Generation: customer.Generation}, kind, at}
	}
}

func (s *scorer) beginOf(slice flow.Slice) time.Time {
	return s.EndOf(slice).Add(-s.sliceLength()).UTC()
}

// addAttack notes the links of an attack that are newer than its evidence flow. p is the customer's part of the finding.
func (s *scorer) addAttack(ev *evidence, f *finding.Finding, p Part) {
	isAttack := p.Convicts() && p.HasFlow() && f.Listing == nil && f.Target == flow.Pseudonym{}
	hasLastFlow := p.Time.Equal(f.Last) // else the later links are another holder's
	if isAttack && hasLastFlow && s.EndOf != nil && s.beginOf(f.Slice).After(p.Time) {
		s.noteTraffic(cases.Member{Host: ev.host, Generation: ev.generation}, f.Kind, f.Slice)
	}
}

// listTraffic adds the uses of the servers that may control a botnet, and lists all traffic.
func (s *scorer) listTraffic(l *Lists) {
	for _, botnet := range s.Botnets {
		x := s.known.Find(botnet.Case)
		if x == nil || !x.IsFollowed() {
			continue
		}
		for _, server := range slices.Concat(botnet.Listed, botnet.Others) {
			if x.MayBeControlledBy(s.known.Name(cases.Member{Host: server.Host}).Host) {
				s.addUses(server.Uses, l)
			}
		}
	}
	isSuspected := s.known.Suspected()
	for _, server := range s.Suspected {
		if isSuspected[s.name(server.Host.Pseudonym)] { // a verdict may be newer than the epoch
			s.addUses(server.Uses, l)
		}
	}
	l.Traffic = slices.SortedFunc(maps.Values(s.traffic), func(a, b Traffic) int {
		return cmp.Or(bytes.Compare(a.Customer.Pseudonym[:], b.Customer.Pseudonym[:]), cmp.Compare(a.Kind, b.Kind))
	})
}

func (s *scorer) addUses(uses []succession.Use, l *Lists) {
	for _, u := range uses {
		m := s.known.Name(cases.Member{Host: u.Client, Generation: u.Generation})
		client := m.Host.Pseudonym
		isFinding := func(p Part) bool { return p.Kind == c2.Rule.Name && p.Convicts() && !p.Time.Before(s.beginOf(u.Last)) }
		isEvidence := slices.ContainsFunc(l.Of(client).Parts, isFinding)
		isExcused := s.isSpared(client, c2.Rule.Name) || s.known.DismissedAs(client, c2.Rule.Name, flow.Pseudonym{}) != ""
		if !isEvidence && !isExcused {
			s.noteTraffic(m, c2.Rule.Name, u.Last)
		}
	}
}
