package report

import (
	"cmp"
	"context"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/steady"
)

// clockError is how far a flow's corrected time may be ahead of its arrival.
const clockError = 2 * time.Second

// whyBlind names what makes the activity of any customer unknown. Only a collector in the detector's
// process tells whether its exporters' times are trusted.
func whyBlind(ctx context.Context, a Appliance, s *status) (string, error) {
	if !s.Ready {
		return s.Reason, nil
	}
	for _, c := range s.Roles.Detector.Collectors {
		if c.LeftOut && !c.WrongClock {
			return "collector " + c.Name + " is not sending", nil
		}
	}
	if s.Roles.Collector == nil {
		return "", nil
	}
	var all []exporters.Status
	if err := a.Get(ctx, "/api/v1/exporters", &all); err != nil {
		return "", err
	}
	for _, e := range all {
		if e.Configured && e.HoldsNotices() {
			return "the flow times of exporter " + e.Name + " cannot be trusted", nil
		}
	}
	return "", nil
}

// Outage is the silence of an exporter. Findings do not know their exporter, so it may hide every
// customer who has not been active since.
type Outage struct {
	Collector string    `json:"collector"`
	Since     time.Time `json:"since"`
}

// newestOutage returns the one that hides the most customers, the zero Outage if there is none.
func newestOutage(collectors []api.Collector) (o Outage) {
	for _, c := range collectors {
		if c.SilentSince.After(o.Since) {
			o = Outage{c.Name, c.SilentSince}
		}
	}
	return o
}

// lastActivity returns the latest time that a finding can have from the exporter, as [notice.View.Outage].
// A finding without an evidence flow is dated at the end of its slice.
func (o Outage) lastActivity(slice time.Duration) time.Time {
	if o.Since.IsZero() {
		return time.Time{}
	}
	return o.Since.Add(slice + clockError)
}

// dates is the service's view of the system clock. It is not stored, so nothing is forgotten in the first hour
// of a run.
type dates struct {
	started    time.Time
	clock      steady.Clock
	wrongSince time.Time // until the corrected state is on disk
}

func (d *dates) read() steady.Date {
	now := time.Now()
	date := d.clock.Read(now, now.Sub(d.started))
	d.wrongSince = cmp.Or(d.wrongSince, date.WrongSince)
	date.WrongSince = d.wrongSince
	return date
}

// clock measures the time in which the appliance received flows: only in that is a customer quiet.
type clock struct {
	End      time.Time `json:"end"` // of the last epoch that was read
	Contacts uint64    `json:"contacts"`
	Blind    string    `json:"blind,omitempty"` // why that epoch did not count
	Outage   Outage    `json:"outage,omitzero"` // at that epoch
}

// advance returns the watched time since the last reading. Of a longer gap than that between two
// readings nothing is known, so that it counts as one.
func (c *clock) advance(r *reading, interval time.Duration) time.Duration {
	end, last := r.list.Epoch.End, *c
	if end.Equal(last.End) {
		return 0
	}
	*c = clock{End: end, Contacts: r.contacts, Blind: r.blind, Outage: r.outage}
	if c.Blind == "" && (c.Contacts == last.Contacts || c.Contacts == 0) {
		c.Blind = "no flows arrive"
	}
	if c.Blind != "" || last.End.IsZero() || end.Before(last.End) || c.Contacts < last.Contacts {
		return 0
	}
	return min(end.Sub(last.End), max(r.slice, interval))
}
