package epoch

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// FindSeeds returns the vertices of all sources' seeds, ascending and without
// duplicates. A seed whose shard is not known is looked up by its pseudonym.
func FindSeeds(v *graph.View, sources map[string][]wire.Seed) []graph.Vertex {
	var found []graph.Vertex
	for _, seeds := range sources {
		for _, s := range seeds {
			x, ok := v.Find(s.Host)
			if !ok {
				x, ok = v.FindPseudonym(s.Host.Pseudonym)
			}
			if ok {
				found = append(found, x)
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// feeds has the entries of each known bot, ascending. Each has the name of its list as Feed.
type feeds map[flow.Pseudonym][]wire.Seed

// newFeeds returns those of the seeds that several members have heard of, as they count at a time.
func newFeeds(at time.Time, heard ...map[string][]wire.Seed) feeds {
	f := feeds{}
	for _, sources := range heard {
		for source, seeds := range sources {
			for _, s := range seeds {
				s = s.At(at)
				s.Feed = s.ListedBy(source)
				entries := f[s.Host.Pseudonym]
				if i, known := slices.BinarySearchFunc(entries, s, wire.CompareEntries); !known {
					f[s.Host.Pseudonym] = slices.Insert(entries, i, s)
				}
			}
		}
	}
	return f
}

// takeFeeds notes what the feeds say of the listed hosts, which are in Seeds. It leaves only the known
// bots there: a host that all its entries doubt speaks against no group, and starts no PageRank.
func (e *computation) takeFeeds(heard ...map[string][]wire.Seed) {
	var end time.Time
	if e.End != nil {
		end = e.End(e.Slice)
	}
	e.feeds = newFeeds(end, heard...)
	e.in.ListedHosts = e.Seeds
	e.Seeds = slices.DeleteFunc(slices.Clone(e.Seeds), func(x graph.Vertex) bool {
		entries := e.feeds[e.View.Host(x).Pseudonym]
		return len(entries) > 0 && !slices.ContainsFunc(entries, func(s wire.Seed) bool { return s.Doubt == "" })
	})
}

// Feeds returns the names of the lists that have a known bot, ascending: none for an edge list.
func (e *Epoch) Feeds(h flow.Host) (names []string) {
	for _, entry := range e.feeds[h.Pseudonym] {
		names = append(names, entry.Feed)
	}
	return slices.Compact(names)
}
