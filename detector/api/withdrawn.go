package api

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Withdrawals is the answer of /api/v1/withdrawn: the evidence that does not count, and why.
type Withdrawals struct {
	Withdrawn []Withdrawal `json:"withdrawn"`
}

// Withdrawal says that the findings of a kind do not count against a host.
type Withdrawal struct {
	Pseudonym string `json:"pseudonym"`
	Kind      string `json:"kind"`
	By        string `json:"by"`             // [ByVerdict], [ByDismissal] or [ByExemption]
	Case      uint32 `json:"case,omitempty"` // that is harmless, for ByVerdict
}

// What can withdraw a finding.
const (
	ByVerdict   = "verdict"   // its case is harmless, by a verdict or an allowlist rule
	ByDismissal = "dismissal" // a person dismissed it for this customer
	ByExemption = "exemption" // a collector's configuration exempts the host
)

// WithdrawnFinding is a finding that does not count against its host. Rules do not examine an exempt
// host, so one that is [ByExemption] stands for all findings of its kind, and has the weight 0.
type WithdrawnFinding struct {
	score.Part
	By string `json:"by"` // as in a [Withdrawal]
	// Dismissal is the kind of the dismissal that covers it. That of a beacon can be c2.
	Dismissal string `json:"dismissal,omitempty"`
}

func newWithdrawnFinding(f score.Withdrawn) WithdrawnFinding {
	if f.Dismissal == "" {
		return WithdrawnFinding{Part: f.Part, By: ByVerdict}
	}
	return WithdrawnFinding{Part: f.Part, By: ByDismissal, Dismissal: f.Dismissal}
}

func (a *API) getWithdrawn(w http.ResponseWriter, _ *http.Request) error {
	if e, _ := a.detector.Epoch(); e == nil {
		return errNoEpoch
	}
	return writeJSON(w, Withdrawals{a.customers().withdrawals()})
}

// withdrawals returns each withdrawal once, ascending by pseudonym.
func (c customers) withdrawals() []Withdrawal {
	list := []Withdrawal{}
	for _, h := range c.lists.Cleared {
		for _, f := range h.Findings {
			w := Withdrawal{Pseudonym: h.Host.Pseudonym.Text(h.Generation), Kind: f.Kind, By: newWithdrawnFinding(f).By}
			if w.By == ByVerdict {
				w.Case = f.Case
			}
			list = append(list, w)
		}
	}
	for _, d := range c.known.Dismissals {
		list = append(list, Withdrawal{Pseudonym: d.Host.Pseudonym.Text(d.Host.Generation), Kind: d.Kind, By: ByDismissal})
	}
	for name, kind := range c.known.Exempt() {
		list = append(list, Withdrawal{Pseudonym: name.Pseudonym.Text(name.Generation), Kind: kind, By: ByExemption})
	}
	slices.SortFunc(list, func(a, b Withdrawal) int {
		return cmp.Or(cmp.Compare(a.Pseudonym, b.Pseudonym), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.By, b.By), cmp.Compare(a.Case, b.Case))
	})
	return slices.Compact(list)
}

// Ending says why a kind of finding no longer convicts a customer.
type Ending struct {
	Pseudonym string `json:"pseudonym"`
	Kind      string `json:"kind"`
	By        string `json:"by"` // as in a [Withdrawal], or in a [score.Ending]
	// Seen and Holder are as in a [score.Ending].
	Seen   time.Time `json:"seen,omitzero"`
	Holder string    `json:"holder,omitempty"`
}

// EndingOf returns an ending of the lists as the API has it.
func EndingOf(e score.Ending) Ending {
	ending := Ending{Pseudonym: e.Customer.Pseudonym.Text(e.Customer.Generation), Kind: e.Kind, By: e.By, Seen: e.Seen}
	if e.Holder != (wire.Name{}) {
		ending.Holder = e.Holder.Pseudonym.Text(e.Holder.Generation)
	}
	return ending
}

// endings returns one ending for each customer and kind. A dismissal or an exemption comes before a verdict, which
// covers one case only, and any withdrawal before the other reasons.
func (c customers) endings() (list []Ending) {
	for _, w := range c.withdrawals() {
		list = append(list, Ending{Pseudonym: w.Pseudonym, Kind: w.Kind, By: w.By})
	}
	for _, e := range c.lists.Ended {
		list = append(list, EndingOf(e))
	}
	bySubject := func(a, b Ending) int {
		return cmp.Or(cmp.Compare(a.Pseudonym, b.Pseudonym), cmp.Compare(a.Kind, b.Kind))
	}
	slices.SortStableFunc(list, bySubject)
	return slices.CompactFunc(list, func(a, b Ending) bool { return bySubject(a, b) == 0 })
}

func (c customers) harmlessCases() (numbers []uint32) {
	for i := range c.known.Known {
		if x := &c.known.Known[i]; x.State() == cases.Harmless {
			numbers = append(numbers, x.Number)
		}
	}
	return numbers
}

// withdrawnOf returns the withdrawn findings of a host by its newest name, with the exemptions last.
func (c customers) withdrawnOf(p flow.Pseudonym) (list []WithdrawnFinding) {
	for _, f := range c.lists.WithdrawnOf(p) {
		list = append(list, newWithdrawnFinding(f))
	}
	var exempt []string
	for name, kind := range c.known.Exempt() {
		if name.Pseudonym == p {
			exempt = append(exempt, kind)
		}
	}
	slices.Sort(exempt)
	for _, kind := range slices.Compact(exempt) {
		part := score.Part{Kind: kind, Text: "is exempt from findings of the kind " + kind}
		list = append(list, WithdrawnFinding{Part: part, By: ByExemption})
	}
	return list
}

// exemption says that a host, by its newest name, is spared a kind of finding.
type exemption struct {
	host flow.Pseudonym
	kind string
}

func exemptions(known *cases.Cases) map[exemption]bool {
	exempt := map[exemption]bool{}
	for name, kind := range known.Exempt() {
		exempt[exemption{name.Pseudonym, kind}] = true
	}
	return exempt
}

// isDismissed reports whether a host's part in a case is dismissed. In the case of a listed server, a
// member's only finding may be of another kind than the case: its beacon.
func (c customers) isDismissed(x *cases.Case, p flow.Pseudonym) bool {
	if c.known.IsDismissed(x, p) {
		return true
	}
	hasDismissed := slices.ContainsFunc(c.lists.WithdrawnOf(p), func(f score.Withdrawn) bool { return f.Case == x.Number && f.Dismissal != "" })
	hasOther := slices.ContainsFunc(c.lists.Of(p).Parts, func(f score.Part) bool { return f.Case == x.Number })
	return hasDismissed && !hasOther
}

// isCleared reports whether a host's part in a case is withdrawn in any way.
func (c customers) isCleared(x *cases.Case, p flow.Pseudonym) bool {
	return x.IsHarmless() || c.known.IsDismissed(x, p) || c.exempt()[exemption{p, x.Kind}]
}
