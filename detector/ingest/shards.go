package ingest

import (
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// concerns reports whether one of a contact's hosts is in an owned shard.
func (m *Machine) concerns(c *flow.Contact) bool {
	return m.owned[c.Local.Shard] || m.owned[c.Remote.Shard]
}

// hold lets some contacts of a batch wait.
func (m *Machine) hold(b Batch, cs []flow.Contact) {
	if len(cs) == 0 {
		return
	}
	b.Payload = wire.AppendBatch(nil, b.Shard, cs)
	m.Held = append(m.Held, b)
	m.stats.HeldBytes += uint64(len(b.Payload))
}

// holdOf holds those of another machine's waiting contacts that keep is true for.
func (m *Machine) holdOf(waiting []Batch, keep func(*flow.Contact) bool) {
	for _, b := range waiting {
		m.buf, _ = wire.ReadBatch(b.Payload, b.Shard, m.buf[:0]) // was read before
		m.hold(b, slices.DeleteFunc(m.buf, func(c flow.Contact) bool { return !keep(&c) }))
	}
}

// Narrow lets only the contacts of some of its shards' hosts through from now on.
func (m *Machine) Narrow(owned flow.ShardSet) {
	waiting := m.Held
	m.owned, m.Held, m.stats.HeldBytes = owned, nil, 0
	m.holdOf(waiting, m.concerns)
}

// SaveShard returns what the contacts of a shard's hosts depend on, as Save does.
func (m *Machine) SaveShard(s flow.Shard) []byte {
	part := New(flow.SomeShards(s), Config{}, nil)
	part.Place = m.Place
	part.holdOf(m.Held, part.concerns)
	return part.Save()
}

// Join lets the contacts of another machine's shards through, too, with those that wait
// there. Both are at the same place. Where the other host is in an owned shard, they wait
// here already.
func (m *Machine) Join(part *Machine) {
	m.holdOf(part.Held, func(c *flow.Contact) bool { return !m.concerns(c) })
	for s := range part.owned.All() {
		m.owned[s] = true
	}
}
