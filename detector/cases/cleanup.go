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

// Cleanup says when a customer has cleaned its devices.
type Cleanup = wire.LoggedCleanup

func compareCleaned(c Cleanup, p flow.Pseudonym) int { return bytes.Compare(c.Host.Pseudonym[:], p[:]) }

// compareCleanups orders by host, and puts its latest cleanup first.
func compareCleanups(a, b Cleanup) int {
	return cmp.Or(compareCleaned(a, b.Host.Pseudonym), cmp.Compare(b.Time, a.Time), cmp.Compare(a.At, b.At))
}

// Clean takes the cleanups of the log, the oldest first. It comes after [Cases.Rename]. Those that were taken
// before are ignored.
func (c *Cases) Clean(logged []Cleanup) {
	first := slices.IndexFunc(logged, func(l Cleanup) bool { return l.At > c.CleanedAt })
	if first < 0 {
		return
	}
	c.CleanedAt = logged[len(logged)-1].At
	c.setCleanups(slices.Concat(c.Cleanups, logged[first:]))
}

// setCleanups takes over a list. It keeps the latest cleanup of each host, by its newest name.
func (c *Cases) setCleanups(all []Cleanup) {
	all = slices.DeleteFunc(all, c.isForgotten)
	for i := range all {
		all[i].Host = c.names.newest(all[i].Host)
	}
	slices.SortFunc(all, compareCleanups)
	c.Cleanups = slices.CompactFunc(all, func(a, b Cleanup) bool { return a.Host.Pseudonym == b.Host.Pseudonym })
}

func (c *Cases) isForgotten(l Cleanup) bool { return c.At >= l.Since+CleanupDays*c.day }

func (c *Cases) forgetCleanups() {
	c.Cleanups = slices.DeleteFunc(slices.Clone(c.Cleanups), c.isForgotten)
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
