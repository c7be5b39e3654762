package report

import (
	"flag"
	"net/netip"
	"path/filepath"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/collector/intake"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/visit"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

var (
	linesFlag = flag.Int("lines", 200, "the lines of TestDailyReconnects")
	botsFlag  = flag.Int("bots", 40, "how many of them have a bot")
	sliceFlag = flag.Duration("slice", 2*time.Hour, "the time between two epochs, which must divide two hours")
)

const (
	flushEvery = 10 * time.Second
	// warmUp is how long before the flows the accounting begins, in the middle of sessions.
	warmUp = 2 * time.Hour
	// coolDown is how long it goes on after them, so that the last lost Start is made up for.
	coolDown = 2 * time.Hour
)

// chain is an appliance and its report service in simulated time. It has their steps from accounting updates
// and flow records to events, without the sockets, the decoders, the log and the HTTP API.
type chain struct {
	*bench
	ring  *keyring
	slice time.Duration
	now   time.Duration // since poolBegin

	store    *subscribers.Store
	pipeline *intake.Pipeline
	lane     *intake.Lane
	contacts *contact.Table

	graph *graph.Graph
	cases *cases.Cases
	lists *score.Lists
	// The questions of an epoch are in the next Close, and their answers in the epoch after that.
	last  result.Result
	asked wire.Questions

	reader *subscribers.Reader
	state  notice.State
}

// unlisted names hosts without a feed.
type unlisted struct{ *pseudonym.Permuter }

func (unlisted) Lists(*flow.Addr) bool { return false }

func newChain(t testing.TB, slice, now time.Duration) *chain {
	c := &chain{bench: newBench(t), slice: slice, now: now, graph: graph.New(graph.DefaultConfig())}
	c.cases, c.lists = cases.New(flow.Slice(poolDay/slice)), new(score.Lists)
	var err error
	c.ring, err = openKeyring(c.deps.KeyFile)
	c.must(err)
	path := filepath.Join(t.TempDir(), "subscribers")
	c.store, err = subscribers.Open(path, c.ring.Keys, c.ring.Newest(), c.time)
	c.must(err)
	t.Cleanup(func() { c.must(c.store.Close()) })
	c.reader = subscribers.NewReader(path)

	c.contacts = contact.New(contact.Config{IPv4: 1 << 9, IPv6: 1 << 9})
	c.pipeline = intake.NewPipeline(1, visit.Config{})
	c.pipeline.Subscribers = c.store.Table
	c.pipeline.Customers.Store(probe.NewCustomers([]netip.Prefix{poolPrefix}, c.ring.IPv6Prefix(), nil))
	c.lane = c.pipeline.NewLane(intake.Config{
		Exporters: exporters.New(new(exporters.List)), NAT: c.store.Table, Connections: 1 << 12,
		Filter: filter.Config{Slice: slice, Host: c.hosts().Cut},
	}, c)
	return c
}

func (c *chain) time() time.Time { return poolBegin.Add(c.now) }

func (c *chain) hosts() unlisted { return unlisted{c.ring.permuters[c.ring.Newest()]} }

// Add implements [intake.Table].
func (c *chain) Add(records []flow.Record, slices []flow.Slice, _ []flow.Span, _ int64) {
	for n := c.contacts.Add(records, slices); n < len(records); n += c.contacts.Add(records[n:], slices[n:]) {
		if !c.contacts.Grow() {
			c.t.Fatal("the table of contacts is full")
		}
	}
}

// collect runs the collector for a slice, and returns that.
func (c *chain) collect(p *pool) flow.Slice {
	open := flow.SliceOf(c.time().UnixMilli(), c.slice.Milliseconds())
	router := flow.Span{Exporter: netip.MustParseAddr("192.0.2.1"), Trusted: true}
	end := c.now + c.slice
	p.play(c.now, end)
	for c.now < end {
		c.now += flushEvery
		c.store.Apply(takeArrived(&p.accounting, c.now)...)
		records := takeArrived(&p.flows, c.now)
		if len(records) == 0 {
			continue
		}
		c.lane.Collect(records, router, c.time().UnixMilli())
		c.lane.Finish(c.time().UnixMilli())
		contacts := c.pipeline.Drain(nil, c.hosts(), false, c.contacts)
		for i := range contacts {
			x := &contacts[i]
			x.Slice = open
			if x.Remote.Less(&x.Local) { // as in the log
				*x = x.Flip()
			}
		}
		c.graph.Apply(c.ring.Newest(), contacts)
	}
	c.must(c.store.Sync())
	return open
}

// detect runs the epoch that ends a slice, and returns the infected list.
func (c *chain) detect(last flow.Slice) (list []api.ListedHost) {
	c.graph.Expire(last - flow.Slice(poolDay/c.slice) + 1)
	w := epoch.Window{Slice: last, Oldest: last - flow.Slice(poolDay/c.slice) + 1}
	w.End = func(s flow.Slice) time.Time { return time.UnixMilli(int64(s+1) * c.slice.Milliseconds()).UTC() }
	w.Usual = func(server flow.Host) bool { return c.cases.Usual(server, last) }
	w.Freeze(c.graph, nil)
	e, err := epoch.Compute(w, epoch.DefaultConfig(), time.Now)
	c.must(err)
	tenures := c.store.Answer(c.asked, c.time(), c.hosts().Permuter)
	c.asked = c.last.Questions(tenures)
	e.Trails = c.cases.Trails
	e.Attribute(tenures)
	c.last = e.Result
	c.cases.Advance(&e.Result)
	c.lists = score.Compute(&e.Result, c.cases)
	c.cases.Findings = c.lists.Remembered()
	for _, h := range c.lists.Infected {
		list = append(list, api.ListedHost{Pseudonym: h.Pseudonym(), Score: h.Score, Findings: h.Parts})
	}
	return list
}

// report returns the events that follow from a list, by the default rules but without their hourly limit.
func (c *chain) report(list []api.ListedHost) (events []queued) {
	table, err := c.reader.Read(c.ring.Keys)
	c.must(err)
	listed, _ := c.ring.customers(list, []netip.Prefix{poolPrefix}, table)
	v := notice.View{Now: c.time(), Slice: c.slice, Watched: c.slice, Hosts: listed, Holders: holders{c.ring, table, c.time()}}
	var ended []api.Ending
	for _, e := range c.lists.Ended {
		ended = append(ended, api.EndingOf(e))
	}
	v.Ended, v.WindowStart = c.ring.endings(ended), c.time().Add(-poolDay)
	rules := DefaultConfig().rules()
	rules.MaxPerHour = 1 << 30
	for _, e := range c.state.Step(v, rules).Events {
		events = append(events, queued{Event: e})
	}
	return events
}

// tally is what an abuse desk got.
type tally struct {
	incidents int
	open      int // incidents at the end
	innocents int // open incidents that are not a bot's
	retracted int // for their attribution
	unnamed   int // incidents that began without a subscriber
	named     int // bots with an event in their name
	wrong     int // events whose subscriber, session, address or time is not a bot's
	quiet     int // all are false
	// misled counts the innocent subscribers that were on the infected list for a time.
	misled int
}

// reconnect plays the days of a pool.
func reconnect(t *testing.T, p *pool, slice time.Duration) (got tally) {
	c := newChain(t, slice, -warmUp)
	isBot := map[string]bool{}
	for _, s := range p.sessions {
		isBot[s.name] = s.isBot
	}
	named, misled := map[string]bool{}, map[string]bool{}
	open := map[string]output.Event{} // the last event of each open incident
	for c.now < poolDays*poolDay+coolDown {
		list := c.detect(c.collect(p))
		for _, h := range list {
			host := c.ring.address(h.Pseudonym)
			if holder.IsSubscriber(host) && !isBot[c.store.Name(flow.AddrFrom(host))] {
				misled[h.Pseudonym] = true
			}
		}
		events, err := c.ring.reveal(c.report(list))
		c.must(err)
		for _, e := range events {
			truth := p.holder(e.Host.Addr(), e.Flow().Time)
			isNamed := e.Subscriber != ""
			namesAnother := isNamed && (e.Subscriber != truth.name || e.Session != truth.session)
			switch {
			case !truth.isBot || namesAnother:
				got.wrong++
				t.Logf("%v: %s names %q in session %q for a flow of %v, which is of %+v", c.now, e.Type, e.Subscriber, e.Session, e.Flow().Time.Sub(poolBegin), truth)
			case isNamed:
				named[e.Subscriber] = true
			}
			if e.Incident == e.ID {
				got.incidents++
			}
			if e.Incident == e.ID && !isNamed {
				got.unnamed++
			}
			if e.Type == notice.Quiet {
				got.quiet++
			}
			if e.Reason == notice.ByAttribution {
				got.retracted++
			}
			open[e.Incident] = e
			if !e.Type.Accuses() {
				delete(open, e.Incident)
			}
		}
	}
	got.open = len(open)
	for _, e := range open {
		truth := p.holder(e.Host.Addr(), e.Flow().Time)
		if e.Subscriber == "" {
			t.Logf("no name for the flow of %v, which is of %+v", e.Flow().Time.Sub(poolBegin), truth)
		}
		if !truth.isBot || e.Subscriber != "" && !isBot[e.Subscriber] {
			got.innocents++
		}
	}
	got.named, got.misled = len(named), len(misled)
	return got
}

// Bots scan three times a day for three days, while each line gets another address daily.
func TestDailyReconnects(t *testing.T) {
	lines, bots, slice := *linesFlag, *botsFlag, *sliceFlag
	if bots < 1 || bots > lines || slice < flushEvery || warmUp%slice != 0 || slice%flushEvery != 0 {
		t.Fatalf("-lines %d -bots %d -slice %v: want 1 to %[1]d bots, and a multiple of %[4]v that divides %v", lines, bots, slice, flushEvery, warmUp)
	}
	t.Run("all accounting", func(t *testing.T) {
		t.Parallel()
		got := reconnect(t, newPool(1, lines, bots, 0), slice)
		t.Logf("%d bots among %d lines: %+v", bots, lines, got)
		if want := (tally{incidents: bots, open: bots, named: bots}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
	t.Run("lost and late", func(t *testing.T) {
		t.Parallel()
		// A bot whose Start is missing is an address until its next record, and may get a notice as that.
		got := reconnect(t, newPool(1, lines, bots, 0.05), slice)
		t.Logf("%d bots among %d lines, 5 %% of the accounting lost and 5 %% late: %+v", bots, lines, got)
		if got.wrong > 0 || got.quiet > 0 || got.named != bots || got.open != bots {
			t.Errorf("got %+v, want one open incident in the name of each bot, nobody else named, and none quiet", got)
		}
	})
}
