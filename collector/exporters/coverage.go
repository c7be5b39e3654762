package exporters

import (
	"fmt"
	"math"
	"net/netip"
	"sync"

	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// coveragePeriodMS is how long a flow is recent for the coverage: one to two periods.
	coveragePeriodMS = 5 * 60_000
	// lowCoverage is the share below which the sources of subscribers need a look. It leaves room for
	// the operator's own servers. The alert FlowHoundSubscribersUnknown has the same.
	lowCoverage = 0.8
)

const (
	adviseNoSubscribers = "No customer flow has a known subscriber, so each address counts as a customer. " +
		"Run flowhound status to see what is wrong with the sources in collector.subscribers."
	adviseFewSubscribers = "Only %.0f %% of the customer flows have a known subscriber, and the others count by address. " +
		"Check that every BNG sends accounting with interim updates and IPv6 prefixes, and list fixed addresses in collector.subscribers.lines."
)

// Subscribers says whose flows have a known subscriber. Its functions must be safe for concurrent use.
type Subscribers struct {
	// Knows reports whether a subscriber is known to have held an address, or its port, at a time.
	Knows func(a *flow.Addr, proto uint8, port uint16, atMS int64) bool
	// HasPrefixes reports whether the customer prefixes are set.
	HasPrefixes func() bool
	// Transition finds the customers of MAP, whose subscribers are known by their IPv6 prefix.
	Transition *transition.Rules
}

// tally counts customer flows.
type tally struct{ flows, known int }

// coverage measures the share of customer flows with a known subscriber. It is safe for concurrent use.
type coverage struct {
	Subscribers

	mu               sync.Mutex // guards all below
	period           int64      // the newest one
	current, earlier map[netip.Addr]tally
}

// MeasureCoverage makes the registry measure [Registry.Coverage]. Call it before the first record is learnt from.
func (r *Registry) MeasureCoverage(s Subscribers) {
	r.coverage.Store(&coverage{Subscribers: s, current: map[netip.Addr]tally{}})
}

// Coverage returns the share of an exporter's recent customer flows whose subscriber is known.
// measured is false without [Registry.MeasureCoverage], and while there are few such flows.
func (r *Registry) Coverage(exporter netip.Addr, nowMS int64) (share float64, measured bool) {
	c := r.coverage.Load()
	if c == nil {
		return 0, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance(nowMS)
	recent := c.current[exporter].plus(c.earlier[exporter])
	if recent.flows < leastFlows {
		return 0, false
	}
	return float64(recent.known) / float64(recent.flows), true
}

func (t tally) plus(more tally) tally { return tally{t.flows + more.flows, t.known + more.known} }

// add counts the records of an exporter.
func (c *coverage) add(records []flow.Record, from netip.Addr, isCustomer func(*flow.Addr) bool, nowMS int64) {
	counted := c.count(records, isCustomer, nowMS)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance(nowMS)
	if before, watched := c.current[from]; watched || len(c.current) < mostWatched {
		c.current[from] = before.plus(counted)
	}
}

// count counts the flows that customers send. What they receive includes the scans of unused
// addresses, and a refusal may be that of a NAT's unused port.
func (c *coverage) count(records []flow.Record, isCustomer func(*flow.Addr) bool, nowMS int64) (t tally) {
	hasPrefixes := c.HasPrefixes()
	for i := range records {
		resolved := [1]flow.Record{records[i]}
		c.Transition.Apply(resolved[:])
		r := &resolved[0]
		// Without prefixes the customer may be either end, and an answer shows that both exist.
		eitherEnd := !hasPrefixes && answered(r)
		fromCustomer := hasPrefixes && isCustomer(&r.Src) && !r.Refuses()
		if !eitherEnd && !fromCustomer {
			continue
		}
		atMS := r.EndMS
		if isPlausible := atMS <= nowMS && nowMS-atMS < day.Milliseconds(); r.Untimed || !isPlausible {
			atMS = nowMS
		}
		t.flows++
		if c.Knows(&r.Src, r.Proto, r.SrcPort, atMS) || eitherEnd && c.Knows(&r.Dst, r.Proto, r.DstPort, atMS) {
			t.known++
		}
	}
	return t
}

// advance forgets the flows that are no longer recent.
func (c *coverage) advance(nowMS int64) {
	period := nowMS / coveragePeriodMS
	switch period - c.period {
	case 0, -1: // workers read the clock one after another
		return
	case 1:
		c.earlier = c.current
	default: // a long pause, or the clock was set back
		c.earlier = nil
	}
	c.current = map[netip.Addr]tally{}
	c.period = period
}

// HasFewSubscribers reports whether the coverage is measured, and low.
func (s *Status) HasFewSubscribers() bool {
	return s.SubscriberCoverage != nil && *s.SubscriberCoverage < lowCoverage
}

// tellCoverage advises an exporter whose coverage is low.
func (s *Status) tellCoverage() {
	switch {
	case !s.HasFewSubscribers():
	case *s.SubscriberCoverage == 0:
		s.advise(adviseNoSubscribers)
	default:
		s.advise(fmt.Sprintf(adviseFewSubscribers, math.Floor(100**s.SubscriberCoverage)))
	}
}
