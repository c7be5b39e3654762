package notice

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Reason says why a notice is retracted, or why another event comes before its time.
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
	NewKind       Reason = "new_kind"    // of [StillInfected]: it has a kind that an output waits for
	Cleaned       Reason = api.Cleaned   // of [Quiet] and [Freed]: the customer has cleaned up
	Undone        Reason = "undone"      // of [Returned]: the cleanup was taken back
	NotCleaned    Reason = "not_cleaned" // of [Returned], in the history only: the bot has outlasted the cleanup

	BotStopped Reason = "stopped"   // of [Freed]: flows show that the bot has stopped
	Check      Reason = "check"     // of [Freed]: the garden may be what silences the bot
	Unfounded  Reason = "retracted" // of [Freed]: what walled the line no longer counts
)

// Subject is a kind of finding of a host.
type Subject struct{ Pseudonym, Kind string }

// Ending is what the detector says of a finding that no longer convicts.
type Ending struct {
	By     Reason
	Seen   time.Time // when its traffic was last a hint, zero if it is none
	Holder string    // the pseudonym of the customer who has the finding now, if any
}

// Trace describes the finding of a sent claim when it last convicted.
type Trace struct {
	Current uint32    `json:"current,omitempty"` // its case
	Time    time.Time `json:"time,omitzero"`
	Address string    `json:"address,omitempty"` // pseudonym of a subscriber's address
	Server  string    `json:"server,omitempty"`  // pseudonym of a C2 server
}

func (tr *Trace) follow(p score.Part) {
	tr.Current = p.Case
	tr.Server = p.Server
	if p.Time.After(tr.Time) {
		tr.Time = p.Time
	}
	if p.HasFlow() {
		tr.Address = p.Flow.Public
	}
}

// recheck follows the sent claims of a customer's incident to a view, and marks those that are withdrawn.
// findings are those that convict now.
func (in *Incident) recheck(name string, findings []score.Part, v *View, r Rules) {
	for _, cl := range in.At(Sent) {
		if _, isListed := cl.findIn(v.Hosts[name].Findings); isListed {
			cl.Host = name
		}
		if p, convicts := cl.findIn(findings); convicts {
			cl.renew(p, v)
			continue
		}
		ended := v.endingOf(name, cl)
		cl.Withdrawn = cmp.Or(cl.reason(ended, in.IsOpen(), v, r), cl.Withdrawn)
		if cl.Withdrawn == "" {
			in.seeTraffic(cl.Finding.Kind, ended.Seen)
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
	if p.Server != "" && p.Server == cmp.Or(cl.Finding.Server, cl.Server) {
		cl.Finding.Case = p.Case // the server may have got a case of its own
	}
	if v.Harmless[cl.Finding.Case] { // what was reported is harmless, and p is news
		cl.Current = cl.Finding.Case
		cl.Withdrawn = ByVerdict
		return
	}
	cl.follow(p)
	cl.Finding.Earlier = p.Earlier
	cl.Withdrawn = ""
}

// endingOf returns the ending of a customer's claim. Within the window, the list may have had it under its address.
func (v *View) endingOf(name string, cl *Claim) Ending {
	hosts := []string{name}
	if cl.Time.After(v.WindowStart) {
		hosts = append(hosts, cl.Address, cl.Host)
	}
	for _, host := range hosts {
		if ended, isEnded := v.Ended[Subject{host, cl.Finding.Kind}]; isEnded && ended.By != ByAttribution {
			return ended
		}
	}
	return v.Ended[Subject{name, cl.Finding.Kind}]
}

// reason returns why a claim that no longer convicts is withdrawn, "" if it is not: a finding that has merely
// expired was true.
func (cl *Claim) reason(ended Ending, isOpen bool, v *View, r Rules) Reason {
	if v.Harmless[cl.source().Case] || v.Harmless[cl.Current] {
		return ByVerdict
	}
	inWindow := cl.Time.After(v.WindowStart) // beyond it, an ending is about other traffic
	withdraws := map[Reason]bool{
		ByDismissal: true,
		ByExemption: true,
		ByVerdict:   inWindow,
		ByFeed:      inWindow && (isOpen || cl.restsOnVerdict()), // true entries leave their feeds too
		ByEvidence:  isOpen && ended.Seen.Sub(cl.Time) >= r.QuietAfter,
		// Where this node has the accounting, each flow is checked by itself.
		ByAttribution: inWindow && cl.Proof == flow.Unnamed && cl.Address != "" && v.Holders.IsSubscriber(cl.Host),
	}
	if withdraws[ended.By] {
		return ended.By
	}
	return ""
}

// restsOnVerdict reports whether only verdicts have listed the claim's server. Unlike a feed, a verdict drops a
// server before its time only if it was wrong.
func (cl *Claim) restsOnVerdict() bool {
	isThreatFeed := func(feed string) bool { return wire.CaseOfFeed(feed) == 0 }
	return len(cl.Finding.Feeds) > 0 && !slices.ContainsFunc(cl.Finding.Feeds, isThreatFeed)
}
