package finding

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Flow returns the newest flow that a host sent on the service of one of its links, the zero value if
// none is known.
func (w *Window) Flow(x graph.Vertex, l *graph.Outbound) flow.OwnFlow {
	f := w.Activity.Flows().Between(w.View.Host(x), w.View.Host(l.Peer))
	if f.Proto != l.Proto || f.DstPort != l.Port && flow.HasPorts(f.Proto) {
		return flow.OwnFlow{}
	}
	return f
}

// LinksThat returns those links of a host for which is holds.
func (w *Window) LinksThat(x graph.Vertex, is func(*graph.Outbound) bool) (found []graph.Outbound) {
	all := w.Activity.Links(x)
	for i := range all {
		if is(&all[i]) {
			found = append(found, all[i])
		}
	}
	return found
}

// NewestFlow returns the newest [Window.Flow] of some links.
func (w *Window) NewestFlow(x graph.Vertex, links []graph.Outbound) (newest flow.OwnFlow) {
	for i := range links {
		newest = newest.Newer(w.Flow(x, &links[i]))
	}
	return newest
}

// SteadyFlow is [Window.NewestFlow] for a finding that only the number of its links makes. Anybody has one
// such link now and then, the next holder of the host's address too. So it passes over the last flows if
// they come far slower than those before them.
func (w *Window) SteadyFlow(x graph.Vertex, links []graph.Outbound) flow.OwnFlow {
	return w.SteadyFlowAfter(x, links, flow.OwnFlow{})
}

// SteadyFlowAfter is [Window.SteadyFlow] for an attack of which one flow is known already: the newest one to
// the targets that the collector only counted. A few newer links do not replace that flow.
func (w *Window) SteadyFlowAfter(x graph.Vertex, links []graph.Outbound, known flow.OwnFlow) flow.OwnFlow {
	var flows []flow.OwnFlow
	for i := range links {
		if f := w.Flow(x, &links[i]); f.Second > known.Second {
			flows = append(flows, f)
		}
	}
	if len(flows) == 0 || known.Known() && len(flows) <= mostStragglers {
		return known
	}
	slices.SortFunc(flows, flow.OwnFlow.Compare)
	return lastSteady(flows[max(0, len(flows)-3*mostStragglers):])
}

// mostStragglers is how many flows after an attack are passed over. More are a finding of their own.
const mostStragglers = 32

// lastSteady returns the newest of some sorted flows that keeps their pace.
func lastSteady(flows []flow.OwnFlow) flow.OwnFlow {
	const (
		run            = 8 // flows, whose span is their pace
		slower, slackS = 2, 10
	)
	if len(flows) <= run {
		return flows[len(flows)-1]
	}
	spans := make([]uint64, len(flows)-run) // from each flow to the one that is a run later
	for i := range spans {
		spans[i] = uint64(flows[i+run].Second - flows[i].Second)
	}
	usual := slices.Sorted(slices.Values(spans))[len(spans)/2]
	last := len(spans) - 1
	for spans[last] > slower*usual+slackS {
		last--
	}
	// A slow attack has pauses in which a stranger's flow keeps the pace. The start of the run is safe.
	if isSlow := usual > run*slackS; isSlow {
		return flows[last]
	}
	return flows[last+run]
}
