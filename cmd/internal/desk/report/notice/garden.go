package notice

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// GardenRules say when a line is walled.
type GardenRules struct {
	Kinds     []string      // of the findings that wall
	Warning   time.Duration // from the delivery of a notice
	Probation time.Duration // from a claim
}

// Garden is where a subscriber stands with the walled garden. It outlasts a ticket that a claim has closed, so
// that a false claim earns no second warning.
//
//	notice ─► warned ─► free ── the bot is active ─► walled
//	                    ▲ ▲                           │ │
//	                    │ └─ stop, check, withdrawal ─┘ │
//	                    └──────── probation ◄── claim ──┘
type Garden struct {
	Warnings []*Warning `json:"warnings,omitempty"`
	Recap    Recap      `json:"recap,omitzero"`
	// Last is the newest event [Walled] or [Freed], and Since is when the garden got it.
	Last  *Event    `json:"last,omitempty"`
	Since time.Time `json:"since,omitzero"`
	// Addresses are the pseudonyms of those that are walled. A login may have several lines.
	Addresses []string `json:"addresses,omitempty"`
	// Silence is how long the walled line was watched without a sign of its bot.
	Silence time.Duration `json:"silence,omitempty"`
	// Mutes says that the bot was silent in the garden, and went on as soon as the line was free.
	Mutes bool `json:"mutes,omitempty"`

	Claimed      time.Time `json:"claimed,omitzero"` // the time of the newest cleanup
	Probations   int       `json:"probations,omitempty"`
	ProbationEnd time.Time `json:"probation_end,omitzero"`
	// CheckDue is when the line is let out if flows cannot tell whether it is clean. Checks counts those that double.
	CheckDue time.Time `json:"check_due,omitzero"`
	Checks   int       `json:"checks,omitempty"`
	// LacksClaim says that the last view did not have that cleanup. One view may miss it while it is being proven.
	LacksClaim bool `json:"lacks_claim,omitempty"`
}

// IsWalled reports whether the line is in the garden. g may be nil.
func (g *Garden) IsWalled() bool { return g != nil && g.Last != nil && g.Last.Type == Walled }

// Walled returns the pseudonyms of the walled subscribers, ascending.
func (s *State) Walled() []string {
	names := []string{}
	for name, c := range s.Customers {
		if c.Garden.IsWalled() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// isInGarden reports whether a customer is walled, or its release has not arrived.
func (t *step) isInGarden(name string) bool {
	return t.Customers[name].Garden.IsWalled() || t.view.AwaitsGarden[name]
}

// isHidden reports whether the garden may be why flows lack a kind of a customer's traffic.
func (t *step) isHidden(name, kind string) bool {
	return t.isInGarden(name) && !t.Customers[name].Garden.shows(kind)
}

// lastInGarden returns until when a customer was in the garden, zero if it was not.
func (t *step) lastInGarden(name string) time.Time {
	if t.isInGarden(name) {
		return t.view.Now
	}
	if g := t.Customers[name].Garden; g != nil {
		return g.Since
	}
	return time.Time{}
}

// shows reports whether flows show a kind of the bot's traffic while the line is walled. g may be nil.
func (g *Garden) shows(kind string) bool {
	if g == nil || g.Mutes {
		return false
	}
	w := g.warningOf(kind)
	return w != nil && w.IsShown
}

// line is a subscriber's [Garden] during a step.
type line struct {
	*step
	*Garden
	name string
	in   *Incident // the current one; without events if there is none
}

// guard walls or frees a customer. It comes after the notices of the step.
func (t *step) guard(name string, c *Customer) {
	// An address is never walled: it may pass to somebody else.
	if t.rules.Garden == nil || !t.view.Holders.IsSubscriber(name) {
		c.Garden = nil
		return
	}
	if c.Garden == nil {
		c.Garden = &Garden{Claimed: t.view.Cleanups[name]}
	}
	l := line{t, c.Garden, name, cmp.Or(c.Current(), new(Incident))}
	l.awaitDelivery()
	l.awaitRecap()
	l.warn()
	l.takeClaim()
	l.watchBot()
	if why := l.whyFree(); why != "" {
		l.free(why)
	}
	if l.isCheckDue() {
		l.CheckDue = time.Time{}
	}
	l.wall()
	if len(l.Warnings) == 0 {
		c.Garden = nil
	}
}

// awaitDelivery lets a stay and a probation begin when the garden has their event.
func (l line) awaitDelivery() {
	if l.Last == nil || !l.view.AwaitsGarden[l.name] {
		return
	}
	l.Since = l.view.Now
	if l.Last.Reason == Cleaned && !l.ProbationEnd.IsZero() {
		l.ProbationEnd = l.view.Now.Add(l.rules.Garden.Probation)
	}
}

// wall walls each address at which the bot is active.
func (l line) wall() {
	if !l.view.MayWall {
		return
	}
	var active []*Claim
	for _, w := range l.Warnings {
		isProven := w.Evidence != nil && w.Evidence.Proof == flow.Proven
		if !isProven || !l.isActive(w) {
			continue
		}
		l.Mutes = l.Mutes || l.resumesAtOnce(w)
		w.Walls = true
		active = append(active, w.Evidence)
	}
	active = newestOfEach(active)
	for i, cl := range active {
		if address := cl.Origin(l.name); !slices.Contains(l.Addresses, address) {
			l.Addresses = append(l.Addresses, address)
			l.replanCheck(cl)
			l.tell(l.walled(active[i:]))
		}
	}
}

// replanCheck comes before a claim walls its address.
func (l line) replanCheck(cl *Claim) {
	switch {
	case cl.isReport(): // flows cannot check on its bot
		l.CheckDue = time.Time{}
	case l.IsWalled() && l.holdsWalledAddress(cl.flowTime()): // so this is a second line, and no reconnect
		l.planCheck()
	}
}

// holdsWalledAddress reports whether the subscriber still has the address of the last event at some time.
func (l line) holdsWalledAddress(at time.Time) bool {
	p := l.Last.Findings[0]
	p.Flow = new(*p.Flow)
	p.Flow.Time = at
	return l.proofOf(&Claim{Finding: p, Host: l.name}) != flow.Disputed
}

// resumesAtOnce reports whether traffic that seemed to have stopped in the garden came back with the release.
func (l line) resumesAtOnce(w *Warning) bool {
	wasSilent := l.Last != nil && (l.Last.Reason == BotStopped || l.Last.Reason == Check)
	isVisible := w.IsShown || l.shownAttacks[w.Kind]
	return wasSilent && isVisible && w.First.Sub(l.Since) <= l.view.lag()
}

// walled returns the event that walls the address of the first claim. All events of a stay have one incident.
func (l line) walled(claims []*Claim) Event {
	e := Event{Type: Walled, Pseudonym: l.name, Score: claims[0].Score, Findings: Findings(claims)}
	e.stamp(l.view.Now, cmp.Or(l.Last, l.in.Last))
	if !l.IsWalled() {
		e.Incident = l.in.Last.Incident
	}
	e.Account = l.view.Holders.Seal(&e, nil)
	return e
}

// tell sends an event to the garden.
func (l line) tell(e Event) {
	staysWalled := l.IsWalled() && e.Type == Walled
	if !staysWalled && l.in.Last != nil {
		l.in.remember(stepOf(&e))
	}
	l.Last = &e
	l.Since = e.Created
	l.Silence = 0
	l.Events = append(l.Events, e)
}
