package exporters

import (
	"cmp"
	"maps"
	"net/netip"
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/flowhound/flowhound/collector/quality"
	"github.com/flowhound/flowhound/internal/flow"
)

// profiles has what is learnt of each exporter's records. It is safe for concurrent use.
type profiles struct {
	// revision grows whenever a reading changes, so that a worker knows when to ask again.
	revision atomic.Uint64

	mu sync.Mutex // guards of, and the profiles in it
	of map[netip.Addr]*profile
}

// profile is that of one exporter.
type profile struct {
	quality.Profile
	reading      quality.Reading // as of some records ago
	records, due int             // that were learnt from, and after which reading is made again
	lastMS       int64
	spoofed      uint64 // records that were dropped
}

// learn shows records to the profile of their exporter.
func (all *profiles) learn(records []flow.Record, from netip.Addr, isCustomer func(*flow.Addr) bool, nowMS int64) {
	const mostBetween = 512 // records from one reading to the next
	all.mu.Lock()
	defer all.mu.Unlock()
	p := all.find(from, nowMS)
	if p == nil {
		return
	}
	p.Learn(records, isCustomer, nowMS)
	p.records += len(records)
	p.lastMS = nowMS
	if p.records >= p.due {
		p.due = p.records + min(p.records/8, mostBetween)
		all.update(p)
	}
}

// update makes the reading of a profile again. The caller holds the lock.
func (all *profiles) update(p *profile) {
	if reading := p.Reading(); !reflect.DeepEqual(reading, p.reading) {
		p.reading = reading
		all.revision.Add(1)
	}
}

// find returns the profile of an exporter, a new one if need be, or nil if there is no room. Such an
// exporter keeps the cautious reading.
func (all *profiles) find(from netip.Addr, nowMS int64) *profile {
	if p := all.of[from]; p != nil {
		return p
	}
	if len(all.of) == mostWatched {
		maps.DeleteFunc(all.of, func(_ netip.Addr, p *profile) bool { return nowMS-p.lastMS > periodMS })
	}
	if len(all.of) == mostWatched {
		return nil
	}
	if all.of == nil {
		all.of = map[netip.Addr]*profile{}
	}
	all.of[from] = new(profile)
	return all.of[from]
}

// Learn shows the registry records of an exporter, as they were decoded. A worker uses a [Tap] instead.
func (r *Registry) Learn(records []flow.Record, from netip.Addr, isCustomer func(*flow.Addr) bool, nowMS int64) {
	r.reverse.add(records, from, isCustomer, nowMS)
	r.profiles.learn(records, from, isCustomer, nowMS)
	r.silences.learn(records, from, isCustomer, nowMS)
	if c := r.coverage.Load(); c != nil {
		c.add(records, from, isCustomer, nowMS)
	}
}

// Settle brings all readings up to date with the records that were learnt from. They lag by some hundred.
func (r *Registry) Settle() {
	r.profiles.mu.Lock()
	defer r.profiles.mu.Unlock()
	for _, p := range r.profiles.of {
		r.profiles.update(p)
	}
}

// TrustRates says that the operator has given a sampling rate for all exporters, so that none is guessed.
// Call it before any other method.
func (r *Registry) TrustRates() { r.ratesGiven = true }

// reading returns how an exporter's records are read: as its settings say, else as was learnt.
func (r *Registry) reading(from netip.Addr) (g quality.Reading) {
	r.profiles.mu.Lock()
	if p := r.profiles.of[from]; p != nil {
		g = p.reading
	}
	r.profiles.mu.Unlock()

	set := r.settings(from)
	g.Flags = cmp.Or(set.TCPFlags, g.Flags)
	g.IgnoreFlags = set.TCPFlags == quality.NoFlags
	g.ICMPTypes = cmp.Or(set.ICMPTypes, g.ICMPTypes)
	g.Uplinks = set.Uplinks
	if set.Directions != "" {
		g.SeesInbound = set.Directions != Outbound
	}
	if set.Sampling.Default > 0 || r.ratesGiven {
		g.Unstated = false
		g.Multiplied = 0
	}
	return g
}

// settings returns the entry of an exporter, an empty one if it has none.
func (r *Registry) settings(from netip.Addr) *Config {
	return cmp.Or(r.List().Find(from), new(Config))
}

// Spoofed returns how many records of an exporter were dropped because they entered on one of its uplinks.
func (r *Registry) Spoofed(from netip.Addr) uint64 {
	r.profiles.mu.Lock()
	defer r.profiles.mu.Unlock()
	if p := r.profiles.of[from]; p != nil {
		return p.spoofed
	}
	return 0
}

// Readings gives one worker the readings of the exporters, nearly always without a lock. It is not safe for
// concurrent use.
type Readings struct {
	registry *Registry
	list     *List  // for which known holds
	revision uint64 // likewise
	known    map[netip.Addr]*quality.Reading

	lastFrom netip.Addr
	last     *quality.Reading
}

// NewReadings returns the readings for one worker.
func (r *Registry) NewReadings() *Readings {
	return &Readings{registry: r, known: map[netip.Addr]*quality.Reading{}}
}

// Of returns the reading of an exporter. The caller must not change it.
func (c *Readings) Of(from netip.Addr) *quality.Reading {
	list, revision := c.registry.List(), c.registry.profiles.revision.Load()
	if list != c.list || revision != c.revision || len(c.known) > mostWatched {
		clear(c.known)
		c.list = list
		c.revision = revision
		c.last = nil
	}
	if c.last != nil && from == c.lastFrom {
		return c.last
	}
	g := c.known[from]
	if g == nil {
		reading := c.registry.reading(from)
		g = &reading
		c.known[from] = g
	}
	c.lastFrom = from
	c.last = g
	return g
}

// CountSpoofed counts records of an exporter that were dropped as spoofed.
func (c *Readings) CountSpoofed(from netip.Addr, records int) {
	all := &c.registry.profiles
	all.mu.Lock()
	defer all.mu.Unlock()
	if p := all.of[from]; p != nil {
		p.spoofed += uint64(records)
	}
}
