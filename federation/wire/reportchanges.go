package wire

import (
	"bytes"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// ReportChanges says how the reports of one collector differ from what its earlier messages come to.
type ReportChanges struct {
	Collector string `json:"-"` // in the key
	// After is as in [Reports].
	After uint64 `json:"after,omitempty"`
	// Feeds and Inboxes replace those of [Reports].
	Feeds   []Rows `json:"feeds,omitempty"`
	Inboxes []Feed `json:"inboxes,omitempty"`
	// Added replace the reports of the same feed, family and host.
	Added   ReportList `json:"added,omitempty"`
	Removed ReportList `json:"removed,omitempty"`
}

// Message implements Control.
func (c ReportChanges) Message() Message { return encode(ReportChangesKey(c.Collector), c) }

func (c ReportChanges) valid() bool {
	added := Reports{Collector: c.Collector, Feeds: c.Feeds, Inboxes: c.Inboxes, Hosts: c.Added}
	return added.valid() && len(c.Removed) <= MaxReports
}

// infection is what a list has one report for.
type infection struct {
	feed, family string
	host         flow.Pseudonym
}

func (r *Report) infection() infection { return infection{r.Feed, r.Family, r.Host.Pseudonym} }

// ChangesSince returns what makes r of an earlier message, and whether they differ.
func (r Reports) ChangesSince(earlier Reports) (c ReportChanges, differ bool) {
	c = ReportChanges{Collector: r.Collector, Feeds: r.Feeds, Inboxes: r.Inboxes}
	before := make(map[infection]Report, len(earlier.Hosts))
	for _, x := range earlier.Hosts {
		before[x.infection()] = x
	}
	for _, x := range r.Hosts {
		if before[x.infection()] != x {
			c.Added = append(c.Added, x)
		}
		delete(before, x.infection())
	}
	for _, x := range earlier.Hosts {
		if _, isGone := before[x.infection()]; isGone {
			c.Removed = append(c.Removed, x)
		}
	}
	hasSameCounts := bytes.Equal(r.counts(), earlier.counts())
	return c, len(c.Added)+len(c.Removed) > 0 || !hasSameCounts
}

// counts returns all but the hosts, in a form that can be compared.
func (r Reports) counts() []byte {
	return Reports{Feeds: r.Feeds, Inboxes: r.Inboxes}.Message().Payload
}

// With returns the reports after some changes, and leaves r as it is.
func (r Reported) With(c ReportChanges) Reported {
	replaced := map[infection]bool{}
	for _, x := range slices.Concat(c.Added, c.Removed) {
		replaced[x.infection()] = true
	}
	hosts := slices.Clone(c.Added)
	for _, x := range r.Hosts {
		if !replaced[x.infection()] && len(hosts) < MaxReports {
			hosts = append(hosts, x)
		}
	}
	return Reported{Feeds: c.Feeds, Inboxes: c.Inboxes, Hosts: hosts}
}
