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
	if err := s.simulateUntil(now); err != nil {
		return err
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

// simulateUntil simulates the minutes that have ended. After a slow start or a suspend they are many, and the
// records of all but the last ones are lost, as in an outage: sent late, they would show a fault of the export.
func (s *Stage) simulateUntil(now time.Time) error {
	const longestDelay = 2 * time.Minute
	for now.Sub(s.end) >= time.Minute {
		s.end = s.end.Add(time.Minute)
		if err := s.world.simulateMinute(s.end); err != nil {
			return err
		}
		if now.Sub(s.end) <= longestDelay {
			continue
		}
		for _, r := range s.world.traffic.routers {
			r.unsent = nil
		}
	}
	return nil
}
