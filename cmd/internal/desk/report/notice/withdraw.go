package notice

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Reason says why a notice is retracted, or is repeated before its time.
type Reason string

// The reasons.
const (
	ByVerdict   Reason = "verdict"   // the case is harmless, or no longer a confirmed botnet
	ByDismissal Reason = "dismissal" // a person dismissed the finding
	ByExemption Reason = "exemption" // the configuration exempts the customer
	ByFeed      Reason = "feed"      // the feed entry is gone or doubted
	ByEvidence  Reason = "evidence"  // the traffic goes on, and has long been only a hint

	ByAttribution Reason = "attribution" // later accounting shows that the flow was not this subscriber's
	Merged        Reason = "merged"      // the address turned out to be a subscriber with an open incident
	Named         Reason = "named"       // of [StillInfected]: the subscriber became known, or proven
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
	Lost        time.Time // when it last lost listed hosts
	Ended       bool      // no entry was withdrawn then
}

// Trace describes the finding of a sent claim when it last convicted.
type Trace struct {
	Current     uint32    `json:"current,omitempty"` // its case
	ListedHosts int       `json:"listed_hosts,omitempty"`
	Confirmed   bool      `json:"confirmed,omitempty"`
	Time        time.Time `json:"time,omitzero"`
	Address     string    `json:"address,omitempty"` // pseudonym of a subscriber's address
	Server      string    `json:"server,omitempty"`  // pseudonym of a C2 server
	Port        uint16    `json:"port,omitempty"`    // of that server
}

func (tr *Trace) follow(p score.Part, v *View) {
	tr.Current = p.Case
	tr.ListedHosts = v.Cases[p.Case].ListedHosts
	tr.Confirmed = p.Confirmed
	tr.Server = p.Server
	if p.Time.After(tr.Time) {
		tr.Time = p.Time
	}
	if p.HasFlow() {
		tr.Address = p.Flow.Public
		tr.Port = p.Flow.DstPort
	}
}

// recheck follows the sent claims of a customer's incident to a view, and marks those that are withdrawn.
// findings are those that convict now.
func (in *Incident) recheck(name string, findings []score.Part, v *View, r Rules) {
	for _, cl := range in.At(Sent) {
		if p, convicts := cl.findIn(findings); convicts {
			cl.renew(p, v)
			continue
		}
		lapsed := lapse{Claim: cl, Source: cl.source(), View: v, name: name, isOpen: in.IsOpen()}
		if why := lapsed.reason(r); why != "" {
			cl.Withdrawn = why
		}
		if cl.Withdrawn == "" && lapsed.isOpen {
			in.noteActivity(lapsed.lastHint())
		}
	}
}

// findIn returns the finding of the claim's kind, if possible that of its case.
func (cl *Claim) findIn(findings []score.Part) (found score.Part, ok bool) {
	for _, p := range findings {
		if p.Kind == cl.Finding.Kind && (!ok || p.Case == cl.Finding.Case) {
			found, ok = p, true
		}
	}
	return found, ok
}

// renew follows a finding that convicts.
func (cl *Claim) renew(p score.Part, v *View) {
	if p.Server != "" && p.Server == cl.Server {
		cl.Finding.Case = p.Case // the server may have got a case of its own
	}
	if v.Harmless[cl.Finding.Case] { // what was reported is harmless, and p is news
		cl.Current = cl.Finding.Case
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
	Source // that was reported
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
		stated = cmp.Or(l.View.Withdrawn[Subject{l.Address, l.Kind}], l.View.Withdrawn[Subject{l.Host, l.Kind}])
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
	if l.hasFewerListedHosts() && l.Cases[l.Current].Ended { // the traffic was evidence at its time
		return time.Time{}
	}
	for _, p := range slices.Concat(l.Hints[l.name], l.Hints[l.Address]) {
		if l.isAbout(p) && p.Time.After(last) {
			last = p.Time
		}
	}
	return last
}

// isAbout reports whether a hint is what has become of the claim's finding.
func (l lapse) isAbout(hint score.Part) bool {
	if l.Server != "" {
		return hint.Server == l.Server
	}
	return hint.Kind == l.Kind && hint.Case != 0 && hint.Case == l.Current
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
	if !l.hasFewerListedHosts() || now.Ended {
		return false
	}
	goesOn := l.lastHint().After(l.Time)
	return goesOn || now.Active && now.ListedHosts == 0
}

// hasFewerListedHosts reports whether the claim's group has lost listed hosts since it convicted. The count of
// the claim may be of the epoch after that, because the cases are read after the list.
func (l lapse) hasFewerListedHosts() bool {
	now := l.Cases[l.Current]
	return l.Server == "" && (now.ListedHosts < l.ListedHosts || now.Lost.After(l.Time))
}

// HasLapsed reports whether an open incident has a standing claim of some sort whose finding is not in
// the view. Only then does a step read [View.Hints] and [View.Servers].
func (s *State) HasLapsed(v *View, matters func(Claim) bool) bool {
	for name, c := range s.Customers {
		hasLapsed := func(cl *Claim) bool {
			_, convicts := cl.findIn(v.Hosts[name].Findings)
			return !convicts && cl.stands() && matters(*cl)
		}
		for _, in := range c.Incidents {
			if in.IsOpen() && slices.ContainsFunc(in.Claims, hasLapsed) {
				return true
			}
		}
	}
	return false
}
