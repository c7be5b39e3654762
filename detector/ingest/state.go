package ingest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// State is what a detector knows from the log beside its graph. Slices are in
// the log's count, see [Clock].
type State struct {
	Place
	Told
	Held []Batch // with contacts of later slices
}

// Place is how far the log was read, and which slice is at hand there.
type Place struct {
	At         uint64                // the last message that took effect
	Closed     flow.Slice            // the newest closed slice, 0 before the first
	CloseAt    uint64                // the newest Close
	Open       flow.Slice            // contacts of slices ≤ Open are applied, later ones held
	Clock      Clock                 // relates slices to what collectors say
	Collectors map[string]*Collector // by name
}

// Batch is a batch with contacts of slices in (Open, Limit] that are not applied
// yet. What else it has does not count.
type Batch struct {
	Shard      flow.Shard
	Generation flow.Generation
	Payload    []byte
	Limit      flow.Slice
}

// Save returns the state: the same bytes for the same state. A flush of which
// the commit was not read yet is left out; its messages have to be read again.
func (m *Machine) Save() []byte {
	s := m.State
	s.At -= uint64(len(m.flush))
	b, err := json.Marshal(s)
	if err != nil {
		panic("BUG: state of the log does not encode: " + err.Error())
	}
	return b
}

// Restore sets a new machine to a saved state of its shards.
func (m *Machine) Restore(b []byte) error {
	if err := json.Unmarshal(b, &m.State); err != nil {
		return fmt.Errorf("state of the log: %w", err)
	}
	if m.Collectors == nil || m.Seeds == nil || m.Rules == nil || slices.Contains(slices.Collect(maps.Values(m.Collectors)), nil) {
		return errors.New("state of the log: a part is missing")
	}
	for name, c := range m.Collectors {
		c.Commit.Collector = name // a message has it in its key
	}
	for name, r := range m.Rules {
		r.Collector = name
		m.Rules[name] = r
	}
	if wire.Check(m.League.Message()) != nil {
		m.League = League{} // an earlier release had wider bounds
	}
	m.holdOnce()
	return nil
}

// holdOnce lets each contact wait once, as its lesser host sees it. Release ec259b1 saved it for each
// of its owned hosts, which may be the greater one alone.
func (m *Machine) holdOnce() {
	waiting := m.Held
	m.Held, m.stats.HeldBytes = nil, 0
	for _, b := range waiting {
		m.buf, _ = wire.ReadBatch(b.Payload, b.Shard, m.buf[:0]) // was read before
		lesser := map[flow.Shard][]flow.Contact{}
		for _, c := range m.buf {
			if c.Remote.Less(&c.Local) {
				if c = c.Flip(); m.owned[c.Local.Shard] {
					continue // the second of two
				}
			}
			lesser[c.Local.Shard] = append(lesser[c.Local.Shard], c)
		}
		for _, b.Shard = range slices.Sorted(maps.Keys(lesser)) {
			m.hold(b, lesser[b.Shard])
		}
	}
}
