// Package again has what loops that try again share: pauses that end with their
// context, and messages that are not repeated with each attempt.
package again

import (
	"context"
	"time"
)

// Until calls done until it returns true, with pauses that double from first to
// last. If ctx ends before, it returns its error.
func Until(ctx context.Context, first, last time.Duration, done func() bool) error {
	for pause := first; !done(); pause = min(2*pause, last) {
		if err := Sleep(ctx, pause); err != nil {
			return err
		}
	}
	return nil
}

// Sleep waits for d. If ctx ends before, it returns its error.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// Seldom keeps a message from being repeated. One goroutine at a time may use it.
type Seldom struct {
	every time.Duration
	next  time.Time
}

// Every returns a Seldom that is due at once, then once in each span.
func Every(span time.Duration) *Seldom {
	return &Seldom{every: span}
}

// After is Every for what is worth no message if it passes within quiet.
func After(quiet, span time.Duration) *Seldom {
	return &Seldom{every: span, next: time.Now().Add(quiet)}
}

// Due reports whether the message may be written now, and counts it as written.
func (s *Seldom) Due() bool {
	now := time.Now()
	if now.Before(s.next) {
		return false
	}
	s.next = now.Add(s.every)
	return true
}
