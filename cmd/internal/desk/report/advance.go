package report

import (
	"context"
	"errors"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// progress is what one reading of the list brought.
type progress struct {
	events  []notice.Event
	skipped map[string]int // listed hosts without a notice, by reason
	walled  []string
	holders notice.Holders
	watched time.Duration
	blind   string // why no time counts as watched
	stopped bool   // the limit was exceeded just now
}

// advance reads the list and steps the state. It writes nothing.
func advance(ctx context.Context, st *state, keys *keyring, cfg Config, deps Deps, lines *subscribers.Reader, mayWall bool) (p progress, err error) {
	r, err := read(ctx, deps.Appliance)
	if errors.Is(err, errListChanged) { // the next epoch is a slice away
		r, err = read(ctx, deps.Appliance)
	}
	if err != nil {
		return p, err
	}
	table, err := lines.Read(keys.Keys) // after the list, so that it knows all that the collector knew
	if err != nil {
		return p, err
	}
	listed, skipped := keys.customers(r.list.Hosts, deps.Customers, table)
	if keys.err != nil {
		return p, keys.err // the hosts that it cannot name would seem quiet
	}
	h := holders{keys, table, r.list.Epoch.End}
	v := notice.View{
		Now: time.Now(), Slice: r.slice, WindowStart: r.list.Epoch.End.Add(-r.window),
		Hosts: listed, Holders: h, Issues: r.list.Issues,
	}
	v.Ended, v.Harmless = keys.endings(r.list.Ended), map[uint32]bool{}
	for _, number := range r.list.HarmlessCases {
		v.Harmless[number] = true
	}
	v.Window = r.held
	v.Undone = keys.undone(r.list.UndoneCleanups)
	v.Cleanups = keys.cleanups(r.list.Cleanups, v.Undone)
	v.Traffic = keys.traffic(r.list.LaterTraffic)
	v.CoveredReports = keys.coveredReports(r.list.Cleanups)
	v.MayWall = mayWall
	if err := deps.Store.addToView(&v, st, cfg, h); err != nil {
		return p, err
	}
	v.Watched = st.Clock.advance(r, cfg.Interval)
	v.Outage = r.outage.lastActivity(r.slice)
	running := st.Stopped.IsZero()
	outcome := st.Step(v, cfg.rules())
	skipped[noFlow] = outcome.WithoutFlow
	skipped[unconfirmed] = outcome.Awaited
	skipped[disputed] = outcome.Disputed
	p.events = outcome.Events
	p.holders = h
	p.walled = st.Walled()
	p.skipped, p.watched, p.blind, p.stopped = skipped, v.Watched, st.Clock.Blind, running && !st.Stopped.IsZero()
	return p, nil
}
