package replay

import (
	"cmp"
	"errors"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/collector/intake"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/visit"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// connections and mostContacts are the sizes of a collector's worker that has enough memory:
	// with more contacts it flushes early.
	connections  = 1 << 19
	mostContacts = connections / 4 * 3
	// leastSlots is the size of a new table. It grows as needed, because each flush scans all of it.
	leastSlots = 1 << 9
	// lastSlice is the highest slice number that contacts get, within the span of a graph. Later
	// slices still end one by one, which is all that access chains need.
	lastSlice = 16_000
)

// errStopped ends the run of an appliance that wants no more records.
var errStopped = errors.New("the replay was stopped")

// appliance is a collector's pipeline and a detector's graph, without the log between
// them. Its hashes have fixed seeds, so that the same records always give the same result.
//
// The graph has a goroutine of its own. The collector's steps share one: a step on records changes what the table of
// subscribers tells a step on contacts.
type appliance struct {
	flushMS, sliceMS int64
	hosts            plain
	subscribers      *subscribers.Table // may be nil
	observe          func([]flow.Record)
	routers          *routers
	witnesses        finding.Witnesses
	ended            func()             // is called at the end of each slice but the last; may be nil
	only             map[flow.Addr]bool // the hosts whose records count; nil for all
	isStopped        bool               // ended wants no more records

	pipeline *intake.Pipeline
	lane     *intake.Lane
	table    *contact.Table
	graph    *graph.Graph // the log owns it, except after a wait
	log      *stage[flushes]

	flushAtMS, closeAtMS int64       // when the open flush and the open slice end
	slice                flow.Slice  // the open one; slices without records are not counted
	ends                 []time.Time // of each slice so far
	peak                 int         // most contacts that the table has held
	spans                []flow.Span
	observed             []flow.Record
}

func newAppliance(cfg Config, slice time.Duration, routers *routers) *appliance {
	const seed0, seed1 = 0x243f6a8885a308d3, 0x13198a2e03707344 // any, with many bits set
	dedup := cmp.Or(cfg.Dedup, collector.DefaultConfig().Dedup)
	filtering := filter.Config{Slice: slice, Host: Cut, Ignore: cfg.Ignore, KeepLoopback: cfg.KeepLoopback, CountEgress: dedup.CountsEgress()}
	a := &appliance{
		flushMS: collector.DefaultConfig().Flush.Milliseconds(), sliceMS: slice.Milliseconds(),
		routers: routers, subscribers: cfg.Subscribers, observe: cfg.Observe,
		pipeline: intake.NewPipeline(0, visit.Config{KeepAll: cfg.KeepVisits}), table: newTable(), graph: newGraph(), ends: make([]time.Time, 1),
	}
	a.hosts = plain{Holders: new(Holders), feeds: seeds.NewIndex(cfg.Feeds, HostBits)}
	if cfg.Subscribers != nil { // without them, the feeds list the addresses of the reports
		a.hosts.held = a.hosts.feeds.SubscriberSeeds(cfg.Subscribers)
		for _, r := range cfg.Reports {
			a.hosts.held[Addr(r.Host)] = append(a.hosts.held[Addr(r.Host)], r.Seed())
		}
	}
	a.witnesses = finding.WitnessesOf(cfg.Reports)
	a.pipeline.Subscribers = cfg.Subscribers
	a.pipeline.Customers.Store(routers.customers)
	a.lane = a.pipeline.NewLane(intake.Config{
		Exporters: routers.registry, NAT: cfg.Subscribers, FirstCome: dedup.Table(seed0, seed1),
		Transition: cfg.Transition, Orient: seeds.NewServers(cfg.Feeds).Orient, Filter: filtering, Connections: connections,
	}, a)
	a.graph.Expire(0) // the window begins
	return a
}

func newGraph() *graph.Graph {
	cfg := graph.DefaultConfig()
	cfg.UnevenShards = true // see plain.Name
	return graph.New(cfg)
}

func newTable() *contact.Table {
	return contact.New(contact.Config{IPv4: leastSlots, IPv6: leastSlots})
}

// run takes all records of a source, which has them in the order of their ends, and ends the last slice.
func (a *appliance) run(source Source) error {
	a.log = startStage(func(f *flushes) { f.moveInto(a.graph) })
	err := overlap(source, a.receive)
	a.flush()
	a.endSlice()
	a.log.stop()
	return err
}

