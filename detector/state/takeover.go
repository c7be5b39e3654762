package state

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// TakeOver makes the state that of other shards. It loads their newest
// checkpoints: what follows in the log leads to where the state was. A shard whose
// checkpoint is missing or damaged begins with nothing, and the log is read from its
// oldest message. After an error the state is as before.
func (s *State) TakeOver(ctx context.Context, owned flow.ShardSet) error {
	s.storing.Wait()
	begin, parts, missing := time.Now(), []Part{}, 0
	for shard := range owned.All() {
		p, err := s.loadShard(ctx, shard)
		if err != nil {
			return err
		}
		s.keptAt[shard] = p.Log.At
		if parts = append(parts, p); s.kept[shard] == 0 {
			missing++
		}
	}
	if missing > 0 {
		s.logger.Warn("shards without a checkpoint are read from the log", "shards", missing)
	}
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(a.Log.At, b.Log.At) })
	before := s.Log
	s.begin(flow.ShardSet{})
	s.until = before.At
	if s.later = parts; len(parts) > 0 {
		s.until = max(s.until, parts[len(parts)-1].Log.At)
		s.Log.Place = parts[0].Log.Place
	}
	// This may be older than the checkpoints. To read some of it again changes nothing, if
	// decisions count once.
	s.Log.Told = before.Told
	s.Log.ForgetDecisionsAfter(s.Log.At)
	s.joinLater()
	s.saved = s.Log.Closed
	s.logger.Info("shards taken over", "shards", len(parts), "slice", s.Log.Closed, "took", time.Since(begin))
	return nil
}

// loadShard loads the newest checkpoint of a shard. The error is that of a log that
// does not answer.
func (s *State) loadShard(ctx context.Context, shard flow.Shard) (p Part, err error) {
	data, seq, err := s.cfg.Store.Load(ctx, checkpoint(shard))
	if err != nil && seq == 0 {
		return p, err
	}
	s.kept[shard] = seq
	if err == nil && seq > 0 {
		p, err = s.read(bytes.NewReader(data))
	}
	if err != nil {
		s.logger.Warn("checkpoint cannot be used, its shard is read from the log", "shard", shard, "err", err)
	}
	if err != nil || seq == 0 {
		p = s.nothing(flow.SomeShards(shard))
	}
	return p, nil
}

// joinLater adds the shards whose checkpoints the state has come to.
func (s *State) joinLater() {
	for len(s.later) > 0 && s.later[0].Log.At <= s.Log.At {
		p := s.later[0]
		s.later = s.later[1:]
		s.Log.Join(p.Log)
		s.Graph.Join(p.Graph)
		s.whole = max(s.whole, p.whole)
		s.joinExtent(&p)
	}
}

// Narrow makes the state that of some of its shards. It returns false, and changes
// nothing, if the state lacks one of them.
func (s *State) Narrow(owned flow.ShardSet) bool {
	had := s.Owned()
	for shard := range owned.All() {
		if !had[shard] {
			return false
		}
	}
	s.Graph.Keep(owned)
	s.Log.Narrow(owned)
	return true
}
