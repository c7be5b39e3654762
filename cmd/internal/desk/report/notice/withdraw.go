package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Reason says why a notice is retracted.
type Reason string

// The reasons.
const (
	ByVerdict   Reason = "verdict"   // the case is harmless, or no longer a confirmed botnet
	ByDismissal Reason = "dismissal" // a person dismissed the finding
	ByExemption Reason = "exemption" // the configuration exempts the customer
	ByFeed      Reason = "feed"      // the feed entry is gone or doubted
	ByEvidence  Reason = "evidence"  // the traffic goes on, and has long been only a hint
)

// Subject is a kind of finding of a host.
type Subject struct{ Pseudonym, Kind string }

// Socket is a C2 server. Port 0 stands for all ports.
type Socket struct {
	Pseudonym string
	Port      uint16
}

// Case is what matters of a case, beside being harmless.
type Case struct {
	Botnet      bool // by a verdict
	Active      bool // its hosts have traffic now
	ListedHosts int
}

// recheck follows the claims of the customer's incidents to a view, and marks those that are withdrawn.
// findings are those that convict now.
func (c *Customer) recheck(name string, findings []score.Part, v *View, r Rules) {
	for in := range c.incidents() {
		if in.Last.Type == Retracted {
			continue
		}
		if len(in.Claims) == 0 {
			in.Claims = claimsOfCases(in.Cases, in.Last, v)
		}
		for i := range in.Claims {
			cl := &in.Claims[i]
			if p, convicts := cl.findIn(findings); convicts {
				cl.renew(p, v)
				continue
			}
			lapsed := lapse{Claim: cl, View: v, name: name, isOpen: in.Last.Type.Accuses()}
			if why := lapsed.reason(r); why != "" {
				cl.Withdrawn = why
			}
			if cl.Withdrawn == "" && lapsed.isOpen {
				c.noteActivity(lapsed.lastHint())
			}
		}
	}
}

// renew follows a finding that convicts.
func (cl *Claim) renew(p score.Part, v *View) {
	if p.Server != "" && p.Server == cl.Server {
		cl.Case = p.Case // the server may have got a case of its own
	}
	if v.Harmless[cl.Case] { // what was reported is harmless, and p is news
		cl.Current = cl.Case
		cl.Withdrawn = ByVerdict
		return
	}
	cl.follow(p, v)
	cl.Withdrawn = ""
}

// lapse is a claim whose kind of finding no longer convicts the customer. That alone withdraws nothing: the
// traffic may have left the window, a search may have missed its group, or a backup may have been restored.
type lapse struct {
	*Claim
	*View
	name   string // of the customer
	isOpen bool   // the incident has not ended
}

// reason returns why the claim is withdrawn, "" if nothing says so.
func (l lapse) reason(r Rules) Reason {
	stated := l.View.Withdrawn[Subject{l.name, l.Kind}]
	// Beyond the window, what is said of a finding or of an address is about other traffic.
	inWindow := l.Time.After(l.WindowStart)
	if stated == "" && inWindow {
		stated = l.View.Withdrawn[Subject{l.Address, l.Kind}]
	}
	known, isKnown := l.Cases[l.Current]
	switch {
	case l.Harmless[l.Case] || l.Harmless[l.Current]:
		return ByVerdict
	case stated != "" && (stated != ByVerdict || inWindow):
		return stated
	case inWindow && l.Confirmed && isKnown && !known.Botnet:
		return ByVerdict
	case !l.isOpen: // true entries leave their feeds too, so only a person retracts an incident that has ended
		return ""
	case inWindow && (l.lostEntry() || l.lostListedHosts()):
		return ByFeed
	case l.lastHint().Sub(l.Time) >= r.QuietAfter:
		return ByEvidence
	}
	return ""
}

// lastHint returns the newest time at which the finding's traffic was seen as a hint.
func (l lapse) lastHint() (last time.Time) {
	for _, p := range slices.Concat(l.Hints[l.name], l.Hints[l.Address]) {
		if l.isAbout(p) && p.Time.After(last) {
			last = p.Time
		}
	}
	return last
}

// lostEntry reports whether the feeds no longer convict the clients of the claim's C2 server.
func (l lapse) lostEntry() bool {
	if l.Server == "" {
		return false
	}
	isListed := l.Servers[Socket{l.Server, 0}] || l.Servers[Socket{l.Server, l.Port}]
	isDoubted := !l.lastHint().IsZero() // as a popular server is, whatever its entry says
	return isDoubted || l.Servers != nil && !isListed
}

// lostListedHosts reports whether the claim's group has lost the listed hosts that convicted its members. A
// botnet's count changes all the time, so a smaller one counts only if the customer is still in the group.
func (l lapse) lostListedHosts() bool {
	now := l.Cases[l.Current]
	if l.Server != "" || now.ListedHosts >= l.ListedHosts {
		return false
	}
	goesOn := l.lastHint().After(l.Time)
	return goesOn || now.Active && now.ListedHosts == 0
}

// HasLapsed reports whether an open incident has a standing claim of some sort whose finding is not in
// the view. Only then does a step read [View.Hints] and [View.Servers].
func (s *State) HasLapsed(v *View, matters func(Claim) bool) bool {
	for name, c := range s.Customers {
		hasLapsed := func(cl Claim) bool {
			_, convicts := cl.findIn(v.Hosts[name].Findings)
			return !convicts && cl.Withdrawn == "" && matters(cl)
		}
		for in := range c.incidents() {
			if in.Last.Type.Accuses() && slices.ContainsFunc(in.Claims, hasLapsed) {
				return true
			}
		}
	}
	return false
}

// retract returns the events that end the customer's incidents whose claims are all withdrawn. If a joined
// incident is left, it takes the place of the first.
func (c *Customer) retract(name string, v *View) (events []Event) {
	var open []Incident
	for _, in := range c.Joined {
		if retraction(in.Claims) != "" {
			events = append(events, v.sealed(c.ending(name, in, Retracted, v.Now), c.Last))
		} else {
			open = append(open, in)
		}
	}
	c.Joined = open
	wasAccused := c.Last != nil && c.Last.Type != Retracted
	if !wasAccused || retraction(c.Claims) == "" {
		return events
	}
	e := v.sealed(c.event(name, Retracted, v.Now), c.Last)
	c.record(e, v)
	if len(open) > 0 {
		c.Incident, c.Joined = open[0], open[1:]
	}
	return append(events, e)
}
