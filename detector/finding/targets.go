package finding

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
)

// LongestList is the number of targets beyond which a host does not work through a list. A pool of relays,
// a fleet of servers, an office's correspondents and a LAN all have fewer addresses.
const LongestList = 1000

// ShortList is that number where lists are shorter: for login servers, mail servers and UDP peers.
const ShortList = LongestList / 2

// Targets tells whether new targets keep coming, or a host retries a finite list. Each link is added once,
// so retries add nothing. The zero value has no targets.
type Targets struct {
	Seen        int // links that were added
	once, twice int // of these, those with so many samples
	rate        uint64
}

// Add adds the target of a link.
func (t *Targets) Add(l *graph.Outbound) {
	t.Seen++
	t.rate = max(t.rate, l.Rate.AtLeast())
	switch samples(l) {
	case 1:
		t.once++
	case 2:
		t.twice++
	}
}

// Estimate returns the number of different targets, with those that sampling hides. If most targets were
// sampled once, far more were not sampled at all. If they come again, the list is known (Chao 1987).
func (t *Targets) Estimate() int {
	// A list may show few repeats by chance, so they count at about their upper confidence bound.
	mostTwice := t.twice + 2*int(math.Sqrt(float64(t.twice))) + 2
	hidden := t.once * (t.once - 1) / (2 * mostTwice)
	return min(t.Seen+hidden, t.Seen*int(t.rate))
}

// samples returns how often a link was sampled.
func samples(l *graph.Outbound) uint64 {
	flows := uint64(max(1, l.Flows))
	if l.Proto != TCP || l.Answered {
		return flows
	}
	const usualSYN = 60 // bytes; a SYN and its retries are one flow
	syns := (uint64(l.Bytes)/l.Rate.N() + usualSYN/2) / usualSYN
	return max(flows, syns)
}

// InOrder yields links slice by slice, in the order in which they began. It reorders the links.
//
// A rule that weighs links judges the host after each slice, and keeps the first verdict that convicts. So
// nothing that the host does later can acquit it.
func InOrder(links []graph.Outbound) iter.Seq[[]graph.Outbound] {
	slices.SortStableFunc(links, func(a, b graph.Outbound) int { return cmp.Compare(a.First(), b.First()) })
	return func(yield func([]graph.Outbound) bool) {
		for rest := links; len(rest) > 0; {
			n := 1
			for n < len(rest) && rest[n].First() == rest[0].First() {
				n++
			}
			if !yield(rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}
