package detector

import (
	"context"
	"fmt"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/exchange"
	"github.com/flowhound/flowhound/federation/wire"
)

// roundPatience bounds the wait for the other members in one round. One that greets but never
// sends, or has ended early, would hold this one up for good. After it the slice is closed again.
const roundPatience = longStep / 2

var errSilent = fmt.Errorf("another detector did not respond for %v", roundPatience)

// meet returns a window with the ring that its Close names, and a function that ends the meeting. That takes
// the error of the work, and waits for the other members only without one. Each round begins a step of the
// worker.
func (m *members) meet(ctx context.Context, w epoch.Window, c wire.Close, worker *worker) (_ epoch.Window, end func(error)) {
	self := m.place(c)
	meeting := m.exchange.Meet(w.Close, c.Members, self)
	round := rounds(meeting, self, len(c.Members))
	w.Ring = epoch.Ring{Members: c.Members, Owners: c.Owners, Self: self, Release: m.release, Seeds: w.Ring.Seeds}
	w.Ring.Round = func(out [][]byte) ([][]byte, error) {
		worker.idle()
		defer worker.begin("ranking", longStep)
		ctx, cancel := context.WithTimeoutCause(ctx, roundPatience, errSilent)
		defer cancel()
		return round(ctx, out)
	}
	slice := w.Slice
	return w, func(failure error) {
		defer meeting.Close()
		if failure != nil {
			return
		}
		worker.idle()
		ctx, cancel := context.WithTimeoutCause(ctx, roundPatience, errSilent)
		defer cancel()
		if err := meeting.Finish(ctx); err != nil && len(c.Members) > 1 {
			m.logger.Warn("another detector may not have completed this epoch", "err", err, "slice", slice)
		}
	}
}

// rounds returns the rounds of a meeting, in which each member sends one message to
// each other one. self is this member's place among n.
func rounds(m *exchange.Meeting, self, n int) func(ctx context.Context, out [][]byte) ([][]byte, error) {
	round := 0
	ahead, early := make([][]byte, n), 0 // what came for the next round already
	return func(ctx context.Context, out [][]byte) ([][]byte, error) {
		for to, payload := range out {
			if to == self {
				continue
			}
			if err := m.Send(ctx, to, exchange.Message{Round: round, Payload: payload}); err != nil {
				return nil, err
			}
		}
		in, missing := ahead, n-1-early
		ahead, early = make([][]byte, n), 0
		for missing > 0 {
			from, message, err := m.Receive(ctx)
			if err != nil {
				return nil, err
			}
			switch message.Round {
			case round:
				in[from] = message.Payload
				missing--
			case round + 1:
				ahead[from] = message.Payload
				early++
			default:
				return nil, fmt.Errorf("node %d is in round %d, but this node is in round %d", from, message.Round, round)
			}
		}
		round++
		return in, nil
	}
}
