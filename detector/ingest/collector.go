package ingest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Collector is what the log tells about one collector.
type Collector struct {
	Commit  wire.Commit // the newest
	Skipped bool        // a Close did not wait for it, and it has not caught up
	Ends    flow.Slice  // how often it ended slices that no Close has covered
}

// Names returns the names of the collectors, ascending.
func (m *Machine) Names() []string { return slices.Sorted(maps.Keys(m.Collectors)) }

// checkKeys returns an error if the window has contacts of a collector with another key
// file than that of a commit. Collectors look themselves before they write: this is for
// two that were the first at the same time.
func (m *Machine) checkKeys(c wire.Commit) error {
	for _, name := range m.Names() {
		src := m.Collectors[name]
		if err := src.Commit.CheckKeys(c.Keys); err != nil && !m.Gone(src) {
			return fmt.Errorf("collector %q: %w", c.Collector, err)
		}
	}
	return nil
}

// Ended returns the newest slice that a collector ended. It fits unless the
// collector ended more slices since the last Close than it can have: then its
// clock stepped, or nothing ran for a while.
func (m *Machine) Ended(src *Collector) (s flow.Slice, fits bool) {
	s = m.Clock.ToLog(src.Commit.Ended)
	return s, m.Closed == 0 || s <= shift(m.Closed, int64(src.Ends)+int64(m.cfg.Slack))
}

// endsAfter returns how many of a collector's ends remain after a Close that is about to take
// effect. A Close can reach the log after commits that end later slices. If those did not
// count any more, a clock that is right would no longer fit.
func (m *Machine) endsAfter(src *Collector, c wire.Close) flow.Slice {
	ended, fits := m.Ended(src)
	stepped := c.Offset != m.Clock.Offset()
	if !fits || stepped || ended <= c.Slice || src.Ends == 0 {
		return 0
	}
	left := min(src.Ends-1, ended-c.Slice)
	if m.Closed == 0 {
		return min(left, 1) // every clock fits before the first Close, also one that is hours ahead
	}
	return left
}

// limit returns the last slice for which contacts of a collector wait: none
// beyond the open one if its clock does not fit.
func (m *Machine) limit(src *Collector) flow.Slice {
	ended, fits := m.Ended(src)
	switch {
	case m.Closed == 0:
		return ^flow.Slice(0)
	case !fits:
		return m.Open
	}
	return shift(max(ended, m.Closed), int64(m.cfg.Ahead))
}

// LeftOut reports whether no slice is waited for a collector: it is behind, or
// its clock does not fit.
func (m *Machine) LeftOut(src *Collector) bool {
	_, fits := m.Ended(src)
	return src.Skipped || !fits
}

// Gone reports whether the window has no contacts of a collector any more: it was
// switched off for good.
func (m *Machine) Gone(src *Collector) bool {
	ended, _ := m.Ended(src)
	return m.LeftOut(src) && ended+m.cfg.Ahead <= m.Closed
}
