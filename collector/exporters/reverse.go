package exporters

import (
	"hash/maphash"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/secret"
)

// Few sampled flows have a sampled reverse flow, and replies may pass another router. So a flow counts
// as having a reverse flow if any exporter has lately reported a flow from its destination's network:
// the /24, or the /48 of IPv6. Only TCP with an ACK counts, of which the other end has certainly sent
// something: scans and floods do not look like a missing direction.
const (
	// periodMS is how long a flow is recent. A sender is remembered for one to two periods.
	periodMS = 15 * 60_000
	// settleMS is how long an exporter is watched before it is judged: the router that has the replies
	// may need an active timeout and a template refresh.
	settleMS = 2 * 60_000

	senderBits    = 1 << 22 // 100,000 networks set 2.4 % of them
	recentFlows   = 512     // that are kept of each exporter
	leastFlows    = 100     // that are needed to judge it
	mostWatched   = 1024    // exporters
	tappedRecords = 4096    // about so many of a worker's records are looked at in a second

	// oneWayBelow is the share of flows with a reverse flow below which a direction is missing. Traffic
	// between customers has both in any case.
	oneWayBelow = 0.2
)

// Direction is the only direction of which an exporter has flows.
type Direction string

// The directions.
const (
	Outbound Direction = "outbound" // what customers send
	Inbound  Direction = "inbound"
	Unknown  Direction = "unknown" // the customer prefixes do not tell which
	Both     Direction = "both"    // only as a setting
)

// reverse finds out whether flows have a reverse flow. It is safe for concurrent use.
type reverse struct {
	seed maphash.Seed

	mu      sync.Mutex  // guards all below
	period  int64       // the newest one
	senders [2][]uint64 // bit sets of networks, by the parity of the period
	watched map[netip.Addr]*watched
}

// watched are the newest flows of an exporter.
type watched struct {
	firstMS, lastMS int64
	flows           [recentFlows]recentFlow // a ring
	added           int
}

type recentFlow struct {
	atMS              int64
	destination       uint32 // its bit among the senders
	outbound, inbound bool
}

func newReverse() *reverse {
	return &reverse{
		seed: maphash.MakeSeed(), watched: map[netip.Addr]*watched{},
		senders: [2][]uint64{make([]uint64, senderBits/64), make([]uint64, senderBits/64)},
	}
}

// network returns the bit of an address's network.
func (m *reverse) network(a *flow.Addr) uint32 {
	prefix := a[:6]
	if a.Is4() {
		prefix = a[:15]
	}
	return uint32(maphash.Bytes(m.seed, prefix) % senderBits)
}

// advance forgets the senders and the exporters that were not seen for a whole period.
func (m *reverse) advance(nowMS int64) {
	period := nowMS / periodMS
	switch period - m.period {
	case 0, -1: // workers read the clock one after another
		return
	case 1:
		clear(m.senders[period&1])
		maps.DeleteFunc(m.watched, func(_ netip.Addr, w *watched) bool { return nowMS-w.lastMS > periodMS })
	default: // a long pause, or the clock was set back
		clear(m.senders[0])
		clear(m.senders[1])
		clear(m.watched)
	}
	m.period = period
}

func (m *reverse) add(records []flow.Record, from netip.Addr, customer func(*flow.Addr) bool, nowMS int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance(nowMS)
	w := m.watched[from]
	if w == nil && len(m.watched) < mostWatched {
		w = &watched{firstMS: nowMS}
		m.watched[from] = w
	}
	for i := range records {
		r := &records[i]
		if !answered(r) {
			continue
		}
		source := m.network(&r.Src)
		m.senders[m.period&1][source/64] |= 1 << (source % 64)
		if w != nil {
			w.flows[w.added%recentFlows] = recentFlow{nowMS, m.network(&r.Dst), customer(&r.Src), customer(&r.Dst)}
			w.added, w.lastMS = w.added+1, nowMS
		}
	}
}

// answered reports whether the other end of a flow has sent something, by the flags or by the counters.
func answered(r *flow.Record) bool {
	const tcp = 6
	byFlags := r.TCPFlags&flow.TCPAck != 0 && !r.Refuses()
	byCounters := r.TCPFlags == 0 && !r.Bare() || r.CarriesData() && !r.Single()
	return r.Proto == tcp && !r.Uncounted && (byFlags || byCounters)
}

// of returns the share of an exporter's recent flows that have a reverse flow, and its only direction,
// "" if it has both. known is false while there are too few.
func (m *reverse) of(exporter netip.Addr, nowMS int64) (share float64, only Direction, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.advance(nowMS)
	w := m.watched[exporter]
	if w == nil || nowMS-w.firstMS < settleMS {
		return 0, "", false
	}
	var all, reversed, outbound, inbound int
	for _, f := range w.flows[:min(w.added, recentFlows)] {
		if nowMS-f.atMS >= periodMS {
			continue
		}
		switch all++; {
		case (m.senders[0][f.destination/64]|m.senders[1][f.destination/64])>>(f.destination%64)&1 != 0:
			reversed++
		case f.outbound && !f.inbound:
			outbound++
		case f.inbound && !f.outbound:
			inbound++
		}
	}
	switch share = float64(reversed) / float64(max(1, all)); {
	case all < leastFlows:
		return 0, "", false
	case share >= oneWayBelow:
		return share, "", true
	case 2*outbound > all:
		return share, Outbound, true
	case 2*inbound > all:
		return share, Inbound, true
	}
	return share, Unknown, true
}

// exporters returns those that are watched.
func (m *reverse) exporters() []netip.Addr {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Keys(m.watched))
}

// ReverseShare returns the share of an exporter's recent TCP flows for which any exporter reports the
// other direction. known is false in its first two minutes, and while it has few such flows.
func (r *Registry) ReverseShare(exporter netip.Addr, nowMS int64) (share float64, known bool) {
	share, _, known = r.reverse.of(exporter, nowMS)
	return share, known
}

// Tap shows the registry a random part of a worker's messages, so that its cost does not grow with
// their rate. It is not safe for concurrent use.
type Tap struct {
	registry *Registry
	customer func(*flow.Addr) bool
	rng      *rand.Rand

	gap, left    int   // records between two looks, and until the next one
	second       int64 // of the last look
	this, before int   // records in that second, and in the one before
}

// NewTap returns a tap for one worker. customer tells whether an address is a customer's.
func (r *Registry) NewTap(customer func(*flow.Addr) bool) *Tap {
	return &Tap{registry: r, customer: customer, rng: rand.New(rand.NewPCG(secret.Seed(), 0))}
}

// See takes the records of one message.
func (t *Tap) See(records []flow.Record, from netip.Addr, nowMS int64) {
	if t.left -= len(records); t.left < 0 {
		t.look(records, from, nowMS)
	}
}

func (t *Tap) look(records []flow.Record, from netip.Addr, nowMS int64) {
	t.registry.Learn(records, from, t.customer, nowMS)
	t.this += t.gap - t.left
	if second := nowMS / 1000; second != t.second {
		if t.before = t.this; second != t.second+1 {
			t.before = 0
		}
		t.second, t.this = second, 0
	}
	// The gap is random, because exporters may take turns.
	messages := max(t.this, t.before) / tappedRecords
	t.gap = t.rng.IntN(2*messages*len(records) + 1)
	t.left = t.gap
}
