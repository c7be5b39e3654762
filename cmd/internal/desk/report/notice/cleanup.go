package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// clean ends an open incident whose customer has cleaned up, unless it has newer evidence. That may be later than the
// cleanup, if a newer flow turns out to be another holder's.
func (t *step) clean(name string, in *Incident) {
	if at := t.view.Cleanups[name]; at.After(in.Cleaned) {
		in.noteCleanup(at, t.view.Now)
	}
	isNewer := func(cl *Claim) bool { return cl.Withdrawn == "" && cl.flowTime().After(in.Cleaned) }
	if in.IsOpen() && !in.Cleaned.IsZero() && !slices.ContainsFunc(in.Claims, isNewer) {
		t.send(draft{Incident: in, customer: name, typ: Quiet, reason: Cleaned, claims: newestOfEach(in.evidence())})
	}
}

func (in *Incident) noteCleanup(at, now time.Time) {
	in.Cleaned = at
	if in.Last == nil || in.state() == Retracted {
		return
	}
	in.remember(api.TicketEvent{Time: at, Type: api.Cleaned, Incident: in.Last.Incident})
	// A walled garden may have hidden the bot until then.
	since := max(now.Sub(at), 0)
	for _, p := range in.Paces {
		p.Silence = min(p.Silence, since)
		p.Online = min(p.Online, since)
	}
}

// isClaimed reports whether a cleanup has ended the incident, which may be nil.
func (in *Incident) isClaimed() bool { return in.state() == Quiet && in.Last.Reason == Cleaned }

// continuesClaimed reports whether a claim is of a finding that the desk had until the customer said that it had
// cleaned up. A false claim must not have to wait for another review.
func (in *Incident) continuesClaimed(cl *Claim) bool {
	isSame := func(sent *Claim) bool {
		return sent.stands() && sent.source() == cl.source() && sent.Finding.Server == cl.Finding.Server
	}
	return in.isClaimed() && slices.ContainsFunc(in.Claims, isSame)
}

// CleanedAt returns when the customer cleaned up, if that ended the incident or came after its end.
func (in *Incident) CleanedAt() time.Time {
	if in.isClaimed() || in.state() == Quiet && !in.Cleaned.Before(in.Last.Created) {
		return in.Cleaned
	}
	return time.Time{}
}
