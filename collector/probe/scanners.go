package probe

import (
	"math/bits"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/huge"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// scanners remembers the outside hosts that probed many customers lately, in a table of fixed size.
type scanners struct {
	slots []scanner // made at the first use
	seed  uint64
	hour  uint32
	noted []noted // not yet in slots
}

// noted is a probe whose slot was asked of the memory: the table is larger than the caches.
type noted struct {
	host   uint64 // hash of the outside host
	target uint64 // the bit of the customer's class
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
		s.slots = huge.Make[scanner](1 << scannerBits)
	}
	s.hour = uint32(nowMS / hourMS)
}

// slot returns the place of a host's hash, and the number of targets of whoever is there.
func (s *scanners) slot(host uint64) (x *scanner, targets int) {
	if x = &s.slots[host>>(64-scannerBits)]; int32(s.hour-x.hour) < forgetHours {
		targets = bits.OnesCount64(x.targets)
	}
	return x, targets
}

// note notes that an outside host probed a customer.
func (s *scanners) note(outside, customer *flow.Addr) {
	host := hashHost(outside, s.seed)
	prefetch.Value(&s.slots[host>>(64-scannerBits)])
	s.noted = append(s.noted, noted{host, 1 << (hashHost(customer, s.seed) & 63)})
}

// enter enters what was noted into the table.
func (s *scanners) enter() {
	for _, n := range s.noted {
		x, targets := s.slot(n.host)
		tag := uint32(n.host)
		if x.tag != tag && targets >= scanning/2 {
			continue // a busy scanner keeps its place
		}
		if x.tag != tag || targets == 0 {
			*x = scanner{tag: tag}
		}
		x.targets, x.hour = x.targets|n.target, s.hour
	}
	s.noted = s.noted[:0]
}

// has reports whether an outside host is a scanner.
func (s *scanners) has(outside *flow.Addr) bool {
	s.enter()
	host := hashHost(outside, s.seed)
	x, targets := s.slot(host)
	return x.tag == uint32(host) && targets >= scanning
}
