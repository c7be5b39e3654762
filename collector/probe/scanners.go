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
	// pending waits for [scanners.settle]. The table is larger than the caches, and the misses of a
	// batch overlap.
	pending []sighting
}

// sighting is a probe by an outside host, or a record that is dropped if its outside host is a scanner.
type sighting struct {
	host    uint64  // hash of the outside host
	target  uint64  // of a probe: the bit of the customer's class
	verdict *Reason // of the other kind of record, else nil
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
	target := uint64(1) << (hashHost(customer, s.seed) & 63)
	s.pending = append(s.pending, sighting{host: hashHost(outside, s.seed), target: target})
}

// suspect lets [scanners.settle] set a verdict to [Banner] if the probes noted until now make an outside
// host a scanner.
func (s *scanners) suspect(outside *flow.Addr, verdict *Reason) {
	s.pending = append(s.pending, sighting{host: hashHost(outside, s.seed), verdict: verdict})
}

// settle takes the pending sightings in their order.
func (s *scanners) settle() {
	for i := range s.pending {
		prefetch.Value(&s.slots[s.pending[i].host>>(64-scannerBits)])
	}
	for _, seen := range s.pending {
		switch {
		case seen.verdict == nil:
			s.enter(seen.host, seen.target)
		case s.has(seen.host):
			*seen.verdict = Banner
		}
	}
	s.pending = s.pending[:0]
}

// enter enters a probe into the table.
func (s *scanners) enter(host, target uint64) {
	x, targets := s.slot(host)
	tag := uint32(host)
	if x.tag != tag && targets >= scanning/2 {
		return // a busy scanner keeps its place
	}
	if x.tag != tag || targets == 0 {
		*x = scanner{tag: tag}
	}
	x.targets |= target
	x.hour = s.hour
}

// has reports whether the outside host with a hash is a scanner.
func (s *scanners) has(host uint64) bool {
	x, targets := s.slot(host)
	return x.tag == uint32(host) && targets >= scanning
}
