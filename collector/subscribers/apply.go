package subscribers

import (
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// lostAfter is how long a port block lasts that its NAT does not repeat: its release may be lost. It
	// is also the most by which Acct-Session-Time dates a lease back.
	lostAfter = 7 * day
	// wrongClock is by how much the clock of a NAT may differ from ours.
	wrongClock = hour
	// retriedFor is how long after the end of a session its earlier records may still come.
	retriedFor = hour
)

// claim is an update in the table's terms.
type claim struct {
	kind     Kind
	addr     flow.Addr // of the holder
	holder   holderRef // 0 while it has no lease
	name     string
	session  string
	client   client
	hasPorts bool
	nas      nasRef
	// It happened between early and late. Without a timestamp both are its arrival, less its stated delay.
	early, late second
	isStamped   bool
	elapsed     second
	expires     second // 0 for a session
}

// Apply takes updates.
func (t *Table) Apply(updates ...Update) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range updates {
		t.apply(&updates[i])
	}
}

func (t *Table) apply(u *Update) {
	if max(len(u.Name), len(u.Session), len(u.NAS)) > MaxText {
		t.refused.Add(1)
		return
	}
	c := t.claimOf(u)
	held, released := t.placesOf(u)
	isNamelessRelease := u.Kind == Stop && u.Name == "" && u.Session == ""
	switch {
	case u.Kind == Restart:
		t.restart(&c)
	case isNamelessRelease:
		t.vacate(&c, held)
	case u.Session == "" && u.Kind == Stop:
		t.take(&c, held)
		t.release(&c, held)
	case u.Session == "":
		t.take(&c, held)
	default:
		t.account(&c, held, released)
	}
	if u.Kind == Stop && u.Inside.IsValid() {
		t.stopLogin(c, u.Name)
	}
}

// stopLogin ends what a NAT's session holds under its name. It has such leases from records that did not
// look like a NAT's, and from releases until 0.6.0.
func (t *Table) stopLogin(c claim, name string) {
	c.addr, c.holder = t.subscriber(name)
	if t.knowsSession(&c) {
		t.account(&c, nil, nil)
	}
}

func (t *Table) claimOf(u *Update) claim {
	c := claim{kind: u.Kind, name: u.Name, session: u.Session, client: clientOf(u.Client), late: secondOf(u.Time)}
	c.hasPorts = len(u.Ports) > 0
	c.nas = t.nasOf(nasKey{u.NAS, u.Source.Unmap().WithZone("")})
	t.findClaimant(&c, u.Inside)
	c.nas = t.routerOf(&c)
	c.early = c.late
	if isAccounting := u.Session != "" || u.Kind == Restart; isAccounting {
		c.early, c.isStamped = t.nases[c.nas].correct(u.Reported, c.late)
		t.hear(c.nas, c.late)
	}
	c.elapsed = second(min(max(u.Elapsed/time.Second, 0), time.Duration(c.early)))
	if !u.Expires.IsZero() {
		c.expires = max(secondOf(u.Expires), c.late)
	}
	return c
}

// placesOf returns the valid places of an update.
func (t *Table) placesOf(u *Update) (held, released []place) {
	for _, prefix := range u.Prefixes {
		if p, ok := t.placeOf(prefix); ok {
			held = append(held, p)
		}
	}
	for _, r := range u.Ports {
		p := place{addr: flow.AddrFrom(r.Addr), first: r.First, last: r.Last, step: 1, proto: r.Proto}
		switch {
		case !t.isValid(&p):
		case r.Released:
			released = append(released, p)
		default:
			held = append(held, p)
		}
	}
	return held, released
}

func (ls *leases) placeOf(prefix netip.Prefix) (p place, ok bool) {
	if !prefix.IsValid() {
		return p, false
	}
	p = place{addr: flow.AddrFrom(prefix.Masked().Addr()), bits: uint8(prefix.Bits())}
	if prefix.Addr().Is4() {
		p.bits += mappedBits
	}
	return p, p.isPrefix() && ls.isValid(&p)
}

// Tell takes a port block that a NAT has logged.
func (t *Table) Tell(b flow.PortBlock, nowMS int64) {
	now, at := secondOfMS(nowMS), secondOfMS(b.AtMS)
	if at > now+wrongClock || at+wrongClock < now {
		at = now
	}
	p := place{addr: b.Outside, first: b.First, last: b.Last, step: uint8(min(b.Step, maxStep+1)), proto: b.Proto}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !p.isPorts() || !t.isValid(&p) || b.Inside.IsSubscriber() {
		return
	}
	// The log of a NAT does not tell an allocation from its repetition.
	c := claim{kind: Interim, addr: b.Inside, holder: t.findHolder(&b.Inside), nas: t.nasOf(natLog), early: at, late: at, expires: at + lostAfter}
	t.hear(c.nas, at)
	if b.Released {
		t.release(&c, []place{p})
		return
	}
	t.take(&c, []place{p})
}

// Clear removes all leases of a table that no [Store] keeps.
func (t *Table) Clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.leases = newLeases(t.hostBits, allClasses)
	t.nasCount.Store(0)
	t.blocks.Store(0)
}

// EndSessions ends all RADIUS sessions at their last record. Without accounting they would keep their addresses for ever.
func (t *Table) EndSessions(now time.Time) {
	t.lapseAll(secondOf(now), func(l *lease) bool { return l.session != 0 })
}

// EndLeases is [Table.EndSessions] for the leases of DHCP.
func (t *Table) EndLeases(now time.Time) {
	t.lapseAll(secondOf(now), func(l *lease) bool { return l.source() == fromServer && l.isPrefix() })
}

func (t *Table) lapseAll(now second, chosen func(*lease) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range t.all {
		if l := &t.all[i]; l.until > now && chosen(l) {
			l.until = max(l.sure, l.settled)
			t.save(leaseRef(i))
		}
	}
}
