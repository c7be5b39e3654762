package detector

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
)

// closing decides when a slice is over, and remembers what became of the last
// Close that was appended for it.
type closing struct {
	closer *ingest.Closer
	after  time.Time  // no further attempt before
	told   again.News // why none was appended, since the last that was

	unranked uint64    // the Close whose epoch has no result here
	since    time.Time // since when that is known
}

func newClosing(cfg Config) closing {
	return closing{closer: ingest.NewCloser(cfg.Patience, cfg.Slice), told: again.News{}}
}

// failed reports whether the ranking of the newest slice ended without a result, and
// no other Close has come for a while: a member was back too soon to be missed, or has
// the result alone.
func (d *Detector) failed(now time.Time) bool {
	m := d.state.Log
	if m.CloseAt != d.closing.unranked || !d.ranking.over(m.Closed) || d.rankedSlice() == m.Closed {
		d.closing.unranked, d.closing.since = m.CloseAt, now
	}
	return now.Sub(d.closing.since) >= d.cfg.Patience
}

// due returns the Close that ends a slice, or lets others rank the newest one again, if it
// is time for one.
func (d *Detector) due(now time.Time) (c wire.Close, ok bool) {
	m, at := d.state.Log, flow.SliceOf(d.deps.Now().UnixMilli(), d.cfg.Slice.Milliseconds())
	c, ok = d.closing.closer.Decide(m, at, now)
	if d.members.alone() {
		c.Packs = d.allReadPacks(nil)
		return c, ok
	}
	next := d.members.ready()
	if !ok && (next.Again || d.failed(now)) {
		c, ok = wire.Close{Slice: m.Closed, Offset: m.Clock.Offset()}, true
	}
	c.Members, c.Owners, c.Once = next.Members, next.Owners, true
	c.Packs = d.allReadPacks(next.Greeted)
	if len(c.Members) > 1 {
		c.Oldest = min(next.Oldest, c.Slice)
	}
	return c, ok && len(c.Members) > 0
}

// allReadPacks reports whether collectors may write packs, given the detectors that greet.
func (d *Detector) allReadPacks(greeted []wire.Greeting) bool {
	// A Close can name members of an older release, but those give no result with this one.
	hasResult := d.newest.Load() != nil
	// An older detector that is no member takes over if the members fail.
	isOlder := func(g wire.Greeting) bool { return g.Release < d.members.release }
	return hasResult && !slices.ContainsFunc(greeted, isOlder)
}

// closeSlice appends a Close if one is due. Its effect comes when it is read
// back, like that of another detector's.
func (d *Detector) closeSlice(ctx context.Context) {
	m, now := d.state.Log, time.Now()
	if m.At < d.start.at || now.Before(d.closing.after) {
		return
	}
	c, ok := d.due(now)
	if !ok {
		return
	}
	c.Confirmed = d.confirmedServers()
	c.Questions = d.questions(c.Slice)
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	newest, err := d.deps.Log.Last(ctx, wire.CloseKey) // none if the log has dropped the one we know
	if err == nil && newest.Seq > m.At {
		err = wire.ErrConflict
	}
	if err == nil {
		err = wire.Check(c.Message())
	}
	if err == nil {
		_, err = d.deps.Log.Append(ctx, newest.Seq, c.Message())
	}
	switch {
	case err == nil:
		clear(d.closing.told)
	case errors.Is(err, wire.ErrConflict): // one is on its way to us
		d.closing.after = now.Add(housekeeping)
	case ctx.Err() == nil || errors.Is(ctx.Err(), context.DeadlineExceeded):
		if d.closing.told.Due(err.Error()) {
			d.deps.Logger.Warn("cannot close the slice, retrying every second", "err", err, "slice", c.Slice)
		}
		d.closing.after = now.Add(retryAfter)
	}
}
