package api

import (
	"math"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
)

// TicketEvent is a step in the history of a customer.
type TicketEvent struct {
	Time     time.Time `json:"time"`
	Type     string    `json:"type"` // that of an event, or [Cleaned]
	Reason   string    `json:"reason,omitempty"`
	Incident string    `json:"incident"`
	Kinds    []string  `json:"kinds,omitempty"`
	Says     string    `json:"says,omitempty"` // [Tickets.Describe] sets it
	// Undelivered has the outputs that lack the event.
	Undelivered []string `json:"undelivered,omitempty"`
}

// Cleaned is the [TicketEvent] of a cleanup, and the reason of the event quiet that follows from one.
const Cleaned = "cleaned"

// Wait says what an open ticket waits for before it is closed as quiet.
type Wait struct {
	// Seconds is how much longer the customer must be watched without new evidence.
	Seconds float64 `json:"seconds"`
	For     string  `json:"for"`               // one of the constants WaitFor…
	Kind    string  `json:"kind,omitempty"`    // of the finding that needs the time
	Reports int     `json:"reports,omitempty"` // later ones that must also lack the customer
}

// What decides the length of a [Wait].
const (
	WaitForQuietAfter = "quiet_after" // flows would have shown the bot again by then
	WaitForRate       = "rate"        // flows show the bot so rarely, or it has paused so long
	WaitForUnknown    = "unknown"     // it was seen too rarely to tell its rate
	WaitForLine       = "offline"     // the subscriber has no session
	WaitForServer     = "server"      // the customer uses a server of its botnet's case
	WaitForRouter     = "router"      // an exporter is silent, so that the time does not pass
	WaitForGarden     = "garden"      // nor does it while the line is walled
)

// Activity says how often flows have shown one kind of finding, and what they show since.
type Activity struct {
	Kind string    `json:"kind"`
	Last time.Time `json:"last"` // of its newest evidence
	// PerDay is the number of probes or sightings that flows have shown, 0 if it is not known.
	PerDay float64 `json:"per_day,omitempty"`
	State  string  `json:"state"` // one of the constants Activity…
	// Seconds is for how long the line has been watched since, or since a later cleanup. Needed is how long it takes
	// until silence means something, 0 if it never does.
	Seconds float64 `json:"silent_seconds"`
	Needed  float64 `json:"needed_seconds,omitempty"`

	// Says is Did, "until", Last and Since in one sentence. [Tickets.Describe] sets the three.
	Did   string `json:"did,omitempty"`
	Since string `json:"since,omitempty"`
	Says  string `json:"says,omitempty"`
}

// The states of an [Activity].
const (
	ActivityGoesOn  = "goes_on" // it was seen lately, or after the cleanup
	ActivityUnknown = "unknown" // the silence is too short, or never means anything
	ActivitySilent  = "silent"  // it is long enough, but nothing shows that the line was in use
	ActivityStopped = "stopped" // flows would almost surely have shown it again
)

// SeeLine takes the traffic of a ticket's host as proof that its line was in use, where accounting gives none.
// It comes before [Tickets.Describe].
func (t *Ticket) SeeLine(h *Host) {
	for i := range t.Activities {
		a := &t.Activities[i]
		begin := a.Last
		if t.Cleaned.After(begin) {
			begin = t.Cleaned
		}
		if a.State == ActivitySilent && h.lastOutbound().Sub(begin).Seconds() >= a.Needed {
			a.State = ActivityStopped
		}
	}
}

// lastOutbound returns the end of the newest slice with traffic on a connection that the host has opened.
func (h *Host) lastOutbound() (last time.Time) {
	for _, s := range h.Services {
		for _, contacts := range s.LastContacts {
			if !s.Inbound && contacts.Time.After(last) {
				last = contacts.Time
			}
		}
	}
	return last
}

// stoppedShare reports whether some of the traffic that flows and reports have shown of a cleaned customer has
// stopped, and whether all has. Neither holds if any goes on.
func (t *Ticket) stoppedShare() (some, all bool) {
	all = true
	for _, a := range t.Activities {
		switch {
		case a.State == ActivityGoesOn:
			return false, false
		case a.State == ActivityStopped:
			some = true
		default:
			all = false
		}
	}
	return some && t.isCleaned(), some && all && t.isCleaned()
}

// isCleaned reports whether the ticket has ended, and the customer has cleaned up.
func (t *Ticket) isCleaned() bool { return t.State == TicketQuiet && !t.Cleaned.IsZero() }

// activityWords say what a kind of finding does, without a rate and with one.
var activityWords = map[string]struct{ did, at string }{
	"scan":        {"sent probes", "sent about %s probes %s"},
	"spam":        {"sent spam", "sent spam to about %s servers %s"},
	"brute-force": {"guessed passwords", "made about %s login attempts %s"},
	"flood":       {"flooded others", "flooded others about %s times %s"},
	"c2":          {"used a C2 server", "was seen at a C2 server about %s times %s"},
	"listed":      {"was in abuse reports", ""},
}

