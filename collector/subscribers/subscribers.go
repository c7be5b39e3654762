// Package subscribers knows who held an address, or a port of a shared address, at a given time. It learns
// that from RADIUS accounting (RFC 2866), DHCP leases, a list of static lines, and the port blocks that a
// carrier-grade NAT logs (RFC 8158). See docs/decisions/0027-subscribers.md.
//
// Each of these tells of leases: one holder, one prefix or port range, one span of time. A flow is
// attributed if exactly one holder fits its time. Records may be late, repeated or lost, so the [Table]
// keeps earlier holders, and knows for which time a lease is proven, and for which only assumed. A [Store]
// keeps the table on disk, where a [Reader] follows it.
package subscribers

import (
	"iter"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
)

// Table has the leases of the present and the recent past. It is safe for concurrent use, and costs a
// flow nothing while it is empty.
type Table struct {
	namer    pseudonym.Namer
	hostBits int
	only     *selection // of the records of a journal; nil for all

	blocks    atomic.Int64 // see Len
	named     atomic.Bool  // see InUse
	refused   atomic.Uint64
	divides   atomic.Bool   // an address has been divided
	nasCount  atomic.Int32  // see NASes
	lastGuess atomic.Uint32 // a second, see noteGuess
	// Where there are hosts behind a NAT, and leased prefixes: spares most addresses the lock.
	inside, leased classes
	past           atomic.Pointer[past] // nil for a table without files
	answers        *answers             // of those files

	mu sync.RWMutex // guards all below
	*leases
	sharedPools map[poolID]bool   // two routers have had one of its addresses together
	exported    map[string]second // when the NAS with a name last sent flows
	journaled   bool              // a store takes what has changed
	unsaved     []byte            // records of the leases that have changed since it did
}

// New returns an empty table. IPv6 addresses that share hostBits leading bits are one host, so the table
// ignores longer prefixes.
func New(namer pseudonym.Namer, hostBits int) *Table { return withClasses(namer, hostBits, allClasses) }

// withClasses is [New] with another length of [leases.widths].
func withClasses(namer pseudonym.Namer, hostBits, classes int) *Table {
	return &Table{
		namer: namer, hostBits: hostBits, answers: new(answers), leases: newLeases(hostBits, classes),
		sharedPools: map[poolID]bool{}, exported: map[string]second{},
	}
}

// InUse reports whether the table has had a subscriber.
func (t *Table) InUse() bool { return t.named.Load() }

// Len returns the number of port blocks, those of TCP and UDP apart, and the former ones too.
func (t *Table) Len() int { return int(t.blocks.Load()) }

// Refused returns how many leases were not taken, because the table had no room for them.
func (t *Table) Refused() uint64 { return t.refused.Load() }

// Size returns the number of leases, the former ones too.
func (t *Table) Size() int {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return len(t.all) - 1
}

// HasLines reports whether a static line is in force. It reads all leases.
func (t *Table) HasLines() bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return slices.ContainsFunc(t.all, func(l lease) bool { return l.flags&(static|ended) == static })
}

// Certainty says how well the holder of an address is known.
type Certainty uint8

// The certainties.
const (
	// Unknown says that no subscriber is known.
	Unknown Certainty = iota
	// Ambiguous says that two holders fit.
	Ambiguous
	// Unconfirmed says that one subscriber fits, but that no records prove it for this time.
	Unconfirmed
	// Confirmed says that one subscriber fits, and that records prove it.
	Confirmed
)

// Holding is what the leases say of an address, from which [Table.Attribute] decides. With Unknown and Ambiguous
// it names nobody.
type Holding struct {
	Certainty  Certainty
	Subscriber flow.Addr
	// Name is spelt as in the records of this session.
	Name, Session string
	// From and Until bound the subscriber's lease. Until is zero if nothing bounds it yet, and unless
	// EndIsProven it is the latest end. LastRecord is the last time at which a record names the lease.
	From, Until, LastRecord time.Time
	EndIsProven             bool

	// Due is until when the proof of an Unconfirmed holder is worth waiting for.
	Due time.Time
	// Awaited says that the next updates of an Unconfirmed holder would bring that proof.
	Awaited bool
	// Assumed says that an Unconfirmed holder may be named as such from Due on: its source sends no
	// updates, and no record is known to be missing.
	Assumed bool
	// Lasting says that Ambiguous is a conflict, not a handover. Its flows count for the address.
	Lasting bool
	// Static says that the lease is a static line. It is Unconfirmed before the line was first read.
	Static bool
}

// Holder returns who held a port of an address at a time; port 0 asks for the whole address.
//
// Deprecated: use [Table.Attribute].
func (t *Table) Holder(a netip.Addr, proto uint8, port uint16, at time.Time) Holding {
	return t.holding(Sighting{Addr: a, Proto: proto, Port: port, Time: at})
}

// HolderFor is [Table.Holder] for a flow that the collector has logged under a host.
//
// Deprecated: use [Table.Attribute].
func (t *Table) HolderFor(accused flow.Addr, a netip.Addr, proto uint8, port uint16, at time.Time) Holding {
	return t.holding(Sighting{Host: accused, Addr: a, Proto: proto, Port: port, Time: at})
}

