package flow

// Proof says how sure it is that a flow is a subscriber's. A greater one is surer. The values are stored.
type Proof int8

// The proofs. From [Unnamed] on, a flow can be the evidence of a notice.
const (
	// Disputed says that the flow counts for nobody, as at a handover or under a login that many lines share.
	Disputed Proof = iota - 3
	// Overdue says that one subscriber fits, but that no record has proven it in time. The flow counts for its address.
	Overdue
	// Awaited says that one subscriber fits, and that a record is expected to prove it.
	Awaited
	// Unnamed says that no single holder is known. The flow counts for its host, as without accounting.
	Unnamed
	// Assumed says that no record will prove the subscriber, and that none is known to be missing.
	Assumed
	// Proven says that records show the subscriber before the flow and after it.
	Proven
)