func (a *Activity) describe() {
	words, isKnown := activityWords[a.Kind]
	if !isKnown {
		words.did = "took part in its botnet"
		words.at = "was seen in its botnet about %s times %s"
	}
	switch {
	case a.PerDay >= 1.5:
		a.Did = finding.English.Sprintf(words.at, about(a.PerDay), "a day")
	case 7*a.PerDay >= 1.5:
		a.Did = finding.English.Sprintf(words.at, about(7*a.PerDay), "a week")
	default:
		a.Did = words.did
	}
	a.Since = a.saySince()
	a.Says = a.Did + " until " + toTheMinute(a.Last) + "; " + a.Since
}

func (a *Activity) saySince() string {
	switch {
	case a.State == ActivityGoesOn:
		return "it may go on"
	case a.State == ActivityStopped && a.Kind == c2.Listed.Name:
		return "later reports have not named the customer"
	case a.State == ActivityStopped:
		return "none since, while the line was in use"
	case a.State == ActivitySilent:
		return "none since, but flows cannot tell yet: nothing shows that the line was in use"
	case a.Needed > 0:
		return "none since, but flows cannot tell yet: that takes another " + lasting(a.Needed-a.Seconds) + " with the line in use"
	case a.Kind == c2.Listed.Name:
		return "only later reports can tell whether that has ended"
	case a.Kind == "flood":
		return "none since, but flows cannot tell: a bot floods only on command"
	}
	return "none since, but flows cannot tell: they have shown too little of it"
}

// about rounds a number to two digits.
func about(x float64) string {
	step := math.Pow(10, max(0, math.Floor(math.Log10(x))-1))
	return finding.Count(uint64(math.Round(x/step) * step))
}

func lasting(seconds float64) string {
	return finding.Lasting(time.Duration(math.Ceil(max(seconds, 1))) * time.Second)
}

// say returns how long the ticket will wait, and why.
func (w *Wait) say() string {
	reports := finding.Plural(w.Reports, "more abuse report") + " without the customer"
	if w.Seconds == 0 && w.Reports > 0 {
		return "It closes after " + reports + "."
	}
	text := "It closes after another " + lasting(w.Seconds) + " without evidence"
	if w.Reports > 0 {
		text += ", and after " + reports
	}
	return text + ". " + w.why()
}

func (w *Wait) why() string {
	switch w.For {
	case WaitForRate:
		return "Flows show its " + w.Kind + " traffic so rarely, or with such pauses, that a shorter silence may be chance."
	case WaitForUnknown:
		return "Flows have shown too little of its " + w.Kind + " traffic to tell when it should recur, so this is the longest wait."
	case WaitForLine:
		return "The subscriber is offline, so its silence means nothing, and this is the longest wait."
	case WaitForRouter:
		return "That time does not pass while an exporter is silent, which may be this customer's."
	case WaitForGarden:
		return "That time does not pass while the line is walled."
	case WaitForServer:
		return "The wait begins anew whenever the customer uses a server of its botnet's case."
	}
	return "That is the shortest wait, report.quiet_after."
}

// eventWords name the steps of a history.
var eventWords = map[string]string{
	"infected":       "notice",
	"still_infected": "reminder",
	"returned":       "returned: new evidence, and a new notice",
	"quiet":          "closed as quiet",
	"retracted":      "retracted",
	"walled":         "moved into the walled garden",
	"released":       "released from the walled garden",
	Cleaned:          "the customer cleaned up",
}

func (e *TicketEvent) describe() {
	e.Says = eventWords[e.Type]
	switch why := reasonWords[e.Reason]; {
	case e.Type == "released" && e.Reason == Cleaned:
		e.Says += ", on probation"
	case e.Type == "returned" && why != "":
		e.Says = "returned: " + why
	case e.Reason == Cleaned: // the cleanup has its own step
		e.Says = "closed by the cleanup"
	case why != "":
		e.Says += ": " + why
	}
}

// TicketOutcomes counts what became of the tickets of a period, without names.
type TicketOutcomes struct {
	Days int `json:"days"`
	// Opened counts the incidents that began, and Returned those of them that followed a quiet or cleaned one.
	Opened   int `json:"opened"`
	Returned int `json:"returned"`
	// Cleaned and Quiet count the incidents that ended with a cleanup, and with silence alone. A false claim is neither.
	Cleaned int `json:"cleaned"`
	Quiet   int `json:"quiet"`
	// HoursToEnd is the median time from the first notice to such an end, nil if there was none.
	HoursToEnd *float64 `json:"hours_to_end,omitempty"`
}