// holding follows the port block of a NAT to the holder of the inside address, and is as sure as the weaker of the
// two. Where several routers use the address, the collector has chosen by the flow's exporter, so the router of the
// sighting's host decides. Without a subscriber as its host, a sighting gets a lasting conflict there.
func (t *Table) holding(s Sighting) Holding {
	t, _ = t.At(s.Addr, s.Port, s.Time) // a file that cannot be read counts as lost accounting
	addr, second := flow.AddrFrom(s.Addr), secondOf(s.Time)
	t.mu.RLock()
	defer t.mu.RUnlock()
	found := t.subscriberAt(&addr, s.Proto, s.Port, second)
	if !found.lasting {
		return t.holdingOf(found, s)
	}
	own, divider := t.inRealmOf(&s.Host, t.wholeAddress(found, &addr), second)
	if divider == 0 {
		return t.holdingOf(found, s)
	}
	own.block = found.block
	holding := t.holdingOf(own, s)
	if mayBeGuess := second < t.all[divider].from; mayBeGuess && !holding.Subscriber.IsZero() {
		holding.Certainty, holding.Assumed, holding.Awaited = Unconfirmed, false, false
		holding.Due = (second + leastPatience).time() // a later flow is no guess
	}
	return holding
}

// holdingOf says how sure a match is for a sighting.
func (t *Table) holdingOf(found match, s Sighting) Holding {
	if found.ambiguous {
		return Holding{Certainty: Ambiguous, Lasting: found.lasting}
	}
	if !t.hasName(found.lease) {
		return Holding{}
	}
	l := &t.all[found.lease]
	holding := Holding{
		Certainty: Confirmed, Subscriber: t.holders[l.holder].addr,
		Name: string(t.spellingOf(l)), Session: string(t.textAt(l.session)),
	}
	block, at := &t.all[found.block], secondOf(s.Time)
	holding.Static = l.isFixed() && (found.block == 0 || block.isFixed())
	t.bound(&holding, l)
	t.weaken(&holding, l, at)
	isOlderThanTable := s.IsReport && block.isFixed() && at < block.settled // as the first reports are
	switch {
	case isOlderThanTable && holding.Certainty == Confirmed:
		holding.Certainty, holding.Assumed = Unconfirmed, true
	case found.block != 0 && !isOlderThanTable:
		t.weaken(&holding, block, at)
	}
	return holding
}

// bound gives a holding the times of its lease.
func (ls *leases) bound(h *Holding, l *lease) {
	if l.began() > 0 { // a static line may hold since ever
		h.From = l.began().time()
	}
	if !l.isFixed() {
		h.LastRecord = l.sure.time()
	}
	if l.until < forever {
		h.Until = l.until.time()
		isReleasedBlock := l.isPorts() && l.flags&ended != 0
		hasRecordOfEnd := l.source() != fromSession || l.flags&stopped != 0 || isReleasedBlock
		h.EndIsProven = hasRecordOfEnd && ls.proves(l, max(l.settled, l.until.minus(clocks)))
	}
}

// Shares reports whether an address has port blocks, or had some lately. It reads all shared addresses.
func (t *Table) Shares(a netip.Addr) bool {
	addr := flow.AddrFrom(a)
	t.mu.RLock()
	defer t.mu.RUnlock()
	if !t.ports.mayShare(&addr) {
		return false
	}
	wanted := keyOf(&addr, 0, 1).addr
	for key := range t.ports.pools {
		if key.addr == wanted {
			return true
		}
	}
	return false
}

// Knows reports whether a subscriber is known for a port of an address.
func (t *Table) Knows(a *flow.Addr, proto uint8, port uint16, atMS int64) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	at := secondOfMS(atMS)
	found := t.subscriberAt(a, proto, port, at)
	if found.lasting && t.divides.Load() { // each router has its own
		return t.isDivided(t.wholeAddress(found, a), at)
	}
	return !found.ambiguous && t.hasName(found.lease)
}

// Name returns the name of a subscriber, "" if it is not known.
func (t *Table) Name(subscriber flow.Addr) string {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return string(t.textAt(t.holders[t.findHolder(&subscriber)].name))
}

// Addresses returns the prefixes that a subscriber alone holds at a time, the newest first.
func (t *Table) Addresses(subscriber flow.Addr, at time.Time) (prefixes []netip.Prefix) {
	second := secondOf(at)
	t = t.ofSubscriber(&subscriber, second)
	t.mu.RLock()
	defer t.mu.RUnlock()
	for ref, l := range t.heldBy(t.findHolder(&subscriber)) {
		hasEnded := l.until <= second && l.flags&ended != 0
		if !l.isPrefix() || hasEnded || l.until < second {
			continue
		}
		if found := t.fitAddress(&l.addr, second, second); found.lease == ref && !found.ambiguous && t.hasName(ref) {
			prefixes = append(prefixes, l.prefix())
		}
	}
	return prefixes
}

// Lease says that a subscriber held a prefix. Until is far ahead if no end is known.
type Lease struct {
	Subscriber  flow.Addr
	Prefix      netip.Prefix
	From, Until time.Time
}

// Leases yields the leases of subscribers on whole addresses, the former ones too. The caller may use the
// table meanwhile. Changes made meanwhile may be missing, and a lease may come twice.
func (t *Table) Leases() iter.Seq[Lease] {
	return func(yield func(Lease) bool) {
		// Backwards, because a compaction moves leases towards the front.
		for ref := t.Size(); ref > 0; ref-- {
			t.mu.RLock()
			ref = min(ref, len(t.all)-1)
			l := t.all[ref]
			h := t.holders[l.holder]
			t.mu.RUnlock()
			if !l.isPrefix() || !h.isLine() {
				continue
			}
			if !yield(Lease{h.addr, l.prefix(), l.from.time(), l.until.time()}) {
				return
			}
		}
		t.past.Load().leases(yield)
	}
}
