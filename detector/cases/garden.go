package cases

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// stayDays is how long a stay is remembered after the release.
const stayDays = 30

// maxStays bounds those that are remembered. Each takes 34 bytes of every checkpoint.
const maxStays = 2 * wire.MaxWalled

// Stay spans the times that a customer has spent in the walled garden. Its layout is a stored format.
type Stay struct {
	Host wire.Name
	// From is the slice in which it was first walled. To is that in which it was last released, 0 while it is walled.
	From, To flow.Slice
}

func (s Stay) isWalled() bool { return s.To == 0 }

// end returns To, or the last of all slices for a host that is walled.
func (s Stay) end() flow.Slice { return cmp.Or(s.To, math.MaxUint32) }

func compareStays(a, b Stay) int { return compareStay(a, b.Host.Pseudonym) }

func compareStay(s Stay, p flow.Pseudonym) int { return bytes.Compare(s.Host.Pseudonym[:], p[:]) }

// StayOf returns the stay of a host by any of its names, and whether it has one.
func (c *Cases) StayOf(p flow.Pseudonym) (s Stay, ok bool) {
	p = c.names.newest(wire.Name{Pseudonym: p}).Pseudonym
	i, found := slices.BinarySearchFunc(c.Stays, p, compareStay)
	if !found {
		return Stay{}, false
	}
	return c.Stays[i], true
}

// GardenChange returns the decision after which just these hosts are walled. They may have any of their names.
func (c *Cases) GardenChange(walled []wire.Name) (change wire.Garden) {
	isNamed := make(map[flow.Pseudonym]bool, len(walled))
	for _, host := range walled {
		host = c.names.newest(host)
		s, hasStay := c.StayOf(host.Pseudonym)
		wasWalled := hasStay && s.isWalled()
		if !wasWalled && !isNamed[host.Pseudonym] {
			change.Walled = append(change.Walled, host)
		}
		isNamed[host.Pseudonym] = true
	}
	for _, s := range c.Stays {
		if s.isWalled() && !isNamed[s.Host.Pseudonym] {
			change.Released = append(change.Released, s.Host)
		}
	}
	change.Released = change.Released[:min(len(change.Released), wire.MaxWalled)] // the next change has the rest
	return change
}

// changeGarden enters a change that was made in a slice. The releases come first, so that a host stays walled if it
// has only changed its name.
func (l *ledger) changeGarden(change wire.Garden, now flow.Slice) {
	for _, host := range change.Released {
		l.release(l.cases.names.newest(host).Pseudonym, now)
	}
	for _, host := range change.Walled {
		l.addStay(Stay{Host: host, From: now})
	}
}

func (l *ledger) release(host flow.Pseudonym, now flow.Slice) {
	for _, s := range l.stays.of(host) {
		s.To = cmp.Or(s.To, now)
		l.stays.set(host, s)
	}
}

// addStay joins a stay with the one that its host has.
func (l *ledger) addStay(s Stay) {
	s.Host = l.cases.names.newest(s.Host)
	for _, other := range l.stays.of(s.Host.Pseudonym) {
		s.From = min(s.From, other.From)
		if other.end() > s.end() {
			s.To = other.To
		}
	}
	l.stays.set(s.Host.Pseudonym, s)
}

// renameStays gives the hosts their newest names.
func (c *Cases) renameStays() {
	all := c.Stays
	c.Stays = nil
	l := c.openLedger()
	for _, s := range all {
		l.addStay(s)
	}
	l.commit()
}

// forgetStays drops the stays that are too old or too many.
func (c *Cases) forgetStays() {
	isOld := func(s Stay) bool { return !s.isWalled() && c.At >= s.To+stayDays*c.day }
	c.Stays = slices.DeleteFunc(slices.Clone(c.Stays), isOld)
	if len(c.Stays) <= maxStays {
		return
	}
	slices.SortStableFunc(c.Stays, func(a, b Stay) int { return cmp.Compare(b.end(), a.end()) })
	c.Stays = c.Stays[:maxStays]
	slices.SortFunc(c.Stays, compareStays)
}
