package kea

import (
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// timeline gives the rows of one server their times.
//
// The row of a release has only the time of the lease's last renewal. But Kea appends rows as things
// happen, so the release came after the lease above it, and after the last poll that did not find it.
// The latest of these times is taken: a subscriber never keeps an address beyond its release.
type timeline struct {
	polled   time.Time // when the file last had no further row; zero if it is not followed yet
	previous time.Time // of the last row with a lease
}

// update returns what a row tells, if anything. Its times are whole seconds, as Kea's are, so the next
// lease of an address never begins before a release.
func (t *timeline) update(r *row) (subscribers.Update, bool) {
	u := subscribers.Update{Kind: subscribers.Stop, Name: r.name, Prefixes: []netip.Prefix{r.prefix}, Time: r.renewed}
	isRemoved := r.lifetime == 0
	hadEnded := r.state == declined || r.state == reclaimed
	switch {
	case isRemoved && hadEnded:
		return subscribers.Update{}, false
	case isRemoved || r.state == released:
		u.Reported = r.renewed
		u.Time = t.releaseTime(r.renewed)
	case r.state == declined:
		u.Name = "" // Kea has erased the client, but may have left its relay's ids
	case r.state == reclaimed:
		u.Time = r.renewed.Add(r.lifetime)
	default:
		u.Kind = subscribers.Interim
		u.Client = r.client
		u.Expires = r.renewed.Add(r.lifetime)
		t.previous = r.renewed
	}
	return u, true
}

// releaseTime returns the latest time that a release is known not to precede.
func (t *timeline) releaseTime(renewed time.Time) time.Time {
	return later(later(renewed, t.previous), t.polled.Truncate(time.Second))
}
