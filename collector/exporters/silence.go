package exporters

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// leastPatienceMS is the shortest pause that is a silence. An exporter's patience is pauseFactor times
	// its longest recent pause, because routers export all the time, or in bursts a minute apart.
	leastPatienceMS = 2000
	pauseFactor     = 3
	patienceDecay   = 100 // patience shrinks by 1 ms in so many

	// retiredAfter is the silence after which an exporter is not expected back: a long weekend.
	retiredAfter = 3 * day
	// strangerFactor bounds that time for an exporter that is not configured, as a multiple of the time
	// for which it exported. A router reaches retiredAfter within an hour, and one packet is missed for minutes.
	strangerFactor = 100
	// leastKept is how long an exporter is remembered in any case, so that its next burst counts with the first.
	leastKept = time.Hour

	mostHeard = 8192 // exporters
)

// Heard is what is remembered of an exporter in order to miss it. It encodes as JSON.
type Heard struct {
	Address netip.Addr `json:"address"`
	// LastMS is when it was last found to have sent records, Unix milliseconds.
	LastMS int64 `json:"last_ms"`
	// ExportedMS is for how long it has exported, without its silences.
	ExportedMS   int64 `json:"exported_ms"`
	PatienceMS   int64 `json:"patience_ms"`
	HasCustomers bool  `json:"has_customers"` // it has had a flow that a customer sent
	Silent       bool  `json:"silent"`

	records  uint64 // the decoders' count at LastMS
	packetMS int64  // when it last sent anything
}

// silences finds the exporters that have stopped. It is safe for concurrent use.
type silences struct {
	mu    sync.Mutex // guards heard, and what is in it
	heard map[netip.Addr]*Heard
}

// find returns the entry of an exporter, a new one if need be, or nil if there is no room. The caller
// holds the lock.
func (s *silences) find(from netip.Addr, nowMS int64) *Heard {
	if s.heard[from] == nil && len(s.heard) < mostHeard {
		s.heard[from] = &Heard{Address: from, LastMS: nowMS, ExportedMS: leastPatienceMS, PatienceMS: leastPatienceMS}
	}
	return s.heard[from]
}

// learn looks for a customer's flow among an exporter's records.
func (s *silences) learn(records []flow.Record, from netip.Addr, isCustomer func(*flow.Addr) bool, nowMS int64) {
	if len(records) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.find(from, nowMS)
	if h == nil {
		return
	}
	for i := 0; i < len(records) && !h.HasCustomers; i++ {
		h.HasCustomers = isCustomer(&records[i].Src)
	}
}

// note takes in the decoders' count of an exporter's records. Templates alone are no sign of life.
func (h *Heard) note(records uint64, nowMS int64) {
	if records == h.records {
		return
	}
	pauseMS := max(nowMS-h.LastMS, 0)
	// One outage must not teach that pauses of its length are usual.
	usualMS := min(pauseMS, h.PatienceMS)
	h.ExportedMS += usualMS
	h.PatienceMS = max(leastPatienceMS, pauseFactor*usualMS, h.PatienceMS-pauseMS/patienceDecay)
	h.LastMS = nowMS
	h.records = records
}

// missedFor returns for how long after its last records an exporter is missed, in milliseconds.
func (h *Heard) missedFor(list *List) int64 {
	switch {
	case list.Find(h.Address) != nil:
		return retiredAfter.Milliseconds()
	case !list.Open(), !h.HasCustomers:
		return 0
	}
	return min(retiredAfter.Milliseconds(), strangerFactor*h.ExportedMS)
}

// SilentSince returns when the last records came of the exporter that has most recently fallen silent,
// in Unix milliseconds, or 0 if none is silent. Only exporters count that are configured or had customers'
// flows. known are all that the decoders know. Call it at each flush: it measures pauses from call to call.
func (r *Registry) SilentSince(known []decode.Exporter, nowMS int64) (sinceMS int64) {
	s, list := &r.silences, r.List()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range known {
		// A NAT's log has no flows to learn from. Without it, its customers' findings stop too.
		isLog := e.Records == 0 && e.NATEvents > 0 && nowMS-e.LastSeenMS < leastPatienceMS
		if isLog && list.Find(e.Address) != nil {
			s.find(e.Address, nowMS)
		}
		if h := s.heard[e.Address]; h != nil {
			h.note(e.Records+e.NATEvents, nowMS)
			h.packetMS = e.LastSeenMS
		}
	}
	for address, h := range s.heard {
		h.LastMS = min(h.LastMS, nowMS) // the clock may have been set back
		pauseMS, missedMS := nowMS-h.LastMS, h.missedFor(list)
		h.Silent = pauseMS > h.PatienceMS
		if h.Silent && pauseMS <= missedMS {
			sinceMS = max(sinceMS, h.LastMS)
		}
		if nowMS-max(h.LastMS, h.packetMS) > max(missedMS, leastKept.Milliseconds()) {
			delete(s.heard, address)
		}
	}
	return sinceMS
}

// Heard returns what [Registry.Recall] needs after a restart, ascending by address.
func (r *Registry) Heard() (all []Heard) {
	s, list := &r.silences, r.List()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range s.heard {
		if h.missedFor(list) > 0 {
			all = append(all, *h)
		}
	}
	slices.SortFunc(all, func(a, b Heard) int { return a.Address.Compare(b.Address) })
	return all
}

// Recall takes over the exporters of an earlier run. One that was not silent then may have gone on until now.
func (r *Registry) Recall(all []Heard, nowMS int64) {
	s := &r.silences
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, h := range all[:min(len(all), mostHeard)] {
		if !h.Silent {
			h.LastMS = nowMS
		}
		s.heard[h.Address] = &h
	}
}
