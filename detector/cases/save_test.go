package cases

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/fill"
)

// Every field of the cases survives a checkpoint, also one that is added later. Only what must
// fit other fields is not random.
func TestCheckpointRoundTrip(t *testing.T) {
	for seed := range uint64(50) {
		c := New(day)
		fill.Random(rand.New(rand.NewPCG(seed, 0)), &c.state)
		c.At, c.Last, c.Servers = c.At+200, c.Last+2, servers(c.Servers)
		c.Roster.Records = c.Roster.Records[:min(1, len(c.Roster.Records))] // more must be in order
		slices.SortFunc(c.Dismissals, compareDismissals)
		slices.SortFunc(c.Cleanups, compareCleanups)
		slices.SortFunc(c.PastCleanups, comparePastCleanups)
		slices.SortFunc(c.Stays, compareStays)
		for i := range c.Known {
			x := &c.Known[i]
			x.Number, x.Seen, x.Hosts, x.Verdict.Is = uint32(i+1), x.Seen+200, x.Hosts+3, Botnet
			c.At = max(c.At, x.Seen)
			x.Members, x.Former = unique(append(x.Members, Member{Host: host(1)})), Former(unique(Members(x.Former)))
			x.Pairs, x.Served = Pairs{{0, 1}}, servers(x.Served)
			x.Shown = Former(servers(Members(x.Shown)))
			for j := range x.Shown {
				x.Shown[j].Last = x.Seen
			}
			x.Bots = servers(x.Bots)
			x.setTracks(x.Tracks)
			for j := range x.Tracks {
				x.Tracks[j].Bots = Former(servers(Members(x.Tracks[j].Bots)))
			}
			for j := range x.Members {
				x.Members[j].Last = 0 // it has not left
			}
			for j := range x.Former {
				x.Former[j].Last += 100
			}
			for _, list := range [][]Member{x.Members, x.Former} {
				for j := range list {
					list[j].Flow.Translated = list[j].Flow.Known() // no other has a public address
				}
			}
			x.CentreName = "" // only in a title
			x.Lapse = 0       // follows from the endpoints
			if x.Shared != nil {
				x.Shared.Partial = false // only an epoch's group convicts
			}

			x.Contacts, x.FirstContacts, x.CustomerBits, x.Flows = nil, nil, nil, nil // only in the checkpoint
			x.Rule, x.Dismissed, x.AllDismissed = "", 0, false                        // follows from the rules in force
		}
		again := New(day)
		if err := again.Restore(c.Save()); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if !reflect.DeepEqual(again.state, c.state) {
			t.Fatalf("seed %d:\ngot  %+v\nwant %+v", seed, again.state, c.state)
		}
	}
}

// servers returns hosts as a list of servers has them: who they are, and since when.
func servers(hosts Members) Members {
	for i, m := range hosts {
		hosts[i] = Member{Host: m.Host, Generation: m.Generation, Since: m.Since}
	}
	return unique(hosts)
}
