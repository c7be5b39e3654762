package state

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Store keeps checkpoints beside the log; see federation/log for what its methods
// promise.
type Store interface {
	Save(ctx context.Context, name string, last uint64, data []byte) (seq uint64, err error)
	Load(ctx context.Context, name string) (data []byte, seq uint64, err error)
}

func checkpoint(s flow.Shard) string { return fmt.Sprintf("shard-%d", s) }

// saveShards saves checkpoints of the next shards, in place of their last ones: so many
// that each shard has its turn within Config.Every slices. They are made at once, while
// the log waits, and stored in the background. If the store is too slow, the log waits for
// it at the end of the next slice.
func (s *State) saveShards(closed flow.Slice) {
	mayShare := s.MayShare == nil || s.MayShare()
	if !s.cfg.Share || !mayShare {
		return
	}
	s.storing.Wait()
	made, b := map[flow.Shard][]byte{}, bytes.Buffer{}
	for shard, g := range s.Graph.Parts(s.turn()) {
		b.Reset()
		_ = s.write(&b, s.Log.SaveShard(shard), g) // a buffer takes everything
		made[shard] = bytes.Clone(b.Bytes())
	}
	s.storing.Go(func() {
		for shard, data := range made {
			if err := s.saveShard(shard, data); err != nil {
				s.noteFailure("checkpoints of shards failed", closed, err)
				return
			}
			delete(made, shard)
		}
	})
}

// Wait returns when no checkpoint is being stored any more.
func (s *State) Wait() { s.storing.Wait() }

// turn returns the shards whose checkpoints come next.
func (s *State) turn() (shards []flow.Shard) {
	owned, every := s.Owned(), int(s.cfg.Every)
	for n := (owned.Len() + every - 1) / every; len(shards) < n; s.next++ { // after the last shard comes the first
		if owned[s.next] {
			shards = append(shards, s.next)
		}
	}
	return shards
}

func (s *State) saveShard(shard flow.Shard, data []byte) (err error) {
	ctx, name := context.Background(), checkpoint(shard)
	seq, err := s.cfg.Store.Save(ctx, name, s.kept[shard], data)
	if errors.Is(err, wire.ErrConflict) { // it had another owner since, or this is a new process
		_, last, _ := s.cfg.Store.Load(ctx, name)
		seq, err = s.cfg.Store.Save(ctx, name, last, data)
	}
	if err == nil {
		s.kept[shard] = seq
	}
	return err
}
