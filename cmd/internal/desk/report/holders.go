package report

import (
	"fmt"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// holders is the table of subscribers as [notice.Holders]. It knows hosts by their newest pseudonyms.
type holders struct {
	keys  *keyring
	table *subscribers.Table
	now   time.Time // the end of the list's epoch
}

// IsSubscriber implements [notice.Holders].
func (h holders) IsSubscriber(name string) bool { return holder.IsSubscriber(h.keys.address(name)) }

// IsOnline implements [notice.Holders].
func (h holders) IsOnline(name string) finding.Answer {
	isOnline, isKnown := h.table.IsOnline(flow.AddrFrom(h.keys.address(name)), h.now)
	switch {
	case isOnline:
		return finding.AnswerYes
	case isKnown:
		return finding.AnswerNo
	}
	return finding.AnswerUnknown
}

// Of implements [notice.Holders].
func (h holders) Of(cl *notice.Claim, customer string) notice.Holder {
	origin := cl.Origin(customer)
	if h.IsSubscriber(origin) { // the flow has no address
		return notice.Holder{}
	}
	s := holder.SightingOf(flow.AddrFrom(h.keys.address(cl.Host)), h.keys.address(origin), cl.Finding.Flow)
	s.IsReport = cl.Finding.Report != nil
	a := h.table.Attribute(s, h.now)
	switch {
	case h.stillHolds(cl, customer, a):
		return notice.Holder{Customer: customer, Proof: max(cl.Proof, namedProof(a))}
	case a.Proof == flow.Disputed:
		return notice.Holder{}
	case a.Proof == flow.Overdue:
		return notice.Holder{Customer: h.keys.name(a.Customer), Presumed: h.keys.name(a.Subscriber)}
	}
	held := notice.Holder{Customer: h.keys.name(a.Customer), Proof: a.Proof}
	if a.Proof == flow.Awaited {
		held.Tenure = fmt.Sprint(origin, " ", a.Session, " ", s.Time.After(a.LastRecord))
	}
	return held
}

// namedProof returns the proof of a flow if that can name its subscriber, and else the least one that a claim has.
func namedProof(a subscribers.Attribution) flow.Proof {
	if a.Proof < flow.Assumed {
		return flow.Awaited
	}
	return a.Proof
}

// stillHolds reports whether a claim that was proven, or sent with a name, stays with its subscriber. Only
// records take it away: a table that has forgotten the flow's time, or was lost, disproves nothing.
func (h holders) stillHolds(cl *notice.Claim, customer string, a subscribers.Attribution) bool {
	subscriber := flow.AddrFrom(h.keys.address(customer))
	isSettled := cl.Stage == notice.Sent || cl.Proof == flow.Proven
	if !isSettled || !subscriber.IsSubscriber() {
		return false
	}
	if a.Holders > 0 {
		// Without updates, a session whose Stop turns out to be lost may have ended at any time.
		isUnfounded := cl.Proof == flow.Assumed && a.Proof == flow.Overdue && !a.Until.IsZero() && !a.EndIsProven
		return a.Subscriber == subscriber && !isUnfounded
	}
	// If none of the subscriber's sessions has a flow that was assumed to be its own, a late record has ended one.
	knowsSessions := h.table.Remembers(cl.Finding.Flow.Time) && h.table.Name(subscriber) != ""
	return cl.Proof != flow.Assumed || !knowsSessions
}
