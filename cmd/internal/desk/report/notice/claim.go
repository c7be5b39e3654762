package notice

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Claim says that a customer sent one flow as part of a finding. It belongs to the holder of that flow, and
// moves when the table of subscribers learns better.
type Claim struct {
	// Finding has the flow. Only a claim from a state of version 1 may lack one.
	Finding score.Part `json:"finding"`
	Host    string     `json:"host,omitempty"` // the pseudonym under which the list has the finding
	Score   int        `json:"score"`          // of that host
	Proof   flow.Proof `json:"proof,omitempty"`
	Stage   Stage      `json:"stage"`
	// Withdrawn is "" while a sent claim stands.
	Withdrawn Reason `json:"withdrawn,omitempty"`
	Trace     `json:"trace,omitzero"`

	// These last for one step.
	isNew  bool   // it is the flow that the list has now
	tenure string // see [Holder.Tenure]
}

// Stage says how far a claim is on its way to the desk.
//
//	Accounting ─► Review ─► Released ──────────────┐
//	     │           │ verdict                     ▼
//	     └────────► Ready ──────────────────────► Sent
//	                 └─ limit ─► Held ─► Approved ─┘
//	                              └─► Discarded
//
// A person's decision passes to the later flows of the finding.
type Stage string

// The stages.
const (
	Accounting Stage = "accounting" // its proof is [flow.Awaited]
	Review     Stage = "review"     // it waits for a person
	Released   Stage = "released"   // by a person, and the next step sends it
	Ready      Stage = "ready"      // for the next event of its incident
	Held       Stage = "held"       // by the limit
	Approved   Stage = "approved"   // by the operator, after it was held
	Discarded  Stage = "discarded"  // by the operator, for as long as the finding is listed
	Sent       Stage = "sent"
)

// cleared are the stages of the claims that the next notice may have.
var cleared = []Stage{Released, Ready, Held, Approved}

// Source tells a customer's findings apart.
type Source struct {
	Kind string `json:"kind"`
	Case uint32 `json:"case"`
}

// SourceOf returns the source of a finding. A report is in a case only while the window has its customer's
// traffic, and stays the same without it.
func SourceOf(p score.Part) Source {
	if p.Report != nil {
		return Source{Kind: p.Kind}
	}
	return Source{p.Kind, p.Case}
}

func (cl *Claim) source() Source { return SourceOf(cl.Finding) }

func (cl *Claim) flowTime() time.Time {
	if !cl.Finding.HasFlow() {
		return time.Time{}
	}
	return cl.Finding.Flow.Time
}

// stands reports whether the desk has the claim, and nothing has withdrawn it.
func (cl *Claim) stands() bool { return cl.Stage == Sent && cl.Withdrawn == "" }

// Origin returns the pseudonym of the address that the flow of a customer's claim came from.
func (cl *Claim) Origin(customer string) string { return cmp.Or(cl.Finding.Flow.Public, customer) }

// move gives the flow the form that it has for another customer: it names its address, unless that is the customer.
func (cl *Claim) move(from, to string) {
	if from == to || !cl.Finding.HasFlow() {
		return
	}
	sent := *cl.Finding.Flow
	sent.Public = cl.Origin(from)
	if sent.Public == to {
		sent.Public = ""
	}
	cl.Finding.Flow = &sent
}

// newestOfEach returns the claim with the newest flow of each source, the newest first.
func newestOfEach(claims []*Claim) (newest []*Claim) {
	claims = slices.Clone(claims)
	slices.SortStableFunc(claims, func(a, b *Claim) int { return b.flowTime().Compare(a.flowTime()) })
	for _, cl := range claims {
		isSameSource := func(other *Claim) bool { return other.source() == cl.source() }
		if cl.Finding.HasFlow() && !slices.ContainsFunc(newest, isSameSource) {
			newest = append(newest, cl)
		}
	}
	return newest
}

// Findings returns the newest finding of each source of some claims, the newest first.
func Findings(claims []*Claim) []score.Part {
	findings := []score.Part{}
	for _, cl := range newestOfEach(claims) {
		findings = append(findings, cl.Finding)
	}
	return findings
}
