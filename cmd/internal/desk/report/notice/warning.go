package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// freshReport is the age up to which a row shows an active bot. A daily report comes a day after its rows.
	freshReport = 48 * time.Hour
	// freshFlow is that age for a flow of a bot that is rarely seen. Its proof may take an Interim-Update.
	freshFlow = 2 * time.Hour
	// warningLasts is the silence after which a bot that shows up may be a new infection, though its ticket is open.
	warningLasts = 48 * time.Hour
)

// Warning is a kind of finding that a subscriber was told of, and that can therefore wall its line.
type Warning struct {
	Kind string `json:"kind"`
	// Delivered is when all outputs had the notice, and End is the warning time later. Both are zero until then.
	Delivered time.Time `json:"delivered,omitzero"`
	End       time.Time `json:"end,omitzero"`
	// First and Last are the times of the bot's present activity, as far as that is after its deadline.
	First time.Time `json:"first,omitzero"`
	Last  time.Time `json:"last,omitzero"`
	// Walls says that the line is in the garden for this activity, and IsShown that flows have had it from there.
	Walls   bool `json:"walls,omitempty"`
	IsShown bool `json:"shown,omitempty"`
	// Evidence is the flow of this activity that walls the line, once it is proven. The ticket's own flows would not
	// do: a customer who records a cleanup before each Interim-Update never has one proven.
	Evidence *Claim `json:"evidence,omitempty"`
}

func (w *Warning) isReport() bool { return w.Kind == c2.Listed.Name }

func (w *Warning) forgetActivity() {
	w.First = time.Time{}
	w.Last = time.Time{}
	w.Walls = false
	w.Evidence = nil
}

func (g *Garden) warningOf(kind string) *Warning {
	for _, w := range g.Warnings {
		if w.Kind == kind {
			return w
		}
	}
	return nil
}

// WarningEnd returns when the line's first warning time ends, zero if no notice has been delivered.
func (g *Garden) WarningEnd() time.Time {
	if len(g.Warnings) == 0 {
		return time.Time{}
	}
	return g.Warnings[0].End
}

// longestRest is the pause after which a bot no longer counts as active. One that shows up daily does.
func (r Rules) longestRest() time.Duration { return 2 * r.QuietAfter }

// warn keeps a warning for each kind that a notice with the subscriber's name has had, the oldest first.
func (l line) warn() {
	l.Warnings = slices.DeleteFunc(l.Warnings, l.isVoid)
	for _, w := range l.Warnings {
		if w.Delivered.IsZero() && !l.view.AwaitsNotice[l.name] {
			w.Delivered = l.view.Now.UTC().Truncate(time.Second)
			if w.isReport() { // it tells of the bot that the customer knows of
				w.Delivered = l.Warnings[0].Delivered
			}
		}
		if !w.Delivered.IsZero() {
			w.End = l.warnedAt(w).Add(l.rules.Garden.Warning)
		}
	}
	lacksReminder := len(l.Warnings) == 0 && l.in.Active.Sub(l.in.lastFlow()) >= warningLasts
	if l.in.Told != flow.Proven || l.isLongSilent() || lacksReminder {
		return
	}
	for _, kind := range l.rules.Garden.Kinds {
		if l.in.hasReported(kind) && l.warningOf(kind) == nil {
			l.Warnings = append(l.Warnings, &Warning{Kind: kind})
		}
	}
}

func (l line) isLongSilent() bool { return l.in.Silence >= warningLasts && !l.in.awaitsReports() }

// isVoid reports whether a warning was wrong, or its infection is over.
func (l line) isVoid(w *Warning) bool {
	isWithdrawn := func(cl *Claim) bool { return cl.Finding.Kind == w.Kind && cl.Withdrawn != "" }
	pace := l.in.paceOf(w.Kind)
	switch {
	case !slices.Contains(l.rules.Garden.Kinds, w.Kind), l.isLongSilent():
		return true
	case l.in.hasReported(w.Kind):
		return false
	case !l.in.IsOpen() && !l.in.isClaimed():
		return true
	case slices.ContainsFunc(l.in.Claims, isWithdrawn) || l.view.isWithdrawn(l.name, w.Kind):
		return true
	case w.isReport():
		return !w.Walls && !l.in.awaitsReports()
	}
	return pace == nil || pace.IsCured && !w.Walls
}

