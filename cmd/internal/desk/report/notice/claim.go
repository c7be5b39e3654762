package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Claim is a finding that the notices of an incident have reported. It follows the finding for as long
// as that convicts. An incident is retracted when all its claims are withdrawn.
type Claim struct {
	Kind string `json:"kind"` // "" if an earlier release remembered only the case
	Case uint32 `json:"case"` // that was reported
	// Withdrawn is "" while the claim stands.
	Withdrawn Reason `json:"withdrawn,omitempty"`

	// The rest describes the finding when it last convicted.
	Current     uint32    `json:"current,omitempty"` // its case
	ListedHosts int       `json:"listed_hosts,omitempty"`
	Confirmed   bool      `json:"confirmed,omitempty"`
	Time        time.Time `json:"time,omitzero"`
	Address     string    `json:"address,omitempty"` // pseudonym of a subscriber's address
	Server      string    `json:"server,omitempty"`  // pseudonym of a C2 server
	Port        uint16    `json:"port,omitempty"`    // of that server
}

func newClaim(p score.Part, v *View) Claim {
	cl := Claim{Kind: p.Kind, Case: p.Case}
	cl.follow(p, v)
	return cl
}

func (cl *Claim) follow(p score.Part, v *View) {
	cl.Current = p.Case
	cl.ListedHosts = v.Cases[p.Case].ListedHosts
	cl.Confirmed = p.Confirmed
	cl.Server = p.Server
	if p.Time.After(cl.Time) {
		cl.Time = p.Time
	}
	if p.HasFlow() {
		cl.Address = p.Flow.Public
		cl.Port = p.Flow.DstPort
	}
}

// findIn returns the finding of the claim's kind, if possible that of its case.
func (cl *Claim) findIn(findings []score.Part) (found score.Part, ok bool) {
	for _, p := range findings {
		if p.Kind == cl.Kind && (!ok || p.Case == cl.Case) {
			found, ok = p, true
		}
	}
	return found, ok
}

// isAbout reports whether a hint is what has become of the claim's finding.
func (cl *Claim) isAbout(hint score.Part) bool {
	if cl.Server != "" {
		return hint.Server == cl.Server
	}
	return hint.Kind == cl.Kind && hint.Case != 0 && hint.Case == cl.Current
}

// withClaims adds the findings of a notice to the claims of its incident.
func withClaims(claims []Claim, findings []score.Part, v *View) []Claim {
	for _, p := range findings {
		isClaimed := slices.ContainsFunc(claims, func(cl Claim) bool { return cl.Kind == p.Kind && cl.Case == p.Case })
		if !isClaimed {
			claims = append(claims, newClaim(p, v))
		}
	}
	return claims
}

// claimsOfCases returns the claims of an incident of which release 0.4.0 remembered only the cases.
func claimsOfCases(cases []uint32, last *Event, v *View) (claims []Claim) {
	for _, p := range last.Findings {
		if slices.Contains(cases, p.Case) {
			claims = append(claims, newClaim(p, v))
		}
	}
	for _, number := range cases {
		if !slices.ContainsFunc(claims, func(cl Claim) bool { return cl.Case == number }) {
			claims = append(claims, Claim{Case: number})
		}
	}
	return claims
}

// retraction returns why the last of some claims was withdrawn, "" if any stands.
func retraction(claims []Claim) Reason {
	if len(claims) == 0 || slices.ContainsFunc(claims, func(cl Claim) bool { return cl.Withdrawn == "" }) {
		return ""
	}
	return claims[len(claims)-1].Withdrawn
}

// standing returns the findings without those whose claims are withdrawn.
func standing(findings []score.Part, claims []Claim) []score.Part {
	return slices.DeleteFunc(slices.Clone(findings), func(p score.Part) bool {
		return slices.ContainsFunc(claims, func(cl Claim) bool {
			return cl.Withdrawn != "" && cl.Kind == p.Kind && (p.Case == cl.Case || p.Case == cl.Current)
		})
	})
}

// renameClaims is [State.Rename] for claims. They need no name for their address or server.
func renameClaims(claims []Claim, newest func(string) string) {
	for i, cl := range claims {
		if cl.Address != "" {
			claims[i].Address = newest(cl.Address)
		}
		if cl.Server != "" {
			claims[i].Server = newest(cl.Server)
		}
	}
}
