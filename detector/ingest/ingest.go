// Package ingest turns the messages of the log into what a detector needs of
// them: contacts of the slice at hand, and the ends of slices. What it lets
// through is a function of the log up to one message.
package ingest

import (
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Sink takes what a Machine lets through, in the order in which it must take
// effect. The contacts are valid during the call only.
type Sink interface {
	Apply(g flow.Generation, cs []flow.Contact)
	// Advance says that slice s is about to be closed, before the contacts
	// that waited for it are applied.
	Advance(s flow.Slice)
	// Close ends a slice: all contacts of slices up to it that count were
	// applied, and none of a later slice.
	Close(c wire.Close)
	// CloseAgain takes another Close of a slice that is closed: others shall rank it.
	CloseAgain(c wire.Close)
}

// Stats counts what a Machine did since it was made.
type Stats struct {
	Batches, Contacts, Commits, Closes uint64
	Late                               uint64 // contacts that count in another slice than their own
	Unheld                             uint64 // contacts that could not wait for their slice
	HeldBytes                          uint64 // of the batches that wait now
	Missing                            uint64 // messages that the log dropped or lost before they were read
	Cut                                uint64 // messages that are a part of a flush only
	Unreadable                         uint64 // messages
	OtherKeys                          uint64 // messages of collectors with another key file
}

// Machine is a [State] that follows the log. It is not safe for concurrent use.
type Machine struct {
	State
	cfg   Config
	owned flow.ShardSet // whose hosts' contacts are let through
	out   Sink

	flush     []wire.Entry // batches whose commit follows
	buf, wait []flow.Contact
	stats     Stats
}

// Config bounds how long contacts wait.
type Config struct {
	Ahead flow.Slice // contacts wait for their slice within so many
	Slack flow.Slice // of a collector that ends more slices at once the clock is wrong
	Hold  uint64     // bytes of batches that may wait; 0 is no bound
}

// New returns a machine before the first message, which lets the contacts of the owned
// shards' hosts through.
func New(owned flow.ShardSet, cfg Config, out Sink) *Machine {
	return &Machine{cfg: cfg, owned: owned, out: out,
		State: State{Place: Place{Collectors: map[string]*Collector{}}, Told: Told{Seeds: map[string][]wire.Seed{}, Rules: map[string]wire.Rules{}}}}
}

// Stats returns the counts.
func (m *Machine) Stats() Stats { return m.stats }

// Step takes the next message. One whose error it returns has no effect.
func (m *Machine) Step(e wire.Entry) error {
	if e.Seq <= m.At {
		return nil
	}
	m.settle()
	if e.Seq > m.At+1 {
		m.stats.Missing += e.Seq - m.At - 1
		m.flush = nil
	}
	m.At = e.Seq
	if e.Key == wire.LostKey {
		m.stats.Missing++
		m.flush = nil
		return nil
	}
	if _, ok := e.Shard(); ok {
		m.flush = append(m.flush, e)
		return nil
	}
	flush := m.flush
	m.flush = nil
	c, err := wire.ReadControl(e.Message)
	if err != nil {
		m.stats.Unreadable++
		return err
	}
	switch c := c.(type) {
	case wire.Commit:
		return m.commit(c, flush)
	case wire.Close:
		m.close(e.Seq, c)
	default:
		m.hear(e.Seq, c, m.Open)
	}
	return nil
}

// commit applies a flush, if all of it is there.
func (m *Machine) commit(c wire.Commit, flush []wire.Entry) (err error) {
	if err := m.checkKeys(c); err != nil {
		m.stats.OtherKeys += uint64(len(flush)) + 1
		return err
	}
	src := m.Collectors[c.Collector]
	if src == nil {
		src = new(Collector)
		m.Collectors[c.Collector] = src
	}
	if c.Ended > src.Commit.Ended {
		src.Ends++
	}
	src.Commit = c
	others, _ := c.Before(len(flush))
	m.stats.Cut, flush = m.stats.Cut+uint64(others), flush[others:]
	m.Renamed.use(c.Generation, m.Open)
	limit := m.limit(src)
	for _, e := range flush {
		if bad := m.applyMessage(e.Message, c.Generation, limit); bad != nil {
			m.stats.Unreadable++
			err = bad
		}
	}
	if ended, fits := m.Ended(src); fits && ended >= m.Closed {
		src.Skipped = false
	}
	m.stats.Commits++
	return err
}

// applyMessage applies the batch, or the pack of batches, in a message. A batch that
// cannot be read costs the others nothing.
func (m *Machine) applyMessage(message wire.Message, g flow.Generation, limit flow.Slice) error {
	batches, err := wire.Unpack(message)
	for _, b := range batches {
		shard, _ := b.Shard()
		if bad := m.apply(Batch{shard, g, b.Payload, limit}); bad != nil {
			err = bad
		}
	}
	return err
}

// apply lets the contacts of a batch through whose slice is open, and holds those
// of later slices up to the batch's limit. All others go into the open slice: they
// are late, or of a clock that is wrong, or there is no room for them to wait. Before
// the first Close there is no such slice, and they are dropped.
func (m *Machine) apply(b Batch) (err error) {
	full := m.cfg.Hold > 0 && m.stats.HeldBytes+uint64(len(b.Payload)) > m.cfg.Hold
	if full {
		b.Limit = m.Open
	}
	if m.buf, err = wire.ReadBatch(b.Payload, b.Shard, m.buf[:0]); err != nil {
		return err
	}
	n, offset := 0, m.Clock.Offset()
	m.wait = m.wait[:0]
	for i := range m.buf {
		c := &m.buf[i]
		if !m.concerns(c) || c.Remote.Less(&c.Local) { // releases until ec259b1 told the greater host, too
			continue
		}
		switch s := shift(c.Slice, offset); {
		case m.Closed > 0 && (s <= m.Closed || s > b.Limit):
			m.stats.Late++
			c.Slice = m.Open
		case s > m.Open:
			m.wait = append(m.wait, *c)
			continue
		default:
			c.Slice = s
		}
		if n != i {
			m.buf[n] = *c
		}
		n++
	}
	m.stats.Batches++
	m.emit(b.Generation, m.buf[:n])
	if full {
		m.stats.Unheld += uint64(len(m.wait))
	} else {
		m.hold(b, m.wait)
	}
	return nil
}

// emit lets contacts through, each as a host of an owned shard sees it.
func (m *Machine) emit(g flow.Generation, cs []flow.Contact) {
	for i := range cs {
		if !m.owned[cs[i].Local.Shard] {
			cs[i] = cs[i].Flip()
		}
	}
	if len(cs) > 0 {
		m.stats.Contacts += uint64(len(cs))
		m.out.Apply(g, cs)
	}
}

// close ends a slice. The first Close of a slice counts: a further one can name
// other owners, but not let more contacts in.
func (m *Machine) close(seq uint64, c wire.Close) {
	m.CloseAt = seq
	if c.Slice <= m.Closed {
		m.out.CloseAgain(c)
		return
	}
	for _, src := range m.Collectors {
		src.Ends = m.endsAfter(src, c)
	}
	m.out.Advance(c.Slice)
	if c.Offset == m.Clock.Offset() {
		m.advance(c.Slice, m.cfg.Ahead)
	} else { // what waits was told by other clocks
		m.advance(c.Slice, 0)
		m.Clock = m.Clock.step(c.Slice, c.Offset)
	}
	m.Closed = c.Slice
	m.forget(c.Slice, m.cfg.Ahead)
	for _, name := range c.Without {
		if src := m.Collectors[name]; src != nil && m.Clock.ToLog(src.Commit.Ended) < c.Slice {
			src.Skipped = true
		}
	}
	m.stats.Closes++
	m.out.Close(c)
}

// settle opens the slice after a close. It waits for the next message, so that
// the state at a close can be saved with nothing of the next slice in it.
func (m *Machine) settle() {
	if m.Closed > 0 && m.Open == m.Closed {
		m.advance(m.Closed+1, m.cfg.Ahead)
	}
}

// advance lets the held contacts of slices ≤ to through, and into slice to those
// that would have to wait for more than ahead slices.
func (m *Machine) advance(to, ahead flow.Slice) {
	waiting, last := m.Held, shift(to, int64(ahead))
	m.Held, m.stats.HeldBytes = nil, 0
	for _, held := range waiting {
		m.buf, _ = wire.ReadBatch(held.Payload, held.Shard, m.buf[:0]) // was read before
		now := m.buf[:0]
		m.wait = m.wait[:0]
		for _, c := range m.buf {
			switch s := m.Clock.ToLog(c.Slice); {
			case s <= m.Open || s > held.Limit: // it did not wait
			case s > to && s <= last:
				m.wait = append(m.wait, c)
			default:
				c.Slice = min(s, to)
				now = append(now, c)
			}
		}
		m.emit(held.Generation, now)
		held.Limit = min(held.Limit, last)
		m.hold(held, m.wait)
	}
	m.Open = to
}
