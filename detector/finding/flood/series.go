package flood

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// A stream has one receiver, or a few that it uses again. A bot has a new victim for each attack. So bursts of
// datagrams that prove nothing one by one convict as a series, and no reply needs to be exported for that.

// The victims in a day that make a series. The more its bursts are like a program's, the more it takes.
const (
	fewVictims     = 3
	severalVictims = 4
	mostVictims    = 8
)

// series has the bursts of a host that belong to a series, each with the number of its victims.
type series map[*graph.Burst]int

// seriesOf returns the series of a host.
func (c *company) seriesOf(w *finding.Window, x graph.Vertex) series {
	if len(w.Activity.Sent(x)) < fewVictims { // most hosts
		return nil
	}
	strikes := c.strikesOf(w, x)
	slices.SortStableFunc(strikes, func(a, b strike) int { return cmp.Compare(a.LastMS, b.LastMS) })
	// Old attacks must not make a return of one upload after the cleanup.
	cleanup := slices.IndexFunc(strikes, func(s strike) bool { return w.IsAfterCleanup(x, s.Flow) })
	if cleanup < 0 {
		cleanup = len(strikes)
	}
	found := series{}
	found.search(strikes[:cleanup])
	found.search(strikes[cleanup:])
	return found
}

// search adds the series among strikes that are ordered by their ends.
func (s series) search(strikes []strike) {
	for _, least := range []int{fewVictims, severalVictims, mostVictims} {
		fitting := slices.DeleteFunc(slices.Clone(strikes), func(s strike) bool { return s.needs > least })
		for first := range fitting {
			s.add(firstDay(fitting[first:]), least)
		}
	}
}

// add adds some strikes if they have enough victims.
func (s series) add(strikes []strike, least int) {
	victims := countVictims(strikes)
	if victims < least {
		return
	}
	for _, each := range strikes {
		s[each.Burst] = max(s[each.Burst], victims)
	}
}

// firstDay returns the strikes that ended within a day of the first one.
func firstDay(strikes []strike) []strike {
	const most = 50 // bounds the work for a busy bot
	endMS := strikes[0].LastMS + (24 * time.Hour).Milliseconds()
	n := 1
	for n < min(len(strikes), most) && strikes[n].LastMS < endMS {
		n++
	}
	return strikes[:n]
}

// countVictims returns how many addresses were struck one after another.
func countVictims(strikes []strike) int {
	var counted []strike
	for _, s := range strikes {
		repeats := func(earlier strike) bool {
			return s.link.Peer() == earlier.link.Peer() || s.runsBeside(earlier.Burst) || s.mayShareProgram(&earlier)
		}
		if !slices.ContainsFunc(counted, repeats) {
			counted = append(counted, s)
		}
	}
	return len(counted)
}

// runsBeside reports whether most of a burst overlaps one that ended no later, as the copies of a stream do.
func (b *burst) runsBeside(earlier *graph.Burst) bool {
	overlapMS := earlier.LastMS - max(b.FirstMS, earlier.FirstMS)
	return 2*overlapMS > b.LastMS-b.FirstMS
}

// mayShareProgram reports whether two receivers may be servers of one program, which keeps to a range of ports.
func (s *strike) mayShareProgram(o *strike) bool {
	const portRange = 100
	p, q := s.Flow.DstPort, o.Flow.DstPort
	areNear := max(p, q)-min(p, q) < portRange
	return areNear && s.mayGoToServer() && o.mayGoToServer()
}

// mayGoToServer reports whether a program could send such UDP to the burst's port.
func (b *burst) mayGoToServer() bool {
	fitsNoClient := b.takesNoBulk() || b.fitsNoTransfer() && b.isFasterThanStreams()
	return b.Proto == finding.UDP && !fitsNoClient
}
