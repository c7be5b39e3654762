package detector

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/federation/wire"
)

// scanPatience bounds the wait for one message at the start: a reader waits for ever for one that
// the log has dropped meanwhile.
const scanPatience = time.Minute

// findStart asks the log what it holds.
func (d *Detector) findStart(ctx context.Context) error {
	_, last, err := d.deps.Log.Bounds(ctx)
	if err != nil {
		return err
	}
	newest, err := d.deps.Log.Last(ctx, wire.CloseKey)
	if err != nil {
		return err
	}
	start := startPoint{at: last}
	take := func(seq uint64, c wire.Control) {
		if c, ok := c.(wire.Close); ok {
			start.close, start.closing = seq, c
		}
	}
	if c, err := wire.ReadControl(newest.Message); err == nil {
		take(newest.Seq, c)
	} else if err := d.scan(ctx, 1, newest.Seq, take, wire.CloseKey); err != nil { // the newest readable one counts
		return err
	}
	d.start = start
	d.members.follow(start.close, start.closing)
	return nil
}

// numberVerdicts looks up the cases of those verdicts that the cases have not had yet, if the
// snapshot does not name them: releases until fcf0ef1 left the numbers out.
func (d *Detector) numberVerdicts(ctx context.Context) error {
	verdicts := d.state.Log.Verdicts
	first := slices.IndexFunc(verdicts, func(v ingest.Verdict) bool { return v.Case == 0 && v.At > d.history.Cases.Judged })
	if first < 0 {
		return nil
	}
	err := d.scan(ctx, verdicts[first].At, verdicts[len(verdicts)-1].At, func(seq uint64, c wire.Control) {
		if v, ok := c.(wire.Verdict); ok {
			if i := slices.IndexFunc(verdicts, func(v ingest.Verdict) bool { return v.At == seq }); i >= 0 {
				verdicts[i].Case = v.Case
			}
		}
	})
	if err != nil {
		return fmt.Errorf("verdicts of the snapshot: %w", err)
	}
	return nil
}

// scan calls f for the readable control messages from one sequence to another, as far as the log
// still has them. With keys it may leave out those of other keys.
func (d *Detector) scan(ctx context.Context, from, to uint64, f func(uint64, wire.Control), keys ...string) error {
	if first, _, err := d.deps.Log.Bounds(ctx); err != nil || first > to {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silent := time.AfterFunc(scanPatience, cancel)
	defer silent.Stop()
	for e, err := range d.deps.Log.Read(ctx, from, keys...) {
		if err != nil {
			return err
		}
		silent.Reset(scanPatience)
		if c, _ := wire.ReadControl(e.Message); c != nil && e.Seq <= to {
			f(e.Seq, c)
		}
		if e.Seq >= to {
			break
		}
	}
	return nil
}
