// Package notice decides from successive views of the infected list which events an abuse desk
// gets. It is a state machine without I/O: time is an argument, and it knows pseudonyms only.
//
// A listed finding with its flow is a [Claim], and an [Incident] is its claims. Each step asks anew whose
// flow every claim is and whether it still stands. The events are the difference to what the desk was told.
package notice

import (
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Rules say when events are due.
type Rules struct {
	RemindAfter time.Duration // between the evidence of two notices of an incident
	QuietAfter  time.Duration // the least watched time without new evidence
	ForgetAfter time.Duration // from the end of an incident
	MaxPerHour  int           // of new incidents
	// NeedsReview reports whether the findings of a kind wait for a person. Without it none does.
	NeedsReview func(kind string) bool
	// Selected are the kinds that some output takes alone. They do not wait for a reminder.
	Selected []string
	Garden   *GardenRules // nil without one
}

// View is what the appliance and the table of subscribers say at one time.
type View struct {
	Now   time.Time
	Slice time.Duration // of the detector
	// Watched is for how long flows are known to have arrived since the previous view.
	Watched time.Duration
	// Outage is when a router fell silent that still is, zero for none. It may be the router of every
	// customer without later activity, so that these are not watched.
	Outage   time.Time
	Hosts    map[string]Host // the infected customers, by pseudonym
	Harmless map[uint32]bool // cases, by number
	Holders  Holders
	// Issues has, for each feed of outside reports, when its newest reports begin, ascending.
	Issues map[string][]time.Time
	// Ended says why findings no longer convict. It is of the same epoch as Hosts.
	Ended       map[Subject]Ending
	WindowStart time.Time
	Window      time.Duration          // what the window holds so far
	Cleanups    map[string]time.Time   // when customers have cleaned up
	Undone      map[string][]time.Time // the times of the cleanups that were taken back
	Traffic     map[Subject]time.Time  // see [score.Traffic]
	// CoveredReports has the newest report of each customer who has cleaned up since its row.
	CoveredReports map[string]score.Part

	// AwaitsGarden has the customers with an event that the garden lacks, and AwaitsNotice with one that another
	// output lacks.
	AwaitsGarden, AwaitsNotice map[string]bool
	// PresumedCleanups are those by an address whose holder is not proven yet. They free a line, and end no ticket.
	PresumedCleanups map[string]time.Time
	// MayWall says that the detector learns who is walled.
	MayWall bool
}

// lag is how long it may take until the list shows what a line does: for the export, the slice and the epoch.
func (v *View) lag() time.Duration { return 3 * v.Slice }

// Host is an entry of the infected list.
type Host struct {
	Score    int
	Findings []score.Part
}

// convicts reports whether a finding counts against a customer. The list may have it under an address,
// or no longer at all.
func (v *View) convicts(name string, p score.Part) bool {
	why := v.Ended[Subject{name, p.Kind}].By
	isWithdrawn := v.Harmless[p.Case] || why == ByDismissal || why == ByExemption
	return p.Convicts() && !isWithdrawn
}

// State is all that is remembered between views. It encodes as JSON, and the zero value is that of
// a first start. It is not safe for concurrent use.
type State struct {
	Customers map[string]*Customer `json:"customers"`        // by pseudonym
	Opened    []time.Time          `json:"opened,omitempty"` // when the incidents of the last hour were
	Stopped   time.Time            `json:"stopped,omitzero"` // when the limit was exceeded, until the operator acts
	// Moved has the newest flow of each address whose incident became a subscriber's. Findings up to that
	// time stay on the list, and must not open another incident.
	Moved map[string]time.Time `json:"moved,omitempty"`

	expiry time.Time // see [State.UseDate]
}

// Outcome is the result of a step.
type Outcome struct {
	Events []Event // in the order in which to deliver them
	// The rest counts the listed hosts that get no notice, by the best of their findings.
	Awaited, Disputed, WithoutFlow int
}

// step is one call of [State.Step].
type step struct {
	*State
	Outcome
	view  *View
	rules Rules

	sighted      map[string][]score.Part // the listed findings, by the customer that they count for
	awaited      map[Subject]bool        // the kinds of those whose flow no record has proven yet
	loose        map[string][]*Claim     // the claims that need an incident, by customer
	shownAttacks map[string]bool         // see [State.attacksShown]
	// These notices are subject to the limit. Events that end an incident never are.
	opening, reminders []draft
}

// Step advances the state to a view.
func (s *State) Step(v View, r Rules) Outcome {
	if s.Customers == nil {
		s.Customers = map[string]*Customer{}
	}
	maps.DeleteFunc(s.Moved, func(name string, at time.Time) bool {
		_, isListed := v.Hosts[name]
		return !isListed && s.expiryAt(&v).Sub(at) >= r.ForgetAfter
	})
	t := &step{State: s, view: &v, rules: r, sighted: map[string][]score.Part{}, loose: map[string][]*Claim{}}
	t.awaited = map[Subject]bool{}
	t.shownAttacks = s.attacksShown()
	t.attribute()
	for _, name := range slices.Sorted(maps.Keys(s.Customers)) {
		t.advance(name, s.Customers[name])
	}
	if s.admit(t.opening, v.Now, r.MaxPerHour) {
		for _, d := range slices.Concat(t.opening, t.reminders) {
			t.send(d)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Customers)) {
		c := s.Customers[name]
		t.guard(name, c)
		if len(c.Incidents) == 0 {
			delete(s.Customers, name)
		}
	}
	return t.Outcome
}

// advance brings the incidents of a customer up to date.
func (t *step) advance(name string, c *Customer) {
	isSubscriber := t.view.Holders.IsSubscriber(name)
	var loose []*Claim
	for _, in := range c.Incidents {
		t.observe(name, in, isSubscriber)
		if why := in.retraction(); why != "" {
			t.retract(in, why, nil)
		}
		t.retractKinds(in)
		t.undoCleanup(name, in)
		if !in.IsOpen() {
			loose = append(loose, in.takeUnsent()...)
		}
	}
	for _, cl := range append(loose, t.loose[name]...) {
		in := c.incidentFor(cl.Finding, isSubscriber, t.view.Slice)
		in.Claims = append(in.Claims, cl)
		t.see(name, in, cl.Finding)
	}
	var remembered []*Incident
	for _, in := range c.Incidents {
		isListed := t.screen(name, in)
		t.dropWithdrawn(name, in)
		t.clean(name, in)
		t.countReports(name, in)
		t.reckon(name, in)
		t.settle(name, in)
		t.schedule(in.due(name, t.rules))
		in.forgetHistory(t.expiryAt(t.view).Add(-t.rules.ForgetAfter))
		if isListed || !in.isForgettable(t.expiryAt(t.view), t.rules) {
			remembered = append(remembered, in)
		}
	}
	c.Incidents = remembered
	c.noteReview(t.view.Now)
}

// schedule sends an event, or leaves it to the limit.
func (t *step) schedule(d draft) {
	isDecided := slices.ContainsFunc(d.claims, func(cl *Claim) bool { return cl.Stage == Released || cl.Stage == Approved })
	switch {
	case d.typ == "":
	case d.typ == Quiet || isDecided:
		t.send(d)
	case d.typ == Returned && slices.ContainsFunc(d.claims, d.hasSent): // it is no new accusation
		isHeld := func(cl *Claim) bool { return !t.Stopped.IsZero() && !d.hasSent(cl) }
		d.claims = slices.DeleteFunc(d.claims, isHeld)
		t.send(d)
	case d.typ == StillInfected:
		t.reminders = append(t.reminders, d)
	default:
		t.opening = append(t.opening, d)
	}
}

func (t *step) send(d draft) {
	e := d.event(t.view.Now)
	e.Account = t.view.Holders.Seal(&e, d.Last)
	if d.typ == Returned {
		t.linkReturn(d, &e)
	}
	isFalseClaim := d.disprovesCleanup(t.rules)
	d.markSent()
	d.record(e)
	if d.typ == Returned && d.reason != Undone {
		t.noteReturn(d, isFalseClaim)
	}
	t.reckon(d.customer, d.Incident)
	t.Events = append(t.Events, e)
}

// retract ends an incident. The event repeats the last one, so that it reaches the customer who was named.
func (t *step) retract(in *Incident, why Reason, mergedInto *Event) {
	e := *in.Last
	e.Type = Retracted
	e.Reason = why
	if mergedInto != nil {
		e.MergedInto = mergedInto.Incident
		e.MergedThread = mergedInto.Thread()
	}
	e.Kinds = in.kindsAround(&e)
	e.stamp(t.view.Now, in.Last)
	if e.Account.Data == nil {
		e.Account = t.view.Holders.Seal(&e, in.Last)
	}
	in.Claims = in.takeUnsent()
	in.Paces = nil
	in.Wait = nil
	in.record(e)
	t.Events = append(t.Events, e)
}
