package epoch

import (
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// FindSeeds returns the vertices of all sources' seeds, ascending and without
// duplicates. A seed whose shard is not known is looked up by its pseudonym.
func FindSeeds(v *graph.View, sources map[string][]wire.Seed) []graph.Vertex {
	var found []graph.Vertex
	var missed []flow.Pseudonym
	for _, seeds := range sources {
		for _, s := range seeds {
			if x, ok := v.Find(s.Host); ok {
				found = append(found, x)
			} else {
				missed = append(missed, s.Host.Pseudonym)
			}
		}
	}
	found = append(found, v.FindPseudonyms(missed)...)
	slices.Sort(found)
	return slices.Compact(found)
}

// digest is the SHA-256 of the seeds of all sources.
type digest [sha256.Size]byte

func digestOf(sources map[string][]wire.Seed) digest {
	hash := sha256.New()
	var b []byte
	for _, source := range slices.Sorted(maps.Keys(sources)) {
		b = appendText(b[:0], source)
		hash.Write(binary.AppendUvarint(b, uint64(len(sources[source]))))
		for i := range sources[source] {
			b = appendSeed(b[:0], &sources[source][i])
			hash.Write(b)
		}
	}
	return digest(hash.Sum(nil))
}

// appendSeed appends all fields of a seed. Their JSON would cost every node of a ring ten times as much.
func appendSeed(b []byte, s *wire.Seed) []byte {
	b = append(b, s.Host.Pseudonym[:]...)
	for _, n := range [...]uint64{uint64(s.Host.Shard), uint64(s.Generation), uint64(s.Port), uint64(s.Since), uint64(s.Until)} {
		b = binary.AppendUvarint(b, n)
	}
	for _, text := range [...]string{s.Feed, string(s.Role), s.Family, string(s.Doubt)} {
		b = appendText(b, text)
	}
	return b
}

func appendText(b []byte, text string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

// agreeOnSeeds takes the seeds that any node has heard of. It has the digest of each node's seeds, and
// takes a round only if they differ.
func (e *computation) agreeOnSeeds(digests []digest) (err error) {
	heard := []map[string][]wire.Seed{e.Ring.Seeds}
	e.seedsDiffered = len(slices.Compact(digests)) > 1
	if e.seedsDiffered {
		if heard, err = round.Gather(&e.ring, e.Ring.Seeds); err != nil {
			return err
		}
	}
	e.Seeds = nil
	for _, sources := range heard {
		e.Seeds = append(e.Seeds, FindSeeds(e.View, sources)...)
	}
	slices.Sort(e.Seeds)
	e.Seeds = slices.Compact(e.Seeds)
	e.takeFeeds(heard...)
	return nil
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
// bots there: a host that all its entries doubt speaks against no group, and starts no PageRank. Nor does
// a server that only a verdict lists: it would raise an alert for each other group of its clients.
func (e *computation) takeFeeds(heard ...map[string][]wire.Seed) {
	var begin time.Time // an entry that has ended since still counts for the flows from before
	if e.End != nil {
		begin = e.End(min(max(e.Oldest, 1), e.Slice))
	}
	e.feeds = newFeeds(begin, heard...)
	e.in.ListedHosts = e.Seeds
	e.Seeds = slices.DeleteFunc(slices.Clone(e.Seeds), func(x graph.Vertex) bool {
		entries := e.feeds[e.View.Host(x).Pseudonym]
		return len(entries) > 0 && !slices.ContainsFunc(entries, func(s wire.Seed) bool { return s.Doubt == "" && !s.IsVerdict() })
	})
}

// Feeds returns the names of the lists that have a known bot, ascending: none for an edge list.
func (e *Epoch) Feeds(h flow.Host) (names []string) {
	for _, entry := range e.feeds[h.Pseudonym] {
		names = append(names, entry.Feed)
	}
	return slices.Compact(names)
}
