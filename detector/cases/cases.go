// Package cases gives groups a life. An epoch finds groups of hosts; a group that
// has at least half of the hosts of an earlier one is the same case, with the
// same number, and so is one that has the same key. A person judges a case once, and the verdict holds from epoch to
// epoch. All of it is a function of the epochs and verdicts in their order.
package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/packed"
)

// Bounds of all cases together, the gone ones included. The groups of one epoch
// get at most half of each; the case that was not seen for the longest time is
// forgotten first.
const (
	maxCases  = 1 << 12
	maxWeight = 1 << 21 // hosts, former ones too, and pairs, of 36 and 8 bytes
)

// keepDays is how long a case is remembered after it was seen last.
const keepDays = 90

// Cases are the cases of one log. They are not safe for concurrent use; readers
// get a [Cases.Copy].
type Cases struct {
	day   flow.Slice
	names names
	rules map[string]wire.Rules // by collector, as [Cases.UseShared] got them
	state
}

// state is what a checkpoint holds.
type state struct {
	At      flow.Slice // of the newest epoch
	Last    uint32     // the newest number
	Known   []Case     // ascending by number
	Begin   flow.Slice `json:",omitzero"`  // of the first week
	Servers Members    `json:",omitempty"` // that many called on a clock in it
	Judged  uint64     // the place in the log of the newest verdict
	// LeftOut counts groups of the newest epoch for which there is no room.
	LeftOut int
	// Roster is the history of the infected list, which follows from the cases.
	Roster roster.Roster `json:",omitzero"`
	// Trails and Findings are what the next epoch needs to tell whose a finding is, and why one has ended. They are
	// never changed, only replaced.
	Trails   result.Trails            `json:",omitempty"`
	Findings packed.Rows[PastFinding] `json:",omitempty"`
	// Dismissals are those in force, ascending by host and kind. They are never changed, only replaced.
	// DismissedAt is the place in the log of the newest one that was taken.
	Dismissals  []Dismissal `json:",omitempty"`
	DismissedAt uint64      `json:",omitempty"`
	// FormerDismissedAt is DismissedAt as release 0.6.0 has left it. See [Cases.CoversNextHolder].
	FormerDismissedAt uint64 `json:",omitempty"`
	// Cleanups has the latest one of each customer, ascending by host, and CleanedAt is as DismissedAt. They are
	// never changed, only replaced.
	Cleanups  []Cleanup `json:",omitempty"`
	CleanedAt uint64    `json:",omitempty"`
	// PastCleanups are in the order of Cleanups, Stays are ascending by host, and WalledAt is DismissedAt for the
	// garden. They are never changed, only replaced.
	PastCleanups []PastCleanup     `json:",omitempty"`
	Stays        packed.Rows[Stay] `json:",omitempty"`
	WalledAt     uint64            `json:",omitempty"`
}

// PastFinding is a kind of finding as it last convicted a customer.
type PastFinding struct {
	Customer  wire.Name
	Kind      uint32 // the CRC-32 of its name
	Case      uint32
	Confirmed bool           // by the verdict botnet
	Server    flow.Pseudonym // that a feed or a verdict listed, if any
	Port      uint16
	Time      roster.Time // of its newest evidence
	Searched  flow.Slice  // whose search the last convicting epoch had
	Seen      flow.Slice  // the last epoch in which it was at least a hint
}

// New returns no cases. A day is the number of slices in 24 hours.
func New(day flow.Slice) *Cases {
	return &Cases{day: max(day, 1)}
}

// Copy returns a copy that stays as it is when the original goes on.
func (c *Cases) Copy() *Cases {
	twin := *c
	twin.Known = slices.Clone(c.Known)
	return &twin
}

// All returns all cases that are remembered, ascending by number.
func (c *Cases) All() []Case { return c.Known }

// CountOpen returns how many cases are open.
func (c *Cases) CountOpen() (n int) {
	for i := range c.Known {
		if c.Known[i].Open() {
			n++
		}
	}
	return n
}

