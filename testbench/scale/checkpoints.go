package scale

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/detector/state"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// checkpoints measures for how long a detector that has all shards does not read the log
// at the end of a slice, because it saves checkpoints of some of them beside it.
func (m *rankRun) checkpoints(ctx context.Context) (err error) {
	dir, err := os.MkdirTemp(m.cfg.Dir, "flowhound-log-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	cfg, quiet := log.DefaultConfig(), slog.New(slog.DiscardHandler)
	cfg.Dir = dir
	l, err := log.Open(ctx, cfg, log.Deps{Logger: quiet})
	if err != nil {
		return err
	}
	defer l.Close()
	s := state.New(state.Config{
		Dir: dir, Store: l, Share: true, Slice: genSliceMS * time.Millisecond, Window: genWindow, Every: 6,
		Graph: graph.DefaultConfig(), Log: ingest.Config{Ahead: genWindow},
	}, quiet, func(wire.Close) {})
	if err := s.Recover(0, flow.AllShards()); err != nil {
		return err
	}
	s.Graph = m.graph
	var pause time.Duration
	for seq := range uint64(2) { // with the first comes a snapshot, too
		m.newest++
		closing := wire.Entry{Seq: seq + 1, Message: wire.Close{Slice: m.newest}.Message()}
		pause = timed(func() { err = s.Log.Step(closing) })
		if err != nil {
			return err
		}
		s.Wait()
	}
	if n := s.Failures.Load(); n > 0 {
		return fmt.Errorf("%d checkpoints could not be written", n)
	}
	m.result.CheckpointSeconds = pause.Seconds()
	return nil
}