// deadline returns the time after which activity walls the line.
func (l line) deadline(w *Warning) time.Time {
	if l.IsWalled() {
		return later(w.End, l.ProbationEnd)
	}
	return later(w.End, later(l.ProbationEnd, l.Since))
}

// watchBot notes what the bot has done since its deadlines. Only findings that convict count.
func (l line) watchBot() {
	if l.IsWalled() && !l.mayBeUnseen(l.in) {
		l.Silence += l.view.Watched
	}
	for _, w := range l.Warnings {
		if !w.Last.After(l.deadline(w)) { // which has moved
			w.forgetActivity()
		}
		switch at := l.lastSighting(w.Kind); {
		case at.IsZero() || w.End.IsZero():
		case !at.After(l.deadline(w)):
			w.forgetActivity()
		case at.After(w.Last):
			l.seeActivity(w, at)
		case l.isFromGarden(w.Last) && !l.isFromGarden(at): // the server that the garden showed is withdrawn
			w.Last = at
			w.IsShown = false
		}
		l.chooseEvidence(w)
	}
}

// chooseEvidence sets [Warning.Evidence]. A flow that awaits its proof stays, since the newest flow of a busy bot is
// always ahead of the last Interim-Update.
func (l line) chooseEvidence(w *Warning) {
	if cl := w.Evidence; cl != nil {
		isStale := cl.Proof == flow.Proven && l.view.Now.Sub(cl.flowTime()) > freshFlow
		isUsed := cl.Proof == flow.Proven && slices.Contains(l.Addresses, cl.Origin(l.name))
		cl.Proof = l.proofOf(cl)
		if isStale || isUsed || !l.canWall(w, cl) {
			w.Evidence = nil
		}
	}
	for _, p := range l.sighted[l.name] {
		if p.Kind != w.Kind || !p.HasFlow() || w.Last.IsZero() {
			continue
		}
		cl := &Claim{Finding: p, Host: l.name, Score: max(l.view.Hosts[l.name].Score, p.Weight)}
		cl.Proof = l.proofOf(cl)
		isBetter := w.Evidence == nil || cl.Proof == flow.Proven && cl.flowTime().After(w.Evidence.flowTime())
		if isBetter && l.canWall(w, cl) {
			w.Evidence = cl
		}
	}
}

// proofOf returns how sure it is that the flow of a claim is the line's.
func (l line) proofOf(cl *Claim) flow.Proof {
	if holder := l.view.Holders.Of(cl, l.name); holder.Customer == l.name {
		return holder.Proof
	}
	return flow.Disputed
}

// canWall reports whether a claim is of a finding that the desk has, and its flow is after the deadline.
func (l line) canWall(w *Warning, cl *Claim) bool {
	isProvable := cl.Proof == flow.Proven || cl.Proof == flow.Awaited
	return isProvable && l.in.hasSent(cl) && cl.flowTime().After(l.deadline(w))
}

// lastSighting returns the newest time of the listed findings of a kind, zero if there are none.
func (l line) lastSighting(kind string) (last time.Time) {
	for _, p := range l.sighted[l.name] {
		if p.Kind == kind {
			// Long after the evidence flow, failed connections may be those of ordinary programs.
			last = later(last, earlier(l.view.lastOf(l.name, p), p.Time.Add(freshFlow)))
		}
	}
	return last
}

func (l line) seeActivity(w *Warning, at time.Time) {
	if at.Sub(w.Last) > l.rules.longestRest() {
		w.First = at
	}
	w.Last = at
	if l.isFromGarden(at) {
		w.IsShown = true
		l.Silence = 0
	}
}

// isFromGarden reports whether the line was surely walled at the time of some evidence.
func (l line) isFromGarden(at time.Time) bool { return l.IsWalled() && at.Sub(l.Since) > l.view.lag() }

// isActive reports whether the bot has gone on after a deadline, and still does.
func (l line) isActive(w *Warning) bool {
	if !w.Last.After(l.Claimed) { // even a claim that earns no probation may be true
		return false
	}
	age := l.view.Now.Sub(w.Last)
	if w.isReport() {
		return age <= freshReport
	}
	isAttack := countsTargets(w.Kind) || w.Kind == flood.Rule.Name
	isRepeated := w.Last.Sub(w.First) > l.view.Slice // one connection may be a visitor's
	if !isAttack && !isRepeated {
		return false
	}
	return age <= l.view.lag()+min(l.in.paceOf(w.Kind).meanPause(), freshFlow)
}
