package cases

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/internal/flow"
)

// A bot is treated if its customer has claimed a cleanup, or its line is in the walled garden. That it leaves a server, or
// comes to another, is then an effect of its notice, and tells nothing of the botnet.

// claimHours is how long after the cleanup itself a customer may take to claim it.
const claimHours = 2

func (f follower) claimTime() flow.Slice { return claimHours * hour(f.day) }

// earliestCleaning returns the first slice in which a customer may have done what it claims.
func earliestCleaning(c Cleanup, day flow.Slice) flow.Slice {
	claimTime := claimHours * hour(day)
	return max(c.Since, claimTime+1) - claimTime
}

// earliestWalling returns the first slice in which a line may have been walled. The garden acts before the detector is told.
func earliestWalling(s Stay) flow.Slice { return max(s.From, 2) - 1 }

// walled returns [finding.Verdicts.Walled]. former has the hosts' former names.
func (c *Cases) walled(former map[flow.Pseudonym][]flow.Pseudonym) map[flow.Pseudonym]graph.Period {
	if len(c.Stays) == 0 {
		return nil
	}
	periods := make(map[flow.Pseudonym]graph.Period, len(c.Stays))
	for _, s := range c.Stays {
		for _, name := range append([]flow.Pseudonym{s.Host.Pseudonym}, former[s.Host.Pseudonym]...) {
			periods[name] = graph.Period{From: earliestWalling(s), To: s.end()}
		}
	}
	return periods
}

// treatments returns [finding.Verdicts.Treated]. Each lasts for a day after the claim or the release, because the update
// of the device may follow. former has the hosts' former names.
func (c *Cases) treatments(former map[flow.Pseudonym][]flow.Pseudonym) map[flow.Pseudonym]graph.Period {
	if len(c.Cleanups)+len(c.Stays) == 0 {
		return nil
	}
	periods := map[flow.Pseudonym]graph.Period{}
	add := func(host flow.Pseudonym, from, last flow.Slice) {
		p := graph.Period{From: from, To: last + c.day}
		if other, hasOther := periods[host]; hasOther {
			p = graph.Period{From: min(p.From, other.From), To: max(p.To, other.To)}
		}
		periods[host] = p
		for _, name := range former[host] {
			periods[name] = p
		}
	}
	for _, cleanup := range c.Cleanups {
		add(cleanup.Host.Pseudonym, earliestCleaning(cleanup, c.day), cleanup.Since)
	}
	for _, stay := range c.Stays {
		add(stay.Host.Pseudonym, earliestWalling(stay), cmp.Or(stay.To, c.At))
	}
	return periods
}

// treated returns [succession.Client.Treated] of a bot that a listed server had last in a slice.
func (f follower) treated(bot flow.Host, last flow.Slice) (since flow.Slice) {
	if cleanup, isCleaned := f.known.CleanupOf(bot.Pseudonym); isCleaned {
		since = earliestCleaning(cleanup, f.day)
	}
	stay, wasWalled := f.known.StayOf(bot.Pseudonym)
	isBack := stay.To > 0 && last > stay.To+1
	if wasWalled && !isBack {
		walled := earliestWalling(stay)
		since = min(cmp.Or(since, walled), walled)
	}
	return since
}

// untreated returns those of some bots that are not treated.
func (f follower) untreated(bots succession.Clients) succession.Clients {
	bots = maps.Clone(bots)
	maps.DeleteFunc(bots, func(h flow.Host, bot succession.Client) bool { return f.treated(h, bot.Last) > 0 })
	return bots
}

// isSeenAfterCleanup reports whether a bot has used its server later than the slice of its cleanup and the next one,
// which may have its last records.
func isSeenAfterCleanup(bot Member, c Cleanup) bool { return bot.Last > c.Since+2 }

// remains reports whether nothing shows that a bot has stopped.
func (f follower) remains(bot Member) bool {
	stay, wasWalled := f.known.StayOf(bot.Host.Pseudonym)
	cleanup, isCleaned := f.known.CleanupOf(bot.Host.Pseudonym)
	switch {
	case wasWalled && stay.To == 0:
		return true
	case isCleaned && !isSeenAfterCleanup(bot, cleanup):
		return false
	}
	return max(bot.Last, stay.To) >= f.Oldest
}

