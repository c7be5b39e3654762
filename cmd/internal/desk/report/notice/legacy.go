package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// legacyCustomer is a customer in a state of version 1, which releases 0.4.0 and 0.5.0 write.
type legacyCustomer struct {
	Score    int           `json:"score"`
	Findings []score.Part  `json:"findings"` // the newest evidence
	Active   time.Time     `json:"active"`
	Silence  time.Duration `json:"silence"`

	legacyIncident
	Joined []legacyIncident `json:"joined"` // further open incidents of a subscriber

	Held         bool         `json:"held"`
	Approved     bool         `json:"approved"`
	Discarded    []Source     `json:"discarded"`
	Waiting      []score.Part `json:"waiting"`
	Review       []score.Part `json:"review"`
	Released     []string     `json:"released"` // kinds
	WaitingScore int          `json:"waiting_score"`
}

type legacyIncident struct {
	Last   *Event        `json:"last"`
	Claims []legacyClaim `json:"claims"`
	Cases  []uint32      `json:"cases"` // release 0.4.0 has them in place of claims
	// First and Latest are when its first and its newest notice before Last were made.
	First  time.Time `json:"first"`
	Latest time.Time `json:"latest"`
}

type legacyClaim struct {
	Source
	Withdrawn Reason `json:"withdrawn"`
	Trace
}

func (c *legacyCustomer) isWhole() bool {
	lacksEvent := func(in legacyIncident) bool { return in.Last == nil || !HasFlows(in.Last.Findings) }
	isHeldForNothing := c.Held && len(c.Findings) == 0
	return !isHeldForNothing && !slices.ContainsFunc(c.Joined, lacksEvent) && (c.Last == nil || !lacksEvent(c.legacyIncident))
}

// migrate returns the customer's incidents. The next step sends nothing for them that the legacy
// release would not have sent, unless the table of subscribers disproves a name.
func (c *legacyCustomer) migrate() (incidents []*Incident) {
	for _, old := range append([]legacyIncident{c.legacyIncident}, c.Joined...) {
		in := old.migrate()
		in.Active = c.Active
		in.Silence = c.Silence
		incidents = append(incidents, in)
	}
	add := func(p score.Part, stage Stage, botScore int) {
		cl := &Claim{Finding: p, Score: botScore, Stage: stage}
		if stage == Accounting {
			cl.Proof = flow.Awaited
		}
		incidents[0].Claims = append(incidents[0].Claims, cl)
	}
	for _, p := range c.Findings {
		add(p, c.stageOf(p), c.Score)
	}
	for _, p := range c.Review {
		stage := Review
		if slices.Contains(c.Released, p.Kind) {
			stage = Released
		}
		add(p, stage, c.WaitingScore)
	}
	for _, p := range c.Waiting {
		add(p, Accounting, c.WaitingScore)
	}
	for _, s := range c.Discarded {
		add(score.Part{Kind: s.Kind, Case: s.Case}, Discarded, c.Score)
	}
	return incidents
}

func (c *legacyCustomer) stageOf(p score.Part) Stage {
	switch {
	case slices.Contains(c.Discarded, SourceOf(p)):
		return Discarded
	case c.Approved:
		return Approved
	case c.Held:
		return Held
	}
	return Ready
}

func (old legacyIncident) migrate() *Incident {
	in := &Incident{First: old.First, Latest: old.Latest}
	if old.Last == nil {
		return in
	}
	in.record(*old.Last)
	in.History = nil      // see [Incident.recoverHistory]
	in.Told = flow.Proven // it was never due for its name; an address's incident forgets this when it gets one
	if old.Last.Type == Retracted {
		return in
	}
	for _, cl := range old.claims() {
		sent := &Claim{Finding: score.Part{Kind: cl.Kind}, Score: old.Last.Score, Stage: Sent, Withdrawn: cl.Withdrawn, Trace: cl.Trace}
		for _, p := range old.Last.Findings {
			if p.Kind == cl.Kind && (p.Case == cl.Case || p.Case == cl.Current) {
				sent.Finding = p
			}
		}
		sent.Finding.Case = cl.Case
		in.Claims = append(in.Claims, sent)
	}
	return in
}

// claims returns the incident's claims, or makes them from its cases.
func (old legacyIncident) claims() []legacyClaim {
	if len(old.Claims) > 0 {
		return old.Claims
	}
	var claims []legacyClaim
	for _, p := range old.Last.Findings {
		if len(old.Cases) == 0 || slices.Contains(old.Cases, p.Case) {
			cl := legacyClaim{Source: SourceOf(p)}
			cl.follow(p)
			claims = append(claims, cl)
		}
	}
	for _, number := range old.Cases {
		if !slices.ContainsFunc(claims, func(cl legacyClaim) bool { return cl.Case == number }) {
			claims = append(claims, legacyClaim{Source: Source{Case: number}})
		}
	}
	return claims
}
