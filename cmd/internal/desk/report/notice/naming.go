package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// nameIncidents hands each incident of an address to its subscriber, if that is known by now. The newest
// flow that was sent decides, because the desk has identified the customer by it.
func (t *step) nameIncidents(entries []*entry, named map[Subject]bool) {
	var incidents []*Incident
	entriesOf := map[*Incident][]*entry{}
	leads := map[*Incident]*entry{}
	for _, e := range entries {
		if e.in == nil || t.view.Holders.IsSubscriber(e.customer) {
			continue
		}
		entriesOf[e.in] = append(entriesOf[e.in], e)
		lead := leads[e.in]
		if !e.stands() || !e.Finding.HasFlow() {
			continue
		}
		if lead == nil {
			incidents = append(incidents, e.in)
		}
		if lead == nil || e.flowTime().After(lead.flowTime()) {
			leads[e.in] = e
		}
	}
	for _, in := range incidents {
		lead := leads[in]
		listedAs := t.view.Ended[Subject{lead.customer, lead.Finding.Kind}].Holder
		switch {
		case t.isNamed(lead):
			t.handOver(lead, entriesOf[in], lead.holder.Customer)
		case named[Subject{listedAs, lead.Finding.Kind}]:
			t.handOver(lead, entriesOf[in], listedAs)
		case named[Subject{lead.holder.Presumed, lead.Finding.Kind}] && t.hasLeftEarly(lead):
			t.handOver(lead, entriesOf[in], lead.holder.Presumed)
		}
	}
}

// hasLeftEarly reports whether the finding of an entry has left the list within the window, and without a reason.
// The detector gives none to an address that had a flow of a subscriber's finding only until that was proven.
func (t *step) hasLeftEarly(e *entry) bool {
	_, isListed := e.findIn(t.view.Hosts[e.customer].Findings)
	_, hasReason := t.view.Ended[Subject{e.customer, e.Finding.Kind}]
	return !isListed && !hasReason && e.Time.After(t.view.WindowStart)
}

// handOver gives the incident of an address to a subscriber, or merges it into the subscriber's open one.
// Of its sent claims only the subscriber's go along.
func (t *step) handOver(lead *entry, entries []*entry, subscriber string) {
	in, address := lead.in, lead.customer
	from, to := t.Customers[address], t.customer(subscriber)
	from.Incidents = slices.DeleteFunc(from.Incidents, func(other *Incident) bool { return other == in })
	target := to.Current()
	merges := in.IsOpen() && target.IsOpen()
	if merges {
		t.retract(in, Merged, target.Last)
		target.noteActivity(in.Active)
	} else {
		target = in
		target.Told = flow.Unnamed
		to.Incidents = append(to.Incidents, in)
	}
	for _, e := range entries {
		isTheirs := t.isNamed(e) && e.holder.Customer == subscriber
		if e.Stage == Sent || isTheirs {
			t.noteMoved(address, e.flowTime())
		}
		if e.Stage != Sent {
			e.in = nil
			continue
		}
		switch {
		case isTheirs:
		case e == lead && !merges: // it stands for the incident until the name is sent
			e.holder = Holder{Customer: subscriber}
		default:
			e.holder = Holder{}
		}
		e.move(address, subscriber)
		e.customer = subscriber
		e.in = target
	}
}

func (s *State) noteMoved(address string, until time.Time) {
	if s.Moved == nil {
		s.Moved = map[string]time.Time{}
	}
	if until.After(s.Moved[address]) {
		s.Moved[address] = until
	}
}
