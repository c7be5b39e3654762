package finding

import (
	"slices"
	"sort"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Proof describes a finding that only the number of its links makes. Anybody has one such link now and then,
// the next holder of the host's address too. So the newest flow of these links must not date the finding.
type Proof struct {
	// IsEvidence reports whether a link speaks against the host.
	IsEvidence func(Link) bool
	// FoundIn returns the first slice after which some of the links make the finding.
	FoundIn func(Links) (flow.Slice, bool)
	// Skipped is the newest flow to the targets that the collector only counted, if there are any.
	Skipped flow.OwnFlow
}

// SkippedFlow returns the newest flow to the targets of one count of the collector, if they are enough to date an attack.
// The collector goes on counting for hours after an attack has ended, when the host may try a dozen dead servers.
func SkippedFlow(sent *graph.Sent) flow.OwnFlow {
	const leastTargets = 100
	if uint64(sent.Skipped.Silent)+uint64(sent.Skipped.Answered) < leastTargets {
		return flow.OwnFlow{}
	}
	return sent.Flow
}

// AttackFlow returns a flow of the attack itself, among all links that a rule weighs. It begins in the middle of the
// newest links that make the finding on their own, and follows the flows for as long as they keep their pace.
func (ls Links) AttackFlow(p Proof) flow.OwnFlow {
	flows := ls.sortedFlows(p.IsEvidence)
	newest := ls.newestStretch(p).sortedFlows(p.IsEvidence)
	if len(newest) == 0 {
		return p.Skipped
	}
	middle := newest[len(newest)/2]
	if p.Skipped.Second >= middle.Second { // the few links of a thinned scan have no steady pace
		later := sort.Search(len(flows), func(i int) bool { return flows[i].Second > p.Skipped.Second })
		return p.Skipped.Newer(flows[later-1])
	}
	at, _ := slices.BinarySearchFunc(flows, middle, flow.OwnFlow.Compare)
	return follow(flows, at)
}

// newestStretch returns links of the newest slices that make the finding on their own.
func (ls Links) newestStretch(p Proof) Links {
	if ls.Len() == 0 {
		return ls
	}
	ls = ls.ByBeginning()
	newest := ls.Final().First()
	for span := flow.Slice(1); ; span *= 2 {
		from := sort.Search(ls.Len(), func(i int) bool { return newest-ls.At(i).First() < span })
		stretch := ls.with(ls.raw[from:])
		if until, found := p.FoundIn(stretch); found {
			return stretch.That(func(l Link) bool { return l.First() <= until })
		}
		if from == 0 {
			return ls
		}
	}
}

// SteadyFlow is [Links.AttackFlow] for a finding whose links are all evidence. It passes over a few stragglers.
func (ls Links) SteadyFlow() flow.OwnFlow {
	flows := ls.sortedFlows(func(Link) bool { return true })
	if len(flows) == 0 {
		return flow.OwnFlow{}
	}
	return follow(flows, max(len(flows)/2, len(flows)-2*paceFlows))
}

// sortedFlows returns the known flows of the links that are evidence, the oldest first.
func (ls Links) sortedFlows(isEvidence func(Link) bool) (flows []flow.OwnFlow) {
	for l := range ls.All() {
		if f := l.Flow(); f.Known() && isEvidence(l) {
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
