package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// A line that gets a new address is two hosts for as long as the window has the old one. But the old
// one stops sending when the new one begins, so growth is measured by the hosts that send side by side.

const (
	// growth is the factor by which those must exceed the hosts that a person has judged.
	growth = 2
	// turnover is the factor for all hosts of the window, which catches bots that act one after another.
	// Few lines get ten addresses a day.
	turnover = 10
	// lateSlices is how long after a reconnect an exporter may still report flows of the old address.
	lateSlices = 1
)

// hasOutgrown reports whether a case has more hosts than new addresses of the judged ones explain.
func (x *Case) hasOutgrown(judged int) bool {
	if x.Hosts < growth*judged {
		return false
	}
	return x.Hosts >= turnover*judged || x.mostAtOnce() >= growth*judged
}

// mostAtOnce returns the largest number of hosts that were active at the same time. A host is active
// from its first contact in the case to its last, and always if no contact of it is known.
func (x *Case) mostAtOnce() int {
	var begins, ends []flow.Slice // an end is the first slice in which a successor may begin
	for _, m := range x.Members {
		if m.Contact == 0 {
			continue
		}
		begin := min(cmp.Or(m.First, m.Since), m.Contact)
		begins = append(begins, begin)
		ends = append(ends, max(begin+1, m.Contact-lateSlices))
	}
	slices.Sort(begins)
	slices.Sort(ends)
	most, ended := 0, 0
	for i, begin := range begins {
		for ends[ended] <= begin {
			ended++
		}
		most = max(most, i+1-ended)
	}
	always := x.Hosts - len(begins)
	return always + most
}
