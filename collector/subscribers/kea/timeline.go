package kea

import (
	"maps"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// tick separates two events of one prefix within a second. Flows have no finer times.
const tick = time.Millisecond

// timeline gives the rows of one server their times.
//
// The row of a release has only the time of the lease's last renewal. But Kea appends rows as things
// happen, so the release came after the lease above it, and after the last poll that did not find it.
// The latest of these times is taken: a subscriber never keeps an address beyond its release.
type timeline struct {
	polled   time.Time // when the file last had no further row; zero if it is not followed yet
	previous time.Time // of the last row with a lease
	// ended has the last event of the prefixes that were given up just now. Kea's times are whole
	// seconds, so their next lease may seem to be the earlier event.
	ended map[netip.Prefix]time.Time
}

// update returns what a row tells, if anything.
func (t *timeline) update(r *row) (subscribers.Update, bool) {
	u := subscribers.Update{Kind: subscribers.Stop, Name: r.name, Prefixes: []netip.Prefix{r.prefix}}
	isRemoved := r.lifetime == 0
	hadEnded := r.state == declined || r.state == reclaimed
	switch {
	case isRemoved && hadEnded:
		return subscribers.Update{}, false
	case isRemoved || r.state == released:
		u.Reported = r.renewed
		earliest := later(r.renewed, t.previous).Add(tick)
		u.Time = later(earliest, t.polled)
	case r.state == declined:
		u.Name = "" // Kea has erased the client, but may have left its relay's ids
		u.Time = r.renewed.Add(tick)
	case r.state == reclaimed:
		u.Time = r.renewed.Add(r.lifetime)
	default:
		u.Kind = subscribers.Interim
		u.Time = r.renewed
		u.Expires = r.renewed.Add(r.lifetime)
		t.advance(r.renewed)
	}
	t.keepOrder(&u)
	return u, true
}

// advance notes the time of a lease.
func (t *timeline) advance(renewed time.Time) {
	if renewed.After(t.previous) {
		maps.DeleteFunc(t.ended, func(_ netip.Prefix, at time.Time) bool { return at.Before(renewed) })
	}
	t.previous = renewed
}

// keepOrder moves an update behind the end of its prefix's last lease, if both fall into one second.
func (t *timeline) keepOrder(u *subscribers.Update) {
	prefix := u.Prefixes[0]
	last, ok := t.ended[prefix]
	seemsEarlier := ok && last.Unix() == u.Time.Unix() && !u.Time.After(last)
	if seemsEarlier {
		u.Time = last.Add(tick)
	}
	if seemsEarlier || u.Kind == subscribers.Stop {
		if t.ended == nil {
			t.ended = map[netip.Prefix]time.Time{}
		}
		t.ended[prefix] = u.Time
	}
}
