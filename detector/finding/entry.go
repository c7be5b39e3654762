package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Usage is how a client uses a listed server, as far as its flows tell.
type Usage string

// The usages. It is "" if the flows do not tell.
const (
	Beacons Usage = "beacons" // it comes back at an even pace, or keeps a quiet connection open
	Browses Usage = "browses" // it comes at random, or downloads content
)

// Entry describes the feed entries that a group rests on, with what a person needs to doubt them.
type Entry struct {
	Feeds []string `json:"feeds"` // ascending
	// The other fields are set only if the group has one listed server.
	Family string `json:"family,omitempty"`
	Since  string `json:"since,omitempty"` // the date of the entry in UTC: 2026-12-22
	// Beaconing and Browsing count the server's clients by their [Usage].
	Beaconing int `json:"beaconing,omitempty"`
	Browsing  int `json:"browsing,omitempty"`
}

// Add takes in the listing of one finding. The feeds are all that a group without a server keeps of it.
func (e *Entry) Add(l *Listing, hasServer bool) {
	for _, feed := range l.Feeds {
		if i, isKnown := slices.BinarySearch(e.Feeds, feed); !isKnown {
			e.Feeds = slices.Insert(e.Feeds, i, feed)
		}
	}
	if !hasServer {
		return
	}
	e.Family = cmp.Or(e.Family, l.Family)
	if e.Since == "" && l.Since != 0 {
		e.Since = time.Unix(int64(l.Since), 0).UTC().Format(time.DateOnly)
	}
	switch l.Usage {
	case Beacons:
		e.Beaconing++
	case Browses:
		e.Browsing++
	}
}

// Source returns "feodo for qakbot": who lists the hosts, and for which malware if a feed says so.
func (e *Entry) Source() string {
	if e == nil || len(e.Feeds) == 0 {
		return "a threat feed"
	}
	source := strings.Join(e.Feeds, ", ")
	if e.Family != "" {
		source += " for " + e.Family
	}
	return source
}

// IsBrowsed reports whether most clients of a group's listed server use it like a web site.
func (g Group) IsBrowsed() bool {
	clients := g.Hosts - 1
	return g.Entry != nil && 2*g.Entry.Browsing > clients
}
