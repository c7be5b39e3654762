package subscribers

import (
	"encoding/binary"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// Several routers can each give out one private address. Where the flows of a router show that, the table
// divides the address by a lease without a name. While that lasts, a flow gets a subscriber only by
// [Table.ResolveOf], from the sessions of the router that exported it, and all others count for the address.
// So whoever knows the subscriber that a flow got also knows its router, see [Table.holding].

const (
	// dividedFor is how long an address stays divided after a flow has shown the need.
	dividedFor = hour
	// poolBits is the size of the prefixes by which routers are noted.
	poolBits = mappedBits + 24
)

// poolID names a /24 of private addresses.
type poolID uint32

func poolOf(a *flow.Addr) poolID { return poolID(binary.BigEndian.Uint32(a[12:]) >> 8) }

// notePools notes that a router gives out the addresses of a lease.
func (ls *leases) notePools(l *lease) {
	const widest = 8 // bits; no line has more than a /16
	extra := poolBits - min(int(l.bits), poolBits)
	if l.source() < fromSession || !l.addr.Is4() || extra > widest || !l.isPrivate() {
		return
	}
	for n := range poolID(1) << extra {
		id := poolOf(&l.addr) + n
		if !slices.Contains(ls.routers[id], l.nas) {
			ls.routers[id] = append(ls.routers[id], l.nas)
		}
	}
}

// realm is the view of one router on the private addresses, while it resolves some records.
type realm struct {
	*Table
	router nasRef
	now    second
	due    []division
}

// division is a call to divide an address.
type division struct {
	addr  flow.Addr
	since second
	// overlaps says that both routers have proven sessions on it, so that they share its pool.
	overlaps bool
}

// ResolveOf puts subscribers in place of the private addresses that a router shares with others, in records
// which that router exported. All records must pass it before [Table.Identify] sees them, those of other
// exporters with the zero Router. A source's address stays in the record's Public, unless that has a NAT's.
func (t *Table) ResolveOf(router Router, records []flow.Record, nowMS int64) {
	x := realm{Table: t, router: router.ref, now: secondOfMS(nowMS)}
	if x.router == 0 {
		t.noteGuess(x.now)
		return
	}
	t.mu.RLock()
	for i := range records {
		r := &records[i]
		src, dst := r.Src, r.Dst
		if x.resolve(&r.Src, &dst, r) && r.Public == (flow.Addr4{}) {
			r.Public = flow.Addr4(src[12:])
		}
		x.resolve(&r.Dst, &src, r)
	}
	t.mu.RUnlock()
	if len(x.due) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, d := range x.due {
		x.divide(d)
	}
}

// noteGuess notes that a flow may get a subscriber whose router did not export it.
func (t *Table) noteGuess(now second) {
	if second(t.lastGuess.Load()) < now {
		t.lastGuess.Store(uint32(now))
	}
}

// resolve reports whether it replaced the address of one end of a record.
func (x *realm) resolve(a, peer *flow.Addr, r *flow.Record) bool {
	if !x.leased.mayHave(a) || !a.Is4() || !x.mayBeShared(poolOf(a)) {
		return false
	}
	from, to := secondOfMS(r.StartMS), secondOfMS(r.EndMS)
	seen := x.claimsOn(a, x.router, from, to)
	own, other, divider := &x.all[seen.own.lease], &x.all[seen.other], &x.all[seen.divider]
	isShared := seen.other != 0 && (seen.own.lease != 0 || x.isOwnUse(a, peer, other))
	isDivided := seen.divider != 0
	isDividedEnough := isDivided && divider.began() <= from && divider.until > x.now+dividedFor/2
	switch {
	case isShared && !isDividedEnough:
		overlaps := seen.own.lease != 0 && min(own.sure, other.sure) > max(own.settled, other.settled)
		x.due = append(x.due, division{*a, from, overlaps})
	case !isDivided && seen.other != 0:
		x.noteGuess(x.now)
	}
	if !isShared && !isDivided || seen.own.ambiguous || !x.hasName(seen.own.lease) {
		return false
	}
	*a = x.holders[own.holder].addr
	return true
}

// mayBeShared spares a search to the flows of a pool that one router has alone.
func (x *realm) mayBeShared(id poolID) bool {
	isOther := func(ref nasRef) bool { return ref != x.router && !x.isOneRouter(ref, x.router) }
	return slices.ContainsFunc(x.routers[id], isOther)
}

// isOwnUse reports whether a flow is that of a session whose records are missing, although another router has
// a session on its address. Otherwise this router only forwards it for the other.
func (x *realm) isOwnUse(a, peer *flow.Addr, other *lease) bool {
	isBetweenLines := isPrivate(peer) // both of their routers see it
	return x.sharedPools[poolOf(a)] || x.exports(other.nas, x.now) && !isBetweenLines
}

// claims are the leases that fit an address, as one router sees them.
type claims struct {
	own     match    // among its sessions
	other   leaseRef // a session of another router
	divider leaseRef // the one that lasts longest
}

func (ls *leases) claimsOn(a *flow.Addr, router nasRef, from, to second) (c claims) {
	for ref := range ls.covering(a) {
		l := &ls.all[ref]
		switch {
		case !l.fits(from, to) || l.source() < fromSession:
		case l.source() == fromFlows:
			if l.until > ls.all[c.divider].until {
				c.divider = ref
			}
		case ls.isOneRouter(l.nas, router):
			ls.consider(&c.own, ref, from, to)
			if c.own.lasting { // all lines of a router may have this inside address
				return c
			}
		default:
			c.other = ref
		}
	}
	return c
}

// divide extends the lease that divides an address, or opens one. That lease is assumed from settled on,
// and from its from on no flow got a subscriber in another way. It needs the table's lock.
func (x *realm) divide(d division) {
	if d.overlaps {
		x.sharedPools[poolOf(&d.addr)] = true
	}
	c := claim{addr: x.namer.Subscriber("\x00\x00" + string(d.addr[:]))}
	c.holder = x.findHolder(&c.addr)
	if ref := x.holders[c.holder].newest; ref != 0 && x.all[ref].until >= x.now {
		l := &x.all[ref]
		before := *l
		l.settled = min(l.settled, d.since)
		l.until = max(l.until, x.now+dividedFor)
		if *l != before {
			x.save(ref)
		}
		return
	}
	// The minute is for the flows that began a little earlier, and are exported later.
	from := max(min(d.since, x.now.minus(minute)), second(x.lastGuess.Load())+clocks)
	x.insert(&c, lease{
		place: place{addr: d.addr, bits: 128}, holder: c.holder, nas: x.router, flags: divided,
		from: from, settled: d.since, until: x.now + dividedFor,
	})
}

// inRealmOf returns who held an address among the sessions of a subscriber's router, and the lease that
// divided the address then. Both are zero unless that subscriber fits.
func (ls *leases) inRealmOf(subscriber, a *flow.Addr, at second) (m match, divider leaseRef) {
	h := ls.findHolder(subscriber)
	for ref := range ls.covering(a) {
		l := &ls.all[ref]
		if l.holder == h && l.source() == fromSession && l.fits(at, at) {
			seen := ls.claimsOn(a, l.nas, at, at)
			return seen.own, seen.divider
		}
	}
	return m, 0
}

// isDivided reports whether an address is divided at a time.
func (ls *leases) isDivided(a *flow.Addr, at second) bool {
	for ref := range ls.covering(a) {
		if l := &ls.all[ref]; l.source() == fromFlows && l.fits(at, at) {
			return true
		}
	}
	return false
}

// SharedAddress returns the divided address on which [Table.ResolveOf] may have found a subscriber at a time.
func (t *Table) SharedAddress(subscriber *flow.Addr, atMS int64) (a flow.Addr, ok bool) {
	if !t.divides.Load() {
		return a, false
	}
	at := secondOfMS(atMS)
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, l := range t.heldBy(t.findHolder(subscriber)) {
		if l.isPrefix() && l.addr.Is4() && l.fits(at, at) && t.isDivided(&l.addr, at) {
			return l.addr, true
		}
	}
	return a, false
}
