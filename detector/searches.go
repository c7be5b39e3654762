package detector

import (
	"bytes"
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// searchesCheckpoint is the name of the last searches in the store.
const searchesCheckpoint = "searches"

// keptSearches is the number of searches that are kept. An epoch that is ranked again after a restart needs
// the search before the one that followed it.
const keptSearches = 2

// searches are the last searches of a large graph, whose groups its epochs take. They are saved next to the
// log, so that a restart changes no result. Losing them costs only a search. They are not safe for
// concurrent use.
type searches struct {
	log     Log
	release uint16 // that of the ring: another one may find other groups

	kept   []*epoch.Searched // the newest first
	seq    uint64            // of the newest checkpoint that is known
	ranked flow.Slice        // the last slice that this detector began to rank
}

// savedSearches is the content of the checkpoint, in gob.
type savedSearches struct {
	Release  uint16
	Searches []*epoch.Searched
}

// before returns the searches for the epoch of a slice. A detector that did not rank the slice before may
// have missed one, and looks in the store. After an error it still returns those that it has.
func (s *searches) before(ctx context.Context, slice flow.Slice) (_ []*epoch.Searched, err error) {
	if slice > s.ranked+1 {
		err = s.load(ctx)
	}
	s.ranked = slice
	return s.kept, err
}

// keep adds a search, unless it is too old or known.
func (s *searches) keep(searched *epoch.Searched) {
	if slices.ContainsFunc(s.kept, func(k *epoch.Searched) bool { return k.At == searched.At }) {
		return
	}
	kept := append(slices.Clone(s.kept), searched)
	slices.SortFunc(kept, func(a, b *epoch.Searched) int { return cmp.Compare(b.At, a.At) })
	s.kept = slices.Delete(kept, min(len(kept), keptSearches), len(kept))
}

// load adds the searches of the checkpoint.
func (s *searches) load(ctx context.Context) error {
	b, seq, err := s.log.Load(ctx, searchesCheckpoint)
	s.seq = seq
	if err != nil || seq == 0 {
		return err
	}
	var saved savedSearches
	if err := gob.NewDecoder(bytes.NewReader(b)).Decode(&saved); err != nil {
		return fmt.Errorf("checkpoint %s: %w", searchesCheckpoint, err)
	}
	if saved.Release != s.release {
		return nil
	}
	for _, searched := range saved.Searches {
		if err := searched.Check(); err != nil {
			return fmt.Errorf("checkpoint %s: %w", searchesCheckpoint, err)
		}
		s.keep(searched)
	}
	return nil
}

// save replaces the checkpoint, whichever detector wrote it.
func (s *searches) save(ctx context.Context) error {
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(savedSearches{s.release, s.kept}); err != nil {
		return err
	}
	seq, err := s.log.Save(ctx, searchesCheckpoint, s.seq, b.Bytes())
	if errors.Is(err, wire.ErrConflict) {
		_, s.seq, _ = s.log.Load(ctx, searchesCheckpoint) // a damaged one has a sequence too
		seq, err = s.log.Save(ctx, searchesCheckpoint, s.seq, b.Bytes())
	}
	s.seq = seq
	return err
}
