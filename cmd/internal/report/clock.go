package report

import (
	"context"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
)

// silentAfter is when an exporter counts as silent, as for the alert FlowHoundExporterSilent.
const silentAfter = 5 * time.Minute

// whyBlind names a part of the network that is out of sight. Only a collector in the detector's
// process tells of its exporters.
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
		if e.Configured && (e.LastSeenSeconds == nil || *e.LastSeenSeconds > silentAfter.Seconds()) {
			return "exporter " + e.Name + " is silent", nil
		}
		if e.Configured && e.HoldsNotices() {
			return "the flow times of exporter " + e.Name + " cannot be trusted", nil
		}
	}
	return "", nil
}

// clock measures the time in which the appliance received flows: only in that is a customer quiet.
type clock struct {
	End      time.Time `json:"end"` // of the last epoch that was read
	Contacts uint64    `json:"contacts"`
	Blind    string    `json:"blind,omitempty"` // why that epoch did not count
}

// advance returns the watched time since the last reading. Of a longer gap than that between two
// readings nothing is known, so that it counts as one.
func (c *clock) advance(r *reading, interval time.Duration) time.Duration {
	end, last := r.list.Epoch.End, *c
	if end.Equal(last.End) {
		return 0
	}
	*c = clock{End: end, Contacts: r.contacts, Blind: r.blind}
	if c.Blind == "" && (c.Contacts == last.Contacts || c.Contacts == 0) {
		c.Blind = "no flows arrive"
	}
	if c.Blind != "" || last.End.IsZero() || end.Before(last.End) || c.Contacts < last.Contacts {
		return 0
	}
	return min(end.Sub(last.End), max(r.slice, interval))
}
