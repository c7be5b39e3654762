package score

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A P2P group convicts through three listed hosts. When their entries end, it convicts no later member.
func TestGroupOfEndedEntries(t *testing.T) {
	f := func(name string, last wire.Seed, wantEnded bool) {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			epoch := func(members int, entry wire.Seed) {
				w.Groups, w.Listed, w.Entries = nil, nil, map[flow.Pseudonym][]wire.Seed{}
				g := w.group(overlay(func(f *finding.Facts) { f.Flow = 50_000 }), 1, members)
				for i := range g.Members[:3] {
					w.Entries[g.Members[i].Pseudonym] = []wire.Seed{entry}
					if entry.Doubt == "" {
						g.Members[i].Listed = true
						g.Seeds++
						w.Listed = append(w.Listed, result.Listed{Member: g.Members[i]})
					}
				}
				w.OldestSlice = w.At
				w.step()
				w.restart()
			}
			epoch(4, wire.Seed{})
			epoch(5, wire.Seed{})
			w.wantReviewed("1 2 3 4 5")
			epoch(6, wire.Seed{Until: 700})
			w.wantReviewed("1 2 3 4 5")
			epoch(6, last)
			w.wantReviewed("")
			if got := w.known.Find(1).ListingEnded; got != wantEnded {
				t.Errorf("got a listing that has ended: %t, want %t", got, wantEnded)
			}
		})
	}
	f("the window passes", wire.Seed{Until: 700, Doubt: wire.Outdated}, true)
	f("they are doubted", wire.Seed{Doubt: wire.LowConfidence}, false)
	f("only entries of long ago are left", wire.Seed{Until: 1, Doubt: wire.Outdated}, false)
}

// The graph has a flow under its address, also after the case has given its place to the subscriber.
func TestConvictionOfJoinedAddress(t *testing.T) {
	w := newLine(t)
	f := sent(connection(0, "feodo"), 3500)
	w.find(address, address, f)
	w.around(keyed("c2", f.Key), 0, address)
	w.Groups[0].Members[1].Flow = f.Flow
	w.wantRows(w.attribute(tenure()), subscriber)
	w.restart()
	verdicts := w.known.Verdicts()
	if got, _ := verdicts.Conviction(host(address).Pseudonym, host(0).Pseudonym); got != f.Flow {
		t.Errorf("got the flow %+v, want %+v", got, f.Flow)
	}
}
