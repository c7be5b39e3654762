package flowfile

import (
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/flowfile/internal/spool"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// probation is how many records of a router are held after its start, and after one that is ahead of its
	// receipt. If a clock is a few minutes ahead, its older flows seem to be on time.
	probation = 1 << 12
	// mostMinutes bounds the memory of all surveys: a week of 100 routers.
	mostMinutes = 1 << 20
)

// Repairs do for stored flows what the decoder does for export packets: they correct each router's clock, and
// sort out its OUT counters. Both are judged by all of the router's records in all files, so that their order
// does not matter. The records that may need a repair are held until then, and all others pass at once.
//
// Call [File.ReadInto] for each file, then Finish, then Close. Repairs are not safe for concurrent use.
type Repairs struct {
	emit      EmitFrom
	err       error // the first of emit or of held
	routers   []*router
	byAddr    map[netip.Addr]*router
	minutes   int // of all surveys
	totals    decode.Totals
	held      spool.Spool[heldRecord]
	isHolding bool
}

// router is what the records of one exporter show.
type router struct {
	Repaired
	index     int32
	survey    clock.Survey
	probation int // records that are left of it
	out       outCounters
	counts    bool // a record has counters

	isCaptured     bool  // the decoder has measured its clock in a capture
	capturedSkewMS int64 // the last large error that it has corrected there
}

// facts are what a file has about a record, and a [flow.Record] has no room for.
type facts struct {
	receivedMS int64 // by the collector, 0 if the file does not tell
	isVague    bool  // a local time of the record has two readings
	isByRouter bool  // its times are those of a router's clock
	isExported bool  // it is known to be one exported record, and no sum
	role       role
}

type heldRecord struct {
	flow.Record
	facts
	router int32
}

// NewRepairs returns repairs that pass all records on to emit.
func NewRepairs(emit EmitFrom) *Repairs {
	return &Repairs{emit: emit, byAddr: make(map[netip.Addr]*router)}
}

func (p *Repairs) router(from netip.Addr) *router {
	rt := p.byAddr[from]
	if rt == nil {
		rt = &router{Repaired: Repaired{Exporter: from}, index: int32(len(p.routers)), probation: probation}
		p.byAddr[from] = rt
		p.routers = append(p.routers, rt)
	}
	return rt
}

// add takes records with the facts of each.
func (p *Repairs) add(from netip.Addr, records []flow.Record, about []facts) error {
	rt := p.router(from)
	p.learn(rt, records, about)
	passed := 0
	for i := range records {
		keepsOrder := rt.probation > 0 && p.isHolding // of a short file
		if keepsOrder || rt.mayRepair(&records[i], &about[i]) {
			p.isHolding = true
			if err := p.held.Add(heldRecord{records[i], about[i], rt.index}); err != nil {
				return err
			}
			continue
		}
		if passed != i {
			records[passed] = records[i]
		}
		passed++
	}
	rt.probation = max(rt.probation-len(records), 0)
	return p.pass(rt, records[:passed])
}

func (p *Repairs) pass(rt *router, records []flow.Record) error {
	if len(records) == 0 {
		return nil
	}
	return p.emit(rt.Exporter, records)
}

func (p *Repairs) learn(rt *router, records []flow.Record, about []facts) {
	for i := range records {
		r, a := &records[i], &about[i]
		rt.out[a.role]++
		rt.counts = rt.counts || !r.Uncounted
		switch {
		case r.Untimed:
			rt.Timeless++
		case !a.isByRouter, a.isVague:
		default:
			p.measure(rt, r, a.receivedMS)
		}
	}
}

// measure takes a record into account for its router's clock.
func (p *Repairs) measure(rt *router, r *flow.Record, receivedMS int64) {
	if receivedMS == 0 || p.minutes >= mostMinutes {
		rt.Unchecked++
		return
	}
	if isNewMinute := rt.survey.Add(r, receivedMS); isNewMinute {
		p.minutes++
	}
	if clock.IsAhead(r.EndMS, receivedMS) && !clock.IsReplay(r.EndMS, receivedMS) {
		rt.probation = probation
	}
}

// mayRepair reports whether later records can change what becomes of this one.
func (rt *router) mayRepair(r *flow.Record, a *facts) bool {
	switch {
	case a.role.isOpen():
		return true
	case a.receivedMS == 0, clock.IsReplay(r.EndMS, a.receivedMS):
		return false
	}
	return rt.probation > 0 || !clock.IsOnTime(r.EndMS, a.receivedMS)
}

// Finish repairs and emits the records that were held, and returns what was done for each router.
func (p *Repairs) Finish() ([]Repaired, error) {
	if p.err != nil {
		return nil, p.err
	}
	for _, rt := range p.routers {
		rt.Clock = rt.survey.History()
	}
	if err := p.held.Drain(p.release); err != nil {
		return nil, err
	}
	p.compareClocks()
	var all []Repaired
	for _, rt := range p.routers {
		all = append(all, rt.Repaired)
	}
	return all, nil
}

// compareClocks checks the collector's clock by those of the routers, in files and in captures.
func (p *Repairs) compareClocks() {
	var clocks []*clock.History
	for _, rt := range p.routers {
		if len(rt.Clock.Settings) == 0 && rt.isCaptured {
			rt.Clock.Settings = []clock.Setting{{SkewMS: rt.capturedSkewMS}}
		}
		clocks = append(clocks, &rt.Clock)
	}
	clock.DoubtCollector(clocks)
}

func (p *Repairs) release(held []heldRecord) error {
	var records []flow.Record
	for i := range held {
		h := &held[i]
		rt := p.routers[h.router]
		if isFlow := rt.repairCounters(h); isFlow {
			rt.repairTimes(h)
			records = append(records, h.Record)
		}
		endsRun := i == len(held)-1 || held[i+1].router != h.router
		if !endsRun && len(records) < batch {
			continue
		}
		if err := p.pass(rt, records); err != nil {
			return err
		}
		records = records[:0]
	}
	return nil
}

func (rt *router) repairTimes(h *heldRecord) {
	if h.receivedMS == 0 {
		return
	}
	if h.EndMS < earliest && rt.hasNoClock() {
		dateByReceipt(&h.Record, h.receivedMS)
		rt.Timeless++
		return
	}
	skewMS := rt.Clock.Correct(&h.Record, h.receivedMS)
	if h.isVague && skewMS != 0 { // its two readings were compared at the wrong time
		h.Untimed = true
	}
	if h.Untimed {
		rt.Untrusted++
	}
}

// Err returns the error that keeps any more records from being passed on.
func (p *Repairs) Err() error { return p.err }

// hasNoClock reports whether the router's times in 1970 are raw fields that the collector could not convert.
func (rt *router) hasNoClock() bool {
	return rt.Timeless > 0 || len(rt.Clock.Settings) == 0 && !rt.Clock.IsFastReplay
}

// Close removes the temporary file of the held records.
func (p *Repairs) Close() error { return p.held.Close() }

// Repaired says what was done for the records of one router, and what cannot be known. It counts records.
type Repaired struct {
	Exporter netip.Addr // the zero address if the files name none
	Clock    clock.History

	Timeless  int64 // have no times, and are dated by their receipt
	Untrusted int64 // have times that cannot be trusted
	Unchecked int64 // have times that were not compared with a time of receipt
	Repeated  int64 // were dropped, as their OUT counters repeat IN
	OutAlone  int64 // count their own packets under OUT
	Totals    int64 // were totals of what earlier ones have counted
}
