package log

import (
	"context"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/flowhound/flowhound/internal/again"
)

// ager drops messages from the embedded log that were there a time ago, by the
// time that has passed since it saw them. The server's own age limit goes by the
// clock, and drops everything where that is wrong for a moment. What a restart
// finds counts as new.
type ager struct {
	log   *Log
	marks []ageMark // ascending
}

type ageMark struct {
	at   time.Time
	last uint64 // the newest message then
}

// ageMarks is how often within the time that messages are kept ager looks.
const ageMarks = 60

// age drops messages that are older than Config.MaxAge, until the log closes.
func (l *Log) age() {
	a, pause := ager{log: l}, l.cfg.MaxAge/ageMarks
	_ = again.Until(l.life, pause, pause, func() bool {
		if err := a.look(l.life, time.Now()); err != nil {
			l.logger.Debug("old messages stay in the log for now", "err", scrub(err.Error()))
		}
		return false
	})
}

// look remembers how far the log is now, and drops what it had come to long ago.
// The newest message stays, for a mirror begins with the oldest there is.
func (a *ager) look(ctx context.Context, now time.Time) error {
	_, last, err := a.log.Bounds(ctx)
	if err != nil {
		return err
	}
	a.marks = append(a.marks, ageMark{now, last})
	for ; now.Sub(a.marks[0].at) >= a.log.cfg.MaxAge; a.marks = a.marks[1:] {
		if err := a.log.stream.Purge(ctx, jetstream.WithPurgeSequence(min(a.marks[0].last+1, last))); err != nil {
			return err
		}
	}
	return nil
}
