package exporters

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/internal/flow"
)

// NotConfigured is why the datagrams of a source that is not on the list are
// refused; all other reasons are the decoder's.
const NotConfigured = "exporter"

// refusedFor is how long a source is listed after its last refused datagram.
const refusedFor = time.Hour

// refusedSources remembers whose datagrams were refused lately, in fixed space:
// a million forged sources leave 64.
type refusedSources struct {
	mu      sync.Mutex // guards sources
	sources [64]refused
}

// refused is one refused source.
type refused struct {
	addr    netip.Addr
	version uint8  // of the last datagram, see versionOf
	reason  string // as in datagrams_dropped_total
	count   uint64 // datagrams in a row for this reason
	lastMS  int64  // Unix milliseconds

	isAccounting bool // the last datagram was meant for the RADIUS port
}

// add counts a refused datagram. A new source takes the place of one that is
// silent, else of the one with the fewest datagrams, the oldest of these: who
// sends on stays listed while forged sources come and go.
func (r *refusedSources) add(addr netip.Addr, pkt []byte, reason string, nowMS int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.sources[:], func(s refused) bool { return s.addr == addr })
	if i < 0 {
		i = 0
		for j := range r.sources {
			a, b := &r.sources[j], &r.sources[i]
			if cmp.Or(cmp.Compare(a.weight(nowMS), b.weight(nowMS)), cmp.Compare(a.lastMS, b.lastMS)) < 0 {
				i = j
			}
		}
		r.sources[i] = refused{addr: addr}
	}
	s := &r.sources[i]
	if s.reason != reason {
		s.count, s.reason = 0, reason
	}
	s.count++
	s.version, s.lastMS = versionOf(pkt), nowMS
	s.isAccounting = radius.IsAccounting(pkt)
}

// weight is how much speaks for keeping a source.
func (r *refused) weight(nowMS int64) uint64 {
	if nowMS-r.lastMS > refusedFor.Milliseconds() {
		return 0
	}
	return r.count
}

// list returns the sources that were refused lately, the latest first.
func (r *refusedSources) list(nowMS int64) []refused {
	r.mu.Lock()
	defer r.mu.Unlock()
	var list []refused
	for _, s := range r.sources {
		if s.weight(nowMS) > 0 {
			list = append(list, s)
		}
	}
	slices.SortStableFunc(list, func(a, b refused) int { return cmp.Compare(b.lastMS, a.lastMS) })
	return list
}

// versionOf returns the export protocol that a datagram claims to be: 1 to 9
// are versions of NetFlow, 10 is IPFIX, [flow.VersionSFlow] sFlow version 5, 0
// anything else.
func versionOf(pkt []byte) uint8 {
	if len(pkt) >= 4 && binary.BigEndian.Uint32(pkt) == 5 {
		return flow.VersionSFlow
	}
	if len(pkt) >= 2 && pkt[0] == 0 && pkt[1] <= 10 {
		return pkt[1]
	}
	return 0
}

// Refused is a source whose datagrams are refused.
type Refused struct {
	Name            string  `json:"name"`    // its address
	Packets         uint64  `json:"packets"` // refused in a row for one reason
	LastSeenSeconds float64 `json:"last_seen_seconds"`
}

// Refused returns the sources that were refused lately, at most 64, the latest first.
func (r *Registry) Refused(nowMS int64) []Refused {
	list := []Refused{}
	for _, s := range r.refused.list(nowMS) {
		list = append(list, Refused{Name: s.addr.Unmap().String(), Packets: s.count, LastSeenSeconds: float64(nowMS-s.lastMS) / 1000})
	}
	return list
}