// receive takes the next records in the order of their ends, and may change them.
func (a *appliance) receive(records []flow.Record) error {
	for len(records) > 0 {
		nowMS := records[0].EndMS
		if nowMS >= a.flushAtMS {
			a.advance(nowMS)
		}
		if a.isStopped {
			return errStopped
		}
		n := 1
		for n < len(records) && records[n].EndMS < a.flushAtMS {
			n++
		}
		a.spans = a.routers.arrive(records[:n], a.spans[:0])
		a.lane.Add(records[:n], a.spans, nowMS)
		records = records[n:]
	}
	return nil
}

// advance moves the clock beyond the open flush, and ends the slice if that is over too.
func (a *appliance) advance(nowMS int64) {
	a.flush()
	if nowMS >= a.closeAtMS {
		a.endSlice()
		if a.ended != nil {
			a.ended()
		}
		a.slice, a.closeAtMS = min(a.slice+1, lastSlice), (nowMS/a.sliceMS+1)*a.sliceMS
		a.ends = append(a.ends[:a.slice], time.UnixMilli(a.closeAtMS).UTC())
	}
	a.flushAtMS = min((nowMS/a.flushMS+1)*a.flushMS, a.closeAtMS)
}

func (a *appliance) endSlice() {
	a.log.open.endsSlice = true
	a.log.send()
}

// Add implements [intake.Table]. It limits no exporter, and flushes early if the table is full.
func (a *appliance) Add(records []flow.Record, slices []flow.Slice, _ []flow.Span, _ int64) {
	if a.only != nil {
		records, slices = ofHosts(a.only, records, slices)
	}
	if a.subscribers != nil {
		a.hosts.noteShared(records)
	}
	if a.observe != nil {
		a.show(records)
	}
	for len(records) > 0 {
		n := a.table.Add(records, slices)
		records, slices = records[n:], slices[n:]
		if len(records) > 0 && (a.table.Len() >= mostContacts || !a.table.Grow()) {
			a.flush()
		}
	}
}

// ofHosts moves the records that have one of some hosts to the front, and returns them with their slices.
func ofHosts(hosts map[flow.Addr]bool, records []flow.Record, slices []flow.Slice) ([]flow.Record, []flow.Slice) {
	kept := 0
	for i := range records {
		if r := &records[i]; hosts[r.Src] || hosts[r.Dst] {
			records[kept], slices[kept] = *r, slices[i]
			kept++
		}
	}
	return records[:kept], slices[:kept]
}

// show passes records to the observer, with the hosts that the graph will have.
func (a *appliance) show(records []flow.Record) {
	if a.subscribers != nil {
		a.observed = identified(a.observed[:0], records, a.subscribers)
		records = a.observed
	}
	a.observe(records)
}

// flush moves the table's contacts into the log.
func (a *appliance) flush() {
	held := a.table.Len()
	const split = false // there is no other collector
	f := a.log.open
	f.contacts = a.pipeline.Drain(f.contacts, a.hosts, split, a.table)
	f.ends = append(f.ends, len(f.contacts))
	f.slice = a.slice
	if len(f.contacts) >= parcelSize {
		a.log.send()
	}
	if a.peak = max(a.peak, held); a.peak > 64*max(held, leastSlots) { // a burst is over
		a.table, a.peak = newTable(), 0
	}
}

// overflowed reports whether the graph has refused pairs for want of room.
func (a *appliance) overflowed() bool {
	drops := a.graph.Stats().Drops
	return drops[graph.LinkLimit]+drops[graph.Full] > 0
}

// window freezes the graph at the end of a slice.
func (a *appliance) window() (r Result) {
	r.Freeze(a.graph, func(v *graph.View) map[string][]wire.Seed { return listed(v, a.hosts) })
	ends := a.ends
	r.Slice, r.End = a.slice, func(s flow.Slice) time.Time { return ends[min(int(s), len(ends)-1)] }
	r.Holders = *a.hosts.Holders
	r.Witnesses = a.witnesses
	return r
}

// result freezes the graph after a run. It ends the appliance's use.
func (a *appliance) result() Result {
	unresolved := a.lane.Unresolved().Records
	filtered, probes := a.lane.Counts()
	probes.Add(a.pipeline.Counts())
	ambiguous := filtered.Dropped[filter.Ambiguous] + a.pipeline.Ambiguous()
	a.pipeline, a.lane, a.table, a.log = nil, nil, nil, nil // the freeze needs their memory
	r := a.window()
	r.Unresolved, r.Probes, r.Ambiguous = unresolved, probes, ambiguous
	return r
}
