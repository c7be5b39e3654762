package finding

import (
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
