package epoch

import (
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// Cadence says how often a large graph is searched for groups. Its epochs take the groups of the last
// search, so that the findings of rules never wait for one. The zero value searches in every epoch.
// All nodes of a ring must have the same.
type Cadence struct {
	// Every is the number of slices in a period. The first epoch of each period is followed by a search.
	Every flow.Slice
	// Large is the least number of links of a large graph. A smaller one is searched within each epoch.
	Large int
}

// Applies reports whether the epochs of a graph with so many links take the groups of an earlier search.
func (c Cadence) Applies(links int) bool { return c.Every > 1 && links >= c.Large }

// period returns the number of a slice's period.
func (c Cadence) period(s flow.Slice) flow.Slice { return s / max(1, c.Every) }

// isRecent reports whether the epoch of a slice may use the search of another one. One search may fail.
func (c Cadence) isRecent(searched, now flow.Slice) bool {
	return searched > 0 && searched < now && now-searched <= 2*c.Every
}

// Leader returns the node that searches a slice. The nodes take turns.
func (c Cadence) Leader(s flow.Slice, nodes int) int { return int(c.period(s)) % max(1, nodes) }

// ownEarlier returns the newest search of this node that the epoch may use, the zero value if there is none.
func (e *computation) ownEarlier() (newest Searched) {
	for _, s := range e.Earlier {
		if e.cadence.isRecent(s.At, e.Slice) && s.At > newest.At {
			newest = *s
		}
	}
	return newest
}

// earlierSearch returns the search whose groups the epoch takes, nil if the epoch must search itself. If a
// node lacks that search, it takes one round to pass it on.
func (e *computation) earlierSearch() (*Searched, error) {
	newest := slices.Max(e.searchedAt)
	if !e.cadence.Applies(e.Links) || !e.cadence.isRecent(newest, e.Slice) {
		return nil, nil
	}
	searched := e.ownEarlier()
	if slices.Min(e.searchedAt) == newest {
		return &searched, nil
	}
	check := func(s Searched) error {
		if s.At != newest {
			return fmt.Errorf("the search of slice %d, want that of %d", s.At, newest)
		}
		return s.Check()
	}
	searched, err := round.Announce(&e.ring, slices.Index(e.searchedAt, newest), searched, check)
	return &searched, err
}
