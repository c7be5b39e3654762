package story

import (
	"context"
	"errors"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/internal/again"
)

// Continue starts the appliance of a story that was played, now on the real clock and with its HTTP port.
// Lines, routers, BNG and garden go on until ctx ends. It calls tick with the port's address every second.
func (s *Stage) Continue(ctx context.Context, tick func(address string)) (err error) {
	a := s.world.appliance
	a.contacts = a.contacts.Clone() // its channels belong to the virtual clock
	if err := a.assemble(&app.Enclosure{ServesHTTP: true}); err != nil {
		return err
	}
	stop, err := a.app.Background(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	for {
		if err := s.sendSecond(time.Now()); err != nil {
			return err
		}
		if again.Sleep(ctx, time.Second) != nil {
			return nil
		}
		tick(a.app.HTTPAddress())
	}
}

// sendSecond simulates the minutes that have ended. The routers spread the records of each over the next
// one, so that the collector measures a steady rate.
func (s *Stage) sendSecond(now time.Time) error {
	w := s.world
	for now.Sub(s.end) >= time.Minute {
		s.end = s.end.Add(time.Minute)
		if err := w.simulateMinute(s.end); err != nil {
			return err
		}
	}
	secondsLeft := 60 - now.Second()
	for _, r := range w.traffic.routers {
		share := (len(r.unsent) + secondsLeft - 1) / secondsLeft
		if err := r.exportFirst(share, time.Now(), w.appliance.sendFlows); err != nil {
			return err
		}
	}
	return w.network.flush(w.appliance.accounting)
}
