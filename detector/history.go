package detector

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// errDamaged occurs when the log has cases, but not as they were saved.
var errDamaged = errors.New("the checkpoint is damaged")

// casesCheckpoint is the name of the cases in the store.
const casesCheckpoint = "cases"

// history takes the cases of a log from one epoch to the next. What it keeps is a function of
// the log: the epochs and the verdicts in their order. All detectors of a log share one
// checkpoint beside it, and each goes on from what the first of them saved. So they show the
// same cases, and one that was away, or has lost its disk, continues their numbers. It is not
// safe for concurrent use.
type history struct {
	// Cases have the verdicts that were in the log before the slice was closed.
	// They do not change: each epoch makes new ones.
	Cases *cases.Cases

	day    flow.Slice
	window time.Duration
	log    Log
	seq    uint64 // of the newest checkpoint that is known
	logger *slog.Logger

	stored     *cases.Cases  // the newest that the store is known to have had, or nil
	copy       string        // the file with those, "" for none
	recoveries atomic.Uint64 // how often the store had lost them; safe for concurrent use
}

// newHistory returns a history without cases. A day is the number of slices in 24 hours.
func newHistory(day flow.Slice, window time.Duration, log Log, logger *slog.Logger) *history {
	return &history{Cases: cases.New(day), day: day, window: window, log: log, logger: logger}
}

// load takes the cases from the store, if it has any. After an error they are as
// before. If that is errDamaged, the next epoch replaces the checkpoint. If the store has
// lost cases that it is known to have had, those count.
func (h *history) load(ctx context.Context) error {
	return h.take(h.log.Load(ctx, casesCheckpoint))
}

// take is load with what the store has returned.
func (h *history) take(b []byte, seq uint64, err error) error {
	h.seq = seq
	if seq == 0 && err != nil {
		return err
	}
	c := cases.New(h.day)
	if seq > 0 && err == nil {
		err = c.Restore(b)
	}
	switch {
	case h.stored != nil && (err != nil || c.At < h.stored.At):
		h.goOnFromCopy(cmp.Or(err, fmt.Errorf("the log's checkpoint is from slice %d", c.At)))
	case err != nil:
		return fmt.Errorf("%w: %w", errDamaged, err)
	case seq > 0:
		h.Cases = c
		h.keep(b)
	}
	return nil
}

// advance gives the groups of an epoch to the cases, after the decisions that
// were in the log before it, and saves them. If another detector was
// first, it goes on from that one's cases. An epoch that the cases have had changes
// nothing. After an error of the store, the cases are ahead of it until the next epoch.
func (h *history) advance(ctx context.Context, e *epoch.Epoch, told decisions) error {
	h.attribute(e)
	for e.Slice > h.Cases.At {
		next := told.appliedTo(h.Cases, h.noteIgnored)
		next.UseShared(e.Rules)
		next.Advance(&e.Result)
		h.remember(e, next)
		saved := next.Save()
		seq, err := h.log.Save(ctx, casesCheckpoint, h.seq, saved)
		if errors.Is(err, wire.ErrConflict) {
			var theirs []byte
			theirs, seq, err = h.log.Load(ctx, casesCheckpoint)
			// In a ring, the others usually have the same cases, and these need no decoding.
			if isSame := err == nil && bytes.Equal(theirs, saved); !isSame {
				if err = h.take(theirs, seq, err); err == nil {
					h.attribute(e)
					continue
				}
			}
		}
		h.Cases = next
		if err == nil {
			h.seq = seq
			h.keep(saved)
		}
		return err
	}
	return nil
}

// attribute gives the findings of an epoch to their customers, by the trails that the cases have.
func (h *history) attribute(e *epoch.Epoch) {
	e.Trails = h.Cases.Trails
	e.Attribute(e.Tenures)
}

// remember notes the lists of an epoch in the cases that have had it.
func (h *history) remember(e *epoch.Epoch, known *cases.Cases) {
	ruled := known.Copy()
	ruled.Rule(e.Rules)
	lists := score.Compute(&e.Result, ruled)
	before := lists.FollowJoins(known.Roster).Knowing(lists.CustomersKnown)
	known.Roster = before.Advance(h.dateOf(e), h.window, lists.Records(ruled, e.End), lists.News())
	known.Findings = lists.Remembered()
}

func (h *history) noteIgnored(at uint64, why error) {
	h.logger.Warn("verdict ignored", "err", why, "seq", at)
}