// countRemaining returns [Track.Remaining].
func (f follower) countRemaining(t *Track) (n int) {
	for _, m := range t.Bots {
		hasMoved := m.Last < f.Oldest && f.others.moves[move{t.Host, m.Host}] > 0
		if f.remains(m) && !hasMoved {
			n++
		}
	}
	return n
}

// isEmptied reports whether notices have taken the bots from a server. Nothing then says that the botnet has given it up.
func (f follower) isEmptied(t *Track) bool {
	mayBeWalled := false
	absence := t.Pace.Absence()
	for i := range f.Tracks {
		switch next := &f.Tracks[i]; {
		case next.Began <= t.Began || next.Began+absence < t.Alive: // the bots did not leave for it
		case f.follows(next.Host) || next.Standing == succession.Unsure: // the botnet has moved
			return false
		case next.Standing == succession.UnsureAfterNotice: // not every garden tells whom it walls
			mayBeWalled = true
		}
	}
	return mayBeWalled || f.wereTreatedThere(t)
}

// wereTreatedThere reports whether most of the last bots of a server were treated while they used it.
func (f follower) wereTreatedThere(t *Track) bool {
	absence := t.Pace.Absence()
	last, treated := 0, 0
	for _, m := range t.Bots {
		if m.Last+absence < t.Alive {
			continue
		}
		last++
		if since := f.treated(m.Host, min(m.Last, t.Alive)); since > 0 && since <= t.Alive+absence {
			treated++
		}
	}
	return 2*treated > last
}

// withNextBots returns the bots of an emptied server with those that have come back, and with its newcomers. New bots
// come one by one, and the clients of a new tenant in a crowd, which takes a pause to show.
func (f follower) withNextBots(t *Track, uses []succession.Use) Former {
	bots := withNewer(t.Bots, uses)
	newcomers := slices.DeleteFunc(botsOf(uses), func(m Member) bool {
		_, isBot := find(bots, m.Host)
		return isBot
	})
	wait := min(flow.Slice(math.Round(t.Pace.Pause)), f.Length()/2) // the window forgets when they came
	hasWaited := func(m Member) bool { return f.Now >= m.Since+wait }
	if succession.IsCrowd(len(newcomers), len(bots)) || !slices.ContainsFunc(newcomers, hasWaited) {
		return bots
	}
	return Former(unique(Members(append(bots, newcomers...))))
}

// reviewSuccessors withdraws those whose bots turn out to have come with their cleanup, which they claimed afterwards.
func (f follower) reviewSuccessors() {
	for _, t := range f.Tracks {
		listed := f.listedSince(t.Host)
		isInherited := listed > 0 && t.Parent != flow.Host{}
		isRecent := f.Now <= listed+f.claimTime()+t.Pace.Absence()
		if isInherited && isRecent && f.restsOnCleaned(&t) {
			f.withdraw(t.Host, succession.UnsureAfterNotice)
			f.tell(Event{Slice: f.Now, What: Reopened, Reason: "a new server is no longer confirmed, because the bots that moved to it were being cleaned"})
		}
	}
}

func (f follower) restsOnCleaned(t *Track) bool {
	isRare := func(s finding.Service) bool { return s.Layer() == graph.Open }
	keepsRarePort := slices.ContainsFunc(f.commonServices(t.Parent, t.Host), isRare)
	parent := f.Track(t.Parent)
	if movedAtOnce := parent.Used <= t.Began+1; movedAtOnce && keepsRarePort { // owners update one by one
		return false
	}
	witnesses, cleaned := 0, 0
	for _, m := range t.Bots {
		cleanup, isCleaned := f.known.CleanupOf(m.Host.Pseudonym)
		switch {
		case m.Since > 0: // it did not move
		case !isCleaned || cleanup.Since > f.listedSince(t.Host)+f.claimTime():
			witnesses++
		case keepsRarePort && !isSeenAfterCleanup(m, cleanup): // the cleanup has ended its use, as that of a C2 server
			witnesses++
		default:
			cleaned++
		}
	}
	return succession.RestsOnTreated(witnesses, cleaned)
}
