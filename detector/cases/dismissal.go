package cases

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// MaxDismissals bounds the dismissals in force. Each takes some 200 bytes of every checkpoint.
const MaxDismissals = 10_000

// Dismissed is the state of a case without a verdict whose customers are all dismissed.
const Dismissed = "dismissed"

// Dismissal says that one kind of finding does not count against one host.
type Dismissal = wire.LoggedDismissal

// compareDismissals orders by host, then by kind. Two that are equal replace each other.
func compareDismissals(a, b Dismissal) int {
	return cmp.Or(comparePseudonyms(a, b.Host.Pseudonym), cmp.Compare(a.Kind, b.Kind))
}

func comparePseudonyms(d Dismissal, p flow.Pseudonym) int {
	return bytes.Compare(d.Host.Pseudonym[:], p[:])
}

// dismiss enters a dismissal or its undo. A new one beyond [MaxDismissals] is ignored.
func (l *ledger) dismiss(d Dismissal) {
	d.Host = l.cases.names.newest(d.Host)
	inForce := l.dismissals.of(d.Host.Pseudonym)
	i, replaces := slices.BinarySearchFunc(inForce, d, compareDismissals)
	if replaces {
		inForce = slices.Delete(inForce, i, i+1)
	}
	counts := !d.Undo && !l.cases.hasExpired(d)
	hasRoom := replaces || l.dismissals.size < MaxDismissals
	if counts && hasRoom {
		inForce = slices.Insert(inForce, i, d)
	}
	l.dismissals.set(d.Host.Pseudonym, inForce...)
}

// Expiry returns the first slice in whose epoch a dismissal has no effect.
func (c *Cases) Expiry(d Dismissal) flow.Slice { return d.Since + flow.Slice(d.Days)*c.day }

func (c *Cases) hasExpired(d Dismissal) bool { return c.At >= c.Expiry(d) }

func (c *Cases) expireDismissals() {
	c.Dismissals = slices.DeleteFunc(slices.Clone(c.Dismissals), c.hasExpired)
}

// renameDismissals gives the hosts their newest names. Of two dismissals that meet, the later one stays.
func (c *Cases) renameDismissals() {
	renamed := slices.Clone(c.Dismissals)
	for i := range renamed {
		renamed[i].Host = c.names.newest(renamed[i].Host)
	}
	slices.SortFunc(renamed, func(a, b Dismissal) int { return cmp.Or(compareDismissals(a, b), cmp.Compare(b.At, a.At)) })
	c.Dismissals = slices.CompactFunc(renamed, func(a, b Dismissal) bool { return compareDismissals(a, b) == 0 })
}

// DismissalsOf returns the dismissals of a host, by any of its names. The caller must not change them.
func (c *Cases) DismissalsOf(p flow.Pseudonym) []Dismissal {
	p = c.names.newest(wire.Name{Pseudonym: p}).Pseudonym
	first, end := rowsOf(c.Dismissals, p, comparePseudonyms)
	return c.Dismissals[first:end]
}

// DismissedAs returns the kind of the dismissal that covers a finding of a host, "" if none does.
// target is the server or victim of the finding, zero if it has none. A dismissal of the connections to a
// server also covers what other detections make of them, such as a beacon.
func (c *Cases) DismissedAs(p flow.Pseudonym, kind string, target flow.Pseudonym) string {
	covering := ""
	for _, d := range c.DismissalsOf(p) {
		if d.Kind == kind {
			return kind
		}
		isAboutServer := c.isServerOf(d.Kind, target) && all.KindOf(kind).Centre.Role != finding.Victim
		isAboutCampaign := d.Kind == c2.Rule.Name && kind == shared.Servers
		if isAboutServer || isAboutCampaign {
			covering = d.Kind
		}
	}
	return covering
}

// isServerOf reports whether a host is the server in a case of a rule. A server that a verdict lists is
// one for the rule c2, and for the campaigns.
func (c *Cases) isServerOf(rule string, p flow.Pseudonym) bool {
	if p == (flow.Pseudonym{}) {
		return false
	}
	p = c.names.newest(wire.Name{Pseudonym: p}).Pseudonym
	if isAboutC2 := rule == c2.Rule.Name || rule == shared.Servers; isAboutC2 && c.isListed(p) {
		return true
	}
	if all.KindOf(rule).Centre.Role != finding.Server {
		return false
	}
	for i := range c.Known {
		if x := &c.Known[i]; x.Centre == p && x.Kind == rule && x.Key != "" {
			return true
		}
	}
	return false
}

// IsDismissed reports whether a dismissal covers a host's part in a case.
func (c *Cases) IsDismissed(x *Case, p flow.Pseudonym) bool {
	return c.DismissedAs(p, x.Kind, x.Centre) != ""
}

// countDismissed sets Dismissed and AllDismissed of a case.
func (c *Cases) countDismissed(x *Case) {
	x.Dismissed = 0
	x.AllDismissed = false
	if len(c.Dismissals) == 0 {
		return
	}
	accused := 0
	kind := all.KindOf(x.Kind)
	for _, m := range x.Members {
		if !x.isAccusedCustomer(kind, m) {
			continue
		}
		accused++
		if c.IsDismissed(x, m.Host.Pseudonym) {
			x.Dismissed++
		}
	}
	namesAllHosts := x.Hosts == len(x.Members)
	x.AllDismissed = accused > 0 && x.Dismissed == accused && namesAllHosts
}

// isAccusedCustomer reports whether a member is a customer and no victim. If nobody knows who is a
// customer, every bot may be one. kind is that of the case.
func (x *Case) isAccusedCustomer(kind *finding.Kind, m Member) bool {
	role := x.roleIn(kind, m)
	if x.Customers == nil {
		return role == finding.Bot
	}
	return m.Customer && role != finding.Victim
}

// KindsAgainst returns the kinds of the cases that have or had a host as a bot or as an accused customer.
func (c *Cases) KindsAgainst(p flow.Pseudonym) (kinds []string) {
	p = c.names.newest(wire.Name{Pseudonym: p}).Pseudonym
	for i := range c.Known {
		x := &c.Known[i]
		for _, list := range [][]Member{x.Members, x.Former} {
			at := slices.IndexFunc(list, func(m Member) bool { return m.Host.Pseudonym == p })
			if at < 0 {
				continue
			}
			if x.ActsAs(list[at]) == finding.Bot || x.isAccusedCustomer(all.KindOf(x.Kind), list[at]) {
				kinds = append(kinds, x.Kind)
			}
		}
	}
	return kinds
}
