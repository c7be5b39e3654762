package score

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Use says that a customer has used a server of a confirmed botnet's case after its newest evidence. That
// convicts nobody, but its bot may only have moved.
type Use struct {
	Customer wire.Name
	Time     time.Time // the beginning of the newest slice with such a use
}

// listUses notes the uses of the servers that may control a confirmed botnet.
func (s *scorer) listUses(l *Lists) {
	newest := map[flow.Pseudonym]Use{}
	for _, botnet := range s.Botnets {
		x := s.known.Find(botnet.Case)
		if x == nil || !x.ListsServers() {
			continue
		}
		for _, server := range slices.Concat(botnet.Listed, botnet.Others) {
			if x.MayBeControlledBy(s.known.Name(cases.Member{Host: server.Host}).Host) {
				s.addUses(newest, server.Uses, l)
			}
		}
	}
	l.Uses = slices.SortedFunc(maps.Values(newest), func(a, b Use) int {
		return bytes.Compare(a.Customer.Pseudonym[:], b.Customer.Pseudonym[:])
	})
}

func (s *scorer) addUses(newest map[flow.Pseudonym]Use, uses []succession.Use, l *Lists) {
	for _, u := range uses {
		m := s.known.Name(cases.Member{Host: u.Client, Generation: u.Generation})
		client := m.Host.Pseudonym
		at := s.EndOf(u.Last).Add(-s.sliceLength())
		isFinding := func(p Part) bool { return p.Kind == c2.Rule.Name && p.Convicts() && !p.Time.Before(at) }
		isEvidence := slices.ContainsFunc(l.Of(client).Parts, isFinding)
		isExcused := s.isSpared(client, c2.Rule.Name) || s.known.DismissedAs(client, c2.Rule.Name, flow.Pseudonym{}) != ""
		if !isEvidence && !isExcused && at.After(newest[client].Time) {
			newest[client] = Use{wire.Name{Pseudonym: client, Generation: m.Generation}, at.UTC()}
		}
	}
}
