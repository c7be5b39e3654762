// Package roster remembers what the infected list of one epoch cannot say: since when a customer is
// on it, who has left it and is quiet again, and how long it was. A roster is a function of the
// lists in their order. It is saved with the cases, and so is the same on every detector of a log.
//
//	not listed ──► active ⇄ idle ──off the list──► quiet ──7 days──► forgotten
//	                 ▲                               │
//	                 └──────── listed again ─────────┘
//
// A customer that leaves the list while it is active has not gone quiet: it was exempted, or its
// group was missed in an epoch. Its record is kept in case it comes back, and is shown nowhere.
package roster

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/steady"
)

const (
	day = 24 * 60 * 60
	// keep is how long a customer is remembered after it left the list, and how far the trend goes
	// back. An address often is another subscriber's by then.
	keep = 7 * day
	// maxRecords bounds a roster to 10 MB. Those that left the list first are forgotten first.
	maxRecords = 1 << 18
)

// Time is a Unix time in seconds; 0 means unknown.
type Time uint32

// At returns the Time of t, 0 for the zero time.
func At(t time.Time) Time { return Time(min(max(t.Unix(), 0), math.MaxUint32)) }

// UTC returns the time, the zero one for 0.
func (t Time) UTC() time.Time {
	if t == 0 {
		return time.Time{}
	}
	return time.Unix(int64(t), 0).UTC()
}

// since returns the seconds since another time, 0 if that is later.
func (t Time) since(before Time) Time { return t - min(t, before) }

// date is a [steady.Date].
type date struct{ now, expiry, latest Time }

func dateOf(d steady.Date) date { return date{At(d.Now), At(d.Expiry), At(d.Latest)} }

// Record is a customer that is on the infected list, or was lately.
type Record struct {
	Pseudonym  flow.Pseudonym
	Generation flow.Generation
	// First and Last are the times of the earliest and of the newest evidence. Last is 0 if the
	// evidence has no time, as a feed's entry has none.
	First, Last Time
	// Since is the epoch in which it came onto the list, first or after it was quiet. Until is the
	// newest one that listed it.
	Since, Until Time
	Case         uint32 // of its heaviest finding, 0 for none
}

func compare(a, b Record) int { return bytes.Compare(a.Pseudonym[:], b.Pseudonym[:]) }

// Roster is the history of the infected list. Its methods change nothing that it refers to, so
// copies are independent. The zero value has had no epoch.
type Roster struct {
	At Time // the end of the newest epoch
	// Idle is how many seconds without evidence make a customer idle.
	Idle    Time
	Records Records // ascending by pseudonym
	Trend   []Point // the oldest first
	Board   Board   `json:",omitempty"`
	// IsProvisional says that the board began without customer prefixes, and so has outside hosts.
	IsProvisional bool `json:",omitempty"`
}

// Knowing returns the roster for an epoch that can tell customers from outside hosts, or cannot. The
// first that can drops the board's earlier findings; those of customers are still in the window.
func (r Roster) Knowing(customers bool) Roster {
	if !customers {
		// An outage also leaves no customer in the window, and must not cost the board.
		r.IsProvisional = r.IsProvisional || len(r.Board) == 0
		return r
	}
	if r.IsProvisional {
		r.Board = slices.DeleteFunc(slices.Clone(r.Board), func(m Mark) bool { return m.Reported == Span{} })
	}
	r.IsProvisional = false
	return r
}

// Step returns the roster after an epoch that ends now and has a window of some length. listed are
// its infected customers, each once, with First, Last and Case as that epoch knows them.
// It trusts that date.
func (r Roster) Step(now Time, window time.Duration, listed []Record) Roster {
	return r.step(date{now, now, now}, window, listed)
}

// Advance is [Roster.Step] and [Board.Step] for an epoch whose date may be wrong.
func (r Roster) Advance(end steady.Date, window time.Duration, listed []Record, news []News) Roster {
	next := r.step(dateOf(end), window, listed)
	// The times of flows and reports may be a little after the end of their epoch.
	next.Board = next.Board.step(At(end.Expiry), At(end.Latest.Add(steady.Settle)), news)
	return next
}

func (r Roster) step(d date, window time.Duration, listed []Record) Roster {
	now := d.now
	next := Roster{At: now, Idle: Time(min(time.Hour, window/2) / time.Second), Trend: extend(r.Trend, d, len(listed))}
	next.Board = r.Board
	next.IsProvisional = r.IsProvisional
	stays := make([]bool, len(r.Records))
	for _, l := range listed {
		l.First = min(cmp.Or(l.First, d.latest), cmp.Or(l.Last, d.latest))
		l.Since, l.Until = d.latest, d.latest
		if i, known := slices.BinarySearchFunc(r.Records, l, compare); known {
			old := r.Records[i]
			stays[i], l.First = true, min(l.First, old.First)
			if !r.Quiet(old) {
				l.Since = min(old.Since, d.latest)
			}
		} else if r.At == 0 { // the cases of an earlier release know since when
			l.Since = l.First
		}
		next.Records = append(next.Records, l)
	}
	for i, old := range r.Records {
		if !stays[i] && d.expiry.since(old.Until) <= keep {
			old.Until = min(old.Until, d.latest-1) // the clock may have been ahead
			next.Records = append(next.Records, old)
		}
	}
	next.Records = bounded(next.Records)
	return next
}

// bounded returns the records that there is room for, in their order.
func bounded(all Records) Records {
	if len(all) > maxRecords {
		slices.SortFunc(all, func(a, b Record) int {
			return cmp.Or(cmp.Compare(b.Until, a.Until), cmp.Compare(a.Since, b.Since), compare(a, b))
		})
		all = slices.Clone(all[:maxRecords])
	}
	slices.SortFunc(all, compare)
	return all
}

// Of returns the record of a customer by its newest pseudonym, if there is one.
func (r *Roster) Of(p flow.Pseudonym) (Record, bool) {
	i, known := slices.BinarySearchFunc(r.Records, Record{Pseudonym: p}, compare)
	if !known {
		return Record{}, false
	}
	return r.Records[i], true
}

// IsIdle reports whether a listed customer, whose newest evidence is of some time, has paused.
func (r *Roster) IsIdle(last Time) bool { return last > 0 && r.At.since(last) > r.Idle }

// IsNew reports whether a customer came onto the list in the last 24 hours.
func (r *Roster) IsNew(c Record) bool { return r.At.since(c.Since) < day }

// Quiet reports whether a customer has left the list because its evidence ended.
func (r *Roster) Quiet(c Record) bool { return c.Until < r.At && c.Until.since(c.Last) >= r.Idle }

// Rename returns the roster with the pseudonyms that name gives. Two records that get the same one
// are one customer.
func (r Roster) Rename(name func(Record) Record) Roster {
	r.Board = r.Board.rename(name)
	if !slices.ContainsFunc(r.Records, func(c Record) bool { return name(c) != c }) {
		return r
	}
	named := make(Records, len(r.Records))
	for i, c := range r.Records {
		named[i] = name(c)
	}
	slices.SortStableFunc(named, func(a, b Record) int { return cmp.Or(compare(a, b), cmp.Compare(b.Until, a.Until)) })
	r.Records = named[:0]
	for _, c := range named {
		if n := len(r.Records); n > 0 && r.Records[n-1].Pseudonym == c.Pseudonym {
			same := &r.Records[n-1]
			same.First, same.Last, same.Since = min(same.First, c.First), max(same.Last, c.Last), min(same.Since, c.Since)
		} else {
			r.Records = append(r.Records, c)
		}
	}
	return r
}
