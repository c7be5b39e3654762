package subscribers

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"math/rand/v2"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/steady"
)

// Bounds of a table.
const (
	maxLeases    = 1 << 24
	maxBlocks    = 1 << 22 // as [Table.Len] counts them
	maxPerHolder = 1 << 13 // a dual-stack line that reconnects each minute stays below it
	maxText      = 1 << 31 // bytes
)

// leases stores leases and finds them by prefix, port and holder. It grows until a [Store] makes it
// forget the past. Nothing large in it has pointers, so the garbage collector does not read it.
type leases struct {
	all     []lease
	holders []holder
	text    []byte // names and session ids, each after its length
	nases   []nas
	horizon horizon
	// storedDate is the newest that was read from a journal; zero if it is of an earlier release.
	storedDate steady.State

	seed     uint64
	byPrefix index[leaseRef] // the newest lease of each prefix
	byAddr   index[holderRef]
	byName   map[nasKey]nasRef
	ports    ports

	spellings map[spelt]textRef       // the names that differ from their holder's
	aliases   map[flow.Addr]holderRef // the unfolded holders, by the host of their canonical name
	conflicts map[leaseRef]struct{}   // the contested leases
	routers   map[poolID][]nasRef     // that have sessions there, or have shown that they use it

	// widths has, for IPv4 and IPv6 and the first 16 bits of an address, the sizes of the prefixes there:
	// bit n for one of 2ⁿ hosts. Most addresses have none, and cost no search.
	// An excerpt has one entry for all addresses of a family: see [leases.widthsAt].
	widths  [2][]uint64
	longest [2]uint8 // the bits of one host
}

// allClasses is the number of values that [classOf] has for a family.
const allClasses = 1 << 16

// newLeases returns none. classes is the length of [leases.widths], a power of two.
func newLeases(hostBits, classes int) *leases {
	const firstSlots = 256
	return &leases{
		all: make([]lease, 1), holders: make([]holder, 1), text: make([]byte, 1), nases: make([]nas, 1),
		seed:     rand.Uint64(),
		byPrefix: index[leaseRef]{slots: make([]leaseRef, firstSlots), sparseness: 4}, // searched for each contact
		byAddr:   index[holderRef]{slots: make([]holderRef, firstSlots), sparseness: 2},
		byName:   map[nasKey]nasRef{{}: 0},
		ports:    ports{pools: map[poolKey]*pool{}},
		widths:   [2][]uint64{make([]uint64, classes), make([]uint64, classes)},
		longest:  [2]uint8{128, uint8(hostBits)},

		spellings: map[spelt]textRef{},
		aliases:   map[flow.Addr]holderRef{},
		conflicts: map[leaseRef]struct{}{},
		routers:   map[poolID][]nasRef{},
	}
}

func (ls *leases) textAt(ref textRef) []byte { return ls.text[ref+1:][:ls.text[ref]] }

func (ls *leases) addText(s string) textRef {
	if s == "" {
		return 0
	}
	ref := textRef(len(ls.text))
	ls.text = append(ls.text, byte(len(s)))
	ls.text = append(ls.text, s...)
	return ref
}

// reserve makes room for one more lease with its holder and texts. Loading does without it: it would copy
// too often, and a store compacts what it has loaded.
func (ls *leases) reserve() {
	ls.all = withRoom(ls.all, 1)
	ls.holders = withRoom(ls.holders, 1)
	ls.text = withRoom(ls.text, 2*(1+MaxText))
}

// withRoom returns s with room for n more elements. Unlike append, it leaves at most a 32nd unused.
func withRoom[S ~[]E, E any](s S, n int) S {
	const small = 1 << 16
	if len(s)+n <= cap(s) || len(s)+n < small {
		return s
	}
	return append(make(S, 0, len(s)+n+len(s)/32), s...)
}

func (ls *leases) hash(a *flow.Addr, length uint8) uint64 {
	high := flow.Mix(binary.LittleEndian.Uint64(a[:8]), ls.seed)
	return flow.MixTwice(binary.LittleEndian.Uint64(a[8:])^high, ls.seed+uint64(length))
}

func (ls *leases) holderSlot(a *flow.Addr) *holderRef {
	return ls.byAddr.find(ls.hash(a, 0), func(ref holderRef) bool { return ls.holders[ref].addr == *a })
}

func (ls *leases) findHolder(a *flow.Addr) holderRef { return *ls.holderSlot(a) }

func (ls *leases) addHolder(a *flow.Addr, name string) holderRef {
	slot := ls.holderSlot(a)
	if *slot != 0 {
		return *slot
	}
	ref := holderRef(len(ls.holders))
	*slot = ref
	ls.holders = append(ls.holders, holder{addr: *a, name: ls.addText(name)})
	ls.byAddr.filled(func(ref holderRef) uint64 { return ls.hash(&ls.holders[ref].addr, 0) })
	return ref
}

// hasName reports whether a lease is a subscriber's.
func (ls *leases) hasName(ref leaseRef) bool { return ls.holders[ls.all[ref].holder].isLine() }

// isNewestOfSubscriber reports whether a lease is the one that keeps its holder's name.
func (ls *leases) isNewestOfSubscriber(ref leaseRef) bool {
	h := &ls.holders[ls.all[ref].holder]
	return h.name != 0 && h.newest == ref
}

