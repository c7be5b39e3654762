package notice

import (
	"cmp"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Holders is the table of subscribers as it is now.
type Holders interface {
	// IsSubscriber reports whether a pseudonym is a subscriber's, and not that of an address.
	IsSubscriber(name string) bool
	// Of returns whose flow a claim is that a customer has had so far.
	Of(cl *Claim, customer string) Holder
	// IsOnline returns whether accounting has a session of a customer now.
	IsOnline(name string) finding.Answer
	// Seal returns the [Event.Account] of a new event. last is the previous event of its incident, or nil.
	Seal(e, last *Event) Sealed
}

// Holder says for whom a flow counts.
type Holder struct {
	Customer string // the pseudonym of a subscriber or an address; "" if the flow is no evidence
	Proof    flow.Proof
	// Presumed is the subscriber who fits a flow that counts for its address, because the proof is overdue.
	Presumed string
	// Tenure is the same for the awaited flows that one record would prove.
	Tenure string
}

// entry is a claim while it is attributed.
type entry struct {
	*Claim
	customer string    // who has had it so far; for a new claim its host
	in       *Incident // likewise, or nil
	holder   Holder
}

// attribute checks whose flow every claim is, stored or listed.
func (t *step) attribute() {
	entries := append(t.takeStored(), t.listed()...)
	named := map[Subject]bool{} // the subscribers that have evidence, by its kind
	for _, e := range entries {
		e.holder = Holder{Customer: e.customer, Proof: e.Proof}
		if !e.Finding.HasFlow() || e.Withdrawn != "" {
			continue
		}
		e.holder = t.view.Holders.Of(e.Claim, e.customer)
		// A subscriber's finding may be made of its own flows too, which only the detector can tell.
		awaitsList := e.holder.Customer != e.customer && t.view.Holders.IsSubscriber(e.Host)
		if awaitsList {
			e.holder = Holder{}
		}
		if t.isNamed(e) {
			named[Subject{e.holder.Customer, e.Finding.Kind}] = true
		}
	}
	for _, e := range entries {
		// The flow is probably the last of a bot that has its ticket.
		if e.isNew && t.hasTicket(e.holder.Presumed, e.Claim) {
			e.holder = Holder{}
		}
	}
	t.countSkipped(entries)
	t.nameIncidents(entries, named)
	for _, e := range entries {
		t.file(e)
	}
}

// hasTicket reports whether a customer has an incident whose last event has the kind of a claim, and that is
// open or has ended only after the claim's flow.
func (t *step) hasTicket(customer string, cl *Claim) bool {
	c := t.Customers[customer]
	if c == nil {
		return false
	}
	in := c.Current()
	hadFlow := in.state() == Quiet && in.hasSeen(cl)
	if !in.IsOpen() && !hadFlow {
		return false
	}
	return slices.ContainsFunc(in.Last.Findings, func(p score.Part) bool { return p.Kind == cl.Finding.Kind })
}

// takeStored takes the claims out of all incidents.
func (t *step) takeStored() (entries []*entry) {
	for _, name := range slices.Sorted(maps.Keys(t.Customers)) {
		for _, in := range t.Customers[name].Incidents {
			for _, cl := range in.Claims {
				cl.Host = cmp.Or(cl.Host, name)
				cl.isNew = false
				entries = append(entries, &entry{Claim: cl, customer: name, in: in})
			}
			in.Claims = nil
		}
	}
	return entries
}

// listed makes a claim of each listed finding that has a flow. The others only show that their host goes on.
func (t *step) listed() (entries []*entry) {
	for _, name := range slices.Sorted(maps.Keys(t.view.Hosts)) {
		h := t.view.Hosts[name]
		for _, p := range h.Findings {
			switch {
			case !t.view.convicts(name, p):
			case p.HasFlow():
				entries = append(entries, &entry{Claim: &Claim{Finding: p, Host: name, Score: h.Score, isNew: true}, customer: name})
			default:
				t.sighted[name] = append(t.sighted[name], p)
			}
		}
	}
	return entries
}

// isNamed reports whether the flow of an entry is evidence against a subscriber.
func (t *step) isNamed(e *entry) bool {
	return e.holder.Customer != "" && e.holder.Proof != flow.Awaited && t.view.Holders.IsSubscriber(e.holder.Customer)
}

func (t *step) countSkipped(entries []*entry) {
	type found struct{ evidence, awaited, disputed bool }
	hosts := map[string]found{}
	for _, e := range entries {
		if !e.isNew {
			continue
		}
		f := hosts[e.Host]
		switch {
		case e.holder.Customer == "":
			f.disputed = true
		case e.holder.Proof == flow.Awaited:
			f.awaited = true
		default:
			f.evidence = true
		}
		hosts[e.Host] = f
	}
	for name := range t.view.Hosts {
		switch f := hosts[name]; {
		case f.evidence:
		case f.awaited:
			t.Awaited++
		case f.disputed:
			t.Disputed++
		default:
			t.WithoutFlow++
		}
	}
}

// file puts an entry into its incident, leaves it for another customer's, or drops it.
func (t *step) file(e *entry) {
	isAddress := !t.view.Holders.IsSubscriber(e.customer)
	if e.Stage == Sent && isAddress { // the notice named nobody, and only moves with its incident
		e.in.Claims = append(e.in.Claims, e.Claim)
		return
	}
	to := e.holder.Customer
	if to == "" {
		return
	}
	if to != e.customer && !isAddress { // what a person or the desk has seen was about somebody else
		e.Stage = Ready
		e.Trace = Trace{}
	}
	origin := e.Host
	if e.Finding.HasFlow() && t.view.Holders.IsSubscriber(e.Host) {
		origin = e.Origin(e.customer)
	}
	e.move(e.customer, to)
	e.Proof = e.holder.Proof
	e.tenure = e.holder.Tenure
	until, hasMoved := t.Moved[to]
	if hasMoved && e.Finding.HasFlow() && !e.flowTime().After(until) {
		return
	}
	// The list may have the flow under an address, which has no cleanup.
	isCleaned := e.isNew && !e.flowTime().After(t.view.Cleanups[to])
	if isCleaned {
		return
	}
	if e.isNew && t.view.convicts(to, e.Finding) {
		t.sighted[to] = append(t.sighted[to], e.Finding)
	}
	if e.isNew && e.Proof == flow.Awaited { // an incident of the address must not end meanwhile
		t.sighted[origin] = append(t.sighted[origin], e.Finding)
		t.awaited[Subject{to, e.Finding.Kind}] = true
	}
	if to == e.customer && e.in != nil {
		e.in.Claims = append(e.in.Claims, e.Claim)
		return
	}
	t.customer(to)
	t.loose[to] = append(t.loose[to], e.Claim)
}

// customer returns a customer, which may be new.
func (s *State) customer(name string) *Customer {
	if s.Customers[name] == nil {
		s.Customers[name] = new(Customer)
	}
	return s.Customers[name]
}
