package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Incident is the claims against one holder, and what the desk was told of them. Its state is the type of
// its last event:
//
//	            ┌─ evidence a day newer, or a name: still_infected ─┐
//	            ▼                                                   │
//	none ─► infected ───────────────────────────────────────────────┘
//	         ▲  │ ▲ └ silence, cleanup ─► quiet ─┐
//	         │  │ └──── new evidence: returned ──┤
//	         │  └─ no claim stands ─► retracted ◄┘ no claim stands
//	         └─── any evidence ─────────┘
type Incident struct {
	Claims []*Claim   `json:"claims,omitempty"`
	Last   *Event     `json:"last,omitempty"` // nil before the first notice
	Told   flow.Proof `json:"told,omitempty"` // the best proof of a name that its notices had
	// First and Latest are when its first and its newest notice were made, zero if that is not known.
	First  time.Time `json:"first,omitzero"`
	Latest time.Time `json:"latest,omitzero"`
	// Active is the newest time of any finding, and Silence how long flows were watched since it advanced.
	Active  time.Time     `json:"active"`
	Silence time.Duration `json:"silence"`
	Absence *Absence      `json:"absence,omitempty"` // nil unless it rests on a report
	Paces   []*Pace       `json:"paces,omitempty"`
	Wait    *api.Wait     `json:"wait,omitempty"` // nil unless it is open
	// Cleaned is the customer's latest cleanup. No earlier flow causes a notice.
	Cleaned time.Time `json:"cleaned,omitzero"`
	// Settled is when a bot that outlasted the cleanup had surely stopped. No earlier flow causes a notice either.
	Settled time.Time         `json:"settled,omitzero"`
	Kinds   []string          `json:"kinds,omitempty"` // of its notices, see [Kinds]
	History []api.TicketEvent `json:"history,omitempty"`
	Letter  Letter            `json:"letter,omitzero"` // zero if none was kept
}

// Letter is the text for the subscriber of an incident's newest notice. The sender writes it.
type Letter struct {
	Seq     uint64 `json:"seq"`     // of the notice in the queue
	Wording string `json:"wording"` // the ID of the file of texts that it is compressed with
	Sealed
}

func (in *Incident) state() Type {
	if in == nil || in.Last == nil {
		return ""
	}
	return in.Last.Type
}

// IsOpen reports whether the desk has an open ticket for the incident, which may be nil.
func (in *Incident) IsOpen() bool { return in.state().Accuses() }

func (in *Incident) lastFlow() time.Time {
	if in.Last == nil {
		return time.Time{}
	}
	return in.Last.Flow().Time
}

// At returns the claims at some stages.
func (in *Incident) At(stages ...Stage) (claims []*Claim) {
	for _, cl := range in.Claims {
		if slices.Contains(stages, cl.Stage) {
			claims = append(claims, cl)
		}
	}
	return claims
}

// evidence returns the claims that an event may have.
func (in *Incident) evidence() []*Claim {
	return slices.DeleteFunc(in.At(Sent, Ready), func(cl *Claim) bool { return cl.Withdrawn != "" })
}

// isNews reports whether a claim can be in the next notice. Older flows were reported, or may be those of
// the address's previous holder.
func (in *Incident) isNews(cl *Claim) bool {
	isUnreported := in.state() == Retracted || cl.flowTime().After(in.lastFlow())
	return isUnreported && in.isAfterCleanup(cl)
}

// hasReported reports whether the incident is open, and a claim of a kind stands.
func (in *Incident) hasReported(kind string) bool {
	stands := func(cl *Claim) bool { return cl.stands() && cl.Finding.Kind == kind }
	return in.IsOpen() && slices.ContainsFunc(in.Claims, stands)
}

// hasSent reports whether the desk has been told of a claim's finding. Another C2 server is another
// finding, unless it is of the same case.
func (in *Incident) hasSent(cl *Claim) bool {
	return slices.ContainsFunc(in.Claims, func(sent *Claim) bool {
		isSameBotnet := sent.Finding.Server == cl.Finding.Server || sent.source() == cl.source()
		return sent.stands() && sent.Finding.Kind == cl.Finding.Kind && isSameBotnet
	})
}

// takeUnsent removes the claims that were not sent, and returns them.
func (in *Incident) takeUnsent() []*Claim {
	all := in.Claims
	in.Claims = in.At(Sent)
	return slices.DeleteFunc(all, func(cl *Claim) bool { return cl.Stage == Sent })
}

// isContinuedBy reports whether a finding is one of the incident's, though its case may have changed.
func (in *Incident) isContinuedBy(p score.Part, slice time.Duration) bool {
	return slices.ContainsFunc(in.Claims, func(cl *Claim) bool {
		own := cl.Finding
		isSameCase := p.Case == own.Case || p.Case == cl.Current
		isSameService := own.HasFlow() && p.HasFlow() && p.Flow.Proto == own.Flow.Proto && p.Flow.DstPort == own.Flow.DstPort
		hasNoPause := !p.Time.After(own.Time.Add(slice)) || !p.Time.After(cl.Time.Add(slice))
		return p.Kind == own.Kind && (isSameCase || isSameService || hasNoPause)
	})
}

// observe takes in the listed findings that are the incident's.
func (t *step) observe(name string, in *Incident, isSubscriber bool) {
	t.watch(name, in)
	var own []score.Part
	for _, p := range t.sighted[name] {
		if isSubscriber || !p.HasFlow() || in.isContinuedBy(p, t.view.Slice) {
			own = append(own, p)
			t.see(name, in, p)
		}
	}
	t.seeLaterTraffic(name, in)
	in.recheck(name, own, t.view, t.rules)
}

func (in *Incident) noteActivity(at time.Time) {
	if at.After(in.Active) {
		in.Active = at
		in.Silence = 0
	}
}

// retraction returns why the incident must be retracted, "" if a sent claim stands.
func (in *Incident) retraction() Reason {
	sent := in.At(Sent)
	switch {
	case in.Last == nil || in.state() == Retracted || slices.ContainsFunc(sent, (*Claim).stands):
		return ""
	case len(sent) == 0: // all went to other holders
		return ByAttribution
	}
	return sent[len(sent)-1].Withdrawn
}

// record makes an event the incident's last.
func (in *Incident) record(e Event) {
	if e.ID == e.Incident {
		in.First = e.Created
		in.Letter = Letter{} // it may be that of the address's previous holder
		in.Silence = 0
	}
	if e.Type.Accuses() {
		in.Latest = e.Created
		in.Kinds = e.Kinds.After
	}
	in.remember(stepOf(&e))
	in.Last = &e
}

func (in *Incident) isForgettable(now time.Time, r Rules) bool {
	return in.Last == nil || !in.IsOpen() && now.Sub(in.Last.Created) >= r.ForgetAfter
}
