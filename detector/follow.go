package detector

import (
	"context"
	"sync"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/profile"
)

const (
	// housekeeping is the shortest time after which status is refreshed and a
	// close considered while nothing arrives.
	housekeeping = 200 * time.Millisecond
	// lagEvery is how often the log is asked for its newest message.
	lagEvery = 5 * time.Second
	// askTimeout bounds one question to the log.
	askTimeout = 5 * time.Second
	// retryAfter is the pause after the log failed.
	retryAfter = time.Second
	// readAhead is how many messages wait to be taken.
	readAhead = 16
)

// endingSlice is the step in which the graph is expired, frozen and saved.
const endingSlice = "ending a slice"

// follow feeds the state from the log until ctx is done. When a Close gives this
// detector other shards, it begins anew with those.
func (d *Detector) follow(ctx context.Context, done chan<- struct{}) {
	profile.Stage("ingest")
	defer close(done)
	defer d.watchdog.following.idle()
	var beside sync.WaitGroup
	defer beside.Wait()
	beside.Go(func() { d.watchdog.run(ctx) })
	beside.Go(func() { d.members.run(ctx, d.ownGreeting) })
	defer d.awaitRanking()
	defer d.state.Wait()
	for d.followShards(ctx); ctx.Err() == nil; d.followShards(ctx) {
		d.takeOver(ctx)
	}
}

// followShards feeds the state until ctx is done or the shards have moved.
func (d *Detector) followShards(ctx context.Context) {
	reader, cancel := context.WithCancel(ctx)
	var reading sync.WaitGroup
	defer reading.Wait()
	defer cancel()
	entries := make(chan wire.Entry, readAhead)
	from := d.state.Log.At + 1
	reading.Go(func() { d.read(reader, from, entries) })
	d.watchdog.following.begin(endingSlice, longStep)
	d.rankRecovered()

	tick := time.NewTimer(housekeeping)
	defer tick.Stop()
	lag := again.Every(lagEvery)
	var shown progress
	for !d.moved {
		d.watchdog.following.begin("reading the log", briefStep)
		select {
		case <-ctx.Done():
			return
		case e := <-entries:
			if e.Key == wire.CloseKey {
				d.watchdog.following.begin(endingSlice, longStep)
			}
			if err := d.state.Log.Step(e); err != nil && d.skipped.Due(err.Error()) {
				d.deps.Logger.Error("contact log message skipped", "err", err, "seq", e.Seq)
			}
			if _, batch := e.Shard(); batch || len(entries) > 0 {
				continue
			}
		case <-tick.C:
			tick.Reset(untilNext(time.Now(), d.cfg.idleTick()))
			if lag.Due() {
				d.measureLag(ctx)
			}
		}
		d.closeSlice(ctx)
		if now := d.progress(); now != shown {
			d.refresh()
			shown = now
		}
	}
}

// progress is all that the status depends on. A refresh walks the graph's tables, which an idle detector
// need not do each second.
type progress struct {
	at        uint64
	epoch     uint64 // its number
	isStarted bool
}

func (d *Detector) progress() progress {
	p := progress{at: d.state.Log.At, isStarted: true}
	if e := d.newest.Load(); e != nil {
		p.epoch = e.number
	}
	return p
}

// read passes the log's messages on, from sequence from on.
func (d *Detector) read(ctx context.Context, from uint64, out chan<- wire.Entry) {
	failures := again.News{} // since the last message
	for ctx.Err() == nil {
		for e, err := range d.deps.Log.Read(ctx, from) {
			if err != nil {
				if ctx.Err() == nil && failures.Due(err.Error()) {
					d.deps.Logger.Warn("cannot read the contact log, retrying every second", "err", err, "seq", from)
				}
				break
			}
			select {
			case out <- e:
				from = e.Seq + 1
				clear(failures)
			case <-ctx.Done():
				return
			}
		}
		_ = again.Sleep(ctx, retryAfter)
	}
}

// closed takes a Close. If it is the first one of its slice, the graph is now that of
// the window.
func (d *Detector) closed(c wire.Close) {
	at := d.state.Log.CloseAt
	d.members.follow(at, c)
	c = d.named(c)
	if c.Slice < max(1, d.start.closing.Slice) { // slice 0 stands for none
		return // the newest slice that was closed at the start is ranked, and those after it
	}
	if at >= d.start.close && !d.keepShards(c) {
		d.moved = true
		return
	}
	if c.Slice > d.frozen.Slice {
		d.noteStep(c.Slice)
		d.freeze(c)
	}
	if at >= d.start.close && c.Slice == d.frozen.Slice && d.frozen.View != nil && d.members.place(c) >= 0 {
		d.rank(c)
	}
}

// noteStep tells that the clocks have stepped, if they did at slice s and the
// detector has not said so before.
func (d *Detector) noteStep(s flow.Slice) {
	m := d.state.Log
	if c := m.Clock; m.CloseAt > d.start.close && c.FromLog(s) != c.FromLog(s-1)+1 {
		d.deps.Logger.Warn("system clocks stepped: slices continue without a gap, and no contacts are lost",
			"slice", s, "from", d.cfg.end(c.FromLog(s-1)), "to", d.cfg.end(c.FromLog(s)))
	}
}
