package decode

import (
	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// Values of firewallEvent (element 233): what a firewall tells of a connection. Its
// record has no packet yet when a connection begins, and never one when it was denied.
const (
	eventCreated = 1
	eventEnded   = 2
	eventDenied  = 3
	eventUpdate  = 5
)

// Values of natEvent (element 230) for a new session. RFC 8158 §4.1 has 4 for NAT44 and 6
// for NAT64. Its drafts, which most NATs follow, have 1 and 4, and 6 for an event without a
// destination. All others are the end of a session, or are about bindings and quotas.
const (
	natCreatedDraft = 1
	natCreated44    = 4
	natCreated64    = 6
)

// begins reports whether record i of the chunk is the start of a session: a call at one
// moment, and never a part of a long flow.
func (s *dataSet) begins(i int) bool {
	switch s.value(template.NATEvent, i) {
	case natCreatedDraft, natCreated44, natCreated64:
		return true
	}
	return s.value(template.Event, i) == eventCreated
}

// endsUncountedSession reports whether record i of the chunk is a NAT's event that neither begins a
// session nor counts its packets.
func (s *dataSet) endsUncountedSession(i int) bool {
	return s.value(template.NATEvent, i) != 0 && !s.begins(i) && !s.template.HasCounters()
}

// readEvents says which records of a chunk are calls whose packets nobody has counted. The
// end of a session is no call: without counters it is left as a record of nothing.
func (s *dataSet) readEvents(flows []flow.Record) {
	counts, hasStart := s.template.HasCounters(), s.template.StartClock != template.NoClock || s.template.Has(template.Duration)
	for i := range flows {
		r := &flows[i]
		empty := r.Packets|r.Bytes|s.value(template.ReversePackets, i)|s.value(template.ReverseBytes, i) == 0
		switch {
		case s.value(template.NATEvent, i) == 0:
			r.Uncounted = !counts && s.value(template.Event, i) <= eventCreated
		case s.begins(i):
			r.Uncounted = empty
		default: // its packets count, but without the session's start not as a call
			r.Continues, r.LooseEnd = !hasStart, true
		}
	}
}

// withTraffic moves the records that have counted something, or have no counters, to the
// front and returns them. A record of nothing is neither traffic nor an answer, unless a
// firewall tells in it that somebody called; events are nil where none does.
func (m *message) withTraffic(flows []flow.Record, events *[chunk]uint64) []flow.Record {
	n := 0
	for n < len(flows) && flows[n].Packets|flows[n].Bytes != 0 {
		n++
	}
	for i := n; i < len(flows); i++ {
		called := events != nil && (events[i] == eventCreated || events[i] == eventDenied)
		if called || flows[i].Uncounted || flows[i].Packets|flows[i].Bytes != 0 {
			flows[n] = flows[i]
			n++
		}
	}
	m.stats.Empty += uint64(len(flows) - n)
	return flows[:n]
}

// events returns the column of firewall events, nil where the template has none.
func (s *dataSet) events() *[chunk]uint64 {
	if !s.template.Has(template.Event) {
		return nil
	}
	return s.columns.of(template.Event)
}
