package replay

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Recording has the records of a source in time order, and can be replayed more than once. It is not safe for
// concurrent use.
type Recording struct {
	cfg     Config
	records *sorter
	total   int64 // of the records
	covered survey
	routers *routers
}

// Record reads all records of a source. It ignores [Config.Interim]: each replay takes its own. The caller closes
// the recording.
func Record(cfg Config, source Exports) (*Recording, error) {
	rec := &Recording{cfg: cfg, records: newSorter(runBytes, fanIn), routers: newRouters(cfg)}
	err := overlap(rec.routers.numbered(source), func(list []flow.Record) error {
		rec.covered.add(list)
		kept := rec.routers.learn(list)
		rec.total += int64(len(kept))
		return rec.records.add(kept)
	})
	if err != nil {
		return nil, errors.Join(err, rec.Close())
	}
	rec.routers.registry.Settle()
	return rec, nil
}

// Close removes the temporary file.
func (rec *Recording) Close() error { return rec.records.close() }

// Len returns the number of records.
func (rec *Recording) Len() int64 { return rec.total }

// Duration returns the time from the arrival of the first record to that of the last.
func (rec *Recording) Duration() time.Duration {
	return time.UnixMilli(rec.covered.toMS).Sub(time.UnixMilli(rec.covered.firstEndMS))
}

// Replay returns what all records lead to. interim is as [Config.Interim], and may be nil.
func (rec *Recording) Replay(interim func(*Result)) (Result, error) {
	a := rec.newAppliance(interim)
	var done atomic.Int64
	if rec.cfg.Started != nil {
		rec.cfg.Started(func() (int64, int64) { return done.Load(), rec.total })
	}
	if err := a.run(rec.sorted(&done)); err != nil {
		return Result{}, err
	}
	if a.overflowed() {
		return Result{}, errors.New("the input has more hosts or pairs than one graph can hold: analyse a shorter period")
	}
	r := a.result()
	r.Spoofed = rec.routers.spoofed
	r.Weaknesses = rec.routers.weaknesses()
	r.Rules = exemptions(&r, rec.cfg.Exempt)
	if rec.covered.fromMS > 0 {
		r.From, r.To = time.UnixMilli(rec.covered.fromMS), time.UnixMilli(rec.covered.toMS)
	}
	return r, nil
}

// Review shows interim the same times as [Recording.Replay] does, until it returns false. Unless hosts is nil, the
// windows have only their traffic. They are named by [Addr], and a subscriber also needs its addresses. All records
// still pass the collector's steps on records, which tell the hosts behind a NAT apart.
func (rec *Recording) Review(hosts map[flow.Addr]bool, interim func(*Result) bool) error {
	var a *appliance
	a = rec.newAppliance(func(r *Result) { a.isStopped = !interim(r) })
	a.only = hosts
	a.observe = nil // it sees each record once
	if err := a.run(rec.sorted(new(atomic.Int64))); !errors.Is(err, errStopped) {
		return err
	}
	return nil
}

// sorted returns the records as a source that counts them in done.
func (rec *Recording) sorted(done *atomic.Int64) Source {
	return func(add func([]flow.Record) error) error {
		return rec.records.each(func(list []flow.Record) error {
			rec.covered.correct(list)
			done.Add(int64(len(list)))
			return add(list)
		})
	}
}

// newAppliance returns one that calls interim at the end of a slice, if that is due.
func (rec *Recording) newAppliance(interim func(*Result)) *appliance {
	const mostInterims = 24
	a := newAppliance(rec.cfg, rec.cfg.slice(rec.covered), rec.routers)
	if interim == nil {
		return a
	}
	periodMS := max(time.Hour.Milliseconds(), (rec.covered.toMS-rec.covered.fromMS)/mostInterims)
	dueMS := rec.covered.fromMS + periodMS
	a.ended = func() {
		if a.closeAtMS < dueMS {
			return
		}
		dueMS = a.closeAtMS + periodMS
		a.log.wait()
		r := a.window()
		r.Rules = exemptions(&r, rec.cfg.Exempt)
		interim(&r)
	}
	return a
}