// Find returns the case with a number, nil if there is none.
func (c *Cases) Find(number uint32) *Case {
	i, ok := slices.BinarySearchFunc(c.Known, number, func(x Case, n uint32) int { return int(int64(x.Number) - int64(n)) })
	if !ok {
		return nil
	}
	return &c.Known[i]
}

// Hourly returns the sizes of a case at 24 full hours before the newest epoch, the
// oldest first, and now: 0 where it was not there.
func (c *Cases) Hourly(x *Case) []int {
	sizes := make([]int, 25)
	for i := range sizes {
		at := c.At - min(c.At, flow.Slice(24-i)*hour(c.day))
		for _, p := range x.Sizes {
			if p.Slice <= at && at < x.Seen+hour(c.day) {
				sizes[i] = p.Hosts
			}
		}
	}
	return sizes
}

// Confirmed reports whether a person called a case a botnet, and it is not gone for a day. One that
// has ended with its feed entry, or merged into the case of its server, is confirmed no more.
func (c *Cases) Confirmed(x *Case) bool {
	return x.Verdict.Is == Botnet && c.At-x.Seen < c.day && !x.Delisted && !c.isAbsorbed(x)
}

// WasConfirmed reports whether a person ever called a case a botnet, and it was seen in the
// last two days: one more than it can be [Cases.Confirmed].
func (c *Cases) WasConfirmed(x *Case) bool {
	return c.At-x.Seen < 2*c.day && slices.ContainsFunc(x.History, func(e Event) bool { return e.What == Botnet })
}

// JoinedLately returns how many of a case's hosts joined in the day before the newest
// epoch.
func (c *Cases) JoinedLately(x *Case) int { return x.JoinedAfter(c.At - min(c.At, c.day)) }

// JoinedConfirmed is JoinedLately for a botnet that a person confirmed: who was there by
// then is not new, and who is dismissed does not count.
func (c *Cases) JoinedConfirmed(x *Case) (n int) {
	after := max(x.Verdict.Since, c.At-min(c.At, c.day))
	for _, m := range x.Members {
		if m.Since > after && !c.IsDismissed(x, m.Host.Pseudonym) {
			n++
		}
	}
	return n
}

// NumberOf returns the number of the case that a group of the newest epoch is, 0 if
// there was no room for one.
func (c *Cases) NumberOf(g *Group) uint32 {
	if g.Key != "" {
		return c.numberOfKey(g)
	}
	first, alike := c.names.host(g.anchor()), uint32(0)
	for i := range c.Known {
		x := &c.Known[i]
		if x.Seen != c.At || x.Kind != g.Kind {
			continue
		}
		if _, in := find(x.Members, first); in {
			if x.Gain == g.Gain {
				return x.Number
			}
			if x.Hosts == g.Hosts {
				alike = x.Number
			}
		}
	}
	if alike > 0 { // an earlier release ranked this epoch first, and gave another gain
		return alike
	}
	if len(c.names) > 0 { // it may be there by other names
		if x, left := c.Of(first.Pseudonym); x != nil && left == 0 && x.isCampaign() == g.isCampaign() {
			return x.Number
		}
	}
	return 0
}

// Step takes the groups of an epoch, the surest botnet first, and the hosts
// that are known bots. An epoch that is not newer than the last one is ignored.
func (c *Cases) Step(s flow.Slice, groups []Group, seeds []flow.Host) {
	c.step(s, groups, seeds, nil, func() {})
}

