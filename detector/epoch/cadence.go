package epoch

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// Cadence says how often a large graph is searched for groups. Its epochs take the groups of the last
// search, so that the findings of rules never wait for one. Only the first of them describes the groups and
// ranks the customers: see [Described]. The zero value does all that in every epoch.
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

// isOfPeriod reports whether the epoch of a slice repeats the search of another one, and no search is due.
func (c Cadence) isOfPeriod(searched, now flow.Slice) bool {
	return c.isRecent(searched, now) && c.period(searched) == c.period(now)
}

// Leader returns the node that searches a slice. The nodes take turns.
func (c Cadence) Leader(s flow.Slice, nodes int) int { return int(c.period(s)) % max(1, nodes) }

// earlier is a search that an epoch may use, with its description. The zero value stands for none.
type earlier struct {
	Searched  Searched
	Described *Described // nil if no epoch has described it
}

// version has the slices of an [earlier], 0 for a part that it lacks.
type version struct{ SearchedAt, DescribedAt flow.Slice }

func (v version) compare(other version) int {
	return cmp.Or(cmp.Compare(v.SearchedAt, other.SearchedAt), cmp.Compare(v.DescribedAt, other.DescribedAt))
}

func (k *earlier) version() version {
	v := version{SearchedAt: k.Searched.At}
	if k.Described != nil {
		v.DescribedAt = k.Described.At
	}
	return v
}

// check reports what another node cannot have had, if it announced a version.
func (k *earlier) check(want version) error {
	if got := k.version(); got != want {
		return fmt.Errorf("the search and description of the slices %v, want those of %v", got, want)
	}
	if err := k.Searched.Check(); err != nil || k.Described == nil {
		return err
	}
	if !k.Described.isOf(&k.Searched) {
		return errOtherSearch
	}
	return k.Described.Check()
}

// ownEarlier returns the newest search of this node that the epoch may use. A slice that is ranked again does
// not use what it made the first time.
func (e *computation) ownEarlier() (own earlier) {
	if e.repeated != nil {
		own.Searched = *e.repeated
	}
	for _, s := range e.Earlier {
		if e.cadence.isRecent(s.At, e.Slice) && s.At > own.Searched.At {
			own.Searched = *s
		}
	}
	if d := e.LastDescribed; d != nil && d.At < e.Slice && d.isOf(&own.Searched) {
		own.Described = d
	}
	return own
}

// takeEarlier sets Searched and Described to the newest that a node has. It leaves them nil if the epoch must
// search itself, or describe the groups. If a node lacks them, it takes one round to pass them on.
func (e *computation) takeEarlier() (err error) {
	newest := slices.MaxFunc(e.versions, version.compare)
	// A graph that has become small ends its period, for a node may have frozen a thin window.
	isLarge := e.cadence.Applies(e.Links) || e.cadence.isOfPeriod(newest.SearchedAt, e.Slice)
	if !isLarge || !e.cadence.isRecent(newest.SearchedAt, e.Slice) {
		return nil
	}
	taken := e.ownEarlier()
	if slices.MinFunc(e.versions, version.compare) != newest {
		check := func(k earlier) error { return k.check(newest) }
		if taken, err = round.Announce(&e.ring, slices.Index(e.versions, newest), taken, check); err != nil {
			return err
		}
	}
	e.Searched = &taken.Searched
	if d := taken.Described; d != nil && d.At < e.Slice && !d.lacksSeeds(len(e.Bots)) {
		e.Described = d
	}
	return nil
}
