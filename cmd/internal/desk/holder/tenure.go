package holder

import (
	"time"
)

// Tenure says for which time a subscriber held an address or a port block.
type Tenure struct {
	Session string `json:"session,omitempty"`
	// Attribution says how sure the holder is at the time that was asked for.
	Attribution Verdict `json:"attribution"`
	// From is zero for a static line without a beginning, and Until for a tenure that seems to go on.
	From  time.Time `json:"from,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// LastRecord is set unless a record proves the end: the tenure may have ended at any time after it.
	LastRecord time.Time `json:"last_record,omitzero"`
}

// Tenure returns that of a match as it is known now, nil unless the match is the holder of an address.
func (m Match) Tenure(now time.Time) *Tenure {
	h := m.holding
	if h.Name == "" {
		return nil
	}
	t := &Tenure{Session: h.Session, Attribution: verdictOf(h.Proof), From: h.From}
	if h.EndIsProven || h.Until.Before(now) {
		t.Until = h.Until
	}
	if !h.EndIsProven {
		t.LastRecord = h.LastRecord
	}
	return t
}