// step is Step with the [Cases.convictedGroups]. It calls settle once the groups have their cases, to end those that
// need not wait an hour.
func (c *Cases) step(s flow.Slice, groups []Group, seeds []flow.Host, convicted map[uint32]Group, settle func()) {
	if s <= c.At {
		return
	}
	c.At = s
	c.expireDismissals()
	c.forgetCleanups()
	c.forgetStays()
	groups = c.admit(groups)
	bots := make(map[flow.Host]bool, len(seeds))
	for _, h := range seeds {
		bots[c.names.host(h)] = true
	}
	overlaps := c.overlaps(groups)
	of := c.continued(overlaps, len(groups))
	c.byKey(groups, of)
	shared := c.judgedShared()
	for i, g := range groups {
		if of[i] == none {
			of[i] = c.begin(i, overlaps)
		}
		x := &c.Known[of[i]]
		parent := c.parentOf(&g, x, shared)
		x.see(s, g.with(convicted[x.Number]), bots, c.day)
		if parent != nil {
			x.inherit(s, parent)
		}
	}
	c.seeConvicted(convicted, bots)
	settle()
	c.leave(overlaps, of)
	c.review()
	c.forget()
}

// admit returns the groups within the bounds, each once.
func (c *Cases) admit(groups []Group) []Group {
	var admitted []Group
	weight := 0
	c.LeftOut = 0
	for _, g := range c.joinTwins(c.names.joinKeys(groups)) {
		g = g.cut()
		if len(g.Members) == 0 || len(admitted) == maxCases/2 || weight+g.weight() > maxWeight/2 {
			c.LeftOut++
			continue
		}
		weight += g.weight()
		admitted = append(admitted, g)
	}
	return admitted
}

// begin begins a case for a group that continues none, and returns its place.
func (c *Cases) begin(group int, overlaps []overlap) int {
	event := Event{Slice: c.At, What: Appeared}
	for _, o := range overlaps {
		if o.group == group && o.mostOfGroup() && c.Known[o.known].Life != Gone {
			event.What, event.Case = SplitFrom, c.Known[o.known].Number
			break
		}
	}
	c.Last++
	x := Case{Number: c.Last, Since: c.At, Life: Fresh, Verdict: Verdict{Is: Open}}
	x.tell(event)
	c.Known = append(c.Known, x)
	return len(c.Known) - 1
}

// leave ends the cases that were not seen for an hour. One whose hosts are
// mostly in the group of another merged into that.
func (c *Cases) leave(overlaps []overlap, of []int) {
	for i := range c.Known {
		x := &c.Known[i]
		if x.Life == Gone || c.At-x.Seen < hour(c.day) {
			continue
		}
		x.Life = Gone
		event := Event{Slice: c.At, What: WentAway}
		for _, o := range overlaps {
			if o.known == i && o.mostOfCase() {
				into := &c.Known[of[o.group]]
				into.takeIn(c.At, x)
				x.Into = into.Number
				event.What, event.Case = MergedInto, into.Number
				break
			}
		}
		x.tell(event)
	}
}

// review brings lives and verdicts up to date.
func (c *Cases) review() {
	for i := range c.Known {
		x := &c.Known[i]
		x.expireListings(c.At, c.day)
		if x.Life != Gone {
			x.Life = x.live(c.At, c.day)
			x.reconsider(c.At)
		}
		x.followShown(c.At, c.day)
		x.reviewTracks(c.At, c.day)
	}
}

// forget drops cases that are too old or too many.
func (c *Cases) forget() {
	weight := 0
	bySeen := make([]*Case, len(c.Known))
	for i := range c.Known {
		bySeen[i] = &c.Known[i]
		weight += c.Known[i].weight()
	}
	slices.SortStableFunc(bySeen, func(a, b *Case) int { return int(int64(a.Seen) - int64(b.Seen)) })
	for _, x := range bySeen {
		if weight > maxWeight { // there is always room for the groups of now without them
			weight -= x.weight()
			x.Former = nil
			x.keepShownMembers()
			weight += x.weight()
		}
	}
	gone := map[uint32]bool{}
	for _, x := range bySeen {
		if c.At-x.Seen <= keepDays*c.day && len(c.Known)-len(gone) <= maxCases && weight <= maxWeight {
			break
		}
		if x.ListsServers() { // its verdict is in force
			continue
		}
		gone[x.Number] = true
		weight -= x.weight()
	}
	c.Known = slices.DeleteFunc(c.Known, func(x Case) bool { return gone[x.Number] })
}
