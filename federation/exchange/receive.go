package exchange

import (
	"context"
	"io"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/flowhound/flowhound/federation/wire"
)

// receive handles the stream of another member.
func (e *Exchange) receive(s grpc.ServerStream) error {
	if err := e.recheck(s); err != nil {
		return err
	}
	said := func(key string) string { return strings.Join(metadata.ValueFromIncomingContext(s.Context(), key), ",") }
	epoch, _ := strconv.ParseUint(said(epochKey), 10, 64) // if it is no number 0, which is older than any
	m, err := e.await(s.Context(), epoch)
	if err != nil {
		return err
	}
	name := said(memberKey)
	if e.cfg.Identity != nil {
		name = Asker(s.Context()).Name
	}
	from, err := m.admit(name)
	if err != nil {
		return err
	}
	read := make(chan error, 1)
	go func() { read <- m.read(from, s) }() // ends with the stream, so right after this function
	select {
	case err := <-read:
		return err
	case <-m.ctx.Done():
		return m.failure()
	}
}

// await returns the meeting of an epoch as soon as it has begun.
func (e *Exchange) await(ctx context.Context, epoch uint64) (*Meeting, error) {
	select {
	case e.waiting <- struct{}{}:
		defer func() { <-e.waiting }()
	default:
		return nil, e.refuse(RefusedFull, "%d streams are already waiting for their epoch", maxWaiting)
	}
	for {
		e.mu.Lock()
		newest, next := e.newest, e.next
		e.mu.Unlock()
		if newest != nil && newest.epoch == epoch {
			return newest, nil
		}
		if newest != nil && newest.epoch > epoch {
			return nil, e.refuse(RefusedOld, "epoch %d is over, the current epoch is %d", epoch, newest.epoch)
		}
		select {
		case <-next:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// admit returns the place of the member whose stream has come.
func (m *Meeting) admit(name string) (int, error) {
	place := slices.IndexFunc(m.members, func(member wire.Member) bool { return member.Name == name })
	if place < 0 || place == m.self {
		return 0, m.exchange.refuse(RefusedStranger, "%q is not a peer in epoch %d", name, m.epoch)
	}
	if m.heard[place].Swap(true) {
		return 0, m.exchange.refuse(RefusedTwice, "%q already has a stream in epoch %d", name, m.epoch)
	}
	return place, nil
}

// read puts the messages of a member into the inbox until that member finishes.
func (m *Meeting) read(from int, s grpc.ServerStream) error {
	r := &reader{stream: s}
	largest := 0
	for {
		message, err := readMessage(r, largest)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			err = m.exchange.broken(err)
			m.fail(from, err)
			return err
		}
		largest = max(largest, len(message.Payload))
		select {
		case m.inbox <- received{from, message}:
		case <-m.ctx.Done():
			return m.failure()
		}
	}
}