// heldBy yields the leases of a holder, the one that was added last first.
func (ls *leases) heldBy(h holderRef) iter.Seq2[leaseRef, *lease] {
	return func(yield func(leaseRef, *lease) bool) {
		for ref := ls.holders[h].newest; ref != 0 && yield(ref, &ls.all[ref]); {
			ref = ls.all[ref].olderHeld
		}
	}
}

func (ls *leases) prefixSlot(a *flow.Addr, length uint8) *leaseRef {
	return ls.byPrefix.find(ls.hash(a, length), func(ref leaseRef) bool {
		return ls.all[ref].addr == *a && ls.all[ref].bits == length
	})
}

// classOf returns the family of an address, 0 for IPv4, and its first 16 bits.
func classOf(a *flow.Addr) (family int, class uint16) {
	if a.Is4() {
		return 0, binary.BigEndian.Uint16(a[12:])
	}
	return 1, binary.BigEndian.Uint16(a[:2])
}

func (ls *leases) widthsAt(family int, class uint16) *uint64 {
	all := ls.widths[family]
	return &all[int(class)&(len(all)-1)]
}

// covering yields the leases of the prefixes that have an address.
func (ls *leases) covering(a *flow.Addr) iter.Seq[leaseRef] {
	return func(yield func(leaseRef) bool) {
		family, class := classOf(a)
		for widths := *ls.widthsAt(family, class); widths != 0; widths &= widths - 1 {
			length := ls.longest[family] - uint8(bits.TrailingZeros64(widths))
			network := masked(a, length)
			for ref := *ls.prefixSlot(&network, length); ref != 0; ref = ls.all[ref].olderHere {
				if !yield(ref) {
					return
				}
			}
		}
	}
}

func masked(a *flow.Addr, length uint8) (network flow.Addr) {
	const all = ^uint64(0)
	high, low := ^(all >> length), ^(all >> (max(length, 64) - 64))
	binary.BigEndian.PutUint64(network[:8], binary.BigEndian.Uint64(a[:8])&high)
	binary.BigEndian.PutUint64(network[8:], binary.BigEndian.Uint64(a[8:])&low)
	return network
}

// isValid reports whether a place can be stored. A prefix must have whole hosts, and at most 2⁶³ of them.
func (ls *leases) isValid(p *place) bool {
	family, _ := classOf(&p.addr)
	switch {
	case p.isPorts():
		return !p.isPrefix() && family == 0 && p.first <= p.last && p.step <= maxStep && sharesPorts(p.proto)
	case p.isPrefix():
		hasWholeHosts := p.bits <= ls.longest[family]
		isNetwork := p.addr == masked(&p.addr, p.bits) && !p.addr.NetIP().IsUnspecified()
		return hasWholeHosts && ls.longest[family]-p.bits < 64 && isNetwork
	}
	return *p == place{}
}

// hasRoom reports whether another lease fits. Its holder is 0 if it is new.
func (ls *leases) hasRoom(l *lease) bool {
	if l.isPorts() && !ls.ports.hasRoom(&l.place) {
		return false
	}
	return len(ls.all) < maxLeases && len(ls.text) < maxText && ls.holders[l.holder].leases < maxPerHolder
}

// add stores a lease with a valid place. The leases of one session share its id.
func (ls *leases) add(l lease, name, session string) leaseRef {
	ref, h := leaseRef(len(ls.all)), &ls.holders[l.holder]
	l.session = ls.all[h.newest].session
	if string(ls.textAt(l.session)) != session {
		l.session = ls.addText(session)
	}
	if string(ls.textAt(h.name)) != name {
		ls.spellings[l.spelt()] = ls.addText(name)
	}
	ls.all = append(ls.all, l)
	ls.link(ref)
	if l.isPorts() {
		ls.ports.add(ref, &l)
	}
	return ref
}

// link makes a lease the newest of its holder and of its prefix.
func (ls *leases) link(ref leaseRef) {
	l := &ls.all[ref]
	h := &ls.holders[l.holder]
	l.olderHeld = h.newest
	h.newest = ref
	h.leases++
	if l.isPrefix() {
		ls.indexPrefix(ref)
		ls.notePools(l)
	}
}

func (ls *leases) indexPrefix(ref leaseRef) {
	l := &ls.all[ref]
	slot := ls.prefixSlot(&l.addr, l.bits)
	l.olderHere = *slot
	*slot = ref
	if l.olderHere == 0 {
		ls.byPrefix.filled(func(ref leaseRef) uint64 { return ls.hash(&ls.all[ref].addr, ls.all[ref].bits) })
	}
	family, _ := classOf(&l.addr)
	for class := range l.classes {
		*ls.widthsAt(family, uint16(class)) |= 1 << (ls.longest[family] - l.bits)
	}
}

// changed brings up to date what repeats a part of a lease.
func (ls *leases) changed(ref leaseRef) {
	l := &ls.all[ref]
	if l.isPorts() {
		ls.ports.update(ref, l)
	}
	if l.flags&contested != 0 {
		ls.conflicts[ref] = struct{}{}
	}
}
