package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

// readBack is how long a request that changes something waits for it to be read
// back, so that the next GET shows it.
const readBack = 10 * time.Second

// append is the API's only way into the log. It refuses a message that readers would skip, and
// waits a while for the detector to read it. last is the newest message under its key; if there
// is a newer one, the answer is conflict.
func (a *API) append(ctx context.Context, last uint64, c wire.Control, conflict string) error {
	m := c.Message()
	if err := wire.Check(m); err != nil {
		return &apiError{http.StatusBadRequest, err.Error()}
	}
	seq, err := a.log.Append(ctx, last, m)
	if errors.Is(err, wire.ErrConflict) {
		return &apiError{http.StatusConflict, conflict}
	}
	if err != nil {
		return fmt.Errorf("append %s: %w", m.Key, err)
	}
	a.awaitRead(seq)
	return nil
}

// awaitRead waits a while for the detector to read a message.
func (a *API) awaitRead(seq uint64) {
	for until := time.Now().Add(readBack); a.detector.Status().Position < seq && time.Now().Before(until); {
		time.Sleep(10 * time.Millisecond)
	}
}

// catchUp returns the newest message under a key, and waits for the detector to read it: another node may have
// written it.
func (a *API) catchUp(ctx context.Context, key string) (uint64, error) {
	last, err := a.log.Last(ctx, key)
	if err != nil {
		return 0, err
	}
	a.awaitRead(last.Seq)
	return last.Seq, nil
}

// appendBody appends the body of a request as the message under a key. want describes a valid one.
func (a *API) appendBody(r *http.Request, key, want string) (wire.Control, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	c, err := wire.ReadControl(wire.Message{Key: key, Payload: body})
	if err != nil {
		return nil, &apiError{http.StatusBadRequest, "body: want " + want + ": " + err.Error()}
	}
	last, err := a.log.Last(r.Context(), key)
	if err != nil {
		return nil, err
	}
	return c, a.append(r.Context(), last.Seq, c, "conflict with a concurrent request; try again")
}
