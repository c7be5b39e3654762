package api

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
