package exporter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// Accounting is a RADIUS client that sends accounting, as a BNG does. Send may be called concurrently.
type Accounting struct {
	Server string // host:port
	Secret string
	// Now is the clock for Acct-Delay-Time. Nil means [time.Now].
	Now func() time.Time
	// Retry is how long the client waits for an answer before it sends again. 0 means a second.
	Retry time.Duration
	// Acknowledged, if set, is called with each update when its answer arrives.
	Acknowledged func(subscribers.Update)
}

// window is how many requests are unanswered at a time. So many fit into a default receive buffer.
const window = 128

// inFlight is a request that waits for its answer.
type inFlight struct {
	update  subscribers.Update
	request []byte
}

// Send sends the updates in order, up to 128 at a time, and returns when all are acknowledged. It sends
// unanswered ones again until ctx ends. See [AccountingRequest] for the attributes.
func (a Accounting) Send(ctx context.Context, updates ...subscribers.Update) error {
	conn, err := new(net.Dialer).DialContext(ctx, "udp", a.Server)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()

	pending := map[byte]inFlight{}
	var id byte
	for err == nil && len(updates)+len(pending) > 0 {
		if len(updates) == 0 || len(pending) == window {
			err = a.await(conn, pending)
			continue
		}
		id++
		if _, taken := pending[id]; !taken {
			err = a.transmit(conn, pending, id, updates[0])
			updates = updates[1:]
		}
	}
	if err != nil {
		unanswered := len(updates) + len(pending)
		return fmt.Errorf("accounting to %s: %d records not acknowledged: %w", a.Server, unanswered, cmp.Or(ctx.Err(), err))
	}
	return nil
}

// transmit sends an update with the delay that it has now.
func (a Accounting) transmit(conn net.Conn, pending map[byte]inFlight, id byte, u subscribers.Update) error {
	now := time.Now
	if a.Now != nil {
		now = a.Now
	}
	request, err := AccountingRequest(u, id, a.Secret, now())
	pending[id] = inFlight{u, request}
	if err != nil {
		return err
	}
	_, err = conn.Write(request)
	return unlessRefused(err)
}

// await takes one answer. If none comes in time, it sends all pending requests again, unchanged, so
// that a late answer still counts.
func (a Accounting) await(conn net.Conn, pending map[byte]inFlight) error {
	if err := conn.SetReadDeadline(time.Now().Add(cmp.Or(a.Retry, time.Second))); err != nil {
		return err
	}
	response := make([]byte, radius.MaxPacketLength)
	n, err := conn.Read(response)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		for _, p := range pending {
			if _, err := conn.Write(p.request); unlessRefused(err) != nil {
				return err
			}
		}
		return nil
	}
	if err != nil {
		return unlessRefused(err)
	}
	id := response[1]
	if p := pending[id]; radius.IsAuthenticResponse(response[:n], p.request, []byte(a.Secret)) {
		delete(pending, id)
		if a.Acknowledged != nil {
			a.Acknowledged(p.update)
		}
	}
	return nil
}

// unlessRefused drops the error of a server that does not listen yet.
func unlessRefused(err error) error {
	if errors.Is(err, syscall.ECONNREFUSED) {
		return nil
	}
	return err
}
