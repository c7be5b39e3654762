package inbox

import (
	"bytes"
	"context"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

// Log is the contact log.
type Log interface {
	Last(ctx context.Context, key string) (wire.Entry, error)
	Append(ctx context.Context, after uint64, messages ...wire.Message) (uint64, error)
}

// wholeEvery is how long after a change the log gets the whole list again, for the detectors that lack an
// earlier message or do not know [wire.ReportChanges].
const wholeEvery = time.Hour

// Teller writes a collector's reports into the log. It is not safe for concurrent use.
type Teller struct {
	Log Log

	told     *wire.Reports // what the log comes to, nil if that is not known
	wholeSeq uint64        // of the last whole list
	// changesSeq is that of the last changes, and changedAt when the first ones after that list were written.
	changesSeq uint64
	changedAt  time.Time
}

// Recall returns the last whole list of a collector, the zero value if the log has none.
func (t *Teller) Recall(ctx context.Context, collector string) (wire.Reports, error) {
	last, err := t.Log.Last(ctx, wire.ReportsKey(collector))
	if err != nil {
		return wire.Reports{}, err
	}
	told, _ := wire.ReadControl(last.Message) // detectors skip an unreadable one, too
	reports, _ := told.(wire.Reports)
	return reports, nil
}

// Tell makes the log come to some reports, which must not change afterwards. It writes only what differs, unless
// that saves little.
func (t *Teller) Tell(ctx context.Context, reports *wire.Reports, now time.Time) error {
	whole, err := t.Log.Last(ctx, wire.ReportsKey(reports.Collector))
	if err != nil {
		return err
	}
	isWholeDue := !t.changedAt.IsZero() && now.Sub(t.changedAt) >= wholeEvery
	if t.told == nil || whole.Seq != t.wholeSeq || isWholeDue {
		return t.tellWhole(ctx, reports, whole)
	}
	if reports == t.told {
		return nil
	}
	changes, hasChanged := reports.ChangesSince(*t.told)
	if !hasChanged {
		t.told = reports
		return nil
	}
	const leastSaving = 4
	if len(changes.Message().Payload)*leastSaving > len(whole.Payload) {
		return t.tellWhole(ctx, reports, whole)
	}
	if err := t.tellChanges(ctx, changes); err != nil {
		return err
	}
	t.told = reports
	if t.changedAt.IsZero() {
		t.changedAt = now
	}
	return nil
}

func (t *Teller) tellChanges(ctx context.Context, changes wire.ReportChanges) error {
	t.told = nil // after an error, the log may or may not have them
	last, err := t.Log.Last(ctx, wire.ReportChangesKey(changes.Collector))
	if err != nil {
		return err
	}
	changes.After = max(t.wholeSeq, t.changesSeq)
	seq, err := t.append(ctx, last.Seq, changes.Message())
	t.changesSeq = max(t.changesSeq, seq)
	return err
}

// tellWhole writes the list, unless last is that list and no changes have followed it.
func (t *Teller) tellWhole(ctx context.Context, reports *wire.Reports, last wire.Entry) error {
	t.told = nil
	changes, err := t.Log.Last(ctx, wire.ReportChangesKey(reports.Collector))
	if err != nil {
		return err
	}
	t.changesSeq = max(t.changesSeq, changes.Seq)
	whole := *reports
	whole.After = t.changesSeq
	m := whole.Message()
	isNothing := last.Seq == 0 && len(reports.Feeds) == 0
	seq := last.Seq
	if !isNothing && !bytes.Equal(last.Payload, m.Payload) {
		if seq, err = t.append(ctx, last.Seq, m); err != nil {
			return err
		}
	}
	t.told = reports
	t.wholeSeq = seq
	t.changedAt = time.Time{}
	return nil
}

func (t *Teller) append(ctx context.Context, after uint64, m wire.Message) (uint64, error) {
	if err := wire.Check(m); err != nil {
		return 0, err
	}
	return t.Log.Append(ctx, after, m)
}
