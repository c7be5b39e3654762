package cases

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// CleanupDays is how long a cleanup is remembered. Earlier flows and reports have expired long before.
const CleanupDays = 30

// MaxCleanups bounds those that are remembered. Each takes some 120 bytes of every checkpoint.
const MaxCleanups = 1 << 16

// maxPastCleanups bounds the past cleanups of one customer. Once all together have [MaxCleanups], it keeps one.
const maxPastCleanups = 16

// Cleanup says when a customer has cleaned its devices.
type Cleanup = wire.LoggedCleanup

// PastCleanup is a cleanup that does not count, because its customer has a later one or because it was undone.
type PastCleanup struct {
	Cleanup
	Undone bool `json:",omitempty"` // then At, Since and By are those of the undo
}

func compareCleaned(c Cleanup, p flow.Pseudonym) int { return bytes.Compare(c.Host.Pseudonym[:], p[:]) }

// compareCleanups orders by host, and puts its latest cleanup first.
func compareCleanups(a, b Cleanup) int {
	return cmp.Or(compareCleaned(a, b.Host.Pseudonym), cmp.Compare(b.Time, a.Time), cmp.Compare(a.At, b.At))
}

func comparePastCleaned(c PastCleanup, p flow.Pseudonym) int { return compareCleaned(c.Cleanup, p) }

func comparePastCleanups(a, b PastCleanup) int { return compareCleanups(a.Cleanup, b.Cleanup) }

// clean enters a cleanup or its undo. A host and a time identify a cleanup, and the last word on it holds.
func (l *ledger) clean(c PastCleanup) {
	if l.cases.isForgotten(c.Cleanup) {
		return
	}
	c.Host = l.cases.names.newest(c.Host)
	host := c.Host.Pseudonym
	all := withCounting(l.pastCleanups.of(host), l.cleanups.of(host))
	switch i := slices.IndexFunc(all, func(old PastCleanup) bool { return old.Time == c.Time }); {
	case i < 0:
		all = append(all, c)
	case all[i].Undone != c.Undone:
		all[i] = c
	}
	l.setCleanups(host, all)
}

// withCounting returns a new list of past cleanups and of those that count.
func withCounting(past []PastCleanup, counting []Cleanup) []PastCleanup {
	all := slices.Clone(past)
	for _, c := range counting {
		all = append(all, PastCleanup{Cleanup: c})
	}
	return all
}

// setCleanups takes over all cleanups of a host. The latest one that is not undone counts.
func (l *ledger) setCleanups(host flow.Pseudonym, all []PastCleanup) {
	slices.SortFunc(all, comparePastCleanups)
	var counting []Cleanup
	if i := slices.IndexFunc(all, func(c PastCleanup) bool { return !c.Undone }); i >= 0 {
		counting = append(counting, all[i].Cleanup)
		all = slices.Delete(all, i, i+1)
	}
	l.cleanups.set(host, counting...)

	room := maxPastCleanups
	if l.pastCleanups.size >= MaxCleanups {
		room = 1 // enough for one undo
	}
	l.pastCleanups.set(host, all[:min(len(all), room)]...)
}

// renameCleanups enters all cleanups again, under the newest names of their hosts.
func (c *Cases) renameCleanups() {
	all := withCounting(c.PastCleanups, c.Cleanups)
	slices.SortStableFunc(all, func(a, b PastCleanup) int { return cmp.Compare(a.At, b.At) })
	c.Cleanups, c.PastCleanups = nil, nil
	l := c.openLedger()
	for _, cleanup := range all {
		l.clean(cleanup)
	}
	l.commit()
}

func (c *Cases) isForgotten(l Cleanup) bool { return c.At >= l.Since+CleanupDays*c.day }

func (c *Cases) forgetCleanups() {
	c.Cleanups = slices.DeleteFunc(slices.Clone(c.Cleanups), c.isForgotten)
	c.PastCleanups = slices.DeleteFunc(slices.Clone(c.PastCleanups), func(p PastCleanup) bool { return c.isForgotten(p.Cleanup) })
}

// cleaned returns [finding.Verdicts.Cleaned]. former has the hosts' former names.
func (c *Cases) cleaned(former map[flow.Pseudonym][]flow.Pseudonym) map[flow.Pseudonym]time.Time {
	if len(c.Cleanups) == 0 {
		return nil
	}
	times := make(map[flow.Pseudonym]time.Time, len(c.Cleanups))
	for _, l := range c.Cleanups {
		for _, name := range append([]flow.Pseudonym{l.Host.Pseudonym}, former[l.Host.Pseudonym]...) {
			times[name] = time.Unix(int64(l.Time), 0)
		}
	}
	return times
}

// CleanupOf returns the latest cleanup of a host by any of its names, and whether it has one.
func (c *Cases) CleanupOf(p flow.Pseudonym) (Cleanup, bool) {
	p = c.names.newest(wire.Name{Pseudonym: p}).Pseudonym
	i, found := slices.BinarySearchFunc(c.Cleanups, p, compareCleaned)
	if !found {
		return Cleanup{}, false
	}
	return c.Cleanups[i], true
}

// PastCleanupsOf returns those of a host by any of its names, the latest first. They must not be changed.
func (c *Cases) PastCleanupsOf(p flow.Pseudonym) []PastCleanup {
	p = c.names.newest(wire.Name{Pseudonym: p}).Pseudonym
	from, _ := slices.BinarySearchFunc(c.PastCleanups, p, comparePastCleaned)
	to := from
	for to < len(c.PastCleanups) && c.PastCleanups[to].Host.Pseudonym == p {
		to++
	}
	return c.PastCleanups[from:to]
}
