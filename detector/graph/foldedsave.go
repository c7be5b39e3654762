package graph

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// SavedFolded is the [Folded] of a host as a [Saver] gives it out. Its slices belong to the graph.
type SavedFolded struct {
	Pseudonym flow.Pseudonym
	Folded
}

// Folded appends those of a shard's hosts, in the order of their pseudonyms.
func (s *Saver) Folded(to []SavedFolded, shard flow.Shard) []SavedFolded {
	if !s.owned[shard] {
		return to
	}
	first := len(to)
	for name, f := range s.g.folded[shard] {
		to = append(to, SavedFolded{name, f})
	}
	slices.SortFunc(to[first:], func(a, b SavedFolded) int { return bytes.Compare(a.Pseudonym[:], b.Pseudonym[:]) })
	return to
}

// Folded adds the counts of some hosts of a shard, and keeps their slices. Only one goroutine may call it at a time.
func (r *Restorer) Folded(shard flow.Shard, saved []SavedFolded) error {
	g := r.g
	if !g.owned[shard] {
		return fmt.Errorf("shard %d is not this node's", shard)
	}
	for _, host := range saved {
		if _, known := g.folded[shard][host.Pseudonym]; known {
			return fmt.Errorf("a host of shard %d: saved twice", shard)
		}
		if err := host.check(g.oldest, g.newest); err != nil {
			return fmt.Errorf("a host of shard %d: %w", shard, err)
		}
		g.changeFolded(flow.Host{Pseudonym: host.Pseudonym, Shard: shard}, func(f *Folded) { *f = host.Folded })
	}
	if g.cfg.MaxBytes > 0 && g.stats.FoldedBytes > roomToRestore*g.cfg.MaxBytes {
		return fmt.Errorf("%d bytes of folded visits: %w", g.stats.FoldedBytes, ErrTooLarge)
	}
	return nil
}

// check returns an error unless contacts can lead to the counts in a window.
func (f *Folded) check(oldest, newest flow.Slice) error {
	next := oldest
	for _, v := range f.Visits {
		if v.Slice < next || v.Slice > newest || v.InSlice > v.Servers {
			return fmt.Errorf("visits of slice %d: out of order or out of range", v.Slice)
		}
		next = v.Slice + 1
	}
	for _, c := range f.Clients {
		if c.Slice < oldest || c.Slice > newest {
			return fmt.Errorf("clients of slice %d: outside of the window", c.Slice)
		}
	}
	if f.isEmpty() || len(f.Clients) > mostClientCounts {
		return errors.New("no counts, or too many")
	}
	return nil
}
