package detector

import (
	"context"
	"fmt"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/exchange"
	"github.com/flowhound/flowhound/federation/wire"
)

// rank ranks a window together with the other members that its Close names.
func (m *members) rank(ctx context.Context, w epoch.Window, c wire.Close, cfg epoch.Config) (*epoch.Epoch, error) {
	self := m.place(c)
	meeting := m.exchange.Meet(w.Close, c.Members, self)
	defer meeting.Close()
	w.Ring = epoch.Ring{Members: c.Members, Owners: c.Owners, Self: self, Seeds: w.Ring.Seeds, Round: rounds(ctx, meeting, self, len(c.Members))}
	e, err := epoch.Compute(w, cfg, time.Now)
	if err != nil {
		return nil, err
	}
	if err := meeting.Finish(ctx); err != nil && len(c.Members) > 1 {
		m.logger.Warn("another detector may lack this epoch", "err", err, "slice", w.Slice)
	}
	return e, nil
}

// rounds returns the rounds of a meeting, in which each member sends one message to
// each other one. self is this member's place among n.
func rounds(ctx context.Context, m *exchange.Meeting, self, n int) func(out [][]byte) ([][]byte, error) {
	round := 0
	ahead, early := make([][]byte, n), 0 // what came for the next round already
	return func(out [][]byte) ([][]byte, error) {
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
				return nil, fmt.Errorf("member %d is in round %d, this one in round %d", from, message.Round, round)
			}
		}
		round++
		return in, nil
	}
}
