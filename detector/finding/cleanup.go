package finding

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// IsAfterCleanup reports whether a host has cleaned up, and has sent a flow since.
func (w *Window) IsAfterCleanup(x graph.Vertex, f flow.OwnFlow) bool {
	if len(w.Verdicts.Cleaned) == 0 || !f.Known() {
		return false
	}
	at, isCleaned := w.Verdicts.Cleaned[w.View.Host(x).Pseudonym]
	return isCleaned && f.Time().After(at)
}

// Outranks reports whether one hit of a host is to be its finding rather than another. A host has one finding of each
// rule, so a large attack from before its cleanup, which no longer counts, must not hide a smaller one since.
func (w *Window) Outranks(x graph.Vertex, a, b *Hit) bool {
	isReturn := func(h *Hit) bool { return h.Weight >= Convicts && w.IsAfterCleanup(x, h.Flow) }
	if isReturn(a) != isReturn(b) {
		return isReturn(a)
	}
	return a.Weight > b.Weight || a.Weight == b.Weight && a.Count > b.Count
}
