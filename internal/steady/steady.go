// Package steady decides which date stored data may expire by. One reading of the clock cannot tell a wrong
// date from a long downtime, so a new date counts only once it has held. Until then, the previous date goes
// on with the running time. See docs/decisions/0009-slices.md.
package steady

import (
	"cmp"
	"slices"
	"time"
)

const (
	// Settle is for how much running time a new date must hold until it is trusted.
	Settle = time.Hour
	// Tolerance is the largest step, or downtime, that is trusted at once.
	Tolerance = 5 * time.Minute
)

// State is what a [Clock] needs after a restart. The zero value is that of a first start.
type State struct {
	// Trusted is the date that held last, plus the running time since. Unless IsSettled, no date has held
	// yet, and the first reading stands in.
	Trusted   time.Time
	IsSettled bool
	// Highest is the highest reading that stored data may still have.
	Highest time.Time
}

// Clock follows the readings of the system clock in one run. It is not safe for concurrent use.
type Clock struct {
	State
	last   time.Time     // the previous reading
	uptime time.Duration // at that reading
	held   time.Duration // the running time since the last step
	// sinceRight is the running time since the clock last stepped ahead of the trusted date.
	sinceRight time.Duration
}

// Date is a reading of the clock, and what may be done by it.
type Date struct {
	Now time.Time
	// Expiry is the date by which data is deleted: the earlier of Now and the trusted date. It is in 1970
	// until a date has held.
	Expiry time.Time
	// Latest is the later of the two. What is dated up to then is not from the future.
	Latest time.Time
	// WrongSince is zero unless this reading shows that the clock was ahead. What is dated after Now has
	// then happened between WrongSince and Now.
	WrongSince time.Time
}

// Read takes a reading. uptime is from a monotonic clock, and counts from the start of the run.
func (c *Clock) Read(now time.Time, uptime time.Duration) Date {
	now = now.Round(0) // or comparisons would use the monotonic clock
	if isFirst := c.last.IsZero(); isFirst {
		c.Trusted = cmp.Or(c.Trusted, now)
		c.uptime = uptime
		c.sinceRight = Settle // the previous run may have ended with a wrong date
	}
	c.run(now, uptime)
	switch {
	case c.held >= Settle:
		c.settle(now)
	case agree(now, c.Trusted):
		c.Trusted = now
	}
	d := Date{Now: now, Expiry: time.Unix(0, 0), Latest: now}
	if c.IsSettled {
		d = between(now, c.Trusted)
	}
	// A clock that is behind the trusted date refutes nothing: it may be the one that is wrong.
	isBehind := now.Before(c.Trusted)
	wasAhead := c.Highest.Sub(now) > Tolerance && !isBehind
	if wasAhead {
		d.WrongSince = c.Trusted.Add(-c.sinceRight)
	}
	if wasAhead || now.After(c.Highest) {
		c.Highest = now
	}
	return d
}

// run counts the running time up to a reading.
func (c *Clock) run(now time.Time, uptime time.Duration) {
	elapsed := max(uptime-c.uptime, 0)
	step := now.Sub(c.last.Add(elapsed))
	if leavesTrusted := step > Tolerance && agree(c.last, c.Trusted); leavesTrusted {
		c.sinceRight = 0
	}
	c.Trusted = c.Trusted.Add(elapsed)
	c.sinceRight += elapsed
	c.held += elapsed
	if step.Abs() > Tolerance {
		c.held = 0
	}
	c.last, c.uptime = now, uptime
}

// settle trusts a date that has held.
func (c *Clock) settle(now time.Time) {
	// Of two dates that have both held, either may be the wrong one.
	if c.IsSettled && now.Before(c.Trusted) {
		c.Highest = now
	}
	c.Trusted, c.IsSettled = now, true
}

func agree(a, b time.Time) bool { return a.Sub(b).Abs() <= Tolerance }

// between returns the date of a reading, given the trusted one.
func between(now, trusted time.Time) Date {
	if trusted.Before(now) {
		return Date{Now: now, Expiry: trusted, Latest: now}
	}
	return Date{Now: now, Expiry: now, Latest: trusted}
}

// Median returns the date of a log that has kept its readings. It trusts the date that most of the last 12
// hours agree on, so it needs no state, and is the same for all readers. reading returns what the clock
// showed some running time ago.
func Median(reading func(ago time.Duration) time.Time) Date {
	var dates [13]time.Time
	for i := range dates {
		ago := time.Duration(i) * time.Hour
		dates[i] = reading(ago).Add(ago)
	}
	slices.SortFunc(dates[:], time.Time.Compare)
	now, trusted := reading(0), dates[len(dates)/2]
	if agree(now, trusted) {
		trusted = now
	}
	return between(now, trusted)
}
