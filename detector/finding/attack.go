package finding

import (
	"cmp"
	"slices"
	"sort"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Attack is a finding that only the number of its links makes. Anybody has one such link now and then, the
// next holder of the host's address too. So the newest flow of these links must not date the finding.
type Attack struct {
	Links []graph.Outbound // all that the rule weighs
	// IsEvidence reports whether a link speaks against the host.
	IsEvidence func(*graph.Outbound) bool
	// FoundIn returns the first slice after which some of the links make the finding. It may reorder them.
	FoundIn func([]graph.Outbound) (flow.Slice, bool)
	// Skipped is the newest flow to the targets that the collector only counted, if there are any.
	Skipped flow.OwnFlow
}

// AttackFlow returns a flow of the attack itself. It begins in the middle of the newest links that make the
// finding on their own, and follows the flows for as long as they keep their pace.
func (w *Window) AttackFlow(x graph.Vertex, a Attack) flow.OwnFlow {
	flows, newest := w.sortedFlows(x, a.Links, a.IsEvidence), w.sortedFlows(x, a.newestStretch(), a.IsEvidence)
	if len(newest) == 0 {
		return a.Skipped
	}
	middle := newest[len(newest)/2]
	if a.Skipped.Second >= middle.Second { // the few links of a thinned scan have no steady pace
		later := sort.Search(len(flows), func(i int) bool { return flows[i].Second > a.Skipped.Second })
		return a.Skipped.Newer(flows[later-1])
	}
	at, _ := slices.BinarySearchFunc(flows, middle, flow.OwnFlow.Compare)
	return follow(flows, at)
}

// newestStretch returns links of the newest slices that make the finding on their own.
func (a *Attack) newestStretch() []graph.Outbound {
	if len(a.Links) == 0 {
		return nil
	}
	links := slices.Clone(a.Links)
	slices.SortStableFunc(links, func(a, b graph.Outbound) int { return cmp.Compare(a.First(), b.First()) })
	newest := links[len(links)-1].First()
	for span := flow.Slice(1); ; span *= 2 {
		from := slices.IndexFunc(links, func(l graph.Outbound) bool { return newest-l.First() < span })
		stretch := slices.Clone(links[from:])
		if until, found := a.FoundIn(stretch); found {
			return slices.DeleteFunc(stretch, func(l graph.Outbound) bool { return l.First() > until })
		}
		if from == 0 {
			return links
		}
	}
}

// SteadyFlow is [Window.AttackFlow] for a finding whose links are all evidence. It passes over a few stragglers.
func (w *Window) SteadyFlow(x graph.Vertex, links []graph.Outbound) flow.OwnFlow {
	flows := w.sortedFlows(x, links, func(*graph.Outbound) bool { return true })
	if len(flows) == 0 {
		return flow.OwnFlow{}
	}
	return follow(flows, max(len(flows)/2, len(flows)-2*paceFlows))
}

// sortedFlows returns the known flows of those links for which is holds, the oldest first.
func (w *Window) sortedFlows(x graph.Vertex, links []graph.Outbound, is func(*graph.Outbound) bool) (flows []flow.OwnFlow) {
	for i := range links {
		if f := w.Flow(x, &links[i]); f.Known() && is(&links[i]) {
			flows = append(flows, f)
		}
	}
	slices.SortFunc(flows, flow.OwnFlow.Compare)
	return flows
}

// paceFlows is the number of flows from which their pace is taken.
const paceFlows = 16

// follow returns the last of some sorted flows that keeps the pace of those around a given one.
func follow(flows []flow.OwnFlow, at int) flow.OwnFlow {
	const (
		// Random pauses of an attack are longer than so many usual ones once in a thousand, and once in four.
		endsAttack, isLate = 10, 2
		slowS              = 10
		safeFlows          = 4
	)
	usual := usualPause(flows[max(0, at-paceFlows/2):min(len(flows), at+paceFlows/2+1)])
	pauseBefore := func(i int) uint32 { return flows[i].Second - flows[i-1].Second }
	last := at
	for last+1 < len(flows) && pauseBefore(last+1) <= endsAttack*usual {
		last++
	}
	for last > at && pauseBefore(last) > isLate*usual {
		last--
	}
	if usual > slowS { // a stranger's flow may keep so slow a pace by chance
		last = max(at, last-safeFlows)
	}
	return flows[last]
}

// usualPause returns the median pause between some sorted flows, in seconds, and at least 1.
func usualPause(flows []flow.OwnFlow) uint32 {
	pauses := []uint32{1}
	for i := 1; i < len(flows); i++ {
		pauses = append(pauses, flows[i].Second-flows[i-1].Second)
	}
	slices.Sort(pauses)
	return max(1, pauses[len(pauses)/2])
}
