package graph

import (
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Duration is the time from the first to the last packet of a contact, in four bits. A contact belongs to the slice
// of its end, so the slices of a pair do not show a connection that is exported as one long record.
type Duration uint8

// durationMinutes are the values of a [Duration]. Their places are stored.
var durationMinutes = [durationBits + 1]int64{0, 5, 10, 15, 20, 25, 30, 45, 60, 90, 120, 180, 240, 360, 720, 1440}

// AtLeast returns the duration, which was rounded down.
func (d Duration) AtLeast() time.Duration { return time.Duration(durationMinutes[d]) * time.Minute }

// longest returns the duration of a pair's longest contact.
func (p *pair) longest() Duration { return Duration(p.notes & durationBits) }

// noteDuration enters that of a contact.
func (p *pair) noteDuration(c *flow.Contact) {
	minutes := (c.LastMS - c.FirstMS) / time.Minute.Milliseconds()
	for p.longest() < durationBits && minutes >= durationMinutes[p.longest()+1] {
		p.notes++
	}
}
