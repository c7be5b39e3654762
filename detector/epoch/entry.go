package epoch

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
)

// entryOf returns the feed entries that the findings of a rule's group rest on, nil if they rest on none.
func (e *computation) entryOf(g *group.Group) *finding.Entry {
	var entry finding.Entry
	for _, m := range g.Members {
		isTarget := g.Target != nil && m.Host == g.Target.Host
		if f, found := e.Finding(g.Kind, m.Host); found && f.Listing != nil && !isTarget {
			entry.Add(f.Listing, g.Target != nil)
		}
	}
	if entry.Feeds == nil {
		return nil
	}
	return &entry
}
