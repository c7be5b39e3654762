package probe

import (
	"math/bits"

	"github.com/flowhound/flowhound/internal/flow"
)

// scanners remembers the outside hosts that probed many customers lately, in a table of fixed size.
type scanners struct {
	slots []scanner // made at the first use
	seed  uint64
	hour  uint32
}

// scanner is an outside host and the customers that it probed.
type scanner struct {
	targets uint64 // a bit for each of 64 classes of customers (linear counting, Whang et al. 1990)
	tag     uint32
	hour    uint32 // of the newest probe
}

const (
	scannerBits = 18 // the Internet has some 200,000 scanners a day: 4 MB
	// scanning is how many bits of targets make a scanner: 30 customers on average.
	scanning = 24
	// forgetHours after its last probe a host is no scanner any more.
	forgetHours = 24
)

const hourMS = 3_600_000

func (s *scanners) setTime(nowMS int64) {
	if s.slots == nil {
		s.slots = make([]scanner, 1<<scannerBits)
	}
	s.hour = uint32(nowMS / hourMS)
}

// slot returns the place of a host, its tag, and the number of targets of whoever is there.
func (s *scanners) slot(host *flow.Addr) (x *scanner, tag uint32, targets int) {
	h := hashHost(host, s.seed)
	if x = &s.slots[h>>(64-scannerBits)]; int32(s.hour-x.hour) < forgetHours {
		targets = bits.OnesCount64(x.targets)
	}
	return x, uint32(h), targets
}

// note notes that an outside host probed a customer.
func (s *scanners) note(outside, customer *flow.Addr) {
	x, tag, targets := s.slot(outside)
	if x.tag != tag && targets >= scanning/2 {
		return // a busy scanner keeps its place
	}
	if x.tag != tag || targets == 0 {
		*x = scanner{tag: tag}
	}
	x.targets, x.hour = x.targets|1<<(hashHost(customer, s.seed)&63), s.hour
}

// has reports whether an outside host is a scanner.
func (s *scanners) has(outside *flow.Addr) bool {
	x, tag, targets := s.slot(outside)
	return x.tag == tag && targets >= scanning
}
