package graph

import (
	"math"

	"github.com/flowhound/flowhound/internal/flow"
)

// Span is the time of the links that customers began, visits included.
type Span struct {
	Began       flow.Slice // of the oldest link
	First, Last flow.Slice // the earliest and the latest of their last uses
}

// NoSpan returns the span of no link.
func NoSpan() Span { return Span{Began: math.MaxUint32, First: math.MaxUint32} }

// Join returns the span of the links of both.
func (s Span) Join(other Span) Span {
	return Span{min(s.Began, other.Began), min(s.First, other.First), max(s.Last, other.Last)}
}

// span returns that of the graph's links. A few of them usually show that it is the whole window.
func (g *Graph) span() Span {
	span, whole := NoSpan(), Span{g.oldest, g.oldest, g.newest}
	for _, p := range g.livePairs {
		if dir := p.calling(); p.live(dir) && !isOutside(p.ends, dir) {
			last := wide(g.oldest, p.seen[dir])
			span = span.Join(Span{p.first(g.oldest), last, last})
		}
		if span == whole {
			break
		}
	}
	return span
}
