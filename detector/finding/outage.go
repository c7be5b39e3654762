package finding

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// FailsWithOthers reports whether an unanswered link may be part of an outage: many customers try the same
// dead server, or many failed at the same moment. A probe is no victim of the moment.
func (l Link) FailsWithOthers() bool {
	isSharedServer := l.w.Peers(l.Peer()) >= graph.Popular
	return isSharedServer || l.w.outages[l.First()] && !l.IsProbe()
}

// IsKnownServer reports whether a link failed at an address that answers others. The host has a broken path.
func (l Link) IsKnownServer() bool {
	isNeighbour := l.w.View.Has(l.Peer(), graph.Customer) // a worm tries those in turn
	return l.Reply() == AnswerNo && l.w.Serves(l.Peer()) && !isNeighbour
}

// IsSharedTarget reports whether a link failed at a dead address that another host tries too. The two run the
// same program, for hosts that guess addresses hardly ever meet.
func (l Link) IsSharedTarget() bool {
	isNeighbour := l.w.View.Has(l.Peer(), graph.Customer)
	return l.IsDead() && l.w.Peers(l.Peer()) > 1 && !isNeighbour
}

// severalFailures are the new targets with which a customer fails in the slice of an outage.
const severalFailures = 5

// failures is what a node tells the others about its customers.
type failures struct {
	graph.Span                    // of their links
	Customers  map[flow.Slice]int // that failed with several new targets
}

// findOutages finds the slices in which many customers failed at once. It takes one round.
func (w *Window) findOutages() error {
	all, err := round.Gather(w.Ring, w.ownFailures())
	if err != nil {
		return err
	}
	sum := failures{Span: graph.NoSpan(), Customers: map[flow.Slice]int{}}
	for _, node := range all {
		sum.Span = sum.Join(node.Span)
		for s, n := range node.Customers {
			sum.Customers[s] += n
		}
	}
	w.began = sum.Began
	// File sharers fail all day, so an outage must stand out from the usual slice.
	const timesUsual = 5
	least := max(graph.Popular, timesUsual*sum.median())
	w.outages = map[flow.Slice]bool{}
	for s, n := range sum.Customers {
		w.outages[s] = n >= least
	}
	return nil
}

// median returns the number of failing customers in the median slice.
func (f *failures) median() int {
	var counts []int
	for _, n := range f.Customers {
		counts = append(counts, n)
	}
	slices.Sort(counts)
	span := int(f.Last) - int(f.First) + 1
	middle := len(counts) - 1 - span/2 // the slices without a count come first
	if middle < 0 || middle >= len(counts) {
		return 0
	}
	return counts[middle]
}

func (w *Window) ownFailures() failures {
	own := failures{Span: w.Activity.Span(), Customers: map[flow.Slice]int{}}
	targets := map[flow.Slice]int{} // of one customer
	for x := range w.View.OwnedVertices() {
		if !w.Activity.IsFlagged(x) {
			continue
		}
		links := w.Links(x)
		isJudged := w.Customers() == 0 || w.View.Has(x, graph.Customer)
		if links.Len() < severalFailures || !isJudged {
			continue
		}
		clear(targets)
		for l := range links.All() {
			if l.isAnswered() || l.Reply() != AnswerNo || l.IsProbe() {
				continue
			}
			targets[l.First()]++
			if targets[l.First()] == severalFailures {
				own.Customers[l.First()]++
			}
		}
	}
	return own
}
