package result

import (
	"hash/fnv"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/packed"
)

// Trails are the evidence flows that findings have had within the window. A finding has only one, and
// that may turn out to be another holder's.
type Trails = packed.Rows[Step]

// Step is a flow in the trail of a finding.
type Step struct {
	Finding uint64 // a hash of its host, kind and case
	Flow    flow.OwnFlow
}

// findingID tells the findings of a result apart.
type findingID struct {
	host, target flow.Pseudonym
	kind, key    string
}

func (id findingID) hash() uint64 {
	h := fnv.New64a()
	h.Write(slices.Concat(id.host[:], id.target[:], []byte(id.kind+"\x00"+id.key)))
	return h.Sum64()
}

// unanswered is how many of the newest flows of a finding may still lack their answer, which takes two epochs.
const unanswered = 3

// trails takes the [Trails] from one epoch to the next.
type trails struct {
	earlier, next Trails
	flows         map[uint64][]flow.OwnFlow // of earlier, until the finding is in next
}

func (r *Result) openTrails() *trails {
	t := &trails{flows: map[uint64][]flow.OwnFlow{}}
	begin := r.EndOf(max(r.OldestSlice, 1) - 1)
	for _, step := range r.Trails {
		if !step.Flow.Time().Before(begin) {
			t.earlier = append(t.earlier, step)
			t.flows[step.Finding] = append(t.flows[step.Finding], step.Flow)
		}
	}
	return t
}

// with returns the flows of a finding with its present one, ascending. That need not be the newest.
func (t *trails) with(id findingID, present flow.OwnFlow) []flow.OwnFlow {
	flows := append(t.flows[id.hash()], present)
	slices.SortFunc(flows, flow.OwnFlow.Compare)
	return slices.Compact(flows)
}

// keep takes the first and the last of each run of flows with one answer, and returns them.
func (t *trails) keep(id findingID, trail []*Join) (kept []flow.OwnFlow) {
	isSameRun := func(a, b *Join) bool { return a.Subscriber == b.Subscriber && a.Proof == b.Proof && a.From == b.From }
	hash := id.hash()
	for i, j := range trail {
		isInside := i > 0 && i < len(trail)-unanswered && isSameRun(trail[i-1], j) && isSameRun(j, trail[i+1])
		if !isInside {
			t.next = append(t.next, Step{hash, j.flow})
			kept = append(kept, j.flow)
		}
	}
	delete(t.flows, hash)
	return kept
}

// close returns as many flows as can be asked about. A finding that has missed this epoch keeps its own.
func (t *trails) close() Trails {
	isReplaced := func(step Step) bool { return t.flows[step.Finding] == nil }
	all := slices.Concat(t.next, slices.DeleteFunc(t.earlier, isReplaced))
	return all[:min(len(all), wire.MaxQuestions)]
}
