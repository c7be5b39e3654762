package subscribers

import (
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Sighting is a flow, or the row of an abuse report: a port of an address at a time.
type Sighting struct {
	Addr  netip.Addr
	Proto uint8
	Port  uint16 // 0 asks for the whole address
	Time  time.Time
	// Host is the subscriber or the address under which a collector has logged the flow. Zero stands for Addr.
	Host flow.Addr
	// IsReport says that a third party's clock gave the time, with some Precision.
	IsReport  bool
	Precision wire.Precision
	// Margin is by how much a reported event may lie before or after Time.
	Margin time.Duration
}

// Attribution says whose a [Sighting] is.
type Attribution struct {
	// Customer is the subscriber or the address for which it counts. It is zero if it is disputed.
	Customer flow.Addr
	Proof    flow.Proof
	// Holders is how many subscribers fit: 0, 1, or 2 for several. Only with 1 is there a Tenancy.
	Holders int
	Tenancy
}

// Tenancy is the lease of the subscriber who fits a sighting, with or without proof.
type Tenancy struct {
	Subscriber flow.Addr
	// Name is spelt as in the records of this session.
	Name, Session string
	// From and Until bound the lease. Until is zero if nothing bounds it yet, and unless EndIsProven it is the
	// latest end. LastRecord is the last time at which a record names the lease.
	From, Until, LastRecord time.Time
	EndIsProven             bool
}

// nextStartWithin is how long a flow after the end of its subscriber's session waits for the next holder's records.
const nextStartWithin = time.Hour

// Attribute is the rule by which a finding, a ticket or a report names a subscriber. The answer changes as records
// arrive, and as now passes the time at which they are due. With the zero time none is due.
func (t *Table) Attribute(s Sighting, now time.Time) Attribution {
	held := t.holding(s)
	switch {
	case s.Host.IsSubscriber() && t.IsSharedLogin(s.Host): // its findings may be the sum of clean lines
		return Attribution{Proof: flow.Disputed, Holders: 2}
	case held.Lasting:
		return Attribution{Customer: addressOf(s), Holders: 2}
	case held.Certainty == Ambiguous:
		return Attribution{Proof: flow.Disputed, Holders: 2}
	case held.Certainty == Unknown:
		return t.withoutHolder(s, now)
	case s.IsReport && t.mayBeAnothers(s, held, now):
		return Attribution{Proof: flow.Disputed, Holders: 2}
	}
	a := Attribution{Customer: held.Subscriber, Proof: proofOf(s, held, now), Holders: 1}
	a.Tenancy = Tenancy{held.Subscriber, held.Name, held.Session, held.From, held.Until, held.LastRecord, held.EndIsProven}
	if a.Proof == flow.Overdue {
		a.Customer = addressOf(s)
	}
	return a
}

// AttributeAddress is [Table.Attribute] for a whole address at a time.
func (t *Table) AttributeAddress(a netip.Addr, at time.Time) Attribution {
	return t.Attribute(Sighting{Addr: a, Time: at}, time.Time{})
}

// addressOf returns the host for which a sighting counts without a subscriber.
func addressOf(s Sighting) flow.Addr {
	if s.Host.IsZero() || s.Host.IsSubscriber() {
		return flow.AddrFrom(s.Addr)
	}
	return s.Host // behind a NAT, that is the inside address
}

func proofOf(s Sighting, held Holding, now time.Time) flow.Proof {
	isUndated := s.IsReport && s.Precision == wire.Undated
	switch {
	case isUndated && !held.Static: // the time is that of its file
		return flow.Overdue
	case held.Certainty == Confirmed:
		return flow.Proven
	case s.IsReport && held.Static: // the first reports are older than the list of lines
		return flow.Assumed
	case now.Before(held.Due):
		return flow.Awaited
	case held.Assumed:
		return flow.Assumed
	}
	return flow.Overdue
}

// withoutHolder attributes a sighting for which the table has no lease.
func (t *Table) withoutHolder(s Sighting, now time.Time) Attribution {
	switch {
	case !s.Host.IsSubscriber():
		return Attribution{Customer: addressOf(s)}
	case t.Name(s.Host) == "": // another collector has the accounting
		return Attribution{Customer: s.Host}
	case now.Before(s.Time.Add(nextStartWithin)):
		return Attribution{Proof: flow.Disputed}
	}
	return Attribution{Customer: addressOf(s)}
}

// Span returns the times that a report's time may stand for. A date is read as midnight UTC, and may be any time of
// that day in any zone.
func (s Sighting) Span(now time.Time) (from, until time.Time) {
	const (
		clockError = time.Minute // of a reporter's sensor
		// The time zones reach from UTC+14 to UTC−12.
		mostAhead, mostBehind = 14 * time.Hour, 12 * time.Hour
	)
	if s.Precision != wire.ToTheDay {
		return s.Time.Add(-clockError - s.Margin), s.Time.Add(clockError + s.Margin)
	}
	until = s.Time.Add(24*time.Hour + mostBehind)
	if !now.IsZero() && until.After(now) { // a report tells of the past
		until = now
	}
	return s.Time.Add(-mostAhead), until
}

// mayBeAnothers reports whether a report may mean a time at which its address had another holder.
func (t *Table) mayBeAnothers(s Sighting, held Holding, now time.Time) bool {
	isPeriod := s.Precision == wire.ToTheDay || s.Margin > 0
	from, until := s.Span(now)
	for _, s.Time = range []time.Time{from, until} {
		other := t.holding(s)
		// Over a period, the same session must have lasted: the address may have had any holder in a gap.
		isSame := other.Subscriber == held.Subscriber && (!isPeriod || other.From.Equal(held.From))
		isFree := other.Certainty == Unknown && !isPeriod
		if !isSame && !isFree {
			return true
		}
	}
	return false
}
